// SPDX-License-Identifier: Apache-2.0
// The times of waits.csv, in the order in which a round usually meets them: [column, name, colour].
'use strict';

const kWaitKinds = [
  ['setup_s', 'set-up', 'sixth'],
  ['download_s', 'download', 'fourth'], ['compute_s', 'computing', 'run'], ['paused_s', 'pause', 'sixth'],
  ['timeout_s', 'timeout', 'bad'], ['upload_s', 'upload', 'third'], ['fetch_s', 'download of updates', 'fourth'],
  ['exchange_s', 'exchange', 'third'], ['shared_link_s', 'shared link', 'good'],
  ['queue_s', 'queue', 'fifth'], ['coordinator_s', 'coordinator’s work', 'seventh'], ['votes_s', 'votes', 'eighth']];

// Returns the times without overlap: the stored upload_s includes fetch_s and exchange_s, and download_s setup_s.
function separateWaits(times) {
  const kRounding = 1e-9;
  const rest = (times.upload_s ?? 0) - (times.fetch_s ?? 0) - (times.exchange_s ?? 0);
  const download = (times.download_s ?? 0) - (times.setup_s ?? 0);
  return {...times, upload_s: rest > kRounding * times.upload_s ? rest : 0, download_s: Math.max(0, download)};
}
