// SPDX-License-Identifier: Apache-2.0
// The section about predictions: figures of each class, which classes are confused, and what each miner holds.

// A table of counts. The darker a cell, the larger its share of the row.
function countTable({caption, head, names, rows}) {
  const cell = (row, i) => {
    const whole = row.counts.reduce((sum, one) => sum + one, 0) || 1;
    const box = element('span', {class: 'shade'}, count(row.counts[i]));
    box.style.background = `color-mix(in srgb, var(--run) ${Math.round(60 * row.counts[i] / whole)}%, transparent)`;
    return box;
  };
  return table({caption, rows, columns: [{head, cell: (row) => row.name},
      ...names.map((name, i) => ({head: name, number: true, cell: (row) => cell(row, i)}))]});
}

function addClasses() {
  const {scores, data_by_miner: miners = [], miners: minerCount} = summary;
  const kMostNames = 20;
  const share = (value) => finite(value) === null ? '–' : percent(value);
  if (scores) {
    const names = scores.classes.map((one) => one.class);
    const column = (head, key, wide = false) => ({head, number: true, wide, cell: (row) => share(row[key])});
    byId('classes-tables').append(table({caption: 'Predictions on test rows', rows: scores.classes, columns: [
      {head: 'Class', cell: (row) => row.class}, {head: 'Rows', number: true, cell: (row) => count(row.rows)},
      column('Sensitivity', 'sensitivity'), column('Specificity', 'specificity'), column('Precision', 'precision', true), column('F1', 'f1', true),
      {head: 'AUC', number: true, cell: (row) => finite(row.auc) === null ? '–' : decimals(row.auc, 3)}]}));
    if (names.length <= kMostNames) {
      byId('classes-tables').append(countTable({caption: 'Confusion matrix: test rows by real and predicted class', head: 'Real class',
        names, rows: scores.classes.map((one) => ({name: one.class, counts: one.predicted}))}));
    }
  }
  if (!miners.length) return;
  const part = miners.length < minerCount ? `, the first ${miners.length} of ${count(minerCount)} (miners.csv has all)` : '';
  const positiveClass = scores?.classes.findIndex((one) => one.class === scores.positive);
  const aucText = ({test_auc: auc, test_auc_low: low, test_auc_high: high}) =>
    (finite(auc) === null ? '–' :
      `${decimals(auc, 2)}${low === undefined ? '' : ` (${decimals(low, 2)} to ${decimals(high, 2)})`}`);
  const isNumber = miners.some((miner) => finite(miner.test_rmse) !== null);
  if (miners.some((miner) => miner.test_rows)) byId('classes-tables').append(table({caption: `The final model on the test rows of each miner${part}. A figure from a few dozen rows says little.`, rows: miners, columns: [
    {head: 'Miner', cell: (miner) => miner.name || 'without rows'},
    {head: 'Training rows', number: true, cell: (miner) => count(miner.rows)}, {head: 'Test rows', number: true, cell: (miner) => count(miner.test_rows)},
    isNumber ? {head: 'Root mean squared error', number: true, cell: (miner) => finite(miner.test_rmse) === null ? '–' : significant(miner.test_rmse)} :
        {head: 'Accuracy', cell: (miner) => finite(miner.test_accuracy) === null ? '–' : shareBar(miner.test_accuracy, 'run')},
    ...(miners.some((miner) => finite(miner.test_auc) !== null) ?
        [{head: `Test rows with “${scores?.positive}”`, number: true, cell: (miner) => miner.test_rows_of_class?.[positiveClass]?.toLocaleString('en-US') ?? '–'},
         {head: 'AUC, 95 % interval', number: true, cell: aucText}] : []),
    {head: 'Loss', number: true, wide: true, cell: (miner) => finite(miner.test_loss) === null ? '–' : significant(miner.test_loss)}]}));
  if (scores && scores.classes.length <= kMostNames) {
    byId('classes-tables').append(countTable({caption: 'Training rows of each miner by class', head: 'Miner',
      names: scores.classes.map((one) => one.class), rows: miners.map((miner) => ({name: miner.name || 'without rows', counts: miner.rows_of_class}))}));
  }
}
