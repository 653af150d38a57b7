// SPDX-License-Identifier: Apache-2.0
/// Describes the numbers of summary.json about a service.
#include "experiment/figures/figure_table.hpp"

namespace stakemine::experiment {

void add_service_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "response_time/",
      {
          {"requests", "requests", count, neither, plain, no_gain, "Requests that arrived in all rounds."},
          {"lost_requests", "lost requests", count, lower, plain, no_gain, "Requests that got no answer."},
          {"mean_s", "mean response time", seconds, lower, steady, flatters_share,
           "From a request's arrival until its result is at the coordinator, over the answered requests."},
          {"p50_s", "median response time", seconds, lower, steady, flatters_share,
           "The time within which half of all requests were answered. It is null if too many were lost."},
          {"p95_s", "p95 response time", seconds, lower, steady, flatters_share, "The same for 95 % of the requests."},
          {"p99_s", "p99 response time", seconds, lower, steady, flatters_share, "The same for 99 % of the requests."},
          {"utilisation", "utilisation", share, neither, steady, no_gain,
           "Share of the time in which the miners' cores computed."},
          {"max_utilisation", "utilisation of the busiest miner", share, lower, steady, no_gain,
           "The largest such share of one miner."},
          {"waiting_share", "waiting", share, lower, steady, no_gain,
           "Share of the response time that requests spent in queues, for links, or on attempts that failed."},
          {"load/factor", "offered load", number, lower, steady, no_gain,
           "The work that the busiest part, `load/part`, gets over the work that it can do. Above 1, the run is "
           "overloaded."},
          {"load/miner", "busiest miner", count, neither, plain, no_gain, "Its index, if that part is a miner."},
          {"load/overloaded_miners", "overloaded miners", count, lower, plain, no_gain,
           "Miners that are routed more requests than they can serve, if nothing is stolen."},
          {"quantiles_s/*", "quantile of the response time", seconds, lower, plain, flatters_share,
           "The time within which 0.5 %, 1 %, 1.5 % and so on of all requests were answered."},
          {"backlog_round", "round of the largest backlog", count, neither, plain, no_gain,
           "The round in which most requests were open at once."},
          {"backlog_interval_s", "interval of the backlog", seconds, neither, plain, no_gain,
           "The time that each entry of `backlog` covers."},
          {"backlog/*", "backlog", count, lower, plain, no_gain,
           "The most requests of that round that had arrived, and were neither answered nor lost."},
      });
}

}  // namespace stakemine::experiment
