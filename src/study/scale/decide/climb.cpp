// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/climb.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

// Halves the gaps on both sides of a size, on a logarithmic scale.
std::vector<std::uint64_t> middles_around(std::uint64_t nodes, const std::set<std::uint64_t>& sizes) {
  constexpr double kLeastGap = 2;  // The curve is flat at its peak, so a nearer size is just as good.
  std::vector<std::uint64_t> middles;
  const auto own = sizes.find(nodes), end = std::ranges::next(own, 2, sizes.end());
  for (auto below = std::ranges::prev(own, 1, sizes.begin()); std::next(below) != end; ++below) {
    const auto low = static_cast<double>(*below), high = static_cast<double>(*std::next(below));
    const auto middle = static_cast<std::uint64_t>(std::round(with_digits(std::sqrt(low * high), 2)));
    if (high >= kLeastGap * low && !sizes.contains(middle)) middles.push_back(middle);
  }
  return middles;
}

}  // namespace

Screened Climb::from(const ScaleDesign& first) {
  Screened best = designs_.screen(first, start_);
  // The neighbours of a vetoed design only need to beat the config as written.
  if (vetoes_ == Vetoes::obeyed && designs_.is_vetoed(first)) {
    best.score = std::max(best.score, designs_.screen({first.nodes}).score);
  } else if (std::isfinite(best.score)) {
    seen_.push_back(best);
  }
  for (ScaleDesign before; before != best.design;) {
    before = best.design;
    const double score = best.score;
    best = at_best_size(without_idle_values(with_best_values(best)));
    if (best.design != before) STAKEMINE_ASSERT(best.score < score, "each step of a climb improves its score");
  }
  return best;
}

Screened Climb::best_of(Screened best, std::vector<Screened> others) {
  std::erase_if(others, [this](const Screened& one) {
    return std::isinf(one.score) || designs_.applied(one.design).role > role_;
  });
  std::ranges::stable_sort(others, {}, &Screened::score);
  for (const Screened& other : others) {
    if (other.score < best.score) {
      if (vetoes_ == Vetoes::obeyed && designs_.is_vetoed(other.design)) continue;
      best = other;
    }
    seen_.push_back(other);
  }
  return best;
}

Screened Climb::best_of(const Screened& best, const std::vector<ScaleDesign>& others) {
  return best_of(best, map_together(others, [this](const ScaleDesign& one) { return designs_.screen(one, start_); }));
}

// All values are first tried side by side. The best of each other setting that gains is then added to the best of all.
Screened Climb::with_best_values(const Screened& from) {
  const std::vector<ScreenedNeighbour> tried = designs_.screen_neighbours(from, start_, {DesignRole::setting, role_});
  std::vector<Screened> results;
  for (const ScreenedNeighbour& one : tried) results.push_back(one.result);
  Screened best = best_of(from, std::move(results));
  std::set<std::string> settings;
  for (const auto& [neighbour, result] : tried) {
    if (result.score >= from.score || !settings.insert(neighbour.step.front().setting).second) continue;
    if (const std::optional<ScaleDesign> both = designs_.menu(from.design.nodes)->with(best.design, neighbour.step))
      best = best_of(best, std::vector{*both});
  }
  return best;
}

Screened Climb::without_idle_values(Screened from) {
  for (ScaleDesign before; before != from.design && std::isfinite(from.score);) {
    before = from.design;
    std::vector<ScaleDesign> fewer;
    for (const auto& [setting, value] : designs_.applied(before).entries) {
      ScaleDesign rest = before;
      rest.values.erase(setting);
      if (const auto first = start_.values.find(setting); first != start_.values.end()) rest.values.insert(*first);
      if (rest != before) fewer.push_back(std::move(rest));
    }
    from = best_of(from, fewer);
  }
  return from;
}

// A size that is twice as slow even at full efficiency needs no run: the price of its nodes cannot make up for that.
Screened Climb::at_best_size(const Screened& from) {
  constexpr double kMostGainOfFewerNodes = 2;
  const std::span<const std::uint64_t> listed = designs_.evaluator().study().sizes();
  Screened best = from;
  std::set<std::uint64_t> sizes{from.design.nodes};
  for (std::vector next(listed.begin(), listed.end()); !next.empty();) {
    sizes.insert(next.begin(), next.end());
    best = best_of(best, map_together(next, [&](std::uint64_t nodes) {
                     if (designs_.least_cost(nodes) > kMostGainOfFewerNodes * best.cost) return Screened{};
                     return designs_.screen(resized(from.design, nodes), start_);
                   }));
    if (std::isinf(best.score)) break;
    next = middles_around(best.design.nodes, sizes);
  }
  return best;
}

}  // namespace stakemine::study
