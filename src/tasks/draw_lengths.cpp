// SPDX-License-Identifier: Apache-2.0
#include "tasks/draw_lengths.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/random.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

namespace stakemine::tasks {
namespace {

struct AmountDraws {
  std::uint64_t shards = 1, seed = 0;
  std::uint64_t stream = 0;  // of the purpose "dataset"
  double (*finish)(double drawn) = nullptr;
  double factor = 1;
  std::span<const std::uint32_t> rows{};
};

protocol::ShardAmounts draw_amounts(const config::Quantity& quantity, const AmountDraws& draws,
                                    const BlockRunner& runner) {
  constexpr std::uint64_t kShardsPerBlock = 65'536;
  if (quantity.is_constant()) return {draws.shards, draws.factor * quantity.constant()};
  STAKEMINE_ASSERT(draws.shards <= kMostUnequalShards, "the number of unequal shards was checked");
  const auto distribution = quantity.make();
  const bool follows_rows = !draws.rows.empty() && distribution->length();
  std::vector<double> amounts(draws.shards);
  run_blocks(runner, (draws.shards - 1) / kShardsPerBlock + 1, [&](std::size_t block) {
    interruption_point();
    const std::uint64_t end = std::min(draws.shards, (block + 1) * kShardsPerBlock);
    for (std::uint64_t shard = block * kShardsPerBlock; shard < end; ++shard) {
      KeyedRandom random{draws.seed, Purpose::dataset, shard, draws.stream};
      const std::uint64_t index = follows_rows ? draws.rows[shard] : shard;
      amounts[shard] = draws.finish(draws.factor * distribution->sample(index, random));
    }
  });
  return protocol::ShardAmounts{std::move(amounts)};
}

}  // namespace

protocol::ShardLengths draw_lengths(const LengthRules& rules, std::uint64_t shards, std::uint64_t seed,
                                    const BlockRunner& runner) {
  const AmountDraws work{.shards = shards,
                         .seed = seed,
                         .stream = 1,
                         .finish = [](double flop) { return std::min(flop, kMostShardWork_flop); },
                         .factor = rules.flop_per_work,
                         .rows = rules.rows};
  const AmountDraws size{.shards = shards,
                         .seed = seed,
                         .stream = 2,
                         .finish = [](double bytes) { return std::round(std::min(bytes, kMostShardSize_bytes)); },
                         .rows = rules.rows};
  return {draw_amounts(rules.work, work, runner), draw_amounts(rules.size_bytes, size, runner)};
}

}  // namespace stakemine::tasks
