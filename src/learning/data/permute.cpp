// SPDX-License-Identifier: Apache-2.0
#include "learning/data/permute.hpp"

#include "core/interruption.hpp"

namespace stakemine::learning {
namespace {

// Each step along a cycle of the permutation waits for the memory. So some rows are copied aside, which cuts the cycles
// into independent paths, and several paths are followed in turn. Returns which rows are in their places.
std::vector<bool> move_rows_along_paths(MatrixView<double> matrix, std::span<const std::uint32_t> order) {
  constexpr std::size_t kRowsPerCut = 256, kPathsAtOnce = 32;
  Matrix aside{(order.size() + kRowsPerCut - 1) / kRowsPerCut, matrix.columns};
  for (std::size_t cut = 0; cut < aside.rows; ++cut)
    std::ranges::copy(matrix.row(cut * kRowsPerCut), aside.row(cut).begin());
  std::vector<bool> placed(order.size());
  std::vector<std::size_t> holes;
  for (std::size_t cut = 0; cut < aside.rows || !holes.empty();) {
    interruption_point();
    while (cut < aside.rows && holes.size() < kPathsAtOnce) holes.push_back(kRowsPerCut * cut++);
    for (const std::size_t hole : holes) {
      __builtin_prefetch(&order[order[hole]]);
      __builtin_prefetch(&matrix.row(order[hole]).front());
      __builtin_prefetch(&matrix.row(order[hole]).back());
    }
    for (std::size_t& hole : holes) {
      const std::size_t from = order[hole];
      std::ranges::copy(from % kRowsPerCut == 0 ? aside.row(from / kRowsPerCut) : matrix.row(from),
                        matrix.row(hole).begin());
      placed[hole] = true;
      hole = from;
    }
    std::erase_if(holes, [](std::size_t hole) { return hole % kRowsPerCut == 0; });
  }
  return placed;
}

}  // namespace

void permute_rows(MatrixView<double> matrix, std::span<const std::uint32_t> order) {
  if (matrix.columns == 0) return;
  std::vector<bool> placed = move_rows_along_paths(matrix, order);
  // The remaining cycles have no cut.
  for (std::size_t first = 0; first < order.size(); ++first) {
    if (placed[first]) continue;
    for (std::size_t row = first; order[row] != first; row = order[row]) {
      interruption_point();
      std::ranges::swap_ranges(matrix.row(row), matrix.row(order[row]));
      placed[order[row]] = true;
    }
  }
}

void permute_columns(MatrixView<double> matrix, std::span<const std::uint32_t> order) {
  std::vector<double> former(matrix.columns);
  for (std::size_t row = 0; row < matrix.rows; ++row) {
    std::ranges::copy(matrix.row(row), former.begin());
    for (std::size_t column = 0; column < order.size(); ++column) matrix.at(row, column) = former[order[column]];
  }
}

}  // namespace stakemine::learning
