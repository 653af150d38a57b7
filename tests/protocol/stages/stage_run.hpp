// SPDX-License-Identifier: Apache-2.0
/// Runs a single stage of a round without an engine. The nodes respond in the order of the targets.
#pragma once

#include "stakemine/protocol/population.hpp"

#include "protocol/messages.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <functional>
#include <numeric>
#include <optional>
#include <set>
#include <vector>

namespace stakemine::protocol {

class FakeContext final : public engine::Context {
 public:
  VirtualTime time{};
  std::vector<std::uint64_t> notes;

  engine::ActorId self() const override { return 0; }
  VirtualTime now() const override { return time; }
  engine::Sent send(engine::ActorId, std::uint32_t, const engine::Body&, std::uint64_t, Duration) override {
    return engine::Sent::refused;
  }
  void scatter(const engine::ScatterRequest&) override {}
  engine::TimerId set_timer(Duration, std::uint32_t, const engine::Body&) override { return {}; }
  bool cancel(engine::TimerId) override { return false; }
  void note(std::uint64_t value) override { notes.push_back(value); }
  void stop() override {}
  engine::Totals totals() const override { return {}; }
  std::optional<engine::RunState> at_rest() const override { return engine::RunState{}; }
};

struct StageRun {
  FakeContext context{};
  Duration travel = std::chrono::milliseconds{10};  ///< time that a response takes
  std::set<engine::ActorId> silent{};               ///< nodes whose responses are lost
  std::vector<std::size_t> asked{};                 ///< number of targets of each request
  /// Whether a node misses a request, which are counted from 1; may be null.
  std::function<bool(std::size_t request, engine::ActorId node)> misses{};

  /// Runs the stage to its end.
  void run(RoundStage& stage, RoundState& round) {
    for (std::optional<Request> request = stage.begin(round, context); request;) {
      round.request = *request;
      round.request_sent = context.time;
      asked.push_back(request->targets.size());
      std::vector<VirtualTime> arrivals(request->targets.size(), kNever);
      std::uint64_t count = 0;
      VirtualTime last = context.time + request->timeout.value_or(Duration{0});
      for (std::size_t target = 0; target < arrivals.size(); ++target) {
        const auto busy = stage.respond(round, target, context.time);
        if (!busy || silent.contains(request->targets[target])) continue;
        if (misses && misses(asked.size(), request->targets[target])) continue;
        arrivals[target] = context.time + *busy + travel;
        ++count;
      }
      if (count == arrivals.size() && count > 0) last = arrivals.back();
      context.time = last;
      request = stage.on_responses(round, {.tag = request->tag, .count = count, .arrivals = arrivals}, context);
    }
  }
};

/// A group of honest miners with the stakes 1, 2, 3, … and 1 Gflop/s each.
inline Population honest_miners(std::uint32_t count) {
  Population population;
  std::vector<double> stakes(count);
  std::iota(stakes.begin(), stakes.end(), 1.0);
  population.stake = stake::StakeTable::from_tokens(stakes);
  population.group.assign(count, 0);
  population.speed_flops.assign(count, 1e9);
  population.latency_s.assign(count, 0.01);
  population.bandwidth_bps.assign(count, 1e8);
  population.groups = {{.name = "miners",
                        .first = 0,
                        .count = count,
                        .behavior = adversary::Behavior::family().choose("honest").make(),
                        .behavior_name = "honest"}};
  return population;
}

/// Turns the last `count` miners into attackers.
inline void add_attackers(Population& population, std::uint32_t count, const char* behavior) {
  const auto first = static_cast<MinerIndex>(population.size() - count);
  population.groups.push_back({.name = "attackers",
                               .first = first,
                               .count = count,
                               .behavior = adversary::Behavior::family().choose(behavior).make(),
                               .behavior_name = behavior});
  population.groups.front().count = first;
  for (MinerIndex miner = first; miner < population.size(); ++miner) population.group[miner] = 1;
}

/// The update on shards that begin with k is (k, 1), for every miner.
class ShardWorkload final : public Workload {
 public:
  explicit ShardWorkload(std::uint64_t shards) : shards_(shards) {}

  std::uint64_t shards() const override { return shards_; }
  std::span<const ShardRange> shards_of_miners() const override { return owned; }
  std::uint64_t assignment_bytes(ShardRange shards) const override { return 1000 * shards.count; }
  std::uint64_t update_message_bytes() const override { return 16; }
  double flops(MinerIndex, ShardRange shards) const override { return 1e6 * static_cast<double>(shards.count); }
  double samples(ShardRange shards) const override { return static_cast<double>(shards.count); }
  std::size_t update_size() const override { return 2; }
  void compute(MinerIndex miner, ShardRange shards, std::span<double> update) override {
    computed_by.push_back(miner);
    recompute(miner, shards, update);
  }
  bool computes_in_order() const override { return is_ordered; }
  bool can_recompute() const override { return true; }
  void recompute(MinerIndex, ShardRange shards, std::span<double> update) const override {
    update[0] = static_cast<double>(shards.first);
    update[1] = 1;
  }
  void accept(const WorkPlan& plan) override { accepted_shards = plan.shard_count(); }
  void apply(std::span<const double> aggregate) override { parameters_.assign(aggregate.begin(), aggregate.end()); }
  Evaluation evaluate(const BlockRunner&) const override {
    Evaluation result;
    result.train_loss = 0.5;
    return result;
  }
  std::span<const double> parameters() const override { return parameters_; }
  void serialize(Archive& archive) override { archive(parameters_); }

  std::vector<ShardRange> owned;  ///< [miners] if miners hold the data
  bool is_ordered = false;
  std::vector<MinerIndex> computed_by;  ///< in the order of the calls
  std::uint64_t accepted_shards = 0;    ///< in the last round

 private:
  std::uint64_t shards_;
  std::vector<double> parameters_;
};

/// The RunParts of a network of honest miners. Change `setup` before the first call of parts().
class SmallNetwork {
 public:
  SmallNetwork(std::uint32_t miner_count, std::uint64_t shards) : miners(honest_miners(miner_count)), workload(shards) {
    setup.seed = 1;
    setup.rounds = 10;
    setup.population = &miners;
    setup.validators = &miners.validators;
    setup.apportionment = apportionment_.get();
    setup.stake_weighting = weighting_.get();
    setup.allocation_weights = miners.stake.units;
    setup.aggregator = mean_.get();
    setup.payroll = {.rule = by_work_.get(), .emission_per_epoch = 600};
  }
  [[nodiscard]] RunParts& parts() { return parts_ ? *parts_ : parts_.emplace(setup, workload); }

  Population miners;
  ShardWorkload workload;
  ProtocolSetup setup;

 private:
  std::unique_ptr<const stake::Apportionment> apportionment_ =
      stake::Apportionment::family().choose("largest_remainder").make();
  std::unique_ptr<const stake::Weighting> weighting_ = stake::Weighting::family().choose("stake").make();
  std::unique_ptr<const aggregation::Aggregator> mean_ = aggregation::Aggregator::family().choose("mean").make();
  std::unique_ptr<const incentive::RewardRule> by_work_ = incentive::RewardRule::family().choose("work").make();
  std::optional<RunParts> parts_;
};

}  // namespace stakemine::protocol
