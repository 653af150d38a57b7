// SPDX-License-Identifier: Apache-2.0
#include "learning/data/numpy_random.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <numeric>

namespace stakemine::learning {

[[gnu::flatten]] double NumpyRandom::random_sample() {
  const auto high = static_cast<double>(static_cast<std::uint32_t>(bits_()) >> 5);
  const auto low = static_cast<double>(static_cast<std::uint32_t>(bits_()) >> 6);
  return (high * 0x1p26 + low) / 0x1p53;
}

double NumpyRandom::standard_normal() {
  if (std::exchange(has_kept_normal_, false)) return kept_normal_;
  std::array<double, 2> pair{};
  standard_normals(pair);
  kept_normal_ = pair[1];
  has_kept_normal_ = true;
  return pair[0];
}

void NumpyRandom::standard_normals(std::span<double> out) {
  if (has_kept_normal_ && !out.empty()) {
    out.front() = standard_normal();
    out = out.subspan(1);
  }
  // The next point overwrites a rejected one. Without a branch for that, the slow steps of several points overlap.
  for (std::size_t i = 0; i + 1 < out.size();) {
    const double x = out[i + 1] = 2.0 * random_sample() - 1.0;
    const double y = out[i] = 2.0 * random_sample() - 1.0;
    const double square = x * x + y * y;
    i += 2 * (static_cast<std::size_t>(square < 1.0) & static_cast<std::size_t>(square > 0.0));
  }
  for (std::size_t i = 0; i + 1 < out.size(); i += 2) {
    const double square = out[i + 1] * out[i + 1] + out[i] * out[i];
    const double factor = std::sqrt(-2.0 * std::log(square) / square);
    out[i] *= factor;
    out[i + 1] *= factor;
  }
  if (out.size() % 2 == 1) out.back() = standard_normal();
}

std::uint64_t NumpyRandom::interval(std::uint64_t maximum) {
  if (maximum == 0) return 0;
  const std::uint64_t mask = ~std::uint64_t{0} >> std::countl_zero(maximum);
  const bool narrow = maximum <= 0xFFFF'FFFF;
  for (;;) {
    std::uint64_t draw = bits_();
    if (!narrow) draw = draw << 32 | bits_();
    if ((draw & mask) <= maximum) return draw & mask;
  }
}

std::vector<std::uint32_t> NumpyRandom::permutation(std::uint32_t count) {
  std::vector<std::uint32_t> order(count);
  std::iota(order.begin(), order.end(), 0U);
  shuffle(std::span{order});
  return order;
}

}  // namespace stakemine::learning
