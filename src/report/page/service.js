// SPDX-License-Identifier: Apache-2.0
// The section on a service: the distribution of its response times, and its backlog over time.
'use strict';

// The summary has a quantile for each half percent, up to the share of the requests that were answered.
function addResponseTimes() {
  const {quantiles_s: times, requests, lost_requests: lost} = summary.response_time;
  const {unit, seconds} = timeUnit(times.at(-1));
  const series = [{name: 'answered', colour: 'run', dash: 'solid', x: times.map((time) => time / seconds),
                   y: times.map((_, step) => (step + 1) / 200)}];
  const ending = lost > 0 ? `${count(lost)} got no answer.` : `The slowest took ${duration(times.at(-1))}.`;
  addChart('service-charts', {
    title: 'Distribution of response times', quantity: 'share of the requests answered',
    gist: `The share of ${plural(requests, 'request')} that was answered within each time. ${ending}`,
    option: (colours) => lineOption(colours, {series, xName: unit, xMin: 0, write: finePercent, isShare: true,
                                              xTitle: (x) => `Within ${duration(x * seconds)}`}),
  });
}

function addBacklog() {
  const {backlog, backlog_interval_s: interval, backlog_round: round} = summary.response_time;
  const {unit, seconds} = timeUnit(backlog.length * interval);
  const series = [{name: 'open requests', colour: 'run', dash: 'solid',
                   x: backlog.map((_, step) => step * interval / seconds), y: backlog}];
  const which = summary.rounds > 1 ? ` Round ${count(round)} had the largest backlog.` : '';
  addChart('service-charts', {
    title: 'Backlog over time', quantity: 'open requests',
    gist: `The most requests that were waiting or being served within each ${duration(interval)}; ` +
        `${count(Math.max(...backlog))} at the peak.${which}`,
    option: (colours) => lineOption(colours, {series, xName: unit, xMin: 0, write: (y) => count(Math.round(y)),
                                              xTitle: (x) => `After ${duration(x * seconds)}`}),
  });
}
