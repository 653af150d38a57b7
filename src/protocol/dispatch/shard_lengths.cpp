// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/shard_lengths.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/workload.hpp"

#include "core/byte_count.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr std::uint64_t kAmountsInBlock = 16;

std::vector<double> sums_of_whole_blocks(const std::vector<double>& amounts) {
  std::vector<double> sums(amounts.size() / kAmountsInBlock);
  for (std::size_t index = 0; index < sums.size() * kAmountsInBlock; ++index)
    sums[index / kAmountsInBlock] += amounts[index];
  return sums;
}

}  // namespace

ShardAmounts::ShardAmounts(std::vector<double> amounts) : shards_(amounts.size()) {
  STAKEMINE_ASSERT(!amounts.empty(), "a workload has a shard");
  const auto largest = std::ranges::max_element(amounts);
  largest_shard_ = static_cast<std::uint64_t>(largest - amounts.begin());
  largest_ = *largest;
  const bool all_are_equal = std::ranges::min(amounts) == largest_;
  if (all_are_equal) {
    mean_ = largest_;
    return;
  }
  levels_.push_back(std::move(amounts));
  while (levels_.back().size() >= kAmountsInBlock) levels_.push_back(sums_of_whole_blocks(levels_.back()));
  mean_ = sum({.first = 0, .count = shards_}) / static_cast<double>(shards_);
}

double ShardAmounts::sum(ShardRange range) const {
  if (are_equal()) return static_cast<double>(range.count) * mean_;
  std::uint64_t first = range.first;
  std::uint64_t end = range.first + range.count;
  STAKEMINE_ASSERT(std::max(first, range.count) <= shards_, "the shards exist");
  const bool wraps_around = end > shards_;
  if (wraps_around) return sum({first, shards_ - first}) + sum({0, end - shards_});

  // On each level, add the entries at both ends that fill no whole block. The next level has the sums of the rest.
  double total = 0;
  for (auto level = levels_.begin(); first < end; ++level) {
    const std::vector<double>& entries = *level;
    while (first < end && first % kAmountsInBlock != 0) {
      total += entries[first];
      ++first;
    }
    while (first < end && end % kAmountsInBlock != 0) {
      --end;
      total += entries[end];
    }
    first /= kAmountsInBlock;
    end /= kAmountsInBlock;
  }
  return total;
}

const ShardAmounts* unequal_work(const Workload& workload) {
  const ShardLengths* const lengths = workload.lengths();
  if (lengths == nullptr || lengths->work_flop.are_equal()) return nullptr;
  return &lengths->work_flop;
}

// Returns these shards' share of the work of all shards, or nothing if all shards have the same work.
std::optional<double> Workload::share_of_work(ShardRange shards) const {
  const ShardAmounts* const work = unequal_work(*this);
  if (work == nullptr) return std::nullopt;
  return work->sum(shards) / (work->mean() * static_cast<double>(work->shards()));
}

double work_of_busiest_core(const ShardAmounts& work, std::span<const ShardRange> ranges, std::uint64_t cores) {
  double busiest = 0;
  if (cores == 1) {
    for (const ShardRange range : ranges) busiest += work.sum(range);
    return busiest;
  }
  std::priority_queue<double, std::vector<double>, std::greater<>> ends;  // each busy core's total work; least on top
  for (const ShardRange range : ranges) {
    for (std::uint64_t shard = range.first; shard < range.first + range.count; ++shard) {
      double end = work.of(shard % work.shards());
      if (ends.size() == cores) {
        // All cores have work, so the shard goes to the one that ends first.
        end += ends.top();
        ends.pop();
      }
      ends.push(end);
      busiest = std::max(busiest, end);
    }
  }
  return busiest;
}

double flops_at_mean_length(const Workload& workload, std::uint32_t miner, ShardRange shards) {
  const ShardAmounts* const work = unequal_work(workload);
  if (work == nullptr) return workload.flops(miner, shards);
  return static_cast<double>(shards.count) * work->mean();
}

std::uint64_t bytes_at_mean_length(const Workload& workload, ShardRange shards) {
  const ShardLengths* const lengths = workload.lengths();
  if (lengths == nullptr || lengths->size_bytes.are_equal()) return workload.assignment_bytes(shards);
  const auto model_bytes = static_cast<double>(workload.assignment_bytes({}));  // without any shard
  const double shard_bytes = static_cast<double>(shards.count) * lengths->size_bytes.mean();
  return byte_count(model_bytes + shard_bytes);
}

}  // namespace stakemine::protocol
