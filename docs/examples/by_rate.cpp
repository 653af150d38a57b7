// SPDX-License-Identifier: Apache-2.0
#include "stakemine/members.hpp"
#include "stakemine/stake/allocation_policy.hpp"

using stakemine::stake::AllocationPolicy;

// Trusts a miner's stake until it has delivered work, and from then on its speed.
class ByRate final : public AllocationPolicy {
  void weigh(const stakemine::stake::AllocationRound& round, std::span<double> weights) override {
    for (const auto& work : round.ended)
      if (work.compute_s > 0) rates_[work.miner] = static_cast<double>(work.shards) / work.compute_s;
    double all_rates = 0, their_share = 0;
    for (const auto& [miner, rate] : rates_) {
      all_rates += rate;
      their_share += weights[miner];
    }
    for (const auto& [miner, rate] : rates_) weights[miner] = their_share * rate / all_rates;
  }
  void serialize(stakemine::Archive& archive) override { archive(rates_); }

  std::map<std::uint32_t, double> rates_;  // shards per second, by miner
};

int main(int argc, char** argv) {
  stakemine::add_member<ByRate, AllocationPolicy>("by_rate", "Work follows stake at first, and then speed.");
  return stakemine::run_main(argc, argv);
}
