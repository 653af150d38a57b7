// SPDX-License-Identifier: Apache-2.0
// The sections on time, traffic and faults.
'use strict';

// The phases of a round for a miner, in order: [key, name, colour].
const kParts = [['assignment_s', 'receiving the assignment', 'fourth'], ['compute_s', 'computing', 'run'], ['paused_s', 'paused', 'sixth'],
                ['result_s', 'sending the update', 'third'], ['waiting_s', 'waiting for the others', 'line'], ['lost_s', 'no update arrived', 'bad']];

// For rows [name, number, function that writes it].
const factColumns = [{head: 'Quantity', cell: ([name]) => name},
                     {head: 'Value', number: true, cell: ([, value, write]) => write(value)}];

function addTimeTables() {
  const tables = byId('time-charts');
  if (summary.waits?.causes.length) tables.append(causesTable());
  tables.append(table({caption: 'Traffic and load', rows: trafficFacts(), columns: factColumns}));
}

function addRoundTime() {
  const tables = byId('time-charts'), time = summary.round_time;
  const rows = kParts.filter(([key]) => time[key] > 0);
  const whole = rows.reduce((sum, [key]) => sum + time[key], 0);
  tables.append(table({caption: `How a miner spends the collection of updates (mean of ${plural(time.rounds, 'round')})`, rows, columns: [
    {head: 'Phase', cell: ([, name]) => name}, {head: 'Time', number: true, cell: ([key]) => duration(time[key])},
    {head: 'Share', cell: ([key, , colour]) => shareBar(time[key] / whole, colour === 'line' ? 'soft' : colour)}]}));
  const marks = [['First update', time.first_s], ['Half of the updates', time.half_s], ['Nine tenths of the updates', time.nine_tenths_s], ['Last update', time.last_s]];
  if (!(time.last_s > 0)) return;  // No update has arrived.
  const facts = marks.map(([name, at]) => [`${name} received after`, at, duration]);
  const caption = 'Mean arrival of updates: lost and late ones do not count';
  tables.append(table({caption, rows: facts, columns: factColumns}));
}

function trafficFacts() {
  const facts = [['Sent in a round', Math.round(summary.bytes / summary.rounds), bytes]];
  if (summary.hub && summary.hub.bytes_to_hub + summary.hub.bytes_to_nodes > 0)
    facts.push(['Utilisation of the coordinator’s link, to the miners', summary.hub.utilisation_to_nodes, percent],
               ['Utilisation of the coordinator’s link, from the miners', summary.hub.utilisation_to_hub, percent]);
  return facts;
}

function addDurations() {
  const values = rounds.duration_s;
  const low = values.indexOf(Math.min(...values)), high = values.indexOf(Math.max(...values));
  addChart('time-charts', {title: 'Duration of a round', gist: `From ${duration(values[low])} (round ${count(rounds.round[low])}) to ${duration(values[high])} (round ${count(rounds.round[high])}).`,
    key: durationSeries(), option: (colours) => lineOption(colours, {series: durationSeries(), xName: 'round', write: duration, xTitle: roundName})});
}

function durationSeries() {
  const series = [{name: 'whole round', colour: 'run', dash: 'solid', x: rounds.round, y: rounds.duration_s}];
  if (!summary.waits && rounds.last_compute_s.some((x) => x > 0)) series.push({name: 'computing, by the miner whose update came last', colour: 'fourth', dash: 'dashed', x: rounds.round, y: rounds.last_compute_s});
  return series;
}

function addBytes() {
  const values = rounds.bytes;
  addChart('time-charts', {title: 'Bytes sent in a round', gist: `From ${bytes(Math.min(...values))} to ${bytes(Math.max(...values))}; ${bytes(summary.bytes)} in total.`,
    option: (colours) => lineOption(colours, {series: [{name: 'sent', colour: 'run', dash: 'solid', x: rounds.round, y: values}], xName: 'round', write: bytes, xTitle: roundName})});
}

function addOutcomes() {
  const meanings = {counted: 'Accepted and paid', not_needed: 'A quorum, another copy or the end of the run came first', late: 'A time limit came first',
                    down: 'The miner crashed or left', lost: 'A message, a server or secure aggregation failed', rejected: 'Verification or screening refused them'};
  const rows = Object.entries(summary.outcomes ?? {}).filter(([, shards]) => shards > 0).sort((a, b) => b[1] - a[1]);
  if (rows.every(([outcome]) => outcome === 'counted')) return;
  byId('fault-tables').append(table({caption: 'How the assignments ended, including copies', rows, columns: [
    {head: 'Outcome', cell: (row) => row[0].replace('_', ' ')}, {head: 'Shards', number: true, cell: (row) => count(row[1])},
    {head: 'Meaning', cell: (row) => meanings[row[0]], wide: true}]}));
}

function addFaults() {
  const {faults} = summary;
  const rows = [
    ['Messages lost', summary.lost_messages, count],
    ['Messages sent again', faults.retransmissions, count, faults.retransmission_s ? `delayed by ${duration(faults.retransmission_s)} in total` : ''],
    ['Messages delivered twice', faults.duplicates, count],
    ['Messages delivered out of order', faults.reordered, count, faults.reordering_s ? `delayed by ${duration(faults.reordering_s)} in total` : ''],
    ['Messages cancelled because they were late', faults.late_messages, count],
    ['Rounds with lost shards', faults.incomplete_rounds, count, `of ${count(summary.rounds)}`],
    ['Shards lost', faults.lost_shards, count, summary.work.total ? `${percent(summary.lost_work_share ?? summary.lost_share)} of the work` : ''],
    ['Shards reassigned to other miners', faults.reassigned_shards, count, faults.reassign_s ? `which took ${duration(faults.reassign_s)}` : ''],
    ['Time spent waiting for updates that never arrived', faults.idle_wait_s, duration, summary.virtual_time_s ? `${percent(faults.idle_wait_s / summary.virtual_time_s)} of the run` : ''],
    ['Time spent waiting for paused miners', summary.waits?.paused_s ?? 0, duration],
    ['Time in which no miner could take work', summary.waits?.absent_s ?? 0, duration],
  ].filter(([, value]) => value > 0);
  byId('fault-tables').append(rows.length ? table({caption: 'Faults', rows, columns: [
    {head: 'Fault', cell: (row) => row[0]}, {head: 'Amount', number: true, cell: ([, value, write]) => write(value)}, {head: 'Remark', cell: (row) => row[3] ?? '', wide: true}].slice(0, rows.some((row) => row[3]) ? 3 : 2)}) : element('p', {}, 'No message or shard was lost.'));
  addOutcomes();
  if (!faults.baselines || !faults.baselines.length) return;
  const own = {without: 'none (this run)', virtual_time_s: summary.virtual_time_s, train_loss: summary.train_loss, test_accuracy: summary.test_accuracy, own: true};
  const columns = [{head: 'Fault removed', cell: (row) => row.without}, {head: 'Time', number: true, cell: (row) => duration(row.virtual_time_s)},
                   {head: 'Time that this fault cost', number: true, cell: (row) => row.own ? '' : costs(row)}];
  if (summary.test_accuracy !== undefined) columns.push({head: 'Accuracy', number: true, cell: (row) => finite(row.test_accuracy) === null ? '–' : percent(row.test_accuracy)});
  if (summary.train_loss !== undefined) columns.push({head: 'Training loss', number: true, cell: (row) => finite(row.train_loss) === null ? '–' : significant(row.train_loss)});
  byId('fault-tables').append(table({caption: 'The same network with some faults removed', rows: [own, ...faults.baselines], columns, rowClass: (row) => row.own ? 'own' : ''}));
}

// The time that this run lost by the fault that the row's run lacks.
function costs(row) {
  const more = summary.virtual_time_s - row.virtual_time_s;
  if (Math.abs(more) < 1e-9) return 'none';
  return more > 0 ? duration(more) : `${duration(-more)} less`;
}
