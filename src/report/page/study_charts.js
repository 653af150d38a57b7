// SPDX-License-Identifier: Apache-2.0
// Charts of studies: points with intervals, curves, stacked bars and heat maps.
'use strict';

// The place of an end of an interval. An end outside the axis, such as 0 on a logarithmic one, is at the edge of the plot.
function intervalEnd({coordSys: {y: top, height}}, api, x, value) {
  const [across, up] = api.coord([x, value]);
  return [across, Number.isFinite(up) ? Math.max(top, Math.min(top + height, up)) : top + height];
}

// A vertical error bar from low to high.
function intervalShape(points, colour) {
  return (params, api) => {
    const point = points[params.dataIndex], [low, high] = [point.low, point.high].map((end) => intervalEnd(params, api, point.x, end));
    const style = {stroke: colour, lineWidth: 1.5};
    const stroke = (x1, y1, x2, y2) => ({type: 'line', shape: {x1, y1, x2, y2}, style});
    const {y: top, height} = params.coordSys, caps = [low, high].filter(([, y]) => y > top && y < top + height);  // a bar that is cut off stays open
    return {type: 'group', children: [stroke(...low, ...high), ...caps.map(([x, y]) => stroke(x - 4, y, x + 4, y))]};
  };
}

// The area between the lower and the upper ends of the intervals along a line.
function bandShape(points, colour) {
  return (params, api) => params.dataIndex > 0 ? null : ({
    type: 'polygon', shape: {points: [...points.map((p) => intervalEnd(params, api, p.x, p.high)), ...[...points].reverse().map((p) => intervalEnd(params, api, p.x, p.low))]},
    style: {fill: colour, opacity: 0.16},
  });
}

// Labels of categories: all of them up to 24, rotated if they would not fit side by side.
function categoryLabels(labels) {
  if (labels.length > 24) return {};
  const crowded = labels.length * Math.max(...labels.map((label) => label.length)) > 42;
  return crowded ? {interval: 0, hideOverlap: false, rotate: 35} : {interval: 0, hideOverlap: false};
}

// A point whose runs lost shards has `loss`, such as "9.7 % of the shards lost". A ring marks it.
const lossNote = (points) => (points.some((p) => p.loss) ? ' A ring marks runs that lost shards.' : '');
const withLoss = (text, loss) => (loss ? `${text} (${loss})` : text);
const shortLoss = (loss) => loss.replace(' of the shards', '');

// The entry of a legend for the rings of these series, if they have any. A label at each ring would cover the lines.
function lossKey(series) {
  const losses = series.flatMap((one) => one.points.filter((p) => p.y !== null && p.loss).map((p) => p.loss));
  if (!losses.length) return [];
  const amountOf = (loss) => Number(/[\d.]+/.exec(loss));
  losses.sort((a, b) => amountOf(a) - amountOf(b));
  const [least, most] = [losses[0], losses.at(-1)];
  const name = least === most ? most : `${least.replace(/ of the .*/, '')} to ${most}`;
  return [{name, colour: 'ink', symbol: 'ring'}];
}

function lossMarks(colours, points) {
  return {type: 'scatter', silent: true, z: 30, clip: false, symbolSize: 15, data: points.map((p) => [p.x, p.y]),
          itemStyle: {color: 'transparent', borderColor: colours.ink, borderWidth: 1.5, opacity: 1}};
}

// bands: draws intervals as a band along the line instead of error bars, if the line has more than one point.
// series: [{name, colour, dash, points: [{x, y, low, high}], line: false | true, symbol}], drawn with the first on top. A line has a gap where y is null.
function pointsOption(colours, {series, xName, writeX, writeY, writeAxis = writeY, logX = false, logY = false, isShare = false, least, bands = false, xTitle = writeX, xTicks}) {
  const drawn = [];
  series.forEach((one, i) => {
    const isDrawn = (p) => p.y !== null && (!logY || p.y > 0), known = one.points.filter(isDrawn);
    const line = one.line !== false;
    drawn.push({
      type: 'line', name: one.name, z: 20 - i, color: colours[one.colour], data: one.points.map((p) => [p.x, isDrawn(p) ? p.y : null]),
      showSymbol: one.symbol !== 'none', symbol: one.symbol || 'circle', symbolSize: one.size || 7,
      lineStyle: {width: line ? 2.2 : 0, type: kDashes[one.dash || 'solid'].length ? kDashes[one.dash] : 'solid'},
    });
    if (known.some((p) => p.loss)) drawn.push(lossMarks(colours, known.filter((p) => p.loss)));
    const spread = known.filter((p) => finite(p.low) !== null && finite(p.high) !== null);
    if (!spread.length) return;
    const encode = {x: 0, y: logY ? [2] : [1, 2]};
    const isBand = bands && spread.length > 1 && spread.length === one.points.length;
    drawn.push({type: 'custom', silent: true, z: isBand ? 1 : 20 - i, renderItem: isBand ? bandShape(spread, colours[one.colour]) : intervalShape(spread, colours[one.colour]), encode,
                data: spread.map((p) => [p.x, p.low, p.high]), tooltip: {show: false}});
  });
  const find = (name, x) => series.find((one) => one.name === name).points.find((p) => p.x === x);
  const label = (write) => ({formatter: write});
  const lowEnd = (p) => (logY && finite(p.low) !== null ? Math.max(p.low, p.y / 2) : finite(p.low));  // an end near 0 would stretch a logarithmic axis
  const heights = series.flatMap((one) => one.points.flatMap((p) => [p.y, lowEnd(p), finite(p.high)]));
  return {
    ...baseOption(colours, {trigger: 'axis', formatter: (shown) => hint(colours, xTitle(shown[0].axisValue),
        shown.filter((p) => p.componentSubType === 'line' && finite(p.value[1]) !== null).map((p) => {
          const point = find(p.seriesName, p.value[0]);
          const interval = point && finite(point.low) !== null ? ` [${writeY(point.low)}, ${writeY(point.high)}]` : '';
          return {name: p.seriesName, text: withLoss(writeY(p.value[1]) + interval, point?.loss), colour: series.find((one) => one.name === p.seriesName).colour};
        }))}),
    xAxis: axis(colours, {axis: {type: logX ? 'log' : 'value', min: 'dataMin', max: 'dataMax', name: xName, ticks: xTicks, ...horizontalOnly}, label: label(writeX)}),
    yAxis: axis(colours, {axis: {...valueAxis(heights, {log: logY, isShare, least}), axisLine: {show: false}, axisTick: {show: false}}, label: label(writeAxis)}),
    series: drawn,
  };
}

// The value of each option as a dot with its interval, one row per option. No line joins them, since they have no order.
// series: [{name, colour, symbol, points: [{y, low, high}]}], with one point per option; y is null if nothing was measured.
function dotOption(colours, {options, series, write, log, isShare, least}) {
  const shapes = {circle: (x, y) => ({type: 'circle', shape: {cx: x, cy: y, r: 4.5}}), rect: (x, y) => ({type: 'rect', shape: {x: x - 4, y: y - 4, width: 8, height: 8}}),
                  triangle: (x, y) => ({type: 'polygon', shape: {points: [[x, y - 5], [x + 5, y + 4], [x - 5, y + 4]]}})};
  const values = series.flatMap((one) => one.points.flatMap((p) => [p.y, finite(p.low), finite(p.high)])).filter((y) => y !== null && (!log || y > 0));
  const rowOf = (one, k) => (params, api) => {
    const room = api.size([0, 1])[1], step = Math.min(14, room / (series.length + 0.5));
    const place = (value) => api.coord([value, api.value(0)]);
    const [x, middle] = place(api.value(1)), y = middle + (k - (series.length - 1) / 2) * step;
    const style = {fill: colours[one.colour], stroke: colours[one.colour], lineWidth: 1.5};
    const line = (x1, y1, x2, y2) => ({type: 'line', shape: {x1, y1, x2, y2}, style});
    const ends = [api.value(2), api.value(3)].map((value) => (log && value <= 0 ? params.coordSys.x : Math.max(params.coordSys.x, place(value)[0])));
    const ring = {type: 'circle', shape: {cx: x, cy: y, r: 8}, style: {fill: 'none', stroke: colours.ink, lineWidth: 1.5}};
    const {loss} = one.points[api.value(0)], side = ends[1] > params.coordSys.x + 0.75 * params.coordSys.width ? -1 : 1;
    const beside = side > 0 ? Math.max(x + 11, ends[1] + 4) : Math.min(x - 11, ends[0] - 4);
    const words = {type: 'text', style: {text: shortLoss(loss ?? ''), x: beside, y, fill: colours.ink, fontSize: 11,
                                         align: side > 0 ? 'left' : 'right', verticalAlign: 'middle'}};
    const marks = loss ? [ring, words] : [];
    return {type: 'group', children: [...marks, line(ends[0], y, ends[1], y), ...ends.map((end) => line(end, y - 3, end, y + 3)), {...shapes[one.symbol](x, y), style}]};
  };
  const clip = (value) => (isShare ? Math.min(1, Math.max(0, value)) : value);
  return {
    ...baseOption(colours, {trigger: 'item', formatter: (p) => {
      const {y, low, high, loss} = series[p.seriesIndex].points[p.value[0]];
      return hint(colours, options[p.value[0]], [{name: p.seriesName, text: withLoss(write(y) + (finite(low) === null ? '' : ` [${write(low)}, ${write(high)}]`), loss), colour: series[p.seriesIndex].colour}]);
    }}),
    xAxis: axis(colours, {axis: {...valueAxis(values, {log, isShare, least}), axisLine: {show: false}}, label: {formatter: write}}),
    yAxis: axis(colours, {axis: {type: 'category', inverse: true, data: options.map((name, i) => (series.every((one) => one.points[i].y === null) ? `${name}: not measured` : name)),
                                 axisTick: {show: false}, splitLine: {show: true, lineStyle: {color: colours.line, opacity: 0.6}}},
                          label: {interval: 0, hideOverlap: false}}),
    series: series.map((one, k) => ({
      type: 'custom', name: one.name, renderItem: rowOf(one, k), encode: {x: [1, 2, 3], y: 0},
      data: one.points.map((p, i) => [i, p.y, clip(finite(p.low) ?? p.y), clip(finite(p.high) ?? p.y)]).filter(([, y]) => y !== null && (!log || y > 0)),
    })),
  };
}

// Stacked bars of shares, one bar per category. parts: [{name, colour, values}].
function stackOption(colours, {categories, writeCategory, parts, xName, write}) {
  return {
    ...baseOption(colours, {trigger: 'axis', axisPointer: {type: 'shadow'}, formatter: (shown) => hint(colours,
        shown[0].name, shown.map((p) => ({name: p.seriesName, text: write(p.dataIndex, p.seriesIndex), colour: parts[p.seriesIndex].colour})))}),
    xAxis: axis(colours, {axis: {type: 'category', data: categories, name: xName, axisTick: {show: false}},
                          label: {interval: 0, formatter: (category) => writeCategory(Number(category))}}),
    yAxis: axis(colours, {axis: {type: 'value', min: 0, max: 1, axisLine: {show: false}}, label: {formatter: finePercent}}),
    series: parts.map((part) => ({type: 'bar', stack: 'whole', name: part.name, color: colours[part.colour], data: part.values, barCategoryGap: '35%'})),
  };
}

// A label of a heat map shrinks until it fits its cell.
function fittedLabel({rect: cell, labelRect: label}) {
  const kFontSize = 11, scale = Math.min(1, (cell.width - 4) / label.width, (cell.height - 2) / label.height);
  return {fontSize: Math.floor(2 * kFontSize * scale) / 2};
}

// rows, columns: labels; cells: [column, row, value]. The colour follows the value, or its logarithm if values differ by more than a factor of 30.
function heatOption(colours, {columns, rows, cells, xName, yName, write, lossAt}) {
  const values = cells.map((cell) => cell[2]).filter((value) => value !== null);
  const low = Math.min(...values), high = Math.max(...values);
  const scale = isWide(values, 30) ? Math.log : (x) => x;
  const place = (x) => high > low ? (scale(x) - scale(low)) / (scale(high) - scale(low)) : 0;
  const few = columns.length <= 12 && rows.length <= 24;
  const labelOf = ({value}) => `${write(value[2])}\n${shortLoss(lossAt(...value))}`.trim();
  return {
    ...baseOption(colours, {trigger: 'item', formatter: (p) => hint(colours,
        `${xName} ${columns[p.value[0]]}, ${yName} ${rows[p.value[1]]}`, [{name: 'mean', text: withLoss(write(p.value[2]), lossAt(...p.value))}])}),
    grid: {...baseOption(colours).grid, bottom: 34},
    visualMap: {min: 0, max: 1, dimension: 3, calculable: false, orient: 'horizontal', left: 'center', bottom: 0, itemHeight: 100, itemWidth: 12,
                text: [write(high), write(low)], textStyle: {color: colours.label, fontSize: 12}, inRange: {color: [colours.line, colours.run]}},
    xAxis: axis(colours, {axis: {type: 'category', data: columns, name: xName, axisTick: {show: false}}, label: categoryLabels(columns)}),
    yAxis: axis(colours, {axis: {type: 'category', data: rows, name: yName, ...nameOnTop(colours),
                                 axisTick: {show: false}},
                          label: few ? {interval: 0, hideOverlap: false} : {}}),
    series: [{type: 'heatmap', labelLayout: fittedLabel, label: {show: few, fontSize: 11, formatter: labelOf},
              itemStyle: {borderColor: colours.paper, borderWidth: few ? 1 : 0},
              data: cells.filter((cell) => cell[2] !== null).map((cell) => ({value: [...cell, place(cell[2])], itemStyle: lossAt(...cell) ? {borderColor: colours.ink, borderWidth: 1.5} : {}, label: {color: place(cell[2]) > 0.5 ? colours.paper : colours.ink}}))}],
  };
}
