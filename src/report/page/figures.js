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
