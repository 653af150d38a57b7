// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/update_store.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/model_workload.hpp"

#include "aggregation/streamed_mean.hpp"
#include "protocol/as_model_workload.hpp"
#include "protocol/grouped_updates.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

void compute_together(Workload& workload, const std::function<void()>& computations) {
  auto* const model = as_model_workload(workload);
  model != nullptr ? model->compute_together(computations) : computations();
}

}  // namespace

void UpdateStore::resize(std::size_t count) {
  const bool notes_pending = is_stored() ? workload_->computes_in_order() : workload_->compute_has_effects();
  pending_.resize(notes_pending ? count : 0);
  if (!is_stored()) return;
  unshared_.resize(miners_.ranks().count() > 1 ? count : 0);
  updates_.rows = count;
  updates_.columns = workload_->update_size();
  updates_.data.resize(updates_.rows * updates_.columns);
}

double UpdateStore::bytes_to_resize(std::size_t count) const {
  const double numbers = is_stored() ? static_cast<double>(count) * static_cast<double>(workload_->update_size()) : 0;
  return numbers > static_cast<double>(updates_.data.capacity()) ? sizeof(double) * numbers : 0;
}

void UpdateStore::compute(std::size_t update, MinerIndex miner, ShardRange shards) {
  if (update < delivered_.size() && delivered_[update] != 0) return;
  if (!unshared_.empty()) unshared_[update] = 1;
  if (!is_own(miner)) return;
  if (!pending_.empty()) {
    pending_[update] = 1;
  } else if (updates_.columns > 0) {
    workload_->compute(miner, shards, updates_.row(update));
  }
}

void UpdateStore::set(std::size_t update, std::span<const double> values) {
  std::ranges::copy(values, updates_.row(update).begin());
  if (!unshared_.empty()) unshared_[update] = 1;
}

void UpdateStore::deliver(std::size_t update, std::span<const double> values) {
  set(update, values);
  delivered_.resize(updates_.rows);
  delivered_[update] = 1;
}

void UpdateStore::complete(const WorkPlan& plan) {
  delivered_.clear();
  if (!is_stored()) return;
  std::vector<std::vector<std::size_t>> of_miners;  // the pending updates of each miner that has some
  for_each_group(
      pending_.size(), [&](std::size_t update) { return plan.miner[update]; },
      [&](std::span<const std::size_t> own) {
        std::vector<std::size_t> pending;
        for (const std::size_t update : own)
          if (std::exchange(pending_[update], std::uint8_t{0}) != 0) pending.push_back(update);
        if (!pending.empty()) of_miners.push_back(std::move(pending));
      });
  const auto compute_miner = [&](std::size_t index) {
    for (const std::size_t update : of_miners[index])
      workload_->compute(plan.miner[update], plan.shards[update], updates_.row(update));
  };
  if (!of_miners.empty())
    compute_together(*workload_, [&] { run_blocks(worker_runner_of(*workload_), of_miners.size(), compute_miner); });
  miners_.ranks().share([&](std::size_t rank, Archive& archive) {
    for (std::size_t update = 0; update < unshared_.size(); ++update)
      if (unshared_[update] != 0 && miners_.of(rank).contains(plan.miner[update]))
        archive.numbers(updates_.row(update));
  });
  std::ranges::fill(unshared_, 0);
}

void UpdateStore::keep(std::span<const std::size_t> updates, const WorkPlan& plan) {
  if (!is_stored()) {
    // A miner has also computed the updates that are removed, which may have changed its memory.
    std::vector<double> dropped(pending_.empty() ? 0 : workload_->update_size());
    for (std::size_t update = 0; update < pending_.size(); ++update)
      if (pending_[update] != 0 && !std::ranges::binary_search(updates, update))
        workload_->compute(plan.miner[update], plan.shards[update], dropped);
    for (std::size_t to = 0; to < updates.size() && !pending_.empty(); ++to) pending_[to] = pending_[updates[to]];
  } else {
    for (std::size_t to = 0; to < updates.size() && updates_.columns > 0; ++to)
      if (updates[to] != to) std::ranges::copy(updates_.row(updates[to]), updates_.row(to).begin());
  }
  resize(updates.size());
}

void UpdateStore::read(std::size_t update, const WorkPlan& plan, std::span<double> out) {
  if (is_stored()) {
    std::ranges::copy(updates_.row(update), out.begin());
    return;
  }
  workload_->compute(plan.miner[update], plan.shards[update], out);
  if (!pending_.empty()) pending_[update] = 0;
}

// Sums of integers do not depend on their order.
std::vector<std::uint64_t> UpdateStore::sum_integers(const WorkPlan& plan, const BlockRunner& runner,
                                                     const AddIntegers& add) {
  std::vector<std::uint64_t> total(workload_->update_size());
  std::vector<std::vector<std::uint64_t>> sums(std::min(plan.size(), kMostBranches), total);
  run_blocks(runner, sums.size(), [&](std::size_t block) {
    std::vector<double> values(total.size());
    for (std::size_t update = block; update < plan.size(); update += sums.size()) {
      if (!is_own(plan.miner[update])) continue;
      read(update, plan, values);
      add(update, values, sums[block]);
    }
  });
  for (const std::vector<std::uint64_t>& sum : sums) std::ranges::transform(total, sum, total.begin(), std::plus{});
  miners_.ranks().share([&](std::size_t, Archive& archive) {
    std::vector<std::uint64_t> sum = total;
    archive(sum);
    if (archive.reads()) std::ranges::transform(total, sum, total.begin(), std::plus{});
  });
  return total;
}

aggregation::Aggregate UpdateStore::aggregate(const aggregation::Aggregator& rule, aggregation::Updates updates,
                                              const WorkPlan& plan, aggregation::Memory& memory,
                                              const std::function<void(std::size_t update)>& on_streamed) {
  if (is_stored()) {
    // The range of a merged update only counts its shards, so the miner's own range tells whose rows it has.
    const std::span<const ShardRange> owned = workload_->shards_of_miners();
    for (std::size_t update = 0; update < plan.size(); ++update)
      if (const MinerIndex miner = plan.miner[update]; is_own(miner))
        workload_->observe({owned.empty() ? &plan.shards[update] : &owned[miner], 1}, updates_.row(update));
    updates.rows = updates_.view();
    return rule.try_aggregate(updates, memory);
  }
  STAKEMINE_ASSERT(rule.is_weighted_mean());
  const auto make = [&](std::size_t update, std::span<double> out) {
    read(update, plan, out);
    if (on_streamed) on_streamed(update);
    workload_->observe({&plan.shards[update], 1}, out);
  };
  aggregation::Aggregate mean;
  compute_together(*workload_, [&] {
    mean = aggregation::streamed_mean(
        {.count = plan.size(),
         .columns = workload_->update_size(),
         .make = make,
         .division = miners_.by_owner(plan.size(), [&](std::size_t update) { return plan.miner[update]; })},
        updates.weights, workload_->computes_in_order() ? BlockRunner{} : updates.runner);
  });
  return mean;
}

void keep_updates(WorkPlan& plan, UpdateStore& updates, std::span<const std::size_t> kept) {
  if (kept.size() == plan.size()) return updates.resize(kept.size());
  updates.keep(kept, plan);
  for (std::size_t to = 0; to < kept.size(); ++to) {
    const std::size_t from = kept[to];
    STAKEMINE_ASSERT(from >= to && from < plan.size(), "the kept updates are in ascending order");
    plan.miner[to] = plan.miner[from];
    plan.shards[to] = plan.shards[from];
    plan.weight[to] = plan.weight[from];
    if (!plan.merged_samples.empty()) plan.merged_samples[to] = plan.merged_samples[from];
  }
  plan.miner.resize(kept.size());
  plan.shards.resize(kept.size());
  plan.weight.resize(kept.size());
  if (!plan.merged_samples.empty()) plan.merged_samples.resize(kept.size());
}

void merge_updates_of_miners(WorkPlan& plan, UpdateStore& updates, bool weighted_by_samples) {
  WorkPlan merged;
  merged.miner.reserve(plan.size());
  merged.shards.reserve(plan.size());
  merged.weight.reserve(plan.size());
  const std::vector<double>& samples = plan.merged_samples;
  const auto count_of = [&](std::size_t update) { return static_cast<double>(plan.shards[update].count); };
  // The unit is a mean shard of the miner's first update, so equal shards give whole numbers, which are exact.
  const auto size_of = [&](std::size_t update, std::size_t first) {
    if (samples.empty() || samples[first] == 0) return count_of(update);
    return samples[update] * count_of(first) / samples[first];
  };
  Matrix sums;
  for_each_group(
      plan.size(), [&](std::size_t update) { return plan.miner[update]; },
      [&](std::span<const std::size_t> own) {
        merged.add(plan.miner[own.front()], plan.shards[own.front()], plan.weight[own.front()]);
        if (!samples.empty()) {
          double& of_miner = merged.merged_samples.emplace_back();
          for (const std::size_t update : own) of_miner += samples[update];
        }
        const auto first = updates.row(own.front());
        if (own.size() == 1) {
          sums.data.insert(sums.data.end(), first.begin(), first.end());
          return;
        }
        std::vector<double> sum(first.size());
        std::uint64_t shards = 0;
        double total = 0;
        for (const std::size_t update : own) {
          shards += plan.shards[update].count;
          const double weight = weighted_by_samples ? plan.weight[update] : size_of(update, own.front());
          total += weight;
          for (std::size_t j = 0; j < sum.size(); ++j) sum[j] += weight * updates.row(update)[j];
        }
        for (double& number : sum) number /= total;
        // An attacker sends one update for all its chunks. If that is a copy, rounding must not break its tie.
        const auto repeats_first = [&](std::size_t update) {
          return plan.shards[update].first != plan.shards[own.front()].first &&
                 std::ranges::equal(updates.row(update), first);
        };
        if (std::ranges::all_of(own.subspan(1), repeats_first)) std::ranges::copy(first, sum.begin());
        sums.data.insert(sums.data.end(), sum.begin(), sum.end());
        merged.shards.back().count = shards;
        if (weighted_by_samples) merged.weight.back() = total;
      });
  plan = std::move(merged);
  updates.resize(plan.size());
  for (std::size_t update = 0, at = 0; update < plan.size(); ++update)
    for (double& number : updates.row(update)) number = sums.data[at++];
}

}  // namespace stakemine::protocol
