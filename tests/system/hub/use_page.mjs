// SPDX-License-Identifier: Apache-2.0
// Uses everything on a stored page: its tooltips, buttons and choices, printing, and the export of figures.
import {checkText, folder, open} from './browser.mjs';

// Runs in the page, and returns all texts that it has shown or saved on the way.
function useEverything() {
  const all = (selector) => [...document.querySelectorAll(selector)], texts = [];
  const noteTables = () => texts.push(JSON.stringify(Object.values(savedTables())));
  function noteChart({plot, instance, figure}) {
    texts.push(figureImage(figure).svg, csvText(figure.values()));
    instance?.getOption().series.forEach(({data: items, silent}, seriesIndex) => {
      for (const dataIndex of silent || !items.length ? [] : [0, items.length - 1]) {
        instance.dispatchAction({type: 'showTip', seriesIndex, dataIndex});
        texts.push(plot.textContent);
      }
    });
  }
  charts.forEach(noteChart);
  for (const holder of all('.sortable'))
    holder.querySelectorAll('thead button').forEach((_, i) => holder.querySelectorAll('thead button')[i].click());
  noteTables();
  for (const control of all('input[type=radio]:not(:checked), button.more:not([hidden])')) {
    control.click();
    charts.slice(0, 1).forEach(noteChart);
  }
  for (const choice of all('select')) {
    choice.selectedIndex = choice.length - 1;
    choice.dispatchEvent(new Event('change'));
  }
  for (const event of ['beforeprint', 'afterprint']) dispatchEvent(new Event(event));
  noteTables();
  return texts.join('\n');
}

// Returns the page. runTests() fails if a script has failed, or has written a text such as "NaN".
export async function usePage(file) {
  const page = await open(`file://${folder}/${file}`);
  checkText(await page.evaluate(useEverything));
  return page;
}
