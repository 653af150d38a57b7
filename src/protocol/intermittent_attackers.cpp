// SPDX-License-Identifier: Apache-2.0
#include "protocol/intermittent_attackers.hpp"

#include "stakemine/core/random.hpp"

namespace stakemine::protocol {

IntermittentAttackers::IntermittentAttackers(std::uint64_t seed, const Population& population)
    : seed_(seed), population_(population) {
  for (MinerIndex miner = 0; miner < population.size(); ++miner)
    if (population.behavior(miner).intermittence() != nullptr) miners_.push_back(miner);
}

void IntermittentAttackers::draw(RoundState& round) const {
  if (miners_.empty()) return;
  round.paused_attackers.assign(population_.size(), 0);
  for (const MinerIndex miner : miners_) {
    const adversary::Intermittence& options = *population_.behavior(miner).intermittence();
    KeyedRandom random{seed_, Purpose::intermittent_attack, miner, round.number};
    const bool is_trusted = options.after_checks == 0 ||
                            (!round.checks_passed.empty() && round.checks_passed[miner] >= options.after_checks);
    if (round.number <= options.after_rounds || !is_trusted || random.uniform() >= options.share)
      round.paused_attackers[miner] = 1;
  }
}

}  // namespace stakemine::protocol
