// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/shares.hpp"

#include "core/radix_sort.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

namespace stakemine::report {
namespace {

constexpr std::size_t kLorenzSteps = 250;

// Keeps `limit` entries: the first limit / 2, and evenly spaced ones of the others.
std::vector<std::uint32_t> head_and_steps(const std::vector<std::uint32_t>& ranked, std::size_t limit) {
  if (ranked.size() <= limit) return ranked;
  const std::size_t head = limit / 2;
  std::vector<std::uint32_t> kept(ranked.begin(), ranked.begin() + static_cast<std::ptrdiff_t>(head));
  for (const std::size_t step : even_steps(ranked.size() - head, limit - head)) kept.push_back(ranked[head + step]);
  return kept;
}

}  // namespace

LorenzCurve lorenz_curve(std::vector<double> shares) {
  sort_numbers(shares);
  std::partial_sum(shares.begin(), shares.end(), shares.begin());
  LorenzCurve curve;
  const std::size_t count = shares.size();
  if (count == 0 || shares.back() <= 0) return curve;
  const auto add = [&](std::size_t miners) {
    curve.population.push_back(static_cast<double>(miners) / static_cast<double>(count));
    curve.held.push_back(miners == 0 ? 0 : shares[miners - 1] / shares.back());
  };
  // Even steps first. Then each step halves the rest, since a few of the richest miners may hold most of the total.
  std::size_t done = 0;
  add(0);
  for (std::size_t step = 1; step < kLorenzSteps; ++step) {
    const std::size_t miners = count * step / kLorenzSteps;
    if (miners > done) add(done = miners);
  }
  while (done < count) add(done += (count - done + 1) / 2);
  return curve;
}

std::vector<std::uint32_t> by_stake(const std::vector<double>& stake) {
  std::vector<double> negative(stake.size());
  std::ranges::transform(stake, negative.begin(), std::negate{});
  return ascending_order(negative);
}

std::vector<std::uint32_t> sample(const std::vector<std::uint32_t>& ranked, const std::vector<bool>& marked,
                                  std::size_t limit) {
  if (ranked.size() <= limit) return ranked;
  std::vector<std::uint32_t> chosen, others;
  for (const std::uint32_t index : ranked) (marked[index] ? chosen : others).push_back(index);
  const std::size_t proportional = limit * chosen.size() / ranked.size();
  const std::size_t places = std::min(chosen.size(), std::clamp(proportional, limit / 4, limit - limit / 4));
  chosen = head_and_steps(chosen, places);
  others = head_and_steps(others, limit - chosen.size());
  chosen.insert(chosen.end(), others.begin(), others.end());
  return chosen;
}

std::vector<std::size_t> even_steps(std::size_t count, std::size_t limit) {
  std::vector<std::size_t> steps(std::min(count, limit));
  for (std::size_t i = 0; i < steps.size(); ++i) steps[i] = (i + 1) * count / steps.size() - 1;
  return steps;
}

}  // namespace stakemine::report
