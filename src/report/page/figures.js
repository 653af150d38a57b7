// SPDX-License-Identifier: Apache-2.0
// Saves charts as figures for a paper: with the buttons of a chart, and for `stakemine report --figures`.
// A figure is {name, key, height, draw: palette => SVG elements, values: () => rows of a table}.
'use strict';

// A column of a paper, at 600 dots per inch. Text of size 12 becomes 8 points high, and curves 1 point wide.
const kFigure = {width: 357, height: 220, millimetres: 84, pixels: 1984, lineWidth: 1.5, font: 'Helvetica, Arial, sans-serif'};

// The colours of charts on paper.
function paperPalette() {
  const {classList} = document.documentElement;
  const wasPrinting = classList.contains('printing');
  classList.add('printing');
  const colours = palette();
  classList.toggle('printing', wasPrinting);
  return {...colours, label: colours.ink, font: kFigure.font};
}

// The legend in as many rows as it needs. Long names continue in the next row.
function figureKey(key) {
  const measure = element('canvas').getContext('2d'), rowHeight = 15, shapes = [];
  measure.font = `12px ${kFigure.font}`;
  const widthOf = (text) => Math.ceil(measure.measureText(text).width);
  let x = 4, y = 0;
  for (const entry of key) {
    const indent = entry.symbol ? 16 : 32, room = indent + widthOf(entry.name);
    if (x > 4 && x + room > kFigure.width) [x, y] = [4, y + rowHeight];
    shapes.push(shape('g', {transform: `translate(${x} ${y + 2})`}, keyMark(entry, kFigure.lineWidth)));
    const lines = x + room > kFigure.width ? wrapped(entry.name, 50) : [entry.name];
    shapes.push(...lines.map((line, i) => shape('text', {x: x + indent, y: y + 12 + i * rowHeight, fill: 'var(--ink)'}, line)));
    [x, y] = [x + room + 9, y + (lines.length - 1) * rowHeight];
  }
  return {shapes, top: key.length ? y + rowHeight + 2 : 0};
}

// The figure with its legend. The text stays text, and equal charts give equal files.
function figureImage({name, key, height: plotHeight, draw}) {
  const colours = paperPalette(), {width, millimetres} = kFigure;
  const {shapes, top} = figureKey(key.length > 1 ? key : []), height = top + plotHeight;
  const size = {width: `${millimetres}mm`, height: `${(millimetres * height / width).toFixed(2)}mm`};
  const picture = shape('svg', {...size, viewBox: `0 0 ${width} ${height}`, 'font-size': 12, 'font-family': kFigure.font},
      shape('title', {}, name), shape('rect', {width, height, fill: 'white'}), ...shapes, shape('g', {transform: `translate(0 ${top})`}, ...draw(colours)));
  const svg = new XMLSerializer().serializeToString(picture).replace(/="var\(--(\w+)\)"/g, (_, colour) => `="${colours[colour]}"`);
  return {svg: `${svg}\n`, size, aspect: height / width};
}

// The image as the data URL of a PNG file.
async function pngOf({svg, aspect}) {
  const picture = new Image();
  await new Promise((onload, onerror) => { Object.assign(picture, {onload, onerror, src: `data:image/svg+xml,${encodeURIComponent(svg)}`}); });
  const canvas = element('canvas', {width: kFigure.pixels, height: Math.round(kFigure.pixels * aspect)});
  canvas.getContext('2d').drawImage(picture, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL();
}

// A figure has no heading, so an axis or the scale of colours names its quantity. Lines and symbols are finer than on a screen.
function paperOption(option, quantity) {
  const {xAxis, yAxis, grid, series, visualMap} = option;
  if (visualMap) visualMap.text[1] = `${quantity}:  ${visualMap.text[1]}`;
  xAxis.name ||= quantity;
  if (yAxis.type !== 'category' || yAxis.name) Object.assign(yAxis, {name: yAxis.name || quantity, nameLocation: 'middle', nameGap: 8, nameTextStyle: {...xAxis.nameTextStyle, padding: [0, 0, 4, 0]}});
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
  const itemsOf = (one) => one.data.map((item) => item?.value ?? item).map((value, i) => (Array.isArray(value) ? value : [i, value]));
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

const fileName = (name) => (name.toLowerCase().match(/[a-z0-9]+/g) ?? ['figure']).join('-').slice(0, 100);
const base64Of = (url) => url.slice(url.indexOf(',') + 1);

function download(name, type, content) {
  const address = URL.createObjectURL(new Blob([content], {type}));
  element('a', {href: address, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(address), 60000);
}

// The buttons of a chart. `current` returns the figure as it is now.
function figureMenu(current) {
  const save = (ending, type, content) => download(`${fileName(current().name)}.${ending}`, type, content);
  return saveMenu('Save this chart', [
    ['SVG', () => save('svg', 'image/svg+xml', figureImage(current()).svg)],
    ['PNG', async () => save('png', 'image/png', Uint8Array.from(atob(base64Of(await pngOf(figureImage(current())))), (byte) => byte.charCodeAt(0)))],
    ['CSV', () => save('csv', 'text/csv', csvText(current().values()))]]);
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
    const sheet = `<!DOCTYPE html><title>${fileName(figure.name)}</title><style>@page {size: ${size.width} ${size.height}; margin: 0} svg {position: fixed; inset: 0}</style>${svg}`;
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
