// SPDX-License-Identifier: Apache-2.0
/// Divides a loop of cheap steps among threads.
#pragma once

#include "stakemine/core/blocks.hpp"

#include <algorithm>
#include <cstddef>

namespace stakemine {

struct IndexBlock {
  std::size_t number = 0, first = 0, end = 0;
};

/// The blocks depend only on the length of the loop. A short loop is one block, and a long one has enough for 64
/// threads.
[[nodiscard]] inline std::size_t index_block_count(std::size_t count) {
  constexpr std::size_t kShortLoop = 8192, kMinSteps = 1024, kMaxIndexBlocks = 256;
  return count < kShortLoop ? 1 : std::min(kMaxIndexBlocks, count / kMinSteps);
}

[[nodiscard]] inline IndexBlock index_block(std::size_t number, std::size_t count) {
  const std::size_t blocks = index_block_count(count);
  return {number, count * number / blocks, count * (number + 1) / blocks};
}

/// Calls work(IndexBlock) for all blocks of the indices below `count`, possibly in parallel.
template <class Work>
void run_index_blocks(const BlockRunner& runner, std::size_t count, const Work& work) {
  if (index_block_count(count) == 1) return work(IndexBlock{.end = count});
  run_blocks(runner, index_block_count(count), [&](std::size_t number) { work(index_block(number, count)); });
}

}  // namespace stakemine
