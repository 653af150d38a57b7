// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine scale`.
'use strict';

const {nodes, network, simulator, fits, gains, advice = []} = data;  // Only conclusions of earlier releases have `advice`.
const ofNetwork = (measure) => nodes.map((x, i) => ({x, y: finite(network[measure].mean[i]), low: finite(network[measure].low[i]), high: finite(network[measure].high[i])}));
const withLosses = (measure) => ofNetwork(measure).map((point, i) => ({...point, loss: data.losses[i]}));
const known = (points) => points.filter((p) => p.y !== null);
const onFewestThreads = simulator.length > 1 && simulator.find((run) => run.measures.thread_speed_up?.mean[0] === 1);
const [roundTime, targetTime] = ['round_time_s', 'time_to_target_s'].map(writerOfMeasure);
const largest = nodes[nodes.length - 1];
const speedUps = data.has_unlike_medians ? [] : known(withLosses('speed_up')).filter(({y}) => y > 0);  // a logarithmic axis has no 0

// The numbers of nodes at which fitted curves are drawn: enough of them to look smooth.
function grid() {
  const points = [], steps = 60, low = Math.log(nodes[0]), high = Math.log(largest);
  for (let i = 0; i <= steps; ++i) points.push(Math.exp(low + (high - low) * i / steps));
  return high > low ? [nodes[0], ...points.slice(1, -1), largest] : [largest];
}
const curve = (law) => grid().map((x) => ({x, y: law(x)}));
const interval = (estimate, write) => `${write(estimate.value)} [${[estimate.low, estimate.high].map((x) => finite(x) === null ? '∞' : write(x)).join(', ')}]`;

function lawCurves() {
  const curves = [];
  if (fits.universal) {
    const {per_node: gamma, contention: sigma, coherency: kappa} = fits.universal;
    curves.push({name: 'universal scalability law', colour: 'bad', dash: 'dashed', symbol: 'none',
                 points: curve((n) => gamma.value * n / (1 + sigma.value * (n - 1) + kappa.value * n * (n - 1)))});
  }
  if (fits.amdahl) {
    const {per_node: gamma, serial_share: share} = fits.amdahl;
    curves.push({name: 'Amdahl’s law', colour: 'third', dash: 'dotted', symbol: 'none', points: curve((n) => gamma.value * n / (1 + share.value * (n - 1)))});
  }
  return curves;
}

// A change of many fields scrolls.
function changeCell(change) {
  const code = element('code', {}, change);
  if (change.length < 200) return code;
  code.tabIndex = 0;
  Object.assign(code.style, {display: 'block', maxHeight: '6em', overflowY: 'auto'});
  return code;
}

// The simulated changes for each size, and what the largest network would gain without each of its limits.
function addLimits() {
  if (!gains.length && !advice.length) return;
  addPart('limits', 'Bottlenecks', 'Each row compares the config as written with one change of it. advice.json has the configs to repeat them.');
  if (!data.decision) addAdvisedCharts('limits-charts');
  const figures = [['Round', 'round'], ['Cost of the run', 'cost'], ['Kind', 'kind']]
      .filter(([, key]) => advice.some((row) => row[key])).map(([head, key]) => ({head, cell: (row) => row[key]}));
  if (advice.length) byId('limits-tables').append(table({caption: 'The limit at each size', rows: advice, columns: [{head: 'Nodes', cell: (row) => count(row.nodes)},
    {head: 'Limit', cell: (row) => row.limit},
    {head: 'Times as fast', number: true, cell: (row) => row.factor}, ...figures,
    {head: 'Change', cell: (row) => row.change && changeCell(row.change)}]}));
  if (!gains.length) return;
  const most = Math.max(...gains.map(({factor}) => factor.value));
  const text = ({value, low, high}) => `${significant(value)}${significant(low) !== significant(high) ? ` [${significant(low)}, ${significant(high)}]` : ''}`;
  // A bar shows the gain beyond a factor of 1, and only one that matters.
  byId('limits-tables').append(table({caption: `Speed without each limit: ${nodeCount(largest)}`, rows: gains, columns: [{head: 'Without', cell: (row) => row.without},
    {head: 'Times as fast', cell: ({factor, is_idle: isIdle}) => isIdle ? 'no clear gain' : factor.value < 1.1 ? text(factor) : bar(text(factor), (factor.value - 1) / (most - 1), 'run')},
    ...(gains.some((row) => row.measured) ? [{head: 'Measured on', cell: (row) => row.measured || 'the real size'}] : []),
    {head: 'Change', cell: (row) => (row.change && !row.is_idle ? changeCell(row.change) : '')}]}));
}

// The curve of the network beside that with the first advice. The other charts leave the advice out.
function addAdvisedCharts(id) {
  if (data.target) return;  // Shorter rounds need not reach it sooner.
  const gist = `Each size with the first change for ${nodeCount(largest)}; smaller sizes have their own advice under “More figures”. ` +
      'Where a point is missing, the change fails or loses work.';
  for (const [title, measure, key] of [['Speed-up with the advice', 'speed_up', 'speed_up'], ['Round time with the advice', 'round_time_s', 'round_s']]) {
    const advised = (data.advised ?? []).filter((size) => size[key] > 0).map((size) => ({x: size.nodes, y: size[key]}));
    if (!advised.length || (measure === 'speed_up' && data.has_unlike_medians)) continue;
    addNodeChart(id, {title, measure, gist, series: [
      {name: 'unchanged', colour: 'run', points: withLosses(measure)}, {name: `with the advice for ${nodeCount(largest)}`, colour: 'good', symbol: 'rect', points: advised}]});
  }
}

// The mean of only those runs that reach the target would be too short.
const reachesTarget = (i) => network.time_to_target_s.count[i] > 0 && network.time_to_target_s.count[i] === network.round_time_s.count[i];

// Adds a decided size that is not a listed one to the points of its curve. The curve would otherwise miss its own optimum.
function withDecidedSize(points, line, key) {
  const y = {time_s: line.time_s.value, throughput: line.throughput}[key];
  if (y === undefined || points.some(({x}) => x === line.nodes)) return points;
  return [...points, {x: line.nodes, y}].sort((left, right) => left.x - right.x);
}

function curveAsWritten(points, key) {
  return {name: 'as written', colour: 'run', points: data.decision.is_as_written ? withDecidedSize(points, data.decision, key) : points};
}

// A line of the decision may have the same name as its diamond.
const keyOfSizes = (marks) =>
  marks.map((mark) => ({...mark, name: mark.name === 'decision' ? 'decided size' : `size ${mark.name}`}));

// The decided settings are drawn at every size. A larger mark shows the promise, which has other seeds.
// The titles are also the names of exported figures, so they equal those of addAdvisedCharts().
function addDecision() {
  const id = addPart('decision', 'The decision beside the config as written');
  const lines = [['decision', data.decision, 'good', 'rect'], ['with more hardware', data.hardware, 'third', 'triangle']].filter(([, line]) => line);
  const curves = (key) => lines.filter(([, line]) => line.curve.length).map(([name, line, colour, symbol]) =>
    ({name, colour, symbol, points: withDecidedSize(line.curve.map((point) => ({x: point.nodes, y: point[key], loss: point.loss})), line, key)}));
  const promises = lines.map(([name, {nodes: x, time_s: {value: y, low, high}}, colour]) =>
    ({name, colour, symbol: 'diamond', size: 16, line: false, points: [{x, y, low, high}]}));
  if (data.throughput) addThroughput(id, lines, curves('throughput'));
  const measure = data.target ? 'time_to_target_s' : 'round_time_s';
  const written = curveAsWritten(withLosses(measure).map((point, i) => (!data.target || reachesTarget(i) ? point : {x: point.x, y: null})), 'time_s');
  addNodeChart(id, {title: data.target ? 'Time to the target with the advice' : 'Round time with the advice', measure,
    key: [written, ...curves('time_s'), ...keyOfSizes(promises)],
    gist: 'A diamond marks the decided size, with its time on new seeds. The listed sizes have the seeds of the table.', series: [...promises, written, ...curves('time_s')]});
  if (curves('time_s').length) addDecidedTimes(curves('time_s'), written, measure);
  if (data.target || !speedUps.length || !curves('speed_up').length) return;
  addNodeChart(id, {title: 'Speed-up with the advice', measure: 'speed_up', gist: 'Chunks, deadlines and aggregators follow the size.',
    series: [{...written, points: speedUps}, ...curves('speed_up')]});
}

// If the job grows with the nodes, the best size may have the longest round. So this chart comes first.
function addThroughput(id, lines, curves) {
  const points = data.throughput.as_written.map(({nodes: x, throughput: y, loss}) => ({x, y, loss}));
  const written = curveAsWritten(points, 'throughput');
  const marks = lines.map(([name, {nodes: x, throughput: y}, colour]) => ({name, colour, symbol: 'diamond', size: 16, line: false, points: [{x, y}]}));
  addNodeChart(id, {title: 'Throughput with the advice',
    measure: data.throughput.counts_flop ? 'useful_flop_rate' : 'useful_rate',
    key: [written, ...curves, ...keyOfSizes(marks)],
    gist: `Useful ${data.throughput.counts_flop ? 'work' : 'shards'} in a second. The job grows with the nodes, so the best size has the highest throughput.`, series: [...marks, written, ...curves]});
}

// The times of the decided settings, for each size of the chart.
function addDecidedTimes(lines, written, measure) {
  const columns = [['As written', written.points], ...lines.map(({name, points}) => [capitalised(name), points])].map(([head, points]) => ({
    head, number: true, cell: (size) => {
      const {y = null, loss} = points.find(({x}) => x === size) ?? {};
      return y === null ? '–' : withLoss(writerOfMeasure(measure)(y), loss && shortLoss(loss));
    }}));
  byId('decision-tables').append(table({caption: `${data.target ? 'Time to the target' : 'Round time'} at each size`, rows: nodes, columns: [{head: 'Nodes', cell: count}, ...columns]}));
}

function addLearning(id) {
  const addMeasure = (title, measure, gist, shown) => {
    if (known(shown).length) addNodeChart(id, {title, measure, gist, series: [{name: 'simulated', colour: 'run', points: shown}]});
  };
  if (data.target) {
    addMeasure('Time to the target', 'time_to_target_s', `Until ${data.target.replaceAll('`', '')}. A size has no point unless it gets there under every seed.`,
        ofNetwork('time_to_target_s').map((point, i) => (reachesTarget(i) ? point : {x: point.x, y: null})));
  }
  if (data.quality) addMeasure(capitalised(data.quality_label), data.quality, 'At the end of a run.', ofNetwork(data.quality));
}

// The speed-up at a parallel efficiency of 100 % is the total computing power, in median miners. Old studies lack it.
function idealSpeedUp() {
  const efficiencyAt = (x) => network.parallel_efficiency?.mean[nodes.indexOf(x)];
  if (!speedUps.every(({x}) => efficiencyAt(x) > 0)) return {name: 'ideal for equal miners', points: curve((x) => x)};
  return {name: 'ideal: total computing power', points: speedUps.map(({x, y}) => ({x, y: y / efficiencyAt(x)}))};
}

function addService() {
  const id = addPart('network', 'The simulated service');
  const isKnown = (measure, i) => network[measure].count[i] === network.round_time_s.count[i];
  const series = [['p50', 'good'], ['p95', 'run'], ['p99', 'bad']].map(([name, colour]) => {
    const measure = `response_time/${name}_s`;
    return {name, colour, points: ofNetwork(measure).map((point, i) => (isKnown(measure, i) ? point : {x: point.x, y: null}))};
  });
  if (known(series[0].points).length) {
    addNodeChart(id, {title: 'Response time', measure: 'response_time/p95_s', series,
      gist: 'The bars are 95 % intervals over the seeds. An overloaded size has no steady response time.'});
  }
  addNodeChart(id, {title: 'Utilisation', measure: 'response_time/utilisation', gist: 'The share of the time in which the miners’ cores computed.',
    series: [{name: 'utilisation', colour: 'run', points: ofNetwork('response_time/utilisation')}]});
  addMetrics(id);
}

function addMetrics(id) {
  for (const {measure, label} of data.metrics ?? []) {
    const points = ofNetwork(measure);
    if (known(points).length) addNodeChart(id, {title: capitalised(label), measure, gist: 'The bars are 95 % intervals over the seeds.', series: [{name: label, colour: 'run', points}]});
  }
}

function addNetwork() {
  const id = addPart('network', data.decision ? 'The simulated network, as written' : 'The simulated network', data.kind_text + (data.is_in_real_time && simulator.length > 1 ? ` Threads of these runs: ${simulator[0].threads}.` : ''));
  addLearning(id);
  if (speedUps.length) {
    const series = [{name: 'simulated', colour: 'run', dash: 'solid', points: speedUps}, ...lawCurves()];
    const limit = known(ofNetwork('hub_limit_speed_up')).filter(({y}) => y > 0).map(({x, y}) => ({x, y}));
    if (limit.length > 1) series.push({name: 'limit set by the coordinator’s link', colour: 'fifth', dash: 'long', symbol: 'none', points: limit});
    series.push({...idealSpeedUp(), colour: 'soft', dash: 'mixed', symbol: 'none'});
    const ends = [speedUps[0], speedUps[speedUps.length - 1]];
    addNodeChart(id, {title: 'Speed-up', measure: 'speed_up', series, gist: `Work per second, divided by that of the median miner: ${significant(ends[0].y)} with ${nodeCount(ends[0].x)}, ` +
        `${significant(ends[1].y)} with ${nodeCount(ends[1].x)}. The bars are 95 % intervals over the seeds (Student’s t).`});
  }
  const times = known(withLosses('round_time_s'));
  addNodeChart(id, {title: 'Round time', measure: 'round_time_s', series: [{name: 'duration', colour: 'run', points: withLosses('round_time_s')}],
    gist: `${withLoss(roundTime(times[0].y), times[0].loss)} with ${nodeCount(times[0].x)}, ${withLoss(roundTime(times.at(-1).y), times.at(-1).loss)} with ${nodeCount(times.at(-1).x)}, in ${data.is_in_real_time ? 'real' : 'simulated'} time.${lossNote(times)}`});
  addMetrics(id);
  if (data.is_in_real_time) return;  // Only virtual time tells the parts of a round apart.
  const causes = addPart('causes', data.decision ? 'Where the time goes, as written' : 'Where the time goes');
  addParts(causes);
  addHub(causes);
}

// The parts of a round, each with its time at every size. A study of an earlier release has only three.
function partsOfRound() {
  const timeOf = (measure, size) => network[measure]?.mean[size] || 0;
  const waitsOf = (size) => separateWaits(Object.fromEntries(kWaitKinds.map(([key]) => [key, timeOf(`wait_${key}`, size)])));
  const sizes = nodes.map((_, size) => waitsOf(size));
  const waits = kWaitKinds.map(([key, name, colour]) => ({name, colour, times: sizes.map((times) => times[key])}))
      .filter(({times}) => times.some((time) => time > 0));
  if (waits.length) return waits;
  return [['compute_s', 'computing', 'run'], ['transfer_s', 'the miner’s link', 'good'], ['hub_s', 'the rest', 'bad']]
      .map(([measure, name, colour]) => ({name, colour, times: nodes.map((_, size) => timeOf(measure, size))}));
}

function addParts(id) {
  const parts = partsOfRound().map((part) => ({...part, symbol: 'rect'}));
  const whole = nodes.map((_, i) => parts.reduce((sum, part) => sum + part.times[i], 0) || 1);
  for (const part of parts) part.values = part.times.map((t, i) => t / whole[i]);
  addChart(id, {title: 'What takes the time of a round', quantity: 'share of a round', key: parts, gist: 'The critical path at each size, by activity.',
    option: (colours) => stackOption(colours, {categories: nodes, writeCategory: axisCount, parts, xName: 'nodes',
      write: (i, k) => `${duration(parts[k].times[i])} (${percent(parts[k].values[i])})`})});
}

function addHub(id) {
  const ways = [{name: 'to the miners', colour: 'run', dash: 'solid', points: ofNetwork('hub_utilisation_to_nodes')},
                {name: 'to the coordinator', colour: 'bad', dash: 'dashed', points: ofNetwork('hub_utilisation_to_hub')}];
  if (!known(ways[0].points).some(({y}) => y > 0.05)) return;
  const last = ways.map((way) => known(way.points).at(-1).y);
  addChart(id, {title: 'Utilisation of the coordinator’s link', quantity: 'utilisation of the link', key: lineKeys(ways), gist: `With ${nodeCount(largest)}: ${percent(last[0])} to the miners, ${percent(last[1])} to the coordinator.`,
    option: (colours) => pointsOption(colours, {series: ways, xName: 'nodes', logX: true, writeX: axisCount, writeY: finePercent, xTitle: (x) => nodeCount(x), isShare: true})});
}

// The page compares mean times, since a mean of ratios would turn noise into a speed-up.
function compareThreads() {
  const fewest = onFewestThreads.measures.wall_s;
  for (const {measures} of simulator) {
    const ratios = (above, below) => nodes.map((_, i) => (measures.wall_s[below][i] > 0 && fewest[above][i] / measures.wall_s[below][i]) || null);
    const isBase = measures.wall_s === fewest;
    measures.thread_speed_up = {mean: ratios('mean', 'mean'), low: isBase ? [] : ratios('low', 'high'), high: isBase ? [] : ratios('high', 'low')};
  }
}

function addSimulator() {
  const id = addPart('simulator', 'Speed and memory of the simulator', data.growth_text.join(' '));
  const series = (measure) => simulator.map((run, k) => ({
    name: run.threads === 'all' ? 'all cores' : plural(Number(run.threads), 'thread'), ...styleAt(k),
    points: nodes.map((x, i) => {
      const inBaseUnit = (value) => value && value * (measure.startsWith('ns_') ? 1e-9 : 1);
      const [y, low, high] = ['mean', 'low', 'high'].map((key) => inBaseUnit(finite(run.measures[measure][key][i])));
      return {x, y, low, high};
    }),
  }));
  const add = (title, measure, write, gist, logY = true) => {
    const drawn = series(measure);
    if (!drawn.some((one) => known(one.points).length)) return;
    addChart(id, {title, gist, key: lineKeys(drawn), option: (colours) => pointsOption(colours, {series: drawn, xName: 'nodes', logX: true, logY, writeX: axisCount, writeY: write, xTitle: (x) => nodeCount(x)})});
  };
  const last = (measure) => simulator[0].measures[measure].mean[nodes.length - 1];
  if (onFewestThreads) add('Speed-up by threads', 'thread_speed_up', (x) => significant(x), 'The mean real time on the fewest threads, divided by that on each number of threads. If a bar includes 1, there is no clear difference. times.csv has thread_speed_up for each run.', false);
  add('Real time of a run', 'wall_s', duration, `${duration(last('wall_s'))} with ${nodeCount(largest)} and ${plural(data.rounds, 'round')}.`);
  add('Real time per miner and round', 'ns_a_miner_and_round', duration, `${duration(last('ns_a_miner_and_round') * 1e-9)} with ${nodeCount(largest)}.`);
  add('Messages per second', 'messages_a_second', (x) => withPrefix(x, '/s'), `${withPrefix(last('messages_a_second'), '/s')} with ${nodeCount(largest)}.`);
  if (finite(last('peak_memory_bytes')) !== null) add('Memory', 'peak_memory_bytes', bytes, `At most ${bytes(Math.round(last('peak_memory_bytes')))} with ${nodeCount(largest)}.`);
}

function addTables() {
  const details = addDetails('All results, and fitted laws');
  const at = (measure, i) => finite(network[measure].mean[i]);
  const cell = (measure, write) => (i) => at(measure, i) === null ? '–' : write(at(measure, i));
  const column = (head, measure, write, wide = true) => ({head, number: true, wide, cell: cell(measure, write), by: (i) => at(measure, i)});
  details.append(sortableTable({caption: 'The simulated network (means from summary.csv; every run is in scale.csv)', rows: nodes.map((_, i) => i), columns: [
    {head: 'Nodes', number: true, cell: (i) => count(nodes[i]), by: (i) => nodes[i]}, {head: 'Seeds', number: true, wide: true, cell: (i) => count(network.round_time_s.count[i]), by: (i) => network.round_time_s.count[i]},
    column('Round time', 'round_time_s', roundTime, false), column('Speed-up', 'speed_up', (x) => significant(x), false), network.parallel_efficiency?.count.some(Boolean) ? column('Parallel efficiency', 'parallel_efficiency', finePercent) : column('Efficiency', 'efficiency', finePercent),
    ...(data.target ? [{...column('Time to the target', 'time_to_target_s', targetTime, false), cell: (i) => (reachesTarget(i) ? targetTime(at('time_to_target_s', i)) : 'not always reached')}] : []),
    ...(data.quality ? [column(capitalised(data.quality_label), data.quality, writerOfMeasure(data.quality), false)] : []),
    column('Messages', 'messages', (x) => count(Math.round(x))), column('Bytes', 'bytes', (x) => bytes(Math.round(x))), column('Participants', 'participants', (x) => count(Math.round(x))),
    ...partsOfRound().map(({name, times}) => ({head: capitalised(name), number: true, wide: true, cell: (i) => duration(times[i]), by: (i) => times[i]}))]}));
  const rows = simulator.flatMap((run) => nodes.map((_, i) => ({run, i})));
  const cost = (head, measure, write, wide = true) => ({head, number: true, wide, by: ({run, i}) => finite(run.measures[measure].mean[i]),
    cell: ({run, i}) => finite(run.measures[measure].mean[i]) === null ? '–' : write(run.measures[measure].mean[i])});
  const realTime = ({run: {measures: {wall_s: {mean, low, high}}}, i}) => (finite(mean[i]) === null ? '–' :
    finite(low[i]) === null ? duration(mean[i]) : interval({value: mean[i], low: low[i], high: high[i]}, duration));
  details.append(sortableTable({caption: 'The simulator (means from times_summary.csv; every run is in times.csv)', rows, columns: [
    {head: 'Nodes', number: true, cell: ({i}) => count(nodes[i]), by: ({i}) => nodes[i]}, {head: 'Threads', number: true, cell: ({run}) => run.threads, by: ({run}) => run.threads},
    {...cost('Real time, with its 95 % interval', 'wall_s', duration, false), cell: realTime}, ...(onFewestThreads ? [cost('Speed-up by threads', 'thread_speed_up', (x) => significant(x))] : []),
    cost('CPU time', 'cpu_s', duration), cost('Memory', 'peak_memory_bytes', (x) => bytes(Math.round(x))),
    cost('Messages per second', 'messages_a_second', (x) => withPrefix(x, '/s')), cost('Per miner and round', 'ns_a_miner_and_round', (x) => duration(x * 1e-9), false)]}));
  const laws = [];
  const law = (name, fitted, parameters) => {
    for (const [key, word, write] of parameters)
      if (fitted && fitted[key]) laws.push({name, parameter: word, estimate: fitted[key], write});
  };
  const plain = (x) => significant(x);
  law('Universal scalability law', fits.universal,
      [['per_node', 'speed-up of a single node, γ', plain], ['contention', 'contention, σ', plain], ['coherency', 'coherency, κ', plain]]);
  law('Amdahl’s law', fits.amdahl, [['per_node', 'speed-up of a single node, γ', plain], ['serial_share', 'serial share', plain]]);
  for (const growth of fits.growth) law(`Growth of real time, ${growth.threads === 'all' ? 'all cores' : plural(Number(growth.threads), 'thread')}`, growth.law, [['exponent', 'exponent of the number of nodes', plain]]);
  if (laws.length) details.append(table({caption: 'Fitted laws, with 95 % intervals (fits.csv, times_fits.csv)', rows: laws, columns: [
    {head: 'Law', cell: (row) => row.name}, {head: 'Parameter', cell: (row) => row.parameter},
    {head: 'Value', number: true, cell: (row) => interval(row.estimate, row.write)}]}));
}

const headOfPage = {title: data.title, kicker: ['node-count scaling', `seed ${data.seed}`], story: data.story, notice: data.notice, result: resultForCaller()};
tryToDraw(() => (data.decision ? fillHeadWithDecision : fillHead)(headOfPage));
if (data.decision) drawParts(addDecision, () => byId('cards').parentNode.after(byId('decision')));
if (onFewestThreads) drawParts(compareThreads);
drawParts(addLimits);
if (known(ofNetwork('round_time_s')).length) {
  drawParts(data.is_service ? addService : addNetwork);
  if (!data.decision) drawParts(() => showBelowAnswer(byId('network')));
  drawParts(addSimulator);
}
drawParts(addTables);
footLine(data.is_in_real_time ? 'Under the wall clock, results depend on this computer and its load: another run gives other numbers.' :
  'All results except the real times depend only on configuration and seed: another run with the same build gives the same scale.csv, with any number of threads.');
finishStudy('The configuration of the study, default values included');
