// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine stress`.
'use strict';

const {cells, invariants, quantiles} = data;
const quantileName = (q) => q === 1 ? 'longest' : `p${significant(q * 100, 6)}`;
const rate = (x) => withPrefix(x, '/s');
const timerCells = cells.filter((cell) => cell.counts_timers).length;
const events = timerCells === 0 ? 'Messages' : timerCells === cells.length ? 'Timers' : 'Messages or timers';
// A test of a network times only some of its runs, and its rate is that of their rounds.
const hasTimedRuns = cells.some((cell) => cell.timed_s > 0);
const rateName = `${events} per second${hasTimedRuns ? ' of the timed rounds' : ''}`;
const isComparison = data.first_test !== undefined;
const ofTest = (one) => (isComparison ? `${one.test}: ` : '');
const label = (cell) => `${ofTest(cell)}${plural(cell.nodes, 'node')}, ${plural(cell.threads, 'thread')}`;
const looked = invariants.filter((one) => one.checks > 0 || one.broken > 0);
const broken = looked.filter((one) => one.broken > 0);
const measuredTime = data.load === 'questions' || cells.every((cell) => !cell.mailboxes) ? 'real time of a round'
  : ['timers', 'cancel_storm'].includes(data.load) ? 'time by which a timer was late'
    : isComparison ? 'wait for a message, a timer or a round' : 'time that a message waited for its receiver';

// The least and the greatest value of the repetitions; nothing for a single test.
function spreadOf(cell, value) {
  const values = (cell.repetitions ?? []).filter((one) => one.corrected_latency_s).map(value);
  return values.length > 1 ? {low: Math.min(...values), high: Math.max(...values)} : {};
}

// Curves over the number of nodes, one for each number of threads; over the threads if there is only one number of nodes.
function addThroughput() {
  const id = addPart('throughput', 'Throughput and latency');
  const overThreads = new Set(cells.map((cell) => cell.nodes)).size === 1;
  const [x, by] = overThreads ? ['threads', 'nodes'] : ['nodes', 'threads'];
  const groupOf = (cell) => ofTest(cell) + plural(cell[by], by.slice(0, -1));
  const xTicks = [...new Set(cells.map((cell) => cell[x]))].sort((a, b) => a - b);
  const groups = [...new Set(cells.map(groupOf))];
  const series = (value) => groups.map((group, k) => ({name: group, ...styleAt(k),
    points: cells.filter((cell) => groupOf(cell) === group).map((cell) => ({x: cell[x], y: value(cell), ...spreadOf(cell, value)})).sort((a, b) => a.x - b.x)}));
  const add = (title, value, write, gist, more = {}) => {
    if (cells.length < 2) return;
    const drawn = series(value);
    addChart(id, {title, gist, key: lineKeys(drawn), option: (colours) => pointsOption(colours, {series: drawn, xName: x, logX: true, xTicks, writeX: axisCount, writeY: write, xTitle: (n) => plural(n, x.slice(0, -1)), ...more})});
  };
  add(rateName, (cell) => cell.messages_a_second, rate, 'The rate of each test, in real time.');
  const k = quantiles.indexOf(0.99);
  if (cells.every((cell) => cell.corrected_latency_s[k] > 0))
    add('Latency, 99th percentile', (cell) => cell.corrected_latency_s[k], duration, `The ${measuredTime}, corrected for coordinated omission.`, {logY: true});
  const timed = cells.filter((cell) => cell.course?.length > 2).slice(0, kStyles.length);
  if (!timed.length) return;
  const courses = timed.map((cell, i) => ({name: label(cell), ...styleAt(i),
    points: cell.course.map((part) => ({x: part.elapsed_s, y: part.messages_a_second}))}));
  const gist = hasTimedRuns ?
    'Each point is the rate of the rounds that were timed since the point before. The table has that of all together.' :
    'It is the same rate as in the table. A falling curve means that work piles up.';
  addChart(id, {title: `${events} per second over time`, quantity: rateName.toLowerCase(), gist, key: lineKeys(courses),
    option: (colours) => pointsOption(colours, {series: courses, xName: 'seconds', writeX: (x) => significant(x), writeY: rate, xTitle: (x) => `after ${duration(x)}`})});
}

function addTables() {
  const id = 'throughput-tables';
  const column = (head, value, write, wide = true) => ({head, number: true, wide, by: (cell) => value(cell) ?? -1,
    cell: (cell) => value(cell) === undefined ? 'not measured' : write(value(cell))});
  const test = isComparison ? [{head: 'Test', by: (cell) => cell.test, cell: (cell) => cell.test}] : [];
  const spread = cells.some((cell) => cell.repetitions) ? [['Least rate', 'low'], ['Greatest rate', 'high']] : [];
  byId(id).append(sortableTable({caption: 'Runs (stress.csv)', rows: cells, rowClass: (cell) => (cell.clean ? '' : 'bad'), columns: [
    ...test, column('Nodes', (cell) => cell.nodes, count, false), column('Threads', (cell) => cell.threads, count, false), column(events, (cell) => cell.messages, count),
    ...(cells.some((cell) => cell.offered_a_second) ? [column('Offered per second', (cell) => cell.offered_a_second, rate)] : []),
    ...(hasTimedRuns ? [column('Duration', (cell) => cell.elapsed_s, duration),
                        column('Timed messages', (cell) => cell.timed_messages, count),
                        column('Timed rounds took', (cell) => cell.timed_s, duration)] : []),
    column(rateName, (cell) => cell.messages_a_second, rate, false),
    ...spread.map(([head, end]) => column(head, (cell) => spreadOf(cell, (one) => one.messages_a_second)[end], rate)),
    ...quantiles.map((q, i) => column(quantileName(q), (cell) => cell.corrected_latency_s[i], duration)),
    column('p99, uncorrected', (cell) => cell.latency_s[quantiles.indexOf(0.99)], duration)]}));
  byId(id).append(sortableTable({caption: 'Mailboxes, threads and memory', rows: cells, columns: [
    ...test, column('Nodes', (cell) => cell.nodes, count, false), column('Threads', (cell) => cell.threads, count, false),
    column('Max queue depth', (cell) => cell.mailboxes?.deepest ?? cell.deepest_queue, count, false), column('Median of the max depths', (cell) => cell.mailboxes?.median_deepest, count), column('Sends that waited', (cell) => cell.mailboxes?.blocked, count),
    column('Messages refused', (cell) => cell.mailboxes?.refused, count), column('Messages dropped', (cell) => cell.mailboxes?.dropped, count), column('Messages above capacity', (cell) => cell.mailboxes?.overflowed, count),
    column('Max actor backlog', (cell) => cell.mailboxes?.most_for_one_actor, count),
    column('Migrations between threads', (cell) => cell.moves, count), column('Voluntary context switches', (cell) => cell.voluntary_switches, count),
    column('Involuntary context switches', (cell) => cell.involuntary_switches, count), column('CPU time', (cell) => cell.cpu_s, duration), column('Peak memory', (cell) => cell.peak_memory_bytes, (x) => bytes(Math.round(x)))]}));
}

function addInvariants() {
  addPart('invariants', 'Invariants', 'The test keeps its own records of all messages sent and received, and compares them.');
  byId('invariants-tables').append(table({caption: 'Checked invariants', rows: [...new Set([...broken, ...looked])],
    rowClass: (one) => (one.broken ? 'bad' : ''), columns: [
    {head: 'Invariant', cell: (one) => ofTest(one) + one.name}, {head: 'Checks', number: true, cell: (one) => count(one.checks)}, {head: 'Violations', number: true, cell: (one) => count(one.broken)},
    {head: 'First examples', cell: (one) => one.examples.join('; ')}]}));
}

// Says what the rates of a network count.
function explainRate() {
  if (!hasTimedRuns) return;
  const sum = (key) => cells.reduce((total, cell) => total + (cell[key] ?? 0), 0);
  const [messages, seconds] = [sum('messages'), sum('elapsed_s')];
  const amounts = `: ${plural(sum('timed_messages'), 'message')} in ${duration(sum('timed_s'))}. With its checks, ` +
      `the test took ${duration(seconds)}, which is ${significant(messages / seconds)} messages per second`;
  const text = `A rate counts only the rounds that were timed${isComparison ? '' : amounts}.`;
  byId('story').after(element('p', {class: 'small', id: 'rate-note'}, text));
}

// The violations are the answer of a failed test, so they stand before all figures.
function showViolationsFirst() {
  byId('cards').parentNode.before(byId('invariants'));
  if (!data.replay_command) return;
  const [program] = data.repeat?.command.split(' ') ?? ['stakemine'], [size] = / --nodes \d+/.exec(data.replay_command);
  byId('invariants').append(element('p', {class: 'small'}, `To replay the failed run, ${kWhereToEnter}: `,
      commandNode(`${program} stress config.json${size} --replay recording.csv`)));
}

const failedLimits = data.failed_limits ?? [];
const chaos = data.chaos_seed === undefined ? [] : [`chaos ${data.chaos_seed}`];
tryToDraw(() => fillHead({title: data.title, kicker: isComparison ? ['stress test', 'comparison'] : ['stress test', data.load, `seed ${data.seed}`, ...chaos],
  story: data.result ? [] : [...failedLimits.map((one) => `It failed on ${one}.`), ...(data.kept_limits ?? []).map((one) => `It did not fail on ${one}.`)],
  notice: broken.length > 0 || data.interrupted}));
drawParts(explainRate, addThroughput, showBelowAnswer, addTables, addInvariants);
if (broken.length) drawParts(showViolationsFirst);
footLine('Times and rates depend on this computer and on this run. The invariants must hold on every computer.');
finishStudy('The complete configuration, default values included');
