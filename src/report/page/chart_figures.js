// SPDX-License-Identifier: Apache-2.0
// Makes the figures (figures.js) of the charts that ECharts draws, and collects all of a page's figures and tables.
'use strict';

// A figure has no heading, so an axis or the scale of colours names its quantity. Lines and symbols are finer than
// on a screen.
function paperOption(option, quantity) {
  const {xAxis, yAxis, grid, series, visualMap} = option;
  if (visualMap) visualMap.text[1] = `${quantity}:  ${visualMap.text[1]}`;
  xAxis.name ||= quantity;
  if (yAxis.type !== 'category' || yAxis.name) {
    const nameTextStyle = {...xAxis.nameTextStyle, padding: [0, 0, 4, 0]};
    Object.assign(yAxis, {name: yAxis.name || quantity, nameLocation: 'middle', nameGap: 8, nameTextStyle});
  }
  Object.assign(grid, {top: 8, right: 8});
  for (const one of series) {
    if (one.lineStyle) one.lineStyle.width = Math.min(one.lineStyle.width, kFigure.lineWidth);
    if (one.symbolSize) one.symbolSize *= 0.7;
  }
  return option;
}

// The base unit of the numbers on an axis, if its labels have one.
function unitOfAxis({type, axisLabel}) {
  return type === 'category' ? '' : readCell(axisLabel?.formatter?.(1)).unit;
}

// The values of a chart as rows of a table, the head first.
// Intervals are in a series without a name, behind their line.
function valuesOf({xAxis, yAxis, series, visualMap}, quantity) {
  const itemsOf = (one) => one.data.map((item) => item?.value ?? item)
      .map((value, i) => (Array.isArray(value) ? value : [i, value]));
  if (series[0].type === 'heatmap') {
    const cells = itemsOf(series[0]).map(([column, row, value]) => [yAxis.data[row], xAxis.data[column], value]);
    return savedRowsOf([[yAxis.name, xAxis.name, quantity], ...cells], ['', '', readCell(visualMap.text[0]).unit]);
  }
  const [along, measured] = yAxis.type === 'category' ? [yAxis, xAxis] : [xAxis, yAxis];
  const rows = [];
  let own = [];
  for (const one of series) {
    if (one.name) {
      // Points of miners have their place in the chart, their number, and then the exact shares.
      own = itemsOf(one).map((item) => (one.type === 'scatter' ? item.slice(3) : item)).filter(([, y]) => y !== null)
          .map(([x, y, low = '', high = '']) => [one.name, along.data ? along.data[x] : x, y, low, high]);
      rows.push(...own);
    } else if (one.type === 'custom') {
      for (const [x, low, high] of itemsOf(one)) own.find((row) => row[1] === x)?.splice(3, 2, low, high);
    }
  }
  const columns = rows.some((row) => row[3] !== row[4]) ? 5 : 3;
  const heads = ['series', along.name || 'option', measured.name || quantity, 'low', 'high'];
  const units = ['', ...[along, measured, measured, measured].map(unitOfAxis)];
  return savedRowsOf([heads, ...rows].map((row) => row.slice(0, columns)), units);
}

// The figure of a chart that ECharts draws.
function chartFigure({name, quantity, key, option, height}) {
  const draw = (colours) => {
    const holder = element('div'), chart = echarts.init(holder, null, {renderer: 'svg', width: kFigure.width, height});
    chart.setOption(paperOption(option(colours), quantity));
    chart.getZr().flush();
    const drawn = holder.querySelector('svg').cloneNode(true);
    chart.dispose();
    // ECharts numbers its charts. The file must not depend on how many were drawn before.
    for (const {attributes} of drawn.querySelectorAll('*')) {
      for (const one of attributes) one.value = one.value.replace(/zr\d+-/, `${fileName(name)}-`);
    }
    for (const text of drawn.querySelectorAll('text')) {  // many programs ignore dominant-baseline
      text.removeAttribute('dominant-baseline');
      text.setAttribute('y', (Number(text.getAttribute('y')) + 4.2).toFixed(1));
    }
    return [...drawn.children];
  };
  return {name, key, height, draw, values: () => valuesOf(option(palette()), quantity)};
}

function addUnderFreeName(files, name, contents) {
  let free = fileName(name);
  for (let number = 2; Object.hasOwn(files, free); ++number) free = `${fileName(name)}-${number}`;
  files[free] = contents;
}

// tools/stakemine/figures.cpp calls this. Returns {name: [SVG, PNG in base64, CSV, a page to print as PDF]}.
async function savedCharts() {
  const files = {};
  for (const {figure} of charts) {
    const image = figureImage(figure), {svg, size} = image;
    const style = `@page {size: ${size.width} ${size.height}; margin: 0} svg {position: fixed; inset: 0}`;
    const sheet = `<!DOCTYPE html><title>${fileName(figure.name)}</title><style>${style}</style>${svg}`;
    addUnderFreeName(files, figure.name, [svg, base64Of(await pngOf(image)), csvText(figure.values()), sheet]);
  }
  return files;
}

// tools/stakemine/figures.cpp calls this, too. Returns {name: [Markdown, LaTeX, CSV]}.
function savedTables() {
  const files = {};
  for (const made of document.querySelectorAll('table')) {
    const content = made.content();
    const copies = Object.values(kTableFormats).map((write) => write(content.rows, content.numbers));
    addUnderFreeName(files, tableName(content), [...copies, csvText(content.values())]);
  }
  return files;
}
