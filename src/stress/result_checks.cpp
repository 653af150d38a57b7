// SPDX-License-Identifier: Apache-2.0
#include "stress/result_checks.hpp"

#include <numeric>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

template <class T>
T sum_of(const std::vector<T>& values) {
  return std::accumulate(values.begin(), values.end(), T{0});
}

}  // namespace

void compare_networks(const experiment::RunResult& real, const experiment::RunResult& simulated, Verdicts& verdicts) {
  const auto same = [&](std::string_view what, bool equal) {
    verdicts.expect(Invariant::equals_virtual, equal,
                    [&] { return fmt::format("{} under the wall clock and in virtual time are different", what); });
  };
  same("the final model", real.parameters == simulated.parameters);
  // The metrics of a user's own work may differ by rounding.
  same("the table of results", real.summary.own_work || real.results.rows.data == simulated.results.rows.data);
  same("the numbers of updates of the miners", real.miners.results == simulated.miners.results);
  same("the rewards of the miners", real.miners.reward == simulated.miners.reward);
  verdicts.expect(
      Invariant::shards_counted_once,
      real.miners.shards == simulated.miners.shards && real.summary.work_total == simulated.summary.work_total, [&] {
        return fmt::format("{} shards were assigned, but the miners received {}", real.summary.work_total,
                           sum_of(real.miners.shards));
      });
  verdicts.expect(
      Invariant::stake_conserved,
      sum_of(real.miners.reward) == sum_of(simulated.miners.reward) && real.miners.stake == simulated.miners.stake,
      [&] {
        return fmt::format("the rewards sum up to {} under the wall clock and to {} in virtual time",
                           sum_of(real.miners.reward), sum_of(simulated.miners.reward));
      });
  verdicts.expect(Invariant::stake_conserved, real.summary.money.ledger.conserved(),
                  [] { return std::string{"the sums of the ledger under the wall clock do not agree"}; });
  verdicts.expect(Invariant::not_lost,
                  real.summary.lost_messages == 0 && real.summary.messages == simulated.summary.messages, [&] {
                    return fmt::format("{} messages under the wall clock, {} of them lost, {} in virtual time",
                                       real.summary.messages, real.summary.lost_messages, simulated.summary.messages);
                  });
}

void compare_loads(const LoadRun& real, const LoadRun& simulated, std::uint64_t rounds, Verdicts& verdicts) {
  verdicts.expect(Invariant::equals_virtual, simulated.result() == real.result(), [&] {
    return fmt::format("after {} rounds the result is {:016x} in virtual time and {:016x} under the wall clock", rounds,
                       simulated.result(), real.result());
  });
}

}  // namespace stakemine::stress
