// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/slashing.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/tree_sum.hpp"
#include "incentive/floor_of_share.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

double total_of(std::span<const std::uint64_t> stakes) {
  __extension__ using Sum = unsigned __int128;
  Sum total = 0;
  for (const std::uint64_t stake : stakes) total += stake;
  return static_cast<double>(total);
}

}  // namespace

const config::ObjectDescription& SlashingOptions::description() {
  static const auto described =
      config::Description<SlashingOptions>("correlated_slashing",
                                           "An additional penalty that grows with the stake of all recent offenders.")
          .field("correlation", &SlashingOptions::correlation,
                 "The additional penalty is this factor times the offenders' share of all stake in the window.",
                 {.range = config::at_least(0)})
          .field("window", &SlashingOptions::window, "Length of the window in rounds, including the current one.",
                 {.range = config::at_least(1)});
  return described;
}

Slashing::Slashing(const SlashingOptions& options) : options_(options) {
  if (!(options.correlation >= 0 && std::isfinite(options.correlation)))
    throw UserError(fmt::format("correlation: {} is not legal; it must be ≥ 0", options.correlation));
  if (options.window == 0) throw UserError("window: 0 is not legal; it must be ≥ 1");
}

std::vector<std::uint64_t> Slashing::settle(std::uint64_t round, std::span<const Offence> offences,
                                            std::span<std::uint64_t> stakes) {
  STAKEMINE_ASSERT(round >= last_round_, "rounds must not decrease");
  last_round_ = round;
  std::erase_if(at_fault_, [&](const auto& entry) { return round - entry.second.round >= options_.window; });
  for (const Offence& offence : offences) {
    STAKEMINE_ASSERT(offence.offender < stakes.size(), "no such holder");
    STAKEMINE_ASSERT(offence.fraction >= 0 && offence.fraction <= 1, "a fraction must be in [0, 1]");
    if (options_.correlation > 0) at_fault_[offence.offender] = {round, static_cast<double>(stakes[offence.offender])};
  }
  std::vector<double> window;
  for (const auto& [offender, latest] : at_fault_) window.push_back(latest.stake);
  const double total = total_of(stakes);
  correlated_part_ = total > 0 ? options_.correlation * (tree_sum(window) / total) : 0;

  std::vector<std::uint64_t> taken;
  for (const Offence& offence : offences) {
    std::uint64_t& stake = stakes[offence.offender];
    taken.push_back(floor_of_share(stake, std::min(1.0, offence.fraction + correlated_part_)));
    stake -= taken.back();
  }
  return taken;
}

}  // namespace stakemine::incentive
