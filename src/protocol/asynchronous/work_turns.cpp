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
                 (parts.workload.shards_of_miners().empty() && parts.setup.apportionment->is_random())),
      entries_(parts.population.size()) {}

void WorkTurns::begin(const WorkPlan& plan, Round draw) {
  for (const MinerIndex miner : planned_) entries_[miner] = {};
  planned_ = plan.miner;
  for (std::size_t index = 0; index < plan.size(); ++index)
    entries_[plan.miner[index]] = {plan.shards[index], Standing::steady};
  line_.clear();
  turns_ = 0;
  given_ = 0;
  ended_ = 0;
  is_outdated_ = false;
  if (are_drawn_) line_up(draw);
}

void WorkTurns::line_up(Round draw) {
  constexpr double kOneShard = 1 - 1e-9;  // It allows for rounding errors.
  // Find the weight that is worth one shard. Drawn clients are never steady, so they do not need it.
  const auto changed = parts_.presence.changed_weights();  // empty if the assigner's weights apply
  const auto weights = changed.empty() ? parts_.assigner.weights() : changed;
  double total_weight = 0;
  if (!draws_clients_)
    for (const std::uint64_t weight : weights) total_weight += static_cast<double>(weight);
  const double weight_of_shard = total_weight / static_cast<double>(parts_.workload.shards());
  for (const MinerIndex miner : planned_) {
    const bool is_steady = !draws_clients_ && static_cast<double>(weights[miner]) >= kOneShard * weight_of_shard;
    if (is_steady) continue;
    entries_[miner].standing = Standing::waiting;
    line_.push_back(miner);
  }
  turns_ = line_.size();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, draw);
  std::ranges::sort(line_, {}, [seed](MinerIndex miner) { return tie_rank(seed, miner); });
}

bool WorkTurns::ask_for_plan() {
  const auto& config = parts_.setup.protocol.asynchronous;
  const double share = config ? config->reallocate_after.value_or(0) : 0;
  const double required_ends = share * static_cast<double>(planned_.size());
  // If too few assignments have ended, remember that a new plan is wanted, and refuse it for now.
  is_outdated_ = static_cast<double>(ended_) < required_ends;
  return !is_outdated_;
}

std::vector<MinerIndex> WorkTurns::steady_miners() const {
  std::vector<MinerIndex> miners;
  miners.reserve(planned_.size() - turns_);
  for (const MinerIndex miner : planned_)
    if (entries_[miner].standing == Standing::steady) miners.push_back(miner);
  return miners;
}

std::optional<MinerIndex> WorkTurns::call_next() {
  if (line_.empty()) return std::nullopt;
  const MinerIndex miner = line_.back();
  line_.pop_back();
  return miner;
}

std::optional<WorkTurns::Offer> WorkTurns::take(MinerIndex miner) {
  Entry& entry = entries_[miner];
  if (entry.standing == Standing::unplanned || entry.standing == Standing::served) return std::nullopt;
  const bool is_turn = entry.standing == Standing::waiting;
  if (is_turn) {
    if (!has_free_turn()) return std::nullopt;
    entry.standing = Standing::served;
    ++in_turn_;
  }
  ++given_;
  return Offer{entry.shards, is_turn};
}

}  // namespace stakemine::protocol
