// SPDX-License-Identifier: Apache-2.0
// The charts. Each is a function of the palette, so that it can be drawn again in dark colours and for printing.
'use strict';

const charts = [];

const kNoCharts = 'This page has tables in place of its charts, because the program was built without the chart library. ' +
    'To get it, install npm and enter tools/bootstrap --page in the folder of the sources. Without a network, set ' +
    'STAKEMINE_NODE_MODULES to a copy of tools/web/node_modules. Then tools/run report FOLDER writes this page again.';

// Shows the first values of a chart as a table. Its buttons give all of them.
function addChartValues(parentId, {title, gist, values: [head, ...rows]}) {
  if (!byId('no-charts')) byId('story').after(element('p', {class: 'notice', id: 'no-charts'}, kNoCharts));
  const limit = 12, note = ` The table shows ${limit} of ${count(rows.length)} rows; its buttons give all.`;
  const part = rows.length > limit ? note : '';
  const columns = head.map((name, i) => ({head: name, number: typeof rows[0]?.[i] === 'number',
                                          cell: (row) => (typeof row[i] === 'number' ? significant(row[i], 6) : row[i] ?? '')}));
  byId(parentId).append(element('div', {class: 'chart-values'}, element('h3', {}, title), element('p', {class: 'gist'}, `${gist ?? ''}${part}`),
                                table({label: title, columns, rows, limit})));
}

// Adds a figure. gist: a sentence that sums the chart up; key: the legend, [{name, colour, dash | symbol}]; option: palette => ECharts option.
// rows: the height of the plot in rows of text, if it depends on the data. quantity: what the chart measures, if the title does not say it.
// name: the title of the saved figure, which has no section around it. paperRows: its rows. values: as in chart_figures.js, if they are not those of the series.
function addChart(parentId, {title, name = title, quantity = title[0].toLowerCase() + title.slice(1), gist, key = [], option, square = false, rows = 0, paperRows = rows, values}) {
  const id = `chart-${charts.length}`;
  const figure = chartFigure({name, quantity, key, option, height: rows ? Math.round(60 + 15 * paperRows) : square ? 300 : kFigure.height});
  if (values) figure.values = values;
  if (typeof echarts === 'undefined') {
    addChartValues(parentId, {title, gist, values: figure.values()});
    return;
  }
  const plot = element('div',
      {class: square ? 'plot square' : 'plot', role: 'img', 'aria-labelledby': `${id}-title`, 'aria-describedby': `${id}-gist`});
  if (rows) plot.style.height = `${Math.round(50 + 22 * rows)}px`;
  const legend = element('ul', {class: 'key'}, ...key.map(keyItem));
  byId(parentId).append(element('figure', {},
      element('figcaption', {}, figureMenu(() => figure), element('h3', {id: `${id}-title`}, title), element('p', {class: 'gist', id: `${id}-gist`}, gist)),
      key.length > 1 ? legend : null, plot));
  charts.push({plot, option, figure, instance: null});
}

function drawAll() {
  const colours = palette();
  for (const chart of charts) {
    if (!chart.plot.clientWidth) continue;
    tryToDraw(() => {
      chart.instance ??= echarts.init(chart.plot, null, {renderer: 'svg'});
      chart.instance.resize();
      chart.instance.setOption(chart.option(colours), {notMerge: true});
      chart.instance.getZr().flush();
    }, (notice) => chart.plot.replaceWith(notice));
  }
}

// A tooltip: a title and lines [{name, text, colour}]. It returns an element, so that names from a config stay text.
function hint(colours, title, lines) {
  const box = element('div', {}, element('strong', {}, title));
  for (const line of lines) {
    const row = element('div', {}, `${line.name}: `, element('b', {}, line.text));
    row.style.color = line.colour ? colours[line.colour] : colours.ink;
    box.append(row);
  }
  return box;
}

function baseOption(colours, tooltip = {}) {
  return {
    animation: false,
    textStyle: {fontFamily: colours.font, color: colours.soft},
    // The plot shrinks until all labels and names of axes are within these margins.
    grid: {left: 4, right: 10, top: 8, bottom: 4, outerBoundsMode: 'same', outerBoundsContain: 'all'},
    tooltip: {confine: true, backgroundColor: colours.paper, borderColor: colours.line, extraCssText: 'max-width:320px;white-space:normal',
              textStyle: {color: colours.ink, fontSize: 13}, axisPointer: {lineStyle: {color: colours.soft}}, ...tooltip},
  };
}

// The ticks of a time axis are round numbers of seconds, which would look odd as "16.7 min".
const tickSeconds = (seconds) => (seconds >= 1 ? `${significant(seconds)} s` : duration(seconds));

// more.axis.ticks: the values of the labels and grid lines, if the library should not choose them.
function axis(colours, more) {
  const {ticks: customValues, axisTick = {lineStyle: {color: colours.line}}, ...options} = more.axis;
  return {
    axisLine: {lineStyle: {color: colours.line}, onZero: false}, axisTick: {...axisTick, customValues},
    splitLine: {lineStyle: {color: colours.line, opacity: 0.6}}, minorSplitLine: {show: false},
    axisLabel: {color: colours.label, fontSize: 12, hideOverlap: true, customValues, ...more.label, ...(more.label?.formatter === duration && {formatter: tickSeconds})},
    nameLocation: 'middle', nameGap: 26, nameTextStyle: {color: colours.label, fontSize: 12}, ...options,
  };
}

const nameOnTop = (colours) => ({nameLocation: 'end', nameGap: 10, nameTextStyle: {color: colours.soft, fontSize: 12, align: 'left'}});
const horizontalOnly = {splitLine: {show: false}};

const isWide = (values, ratio) => {
  const positive = values.filter((x) => x > 0);
  return positive.length > 0 && positive.length === values.filter((x) => x !== null).length &&
         Math.max(...positive) / Math.min(...positive) > ratio;
};

// Whether values differ by more than a part of the largest one. A chart of others would show noise, or nothing.
function varies(values, part = 0.01) {
  const known = values.filter((x) => x !== null);
  return known.length > 1 && Math.max(...known) - Math.min(...known) > part * Math.max(...known.map(Math.abs));
}

// A logarithmic axis ends at 1, 2 or 5 times a power of ten. A long one has ticks only at the powers.
function logAxis(values) {
  const positive = values.filter((x) => x > 0 && Number.isFinite(x));
  if (!positive.length) return {type: 'log'};
  const least = positive.reduce((a, b) => Math.min(a, b)), most = positive.reduce((a, b) => Math.max(a, b));
  const steps = [];
  for (let power = Math.floor(Math.log10(least)) - 1; power <= Math.log10(most) + 1; ++power)
    steps.push(...[1, 2, 5].map((digit) => Number(`${digit}e${power}`)));
  const min = steps.findLast((x) => x <= least && x < most), max = steps.find((x) => x >= most);
  const ticks = steps.filter((x, i) => x >= min && x <= max && (max / min <= 500 || i % 3 === 0));
  return max / min > 1e7 ? {type: 'log'} : {type: 'log', min, max, ticks};
}

// The options of every value axis. A share's axis covers its values. All others include 0, as is the default, so that small differences look small.
// least: where the axis ends, also if an interval reaches further.
function valueAxis(values, {log = false, isShare = false, least}) {
  if (log) return logAxis(values);
  const known = values.filter((x) => x !== null);
  if (isShare && known.length) return {type: 'value', ...shareAxis(known)};
  return {type: 'value', min: least};
}

// series: [{name, colour, dash, x: [], y: []}], drawn with the first on top. joined: the line continues over rounds without a value.
function lineOption(colours, {series, xName, write, writeAxis = write, xTitle, xMin = 'dataMin', log = false, isShare = false, joined = false}) {
  const longest = Math.max(...series.map((one) => one.y.length));
  const first = series[0].x[0];
  const ends = longest < 2 ? {min: first - 1, max: first + 1, interval: 1} : {min: xMin, max: 'dataMax', minInterval: xName === 'round' ? 1 : 0};
  return {
    ...baseOption(colours, {trigger: 'axis', formatter: (shown) => hint(colours, xTitle(shown[0].value[0]),
        [...shown].sort((a, b) => a.seriesIndex - b.seriesIndex).filter((p) => p.value[1] !== null)
            .map((p) => ({name: p.seriesName, text: write(p.value[1]), colour: series[p.seriesIndex].colour})))}),
    xAxis: axis(colours, {axis: {type: 'value', name: xName, ...ends, ...horizontalOnly}, label: {formatter: (x) => significant(x, 4), showMaxLabel: xMin !== 0}}),
    yAxis: axis(colours, {axis: {...valueAxis(series.flatMap((one) => one.y), {log, isShare}), axisLine: {show: false}, axisTick: {show: false}},
                          label: {formatter: writeAxis}}),
    series: series.map((one, i) => ({
      type: 'line', name: one.name, data: one.x.map((x, k) => [x, k < one.y.length ? one.y[k] : null]), z: 10 - i,
      connectNulls: joined, showSymbol: longest < 3, symbol: 'circle', symbolSize: 6, color: colours[one.colour],
      lineStyle: {width: 2.5, type: kDashes[one.dash].length ? kDashes[one.dash] : 'solid'},
    })),
  };
}

// groups: [{name, colour, symbol, points: [[x, y, miner]]}]; x and y name the quantities whose shares are drawn.
function scatterOption(colours, {groups, x, y, log, floor, lowest, highest}) {
  const type = log ? 'log' : 'value';
  const ends = log ? {min: floor, max: highest} : {min: 0, max: highest, interval: niceStep(highest)};
  const label = {formatter: finePercent};
  return {
    ...baseOption(colours, {trigger: 'item', formatter: (p) => p.seriesType === 'line' ? '' :
        hint(colours, `Miner ${p.value[2]}`, [{name: 'group', text: p.seriesName}, {name: `share of the ${x}`, text: finePercent(p.value[3])},
                                             {name: `share of the ${y}`, text: finePercent(p.value[4])}])}),
    xAxis: axis(colours, {axis: {type, name: `share of the ${x}`, ...ends, min: log ? lowest : 0}, label}),
    yAxis: axis(colours, {axis: {type, name: `share of the ${y}`, ...nameOnTop(colours), ...ends}, label}),
    series: [
      {type: 'line', data: [[log ? Math.max(lowest, floor) : 0, log ? Math.max(lowest, floor) : 0], [highest, highest]], symbol: 'none', silent: true,
       lineStyle: {color: colours.soft, width: 1.5, type: kDashes.dashed}, z: 1},
      ...groups.map((group, i) => ({
        type: 'scatter', name: group.name, symbol: group.symbol, symbolSize: group.points.length > 400 ? 5 : 9, color: colours[group.colour],
        itemStyle: {opacity: group.points.length > 400 ? 0.55 : 0.75}, z: 2 + i,
        // Logarithmic axes have no 0. Its points are hollow, at the lower edge.
        data: group.points.map(([across, up, miner]) => ({
          value: [log ? Math.max(across, lowest) : across, log ? Math.max(up, floor) : up, miner, across, up],
          symbol: log && up === 0 ? `empty${group.symbol[0].toUpperCase()}${group.symbol.slice(1)}` : group.symbol})),
      })),
    ],
  };
}

function lorenzOption(colours, {curves}) {
  const label = {formatter: (share) => `${Math.round(share * 100)} %`};
  const side = (name, more) => axis(colours, {axis: {type: 'value', min: 0, max: 1, interval: 0.25, name, ...more}, label});
  return {
    ...baseOption(colours, {trigger: 'axis', formatter: (shown) => hint(colours,
        `The lowest ${finePercent(shown[0].value[0])} of the miners have`, shown.filter((p) => p.seriesIndex > 0)
            .map((p) => ({name: `share ${curves[p.seriesIndex - 1].what}`, text: finePercent(p.value[1]), colour: curves[p.seriesIndex - 1].colour})))}),
    xAxis: side('share of the miners, from the smallest', {}), yAxis: side(`share ${curves.length === 1 ? `${curves[0].what} ` : ''}that they have together`, nameOnTop(colours)),
    series: [
      {type: 'line', data: [[0, 0], [1, 1]], symbol: 'none', silent: true, lineStyle: {color: colours.soft, width: 1}, z: 1},
      ...curves.map((curve, i) => ({
        type: 'line', name: curve.name, symbol: 'none', color: colours[curve.colour], z: 2 + i,
        data: curve.population.map((population, k) => [population, curve.held[k]]),
        lineStyle: {width: 2.5, type: kDashes[curve.dash].length ? kDashes[curve.dash] : 'solid'},
      })),
    ],
  };
}

// Draws now, and again in the dark, at another width and for paper.
function keepDrawn() {
  drawAll();
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawAll);
  addEventListener('resize', () => {
    if (!document.documentElement.classList.contains('printing')) drawAll();
  });
  addEventListener('beforeprint', () => {
    document.documentElement.classList.add('printing');
    drawAll();
  });
  addEventListener('afterprint', () => {
    document.documentElement.classList.remove('printing');
    drawAll();
  });
}
