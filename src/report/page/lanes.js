// SPDX-License-Identifier: Apache-2.0
// Draws the slowest round with one lane for each miner, from the lanes of timeline.json.
'use strict';

// The entries of the legend, in the order of drawing. Their shapes differ too, for readers who cannot tell the colours
// apart. `words` names each activity of timeline.json.
const kLaneStyles = [
  {name: 'transfer', colour: 'sixth', symbol: 'slim',
   words: {download: 'receiving the work', upload: 'sending the result', sum: 'sending the sum of its results'}},
  {name: 'accepted work', colour: 'run', symbol: 'rect', words: {work: 'accepted work'}},
  {name: 'retry', colour: 'good', symbol: 'split', words: {retry: 'accepted retry of lost work'}},
  {name: 'check', colour: 'seventh', symbol: 'rect', words: {check: 'check of another miner’s work'}},
  {name: 'not needed', colour: 'faint', symbol: 'rect', words: {not_needed: 'not needed, because others were first'}},
  {name: 'rejected', colour: 'ink', symbol: 'rect', words: {rejected: 'rejected work'}},
  {name: 'lost work', colour: 'bad', symbol: 'hatched',
   words: {late: 'lost, because it was late', down: 'lost, because the miner went down', lost: 'lost on the way'}},
  {name: 'pause', colour: 'soft', symbol: 'hollow', words: {pause: 'pause'}},
  {name: 'miner down or message lost', colour: 'bad', dash: 'dotted',
   words: {timeout: 'the coordinator waits for a result that cannot come'}},
];

const hasLanes = () => data.timeline?.lanes?.length > 0;

const barsOfLanes = (lanes) => lanes.flatMap((lane, row) => lane.activity.map((activity, i) => ({
  row, miner: lane.miner, activity, from: lane.from_s[i], until: lane.until_s[i], busy: lane.busy[i],
  parts: lane.parts[i], first: lane.first_shard[i], shards: lane.shards[i]})));

function shardWords({first, shards, parts}) {
  if (parts > 1) return `${count(shards)} in ${count(parts)} assignments`;
  return shards === 1 ? `1 (number ${count(first)})` :
    `${count(shards)} (numbers ${count(first)} to ${count(first + shards - 1)})`;
}

const isComputing = (style) => ['rect', 'split', 'hatched'].includes(style.symbol);
const isPerCore = () => data.timeline.is_per_core === true;
const showsCores = (style) => isComputing(style) && isPerCore();

function barHint(colours, bar, style) {
  const at = (seconds) => `${significant(seconds, 5)} s`;
  const miner = data.waits?.lanes[bar.row] ?? `miner ${bar.miner}`;
  return hint(colours, `${capitalised(miner)}: ${style.words[bar.activity]}`, [
    bar.shards > 0 && {name: 'shards', text: shardWords(bar)},
    {name: 'time', text: `${at(bar.from)} to ${at(bar.until)}`},
    bar.busy < 1 && {name: showsCores(style) ? 'busy cores' : 'share of this time', text: finePercent(bar.busy)},
  ].filter(Boolean));
}

// Returns the top and the height of a bar, as shares of its lane. A merged bar is as high as the share of its time that
// it fills. Merged transfers lie at the edges, because the computing between them would hide them.
function placeInLane(style, {activity, busy}) {
  if (showsCores(style)) {
    // Other cores compute backups and retries at the same time, so those hang from the top. One core can still be seen.
    const cores = Math.max(busy, 0.05);
    return [['work', 'check'].includes(activity) ? 1 - cores : 0, cores];
  }
  const filled = style.symbol === 'slim' ? Math.min(busy, 0.6) : busy;
  const edge = busy < 1 ? {download: 0, upload: 1}[activity] : undefined;
  return [(edge ?? 0.5) * (1 - filled), filled];
}

function barShapes(colours, style, {x, y, width, height}, bar) {
  const colour = colours[style.colour], middle = y + height / 2;
  const stroke = (pathData, more) => ({type: 'path', shape: {pathData}, style: {fill: 'none', ...more}});
  if (style.dash) {
    return [{type: 'rect', shape: {x, y, width, height}, style: {fill: 'transparent'}},
            stroke(`M${x} ${middle}h${width}`, {stroke: colour, lineWidth: 2.5, lineDash: kDashes[style.dash]}),
            stroke(`M${x - 4} ${middle - 4}l8 8m0 -8l-8 8`, {stroke: colours.ink, lineWidth: 2})];
  }
  const [above, filled] = placeInLane(style, bar).map((share) => share * height), top = y + above;
  const paint = style.symbol === 'hollow' ? {fill: colours.paper, stroke: colour, lineWidth: 1} : {fill: colour};
  const shapes = [{type: 'rect', shape: {x, y: top, width, height: filled}, style: paint}];
  // The size of a long assignment tells a slow miner from one with much work.
  if (bar.activity === 'work' && bar.busy === 1 && width > 110 && height > 8) {
    shapes.push({type: 'text', style: {text: plural(bar.shards, 'shard'), x: x + 5, y: middle, verticalAlign: 'middle',
                                       fill: colours.paper, fontSize: Math.min(12, height), fontFamily: colours.font}});
  }
  let marks = style.symbol === 'split' && filled > 2 ? `M${x} ${top + filled / 2}h${width}` : '';
  if (style.symbol === 'hatched')
    for (let left = x + 2; left + 4 < x + width; left += 7) marks += `M${left} ${top + filled}l4 ${-filled}`;
  return marks ? [...shapes, stroke(marks, {stroke: colours.paper, lineWidth: 1})] : shapes;
}

function laneSeries(colours, style, seconds) {
  const renderItem = ({dataIndex}, api) => {
    const bar = style.bars[dataIndex], {row, from, until} = bar;
    const [x, middle] = api.coord([from / seconds, row]), whole = api.coord([until / seconds, row])[0] - x;
    const height = 0.8 * api.size([0, 1])[1];
    // A gap separates two chunks, and the shortest computing can still be seen.
    const width = whole > 3 ? whole - 0.6 : Math.max(whole, style.symbol === 'slim' ? 0 : 0.9);
    return {type: 'group', children: barShapes(colours, style, {x, y: middle - height / 2, width, height}, bar)};
  };
  return {type: 'custom', name: style.name, renderItem, progressive: 0, encode: {x: [0, 1], y: 2},
          data: style.bars.map(({from, until, row}) => [from / seconds, until / seconds, row])};
}

// The name of a miner or of its group is cut short, and loses the signs that would be markup in a label.
function nameOfLane(row) {
  const kLongest = 10;
  const name = [...data.waits?.lanes?.[row]?.match(/\((.*)\)$/)?.[1].replace(/[{}|]/g, '') ?? ''];
  if (!name.length) return '';
  return `${name.length > kLongest ? `${name.slice(0, kLongest - 1).join('')}…` : name.join('')} `;
}

function laneLabel(lane, row) {
  const share = lane.stake_share > 0 && lane.stake_share < 1e-5 ? '<0.001' : significant(100 * lane.stake_share, 2);
  const miner = `${nameOfLane(row)}${lane.miner}${lane.is_partial ? '*' : ''}`;
  return lane.is_awaited ? `{awaited|▸ ${miner}}{awaitedShare|${share} %}` : `${miner}{share|${share} %}`;
}

function lanesOption(colours, lanes, styles) {
  const end = summary.longest_round_s;
  const {unit, seconds} = timeUnit(end < 60 ? end : end / 5);  // Up to ten minutes are written in seconds.
  const fontSize = lanes.length > 28 ? 10 : 12;
  const share = {width: 6 * fontSize, align: 'right', fontSize};
  const awaited = {color: colours.ink, fontWeight: 'bold', fontSize};
  const idle = {type: 'custom', silent: true, encode: {x: 0, y: 1},
    data: lanes.flatMap((lane, row) => (lane.activity.length || lane.is_partial ? [] : [[0, row]])),
    renderItem: (_, api) => ({type: 'text', position: api.coord([0, api.value(1)]), style: {
      text: 'no work', x: 5, fill: colours.soft, fontSize, fontFamily: colours.font, verticalAlign: 'middle'}})};
  return {
    ...baseOption(colours, {trigger: 'item', formatter: ({seriesIndex, dataIndex}) =>
      barHint(colours, styles[seriesIndex].bars[dataIndex], styles[seriesIndex])}),
    xAxis: axis(colours, {
      axis: {type: 'value', name: `time in the round, ${unit}`, min: 0, max: end / seconds},
      label: {formatter: (x) => significant(x, 3), showMaxLabel: false}}),
    yAxis: axis(colours, {
      axis: {type: 'category', inverse: true, data: lanes.map(laneLabel), axisTick: {show: false},
             name: 'miner, stake', nameLocation: 'start', nameGap: 4,
             nameTextStyle: {color: colours.soft, fontSize: 12, align: 'right', padding: [0, 8, 0, 0]}},
      label: {interval: 0, hideOverlap: false, fontSize,
              rich: {share, awaited, awaitedShare: {...share, ...awaited}}}}),
    series: [...styles.map((style) => laneSeries(colours, style, seconds)), idle],
  };
}

// It also names the time that no lane explains.
function lanesGist(lanes) {
  const slowest = summary.waits?.slowest ?? {};  // A service has no critical path.
  const {asked, awaited = 0} = data.timeline;
  const withoutLane = awaited - lanes.filter((lane) => lane.is_awaited).length;
  const alsoAwaited = withoutLane > 0 ? ` and for ${plural(withoutLane, 'other miner')}` : '';
  const others = [['votes_s', 'The validators'], ['coordinator_s', 'The coordinator’s own work'], ['queue_s', 'Queues']]
      .filter(([key]) => slowest[key] > 0.05 * summary.longest_round_s);
  return [
    lanes.length < summary.miners &&
        `${lanes.length} of ${plural(summary.miners, 'miner')}: the largest, and a spread of the others.`,
    asked < summary.miners && `${count(asked)} had work.`,
    summary.waits && `The round took ${duration(summary.longest_round_s)}, and waited for those with ▸${alsoAwaited}.`,
    isPerCore() && 'The height of work is the share of busy cores.',
    lanes.some((lane) => lane.is_partial) && 'Lanes with * may lack earlier work.',
    ...others.map(([key, name]) => `${name} took ${duration(slowest[key])}.`),
  ].filter(Boolean).join(' ');
}

function addLanes() {
  const {lanes, round} = data.timeline, bars = barsOfLanes(lanes);
  const styles = kLaneStyles.map((style) => ({...style, bars: bars.filter(({activity}) => activity in style.words)}))
      .filter((style) => style.bars.length);
  addChart('lanes-chart', {
    title: `Who did what in the slowest round, number ${count(round)}`,
    quantity: 'time', gist: lanesGist(lanes), key: styles,
    rows: 1 + Math.min(1.2 * lanes.length, 19.5), paperRows: 0.75 * lanes.length + 2,
    option: (colours) => lanesOption(colours, lanes, styles),
    values: () => [['miner', 'activity', 'from_s', 'until_s', 'busy', 'parts', 'first_shard', 'shards'],
      ...bars.map((bar) => [bar.miner, bar.activity, bar.from, bar.until, bar.busy, bar.parts, bar.first, bar.shards])],
  });
}
