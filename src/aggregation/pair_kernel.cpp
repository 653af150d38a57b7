// SPDX-License-Identifier: Apache-2.0
#include "aggregation/pair_kernel.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <cstring>

namespace stakemine::aggregation {
namespace {

constexpr std::size_t kVectorBytes = 32;
constexpr std::size_t kSegmentBytes = 2048;
constexpr std::size_t kTile = 3;    // 9 sums, 3 + 1 rows and a difference fill the 16 registers
constexpr std::size_t kPanel = 12;  // rows whose segments stay in the first-level cache while all others are read

template <class T>
struct Simd {
  typedef T Vector __attribute__((vector_size(kVectorBytes)));
  static constexpr std::size_t kLanes = kVectorBytes / sizeof(T);

  static Vector load(const T* from) {
    Vector vector;
    std::memcpy(&vector, from, kVectorBytes);
    return vector;
  }
  static T sum(const Vector& vector) {
    T part[kLanes];
    std::memcpy(part, &vector, kVectorBytes);
    for (std::size_t half = kLanes / 2; half > 0; half /= 2)
      for (std::size_t lane = 0; lane < half; ++lane) part[lane] += part[lane + half];
    return part[0];
  }
};

// Adds the squares for rows [a, a + kRows) and [b, b + kOthers) over the columns [first, first + count).
template <class T, std::size_t kRows, std::size_t kOthers>
void add_tile(std::span<const T* const> rows, std::size_t a, std::size_t b, std::size_t first, std::size_t count,
              double* squares) {
  using Vectors = Simd<T>;
  typename Vectors::Vector sums[kRows][kOthers] = {};
  std::size_t k = 0;
  for (; k + Vectors::kLanes <= count; k += Vectors::kLanes) {
    typename Vectors::Vector others[kOthers];
    for (std::size_t j = 0; j < kOthers; ++j) others[j] = Vectors::load(rows[b + j] + first + k);
    for (std::size_t i = 0; i < kRows; ++i) {
      const auto row = Vectors::load(rows[a + i] + first + k);
      for (std::size_t j = 0; j < kOthers; ++j) {
        const auto difference = row - others[j];
        sums[i][j] += difference * difference;
      }
    }
  }
  for (std::size_t i = 0; i < kRows; ++i)
    for (std::size_t j = 0; j < kOthers; ++j) {
      T sum = Vectors::sum(sums[i][j]);
      for (std::size_t rest = first + k; rest < first + count; ++rest) {
        const T difference = rows[a + i][rest] - rows[b + j][rest];
        sum += difference * difference;
      }
      squares[(a + i) * rows.size() + b + j] += static_cast<double>(sum);
    }
}

template <class T>
void add_block(std::span<const T* const> rows, std::size_t a, std::size_t b, std::size_t first, std::size_t count,
               double* squares) {
  const std::size_t height = std::min(kTile, rows.size() - a), width = std::min(kTile, rows.size() - b);
  if (height == kTile && width == kTile) {
    add_tile<T, kTile, kTile>(rows, a, b, first, count, squares);
  } else {
    for (std::size_t i = 0; i < height; ++i)
      for (std::size_t j = 0; j < width; ++j) add_tile<T, 1, 1>(rows, a + i, b + j, first, count, squares);
  }
}

// Handles the panels [begin, end) of the second row of each pair.
template <class T>
void add_panels(std::span<const T* const> rows, std::size_t columns, std::size_t begin, std::size_t end,
                double* squares) {
  constexpr std::size_t kSegment = kSegmentBytes / sizeof(T);
  for (std::size_t first = 0; first < columns; first += kSegment)
    for (std::size_t panel = begin * kPanel; panel < std::min(end * kPanel, rows.size()); panel += kPanel) {
      interruption_point();
      for (std::size_t a = 0; a < std::min(panel + kPanel, rows.size()); a += kTile)
        for (std::size_t b = std::max(a, panel); b < std::min(panel + kPanel, rows.size()); b += kTile)
          add_block(rows, a, b, first, std::min(kSegment, columns - first), squares);
    }
}

// Each pair belongs to one panel, and its segments are added in order, so the result does not depend on the runner.
template <class T>
void add_all(std::span<const T* const> rows, std::size_t columns, double* squares, const BlockRunner& runner) {
  constexpr std::size_t kMaximumBatches = 16;
  const std::size_t panels = (rows.size() + kPanel - 1) / kPanel;
  const std::size_t batches = runner ? std::min(panels, kMaximumBatches) : 1;
  run_blocks(runner, batches, [&](std::size_t batch) {
    add_panels(rows, columns, batch * panels / batches, (batch + 1) * panels / batches, squares);
  });
}

}  // namespace

void add_pair_squares(std::span<const double* const> rows, std::size_t columns, double* squares,
                      const BlockRunner& runner) {
  add_all(rows, columns, squares, runner);
}

void add_pair_squares(std::span<const float* const> rows, std::size_t columns, double* squares,
                      const BlockRunner& runner) {
  add_all(rows, columns, squares, runner);
}

}  // namespace stakemine::aggregation
