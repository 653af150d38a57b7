// SPDX-License-Identifier: Apache-2.0
// Law 3 for the network: no message crosses a partition, an outage of the hub, or a window that loses all messages.
#include "stress/checker/checked_run.hpp"

#include <array>

namespace stakemine::stress::checker {
namespace {

constexpr std::string_view kNothingCrosses = "no message crosses a cut";

bool has_pauses(const CheckedRun& run) {
  return std::ranges::count(run.config.faults.churn, network::WhenDown::pause, &network::ChurnConfig::effect) > 0;
}

// Whether a message is on its way from the first to the last of its times in the history, and waits nowhere.
bool shows_transfers(const CheckedRun& run) {
  return run.is_simulated && !run.is_tree && !run.is_secure && !run.overlaps && !run.updates_wait &&
         run.message_s == 0 && !run.config.faults.loss.retransmit && !has_pauses(run);
}

// Whether a transfer stands still during the cut, and then goes on.
bool delays_transfers(const CheckedRun& run, const Cut& cut) {
  return run.has_heartbeats || (run.has_tcp && cut.kind != Cut::Kind::window);
}

bool avoids_cut(const CheckedRun& run, const Cut& cut, const Periods::Period& transfer, double latency_s) {
  const auto [from_s, until_s] = transfer;
  const double cut_s = cut.periods.length_s(from_s, until_s), slack = slack_s(until_s);
  if (!delays_transfers(run, cut)) return cut_s <= slack;
  return not_after(from_s + cut_s + latency_s, until_s) &&
         cut.periods.length_s(until_s - 2 * slack, until_s) < 1.5 * slack;
}

void check_cut_messages(const CheckedRun& run, const Cut& cut, const LawCheck& law) {
  const bool is_exact = shows_transfers(run);
  for (const Assignment& work : run.messages()) {
    if (!separates(run, cut, work)) continue;
    const auto check = [&](double from_s, double until_s, bool is_whole) {
      if (until_s == kNoTime) return;
      // In a tree, the cut may concern a hop of any latency.
      const double latency_s = run.is_tree ? 0 : run.least_latency_s(work.miner);
      const double free_s = cut.periods.end_s(from_s) + latency_s;
      law.expect(is_whole ? avoids_cut(run, cut, {from_s, until_s}, latency_s) : not_after(free_s, until_s),
                 kNothingCrosses, work, cut.periods.first_s(from_s));
    };
    // A chunk may wait for its core, or for the model.
    if (!run.has_own_clocks) check(work.departed_s(), work.began_s, is_exact && !run.is_dispatched);
    // A miner that has worked ahead keeps its update until the round asks for it.
    if (!run.is_ring && !run.overlaps) check(work.done_s, work.arrived_s, is_exact && !run.has_own_clocks);
  }
}

// On each side of a partition, some member of a ring gets its last piece from the other side.
void check_cut_ring(const Cut& cut, const CheckedRound& round, const LawCheck& law) {
  std::array<const HistoryRow*, 2> member{};
  std::array<bool, 2> has_got_piece{};
  for (const HistoryRow& row : round.rows) {
    if (!was_taken(row)) continue;
    const std::size_t side = cut.inside[row.miner] ? 1 : 0;
    const double slack = slack_s(row.arrived_s);
    member.at(side) = &row;
    has_got_piece.at(side) |= cut.periods.length_s(row.arrived_s - 2 * slack, row.arrived_s) < 1.5 * slack;
  }
  if (member[0] == nullptr || member[1] == nullptr) return;
  for (const std::size_t side : {0U, 1U}) law.expect(has_got_piece.at(side), kNothingCrosses, *member.at(side));
}

}  // namespace

bool separates(const CheckedRun& run, const Cut& cut, const HistoryRow& row) {
  const auto& leader = run.rounds[row.round - 1].leader;
  if (cut.kind != Cut::Kind::partition || !run.has_leaders() || !leader) return cut.inside[row.miner];
  const bool has_leader = cut.inside[run.population.size() + *leader];
  return cut.inside[row.miner] != has_leader;
}

void check_cuts(const CheckedRun& run, const LawCheck& law) {
  const bool has_one_ring = run.is_ring && !run.config.exchange.is_gossip() && !run.overlaps && !has_pauses(run);
  for (const Cut& cut : run.cuts) {
    check_cut_messages(run, cut, law);
    for (const CheckedRound& round : run.rounds)
      if (has_one_ring && cut.kind != Cut::Kind::hub) check_cut_ring(cut, round, law);
  }
}

}  // namespace stakemine::stress::checker
