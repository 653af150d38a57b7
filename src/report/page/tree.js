// SPDX-License-Identifier: Apache-2.0
// The tree of aggregators, with the load of each level.
'use strict';

const kTreeLoads = [{name: 'to its children', key: 'down', colour: 'run', symbol: 'rect'},
                    {name: 'from its children', key: 'up', colour: 'third', symbol: 'rect'}];

// The coordinator, the levels of aggregators from the top, and the miners.
// `drawn` is the number of points that stand for a row's nodes.
function treeRows() {
  const kMaxPoints = 16;
  const levels = summary.tree.by_level.map((level, i) => ({
    name: `level ${i + 1}`, label: plural(level.aggregators, 'aggregator'), size: level.aggregators,
    children: level.most_children,
    down: level.utilisation_to_children, up: level.utilisation_from_children,
    bytes: level.bytes_to_children + level.bytes_from_children})).reverse();
  const hub = summary.hub ?? {utilisation_to_nodes: 0, utilisation_to_hub: 0, bytes_to_nodes: 0, bytes_to_hub: 0};
  const rows = [{name: 'coordinator', label: 'coordinator', size: 1, children: levels[0].size,
                 down: hub.utilisation_to_nodes, up: hub.utilisation_to_hub,
                 bytes: hub.bytes_to_nodes + hub.bytes_to_hub},
                ...levels, {name: 'miners', label: plural(summary.miners, 'miner'), size: summary.miners}];
  const points = (size) =>
    Math.max(2, Math.round(kMaxPoints ** (Math.log(size) / Math.log(Math.max(2, summary.miners)))));
  return rows.map((row) =>
    ({...row, drawn: Math.min(row.size, summary.miners <= kMaxPoints ? row.size : points(row.size))}));
}

// The tree stands on the negative part of the axis, and the bars on the positive part.
function treeOption(colours, rows) {
  const kLeft = -1.5, kWidth = 1.4;
  const positionOf = ({row, i}) => [kLeft + kWidth * (i + 0.5) / rows[row].drawn, row];
  const parentOf = ({row, i}) => ({row: row - 1, i: Math.floor(i * rows[row - 1].drawn / rows[row].drawn)});
  const points = rows.flatMap(({drawn}, row) => Array.from({length: drawn}, (_, i) => ({row, i})));
  const dots = (kept, symbolSize) =>
    ({type: 'scatter', data: points.filter(kept).map(positionOf), symbolSize, silent: true,
      itemStyle: {color: colours.ink, opacity: 1}});
  const hops = points.filter(({row}) => row > 0)
      .flatMap((point) => [positionOf(point), positionOf(parentOf(point)), ['-', '-']]);
  return {
    ...baseOption(colours, {formatter: ({dataIndex}) =>
      hint(colours, rows[dataIndex].label,
        kTreeLoads.map(({name, key}) => ({name, text: percent(rows[dataIndex][key])})))}),
    xAxis: axis(colours, {axis: {type: 'value', min: kLeft, max: 1, interval: 0.5,
                                 name: 'use of the busiest link of each level', axisTick: {show: false},
                                 splitLine: {lineStyle: {color: ['transparent', 'transparent', 'transparent',
                                                                 colours.line, colours.line, colours.line]}}},
                          label: {formatter: (share) => (share < 0 ? '' : `${100 * share} %`)}}),
    yAxis: axis(colours, {axis: {type: 'category', inverse: true, data: rows.map((row) => row.label),
                                 axisTick: {show: false}, axisLine: {show: false, onZero: false}, ...horizontalOnly},
                          label: {interval: 0}}),
    series: [
      {type: 'line', data: hops, symbol: 'none', silent: true, lineStyle: {color: colours.soft, width: 1}},
      dots(({row}) => row < rows.length - 1, 11), dots(({row}) => row === rows.length - 1, 6),
      ...kTreeLoads.map(({name, key, colour}) =>
        ({type: 'bar', name, data: rows.map((row) => row[key] ?? null), color: colours[colour], barMaxWidth: 14})),
    ],
  };
}

function addTree() {
  const rows = treeRows(), parents = rows.slice(0, -1), load = (row) => Math.max(row.down, row.up);
  const sketch = rows.some((row) => row.drawn < row.size) ? ' A point may stand for several nodes.' : '';
  addChart('time-charts', {
    title: 'The tree and its load', key: kTreeLoads, rows: Math.max(8, 2.5 * rows.length),
    option: (colours) => treeOption(colours, rows),
    gist: `A bar is the share of the run in which the busiest link of a level was full.${sketch}`});
  byId('time-charts').append(element('div', {}, table({caption: 'Levels of the tree', rows: parents, columns: [
    {head: 'Level', cell: (row) => row.name}, {head: 'Nodes', number: true, cell: (row) => count(row.size)},
    {head: 'Most children', number: true, cell: (row) => count(row.children)},
    {head: 'Traffic with children', number: true, cell: (row) => bytes(row.bytes)},
    {head: 'Busiest link', number: true, cell: (row) => percent(load(row))}]})));
}
