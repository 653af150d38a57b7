// SPDX-License-Identifier: Apache-2.0
// The graph of a network, with its links coloured by their load.
'use strict';

const kLinkLoads = [{name: 'no traffic', colour: 'soft', width: 0.5, symbol: 'rect'},
                    {name: 'mean use below 5 %', colour: 'run', width: 1.5, symbol: 'rect'},
                    {name: '5 % to 25 %', colour: 'third', width: 3, symbol: 'rect'},
                    {name: '25 % or more', colour: 'bad', width: 4.5, symbol: 'rect'}];

function loadOfLink(link) {
  if (link.bytes_forward + link.bytes_back === 0) return kLinkLoads[0];
  return kLinkLoads[1 + (link.busy_share >= 0.05) + (link.busy_share >= 0.25)];
}

// Visits the places breadth first, and gives each a point beside that of the place from which it is reached.
function spreadPoints(graph, points, beside) {
  const neighbours = new Map(graph.places.map((place) => [place.name, []]));
  for (const {from, to} of graph.links) {
    neighbours.get(from)?.push(to);
    neighbours.get(to)?.push(from);
  }
  for (const [name, point] of points) {
    for (const next of neighbours.get(name) ?? []) if (!points.has(next)) points.set(next, beside(point));
  }
  const [first] = points.values();
  for (const {name} of graph.places) if (!points.has(name)) points.set(name, beside(first));
  return points;
}

function pointsOnMap(graph, located) {
  const xs = located.map((place) => place.x), step = (Math.max(...xs) - Math.min(...xs) || 1) / 30;
  const kGoldenAngle = 2.4, points = new Map(located.map((place) => [place.name, [place.x, place.y]]));
  return spreadPoints(graph, points, ([x, y]) =>
    [x + step * Math.cos(kGoldenAngle * points.size), y + step * Math.sin(kGoldenAngle * points.size)]);
}

// One column for each number of links from the coordinator.
function pointsInColumns(graph) {
  const sizes = [1];
  const points = spreadPoints(graph, new Map([[graph.hub, [0, 1]]]), ([column]) => {
    sizes[column + 1] = (sizes[column + 1] ?? 0) + 1;
    return [column + 1, sizes[column + 1]];
  });
  return new Map([...points].map(([name, [column, row]]) => [name, [column, (row - 0.5) / sizes[column]]]));
}

function graphOption(colours, graph, points) {
  const kMaxLabels = 60, named = [graph.hub, graph.links[0].from, graph.links[0].to];
  const hidden = {type: 'value', show: false, min: 'dataMin', max: 'dataMax'};
  const [xAxis, yAxis] = ['x', 'y'].map((name) => ({...hidden, name}));
  const describe = (place) => hint(colours, place.name, [{name: 'miners', text: count(place.miners)}]);
  return {
    ...baseOption(colours, {trigger: 'item', formatter: ({dataIndex}) => describe(graph.places[dataIndex])}),
    grid: {left: 44, right: 44, top: 28, bottom: 12}, xAxis, yAxis,
    series: [
      ...kLinkLoads.map((load) => ({
        type: 'line', name: load.name, symbol: 'none', silent: true, clip: false, color: colours[load.colour],
        lineStyle: {width: load.width},
        data: graph.links.filter((link) => loadOfLink(link) === load)
          .flatMap((link) => [points.get(link.from), points.get(link.to), [null, null]])})),
      {type: 'scatter', z: 5, clip: false, itemStyle: {color: colours.ink, opacity: 1},
       labelLayout: {hideOverlap: true},
       label: {position: 'top', color: colours.ink, textBorderColor: colours.paper, textBorderWidth: 2,
               formatter: ({dataIndex}) => graph.places[dataIndex].name},
       data: graph.places.map(({name}) => ({
         value: points.get(name), symbol: name === graph.hub ? 'diamond' : 'circle',
         symbolSize: name === graph.hub ? 15 : 5 + 2 * named.includes(name),
         label: {show: graph.places.length <= kMaxLabels || named.includes(name)}}))},
    ],
  };
}

function addGraph() {
  const kListed = 10, graph = summary.graph;
  const located = graph.places.filter((place) => Number.isFinite(place.x) && Number.isFinite(place.y));
  const points = located.length > 1 ? pointsOnMap(graph, located) : pointsInColumns(graph);
  const part = graph.links.length < graph.link_count ? ` Only the ${count(graph.links.length)} busiest are drawn.` : '';
  addChart('time-charts', {
    title: 'The graph and its load', key: kLinkLoads, rows: 16,
    option: (colours) => graphOption(colours, graph, points),
    gist: `The diamond is the coordinator.${part}`});
  byId('time-charts').append(element('div', {}, table({
    caption: 'The busiest links', rows: graph.links.slice(0, kListed), columns: [
      {head: 'Link', cell: (link) => link.name},
      {head: 'Traffic', number: true, cell: (link) => bytes(link.bytes_forward + link.bytes_back)},
      {head: 'Mean use', number: true, cell: (link) => percent(link.busy_share)}]})));
}
