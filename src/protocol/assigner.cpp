// SPDX-License-Identifier: Apache-2.0
#include "protocol/assigner.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "config/member_calls.hpp"
#include "core/index_blocks.hpp"
#include "core/repeated_sum.hpp"
#include "protocol/messages.hpp"
#include "protocol/nobody_can_work.hpp"
#include "stake/capped_stakes.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

// \param most updates that a later round may have.
void resize_plan(std::size_t updates, std::size_t most, WorkPlan& plan, Assignments& assignments) {
  const auto resize = [&](auto&... columns) { ((columns.reserve(most), columns.resize(updates)), ...); };
  resize(plan.miner, plan.shards, plan.weight, assignments.actor, assignments.bytes);
}

}  // namespace

Assigner::Assigner(const AssignerSetup& setup, const Workload& workload)
    : setup_(setup),
      workload_(workload),
      draw_{.order = std::vector<std::uint32_t>(setup.apportionment->is_random() ? setup.population->size() : 0)},
      shards_(setup.population->size()),
      first_weights_(setup.allocation_weights) {
  use_weights(setup.allocation_weights);
  const std::span<const ShardRange> owned = workload.shards_of_miners();
  STAKEMINE_ASSERT(owned.empty() || owned.size() == shards_.size());
  const auto miners_with_data = std::ranges::count_if(owned, [](const ShardRange& own) { return own.count > 0; });
  if (miners_with_data > 0)
    samples_claimed_ = workload.samples({0, workload.shards()}) / static_cast<double>(miners_with_data);
  use_standing({setup.population->stake.units, setup.population->refused});
  (void)independent_rates();  // throws if they do not exist
}

void Assigner::use_standing(const Standing& standing) {
  current_ = {standing.stakes, {standing.excluded.begin(), standing.excluded.end()}};
  pool_ = {};
  const auto wanted = workload_.clients();
  if (!wanted) return;
  const std::span<const ShardRange> owned = workload_.shards_of_miners();
  std::uint64_t able = 0;
  for (MinerIndex miner = 0; miner < owned.size(); ++miner)
    if (owned[miner].count > 0 && !is_excluded(miner)) ++able;
  if (able > 0) participation_ = std::min(1.0, static_cast<double>(wanted->among(able)) / static_cast<double>(able));
}

void Assigner::use_weights(std::span<const std::uint64_t> weights) {
  setup_.allocation_weights = weights;
  if (workload_.shards_of_miners().empty()) pool_ = {};
  total_weight_ = 0;
  for (const std::uint64_t weight : weights) total_weight_ += static_cast<double>(weight);
}

void Assigner::reweigh(const Standing& standing, Round round) {
  const std::span<const std::uint64_t> stakes = standing.stakes;
  STAKEMINE_ASSERT(setup_.stake_weighting != nullptr, "a run in which stakes change has a stake weighting");
  sum_quotas_until(round);
  use_standing(standing);
  weights_.resize(stakes.size());
  const Population& population = *setup_.population;
  setup_.stake_weighting->weigh_miners({stakes, standing.excluded, population.capacity, population.stake.decimals},
                                       weights_);
  use_weights(weights_);
}

void Assigner::sum_quotas_until(Round round) {
  earlier_quota_.sum.resize(shards_.size());
  const Round rounds = round - std::exchange(earlier_quota_.until, round);
  for (MinerIndex miner = 0; rounds > 0 && miner < shards_.size(); ++miner)
    earlier_quota_.sum[miner] += static_cast<double>(rounds) * quota(miner);
}

void Assigner::skip_quotas(Round round) {
  sum_quotas_until(round - 1);
  earlier_quota_.until = round;
}

void Assigner::count_quotas(Round round, std::span<const std::uint64_t> weights, Round rounds) {
  if (earlier_quota_.until == round) return;  // It was skipped.
  skip_quotas(round);
  earlier_quota_.until += rounds - 1;
  const auto count = [&](MinerIndex miner, double of_round) {
    earlier_quota_.sum[miner] = add_repeatedly(earlier_quota_.sum[miner], of_round, rounds);
  };
  const std::span<const ShardRange> owned = workload_.shards_of_miners();
  if (owned.empty()) {
    double total = 0;
    for (const std::uint64_t weight : weights) total += static_cast<double>(weight);
    const auto shards = static_cast<double>(workload_.shards());
    for (MinerIndex miner = 0; total > 0 && miner < weights.size(); ++miner)
      count(miner, shards * (static_cast<double>(weights[miner]) / total));
    return;
  }
  // Clients are drawn among those that are present, unless each keeps its rate.
  std::vector<MinerIndex> present = able_miners();
  std::erase_if(present, [&](MinerIndex miner) { return owned[miner].count == 0; });
  double participation = participation_;
  if (const auto wanted = workload_.clients(); wanted && first_able_.empty() && !present.empty())
    participation =
        std::min(1.0, static_cast<double>(wanted->among(present.size())) / static_cast<double>(present.size()));
  for (const MinerIndex miner : present) count(miner, participation * static_cast<double>(owned[miner].count));
}

void Assigner::serialize(Archive& archive, const Standing& standing) {
  archive.section("assigner");
  archive(weights_, earlier_quota_.sum, earlier_quota_.until, largest_deviation_);
  if (!archive.reads()) return;
  use_standing(weights_.empty() ? Standing{setup_.population->stake.units, setup_.population->refused} : standing);
  use_weights(weights_.empty() ? first_weights_ : weights_);
}

double Assigner::quota(MinerIndex miner, Round rounds) const {
  const double before = earlier_quota_.sum.empty() ? 0 : earlier_quota_.sum[miner];
  return before + static_cast<double>(rounds - earlier_quota_.until) * quota(miner);
}

double Assigner::quota(MinerIndex miner) const {
  if (const auto owned = workload_.shards_of_miners(); !owned.empty())
    return is_excluded(miner) ? 0 : participation_ * static_cast<double>(owned[miner].count);
  return static_cast<double>(workload_.shards()) * weight_share(miner);
}

std::uint64_t Assigner::assigned_shards() const {
  if (workload_.shards_of_miners().empty()) return std::reduce(shards_.begin(), shards_.end(), std::uint64_t{0});
  std::uint64_t sum = 0;
  for (const MinerIndex miner : last_clients_) sum += shards_[miner];
  return sum;
}

double Assigner::weight_share(MinerIndex miner) const {
  return total_weight_ == 0 ? 0 : static_cast<double>(setup_.allocation_weights[miner]) / total_weight_;
}

double Assigner::largest_deviation_among(std::size_t first, std::size_t end) const {
  const auto shards = static_cast<double>(workload_.shards());
  double largest = 0;
  for (auto miner = static_cast<MinerIndex>(first); miner < end; ++miner)
    largest = std::max(largest, std::abs(static_cast<double>(shards_[miner]) - shards * weight_share(miner)));
  return largest;
}

double Assigner::weight_of(MinerIndex miner, ShardRange range) const {
  switch (setup_.aggregation_weight_source) {
    case aggregation::WeightSource::samples:
      return range.count > 0 ? workload_.samples(range) : samples_claimed_;
    case aggregation::WeightSource::stake:
      return static_cast<double>(current_.stakes[miner]);
    case aggregation::WeightSource::equal:
      return 1;
  }
  STAKEMINE_ASSERT(false, "all values of WeightSource are handled");
}

void Assigner::put(std::size_t update, MinerIndex miner, ShardRange range, WorkPlan& plan,
                   Assignments& assignments) const {
  plan.miner[update] = miner;
  plan.shards[update] = range;
  plan.weight[update] = weight_of(miner, range);
  assignments.actor[update] = actor_of(miner);
  assignments.bytes[update] = workload_.assignment_bytes(range);
}

void Assigner::draw(Round round) {
  if (draw_.order.empty() || draw_.round == round) return;
  draw_.offset = stake::draw_allocation(setup_.seed, round, draw_.order).offset;
  draw_.round = round;
}

void Assigner::assign_by_weight(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner) {
  constexpr std::size_t kWorthAThread = 50'000;  // miners
  draw(round);
  // Neither task can be split, so a second thread shuffles the miners for the next round.
  const bool draws_ahead = draw_.order.size() >= kWorthAThread && round < setup_.rounds;
  RoundDraw next{.order = std::vector<std::uint32_t>(draws_ahead ? draw_.order.size() : 0), .round = round + 1};
  run_blocks(runner, draws_ahead ? 2 : 1, [&](std::size_t task) {
    if (task == 0) {
      setup_.apportionment->apportion(workload_.shards(), setup_.allocation_weights, {draw_.offset, draw_.order},
                                      shards_);
    } else {
      next.offset = stake::draw_allocation(setup_.seed, round + 1, next.order).offset;
    }
  });
  if (draws_ahead) draw_ = std::move(next);
  add_ranges(round, plan, assignments, runner);
}

void Assigner::assign_to_clients(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner) {
  const std::span<const std::uint64_t> of_all = weights();
  const std::vector<MinerIndex> drawn = clients(round);
  weights_of_clients_.assign(of_all.size(), 0);
  for (const MinerIndex miner : drawn) weights_of_clients_[miner] = of_all[miner];
  std::ranges::fill(shards_, 0);
  if (drawn.empty()) return;
  if (const auto* const cap = stake::as_capped_share(setup_.stake_weighting)) cap->cap_again(weights_of_clients_);
  use_weights(weights_of_clients_);
  assign_by_weight(round, plan, assignments, runner);
  use_weights(of_all);
}

std::vector<std::uint64_t> Assigner::draw_first_shards(Round round) const {
  std::vector<MinerIndex> order;
  for (MinerIndex miner = 0; miner < shards_.size(); ++miner)
    if (shards_[miner] > 0) order.push_back(miner);
  KeyedRandom random{setup_.seed, Purpose::range_order, 0, round};
  shuffle(std::span{order}, random);
  std::vector<std::uint64_t> firsts(shards_.size());
  std::uint64_t next = setup_.draws_first_shard && order.size() > 1 ? random.below(workload_.shards()) : 0;
  for (const MinerIndex miner : order)
    firsts[miner] = std::exchange(next, (next + shards_[miner]) % workload_.shards());
  return firsts;
}

void Assigner::add_ranges(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner) {
  // Entry b has the sums over the blocks before block b.
  struct Before {
    std::uint64_t updates = 0, shards = 0;
    double deviation = 0;
  };
  std::vector<Before> before(index_block_count(shards_.size()) + 1);
  run_index_blocks(runner, shards_.size(), [&](IndexBlock block) {
    Before own{.deviation = largest_deviation_among(block.first, block.end)};
    for (std::size_t miner = block.first; miner < block.end; ++miner) {
      own.updates += shards_[miner] > 0 ? 1U : 0U;
      own.shards += shards_[miner];
    }
    before[block.number + 1] = own;
  });
  std::partial_sum(before.begin(), before.end(), before.begin(), [](const Before& a, const Before& b) {
    return Before{a.updates + b.updates, a.shards + b.shards, std::max(a.deviation, b.deviation)};
  });
  STAKEMINE_ASSERT(before.back().shards == workload_.shards(), "every shard is assigned exactly once");
  largest_deviation_ = std::max(largest_deviation_, before.back().deviation);
  resize_plan(before.back().updates, std::min(shards_.size(), workload_.shards()), plan, assignments);
  const auto drawn = setup_.draws_range_order ? draw_first_shards(round) : std::vector<std::uint64_t>{};
  run_index_blocks(runner, shards_.size(), [&](IndexBlock block) {
    Before next = before[block.number];
    for (auto miner = static_cast<MinerIndex>(block.first); miner < block.end; ++miner) {
      if (shards_[miner] == 0) continue;
      put(next.updates++, miner, {drawn.empty() ? next.shards : drawn[miner], shards_[miner]}, plan, assignments);
      next.shards += shards_[miner];
    }
  });
}

bool Assigner::can_work(MinerIndex miner) const {
  const std::span<const ShardRange> owned = workload_.shards_of_miners();
  if (owned.empty()) return setup_.allocation_weights[miner] > 0;
  return !is_excluded(miner) && (owned[miner].count > 0 || !setup_.population->behavior(miner).needs_data());
}

std::vector<MinerIndex> Assigner::able_miners() const {
  std::vector<MinerIndex> able;
  for (MinerIndex miner = 0; miner < shards_.size(); ++miner)
    if ((absent_.empty() || absent_[miner] == 0) && can_work(miner)) able.push_back(miner);
  return able;
}

// If rates are kept, the draw has the miners and the stakes of the first round.
class Assigner::DrawInputs {
 public:
  DrawInputs(const Assigner& assigner, std::span<const MinerIndex> able)
      : assigner_(assigner),
        able_(keeps_rates() ? assigner.first_able_ : able),
        stakes_(assigner.weighting(), keeps_rates() ? assigner.setup_.population->stake.units : assigner.stakes(),
                able_) {}

  // The result refers to this object.
  [[nodiscard]] learning::ClientDraw of_round(Round round) const {
    return {.seed = assigner_.setup_.seed,
            .round = round,
            .able = able_,
            .stakes = stakes_.all(),
            .count = assigner_.workload_.clients()->among(able_.size())};
  }

 private:
  [[nodiscard]] bool keeps_rates() const { return !assigner_.first_able_.empty(); }

  const Assigner& assigner_;
  std::span<const MinerIndex> able_;
  stake::CappedStakes stakes_;
};

std::vector<MinerIndex> Assigner::clients(Round round) {
  std::vector<MinerIndex>& able = pool_.able;
  if (able.empty()) able = able_miners();
  if (able.empty()) throw RunError(kNobodyCanWork);
  const auto wanted = workload_.clients();
  if (!wanted) return able;
  const DrawInputs inputs{*this, able};
  const learning::ClientDraw from = inputs.of_round(round);
  if (!pool_.draws) pool_.draws = config::call_member(*wanted->by, [&] { return wanted->by->prepare(from); });
  std::vector<MinerIndex> drawn =
      config::call_member(*wanted->by, [&] { return pool_.draws ? pool_.draws->draw(round) : wanted->by->draw(from); });
  for (const MinerIndex miner : drawn)
    if (miner >= setup_.population->size())
      config::refuse_result(*wanted->by, "drew miner {}; expected one below {}", miner, setup_.population->size());
  if (!first_able_.empty())
    std::erase_if(drawn, [&](MinerIndex miner) { return !std::ranges::binary_search(able, miner); });
  return drawn;
}

std::optional<double> Assigner::mean_participation() const {
  return workload_.clients() ? std::optional{participation_} : std::nullopt;
}

std::vector<double> Assigner::independent_rates(Round round) const {
  const auto wanted = workload_.clients();
  if (!wanted) return {};
  const std::vector<MinerIndex> able = able_miners();
  const DrawInputs inputs{*this, able};
  const learning::ClientDraw from = inputs.of_round(round);
  const auto rates = wanted->by->independent_rates(from);
  if (!rates) return {};
  std::vector<double> by_miner(setup_.population->size());
  for (std::size_t i = 0; i < from.able.size(); ++i)
    if (first_able_.empty() || std::ranges::binary_search(able, from.able[i])) by_miner[from.able[i]] = (*rates)[i];
  return by_miner;
}

bool Assigner::all_are_excluded() const {
  if (weights_.empty() || current_.excluded.empty()) return false;
  for (MinerIndex miner = 0; miner < shards_.size(); ++miner)
    if (can_work(miner)) return false;
  return true;
}

void Assigner::assign(Round round, WorkPlan& plan, Assignments& assignments, const BlockRunner& runner) {
  plan.clear();
  assignments.restart(0);
  if (all_are_excluded()) {
    std::ranges::fill(shards_, 0);
    weights_of_clients_.clear();
    return;
  }
  if (workload_.shards_of_miners().empty())
    return workload_.clients() ? assign_to_clients(round, plan, assignments, runner)
                               : assign_by_weight(round, plan, assignments, runner);
  for (const MinerIndex miner : last_clients_) shards_[miner] = 0;
  last_clients_ = clients(round);
  resize_plan(last_clients_.size(), last_clients_.size(), plan, assignments);
  run_index_blocks(runner, last_clients_.size(), [&, owned = workload_.shards_of_miners()](IndexBlock block) {
    for (std::size_t update = block.first; update < block.end; ++update) {
      const MinerIndex miner = last_clients_[update];
      shards_[miner] = owned[miner].count;
      put(update, miner, owned[miner], plan, assignments);
    }
  });
}

}  // namespace stakemine::protocol
