// SPDX-License-Identifier: Apache-2.0
// Law 4 for trees: an aggregator gives up a miner only at its `wait`, at its cutoff, or at the deadline.
#include "experiment/config/defaults.hpp"
#include "experiment/config/network_defaults.hpp"
#include "experiment/summary/cost.hpp"
#include "network/tree/tree.hpp"
#include "stress/checker/checked_run.hpp"
#include "stress/checker/longest_sending.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace stakemine::stress::checker {
namespace {

// Returns an upper bound on the time that sums need from the lowest aggregators to the coordinator. It assumes that
// all sums of a level have the same parent.
double longest_way_up_s(const CheckedRun& run) {
  const network::TreeOptions tree = experiment::resolved_tree(run.config, run.population).value();
  const network::TreeShape shape{tree, std::array<std::uint64_t, 1>{run.population.size()}};
  const std::optional<network::TcpConfig> tcp = experiment::tcp_of(run.config);
  const double bits = std::max(run.costs.update_bits(), run.costs.sum_bits());
  const double hub_bps = experiment::hub_of_config(run.config).to_hub_bps();
  const double latency_s = 2 * *tree.latency_s;
  double way_s = 0;
  for (std::uint32_t level = 1; level <= shape.levels(); ++level) {
    const double sums = shape.size_of(level);
    const double parent_bps = level == shape.levels() ? hub_bps : *tree.bandwidth_bps;
    const double rate_bps = std::min(*tree.bandwidth_bps, parent_bps / sums);
    const double sending_s = tcp ? longest_sending_s(*tcp, bits / kBitsPerByte, latency_s, rate_bps) : bits / rate_bps;
    way_s += latency_s + sending_s + (1 + sums) * run.message_s;
  }
  return way_s;
}

// Returns a lower bound on the time from a request to the cutoff of the lowest aggregators.
double earliest_cutoff_s(const CheckedRun& run) {
  constexpr double kMargin = 0.02;
  if (run.deadline_s == kNoTime) return kNoTime;
  const bool knows_links = run.is_star && !run.has_leaders() && run.costs.knows_sizes();
  return knows_links ? (1 - kMargin) * run.deadline_s - longest_way_up_s(run) : 0;
}

// Returns when the first update of each request was computed, by the time of the request.
std::map<double, double> first_updates_s(const CheckedRound& round) {
  std::map<double, double> first_s;
  for (const HistoryRow& row : round.rows) {
    double& of_request_s = first_s.try_emplace(row.sent_s, kNoTime).first->second;
    of_request_s = std::min(of_request_s, row.done_s);
  }
  return first_s;
}

}  // namespace

void check_waits_in_tree(const CheckedRun& run, const CheckedRound& round, const LawCheck& law) {
  const auto& rules = run.config.protocol;
  const double cutoff_s = earliest_cutoff_s(run);
  const std::map<double, double> first_update_s = first_updates_s(round);
  for (const HistoryRow& row : round.rows) {
    const double deadline_s = row.sent_s + run.deadline_s;
    law.expect(not_after(row.ended_s, deadline_s), "the deadline ends a tree's round", row, deadline_s);
    if (row.outcome == Outcome::not_needed)
      law.expect(rules.quorum || rules.over_provisioning > 0 || rules.replication.copies > 1,
                 "a tree without a quorum or copies needs all updates", row);
    if (row.outcome != Outcome::late || row.is_dropped || run.config.exchange.may_end_early()) continue;
    // Before the deadline, an aggregator stops only at its cutoff, and only if it has an update.
    const double earliest_s = std::min(deadline_s, std::max(row.sent_s + cutoff_s, first_update_s.at(row.sent_s)));
    law.expect(not_after(earliest_s, row.ended_s), "work in a tree is late only at a time limit", row, earliest_s);
  }
}

}  // namespace stakemine::stress::checker
