// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/incentive/reward.hpp"

#include "incentive/floor_of_share.hpp"

namespace stakemine::incentive {

const config::ObjectDescription& ConsensusReward::Options::description() {
  static const auto described =
      config::Description<Options>("consensus_reward", "Pay as the validators' consensus decides.")
          .field("withheld", &Options::withheld,
                 "Share of each miner's pay that goes to \"unpaid\" instead. Validators keep theirs. Default: 0.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)});
  return described;
}

std::uint64_t ConsensusReward::do_reward(std::uint64_t emission, const Contributions& contributions,
                                         std::span<std::uint64_t> pay) const {
  const std::uint64_t unpaid = split(emission, contributions.consensus, pay);
  if (withheld_ == 0) return unpaid;
  const DecimalShare share{withheld_};
  std::uint64_t due = 0, withheld = 0;  // of the miners so far
  for (std::uint64_t& amount : pay.first(pay.size() - contributions.validators)) {
    due += amount;
    const std::uint64_t own = share.of(due) - withheld;
    amount -= own;
    withheld += own;
  }
  return unpaid + withheld;
}

}  // namespace stakemine::incentive
