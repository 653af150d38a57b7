// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/work_turns.hpp"

#include "core/tie_rank.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

bool draws_some_clients(const RunParts& parts) {
  const auto clients = parts.workload.clients();
  return clients && clients->among(parts.population.size()) < parts.population.size();
}

}  // namespace

WorkTurns::WorkTurns(const RunParts& parts)
    : parts_(parts),
      draws_clients_(draws_some_clients(parts)),
      are_drawn_(draws_clients_ ||
                 (parts.workload.shards_of_miners().empty() && parts.setup.apportionment->is_random())) {}

void WorkTurns::begin(WorkPlan plan, Round draw) {
  constexpr double kOneShard = 1 - 1e-9;
  plan_ = std::move(plan);
  standing_.assign(plan_.size(), Standing::steady);
  line_.clear();
  turns_ = given_ = 0;
  if (!are_drawn_) return;
  const auto changed = parts_.presence.changed_weights();
  const auto weights = changed.empty() ? parts_.assigner.weights() : changed;
  double weight_of_shard = 0;
  if (!draws_clients_)
    for (const std::uint64_t weight : weights) weight_of_shard += static_cast<double>(weight);
  weight_of_shard /= static_cast<double>(parts_.workload.shards());
  for (std::size_t index = 0; index < plan_.size(); ++index) {
    const MinerIndex miner = plan_.miner[index];
    if (!draws_clients_ && static_cast<double>(weights[miner]) >= kOneShard * weight_of_shard) continue;
    standing_[index] = Standing::waiting;
    line_.push_back(miner);
  }
  turns_ = line_.size();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, draw);
  std::ranges::sort(line_, {}, [seed](MinerIndex miner) { return tie_rank(seed, miner); });
}

std::optional<std::size_t> WorkTurns::index_of(MinerIndex miner) const {
  const auto found = std::ranges::lower_bound(plan_.miner, miner);
  if (found == plan_.miner.end() || *found != miner) return std::nullopt;
  return static_cast<std::size_t>(found - plan_.miner.begin());
}

std::vector<MinerIndex> WorkTurns::steady_miners() const {
  std::vector<MinerIndex> miners;
  for (std::size_t index = 0; index < plan_.size(); ++index)
    if (standing_[index] == Standing::steady) miners.push_back(plan_.miner[index]);
  return miners;
}

std::optional<MinerIndex> WorkTurns::call_next() {
  if (line_.empty()) return std::nullopt;
  const MinerIndex miner = line_.back();
  line_.pop_back();
  return miner;
}

std::optional<WorkTurns::Offer> WorkTurns::take(MinerIndex miner) {
  const std::optional<std::size_t> index = index_of(miner);
  if (!index || standing_[*index] == Standing::served) return std::nullopt;
  const bool is_turn = standing_[*index] == Standing::waiting;
  if (is_turn) {
    if (!has_free_turn()) return std::nullopt;
    standing_[*index] = Standing::served;
    ++in_turn_;
  }
  ++given_;
  return Offer{plan_.shards[*index], is_turn};
}

}  // namespace stakemine::protocol
