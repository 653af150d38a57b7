// SPDX-License-Identifier: Apache-2.0
// The times of waits.csv, in the order in which a round usually meets them: [column, name, colour].
'use strict';

const kWaitKinds = [
  ['download_s', 'download', 'fourth'], ['compute_s', 'computing', 'run'], ['paused_s', 'pause', 'sixth'],
  ['timeout_s', 'timeout', 'bad'], ['upload_s', 'upload', 'third'], ['shared_link_s', 'shared link', 'good'],
  ['queue_s', 'queue', 'fifth'], ['coordinator_s', 'coordinator’s work', 'seventh'], ['votes_s', 'votes', 'eighth']];
