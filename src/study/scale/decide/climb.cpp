// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/climb.hpp"

#include "stakemine/core/assert.hpp"

#include "study/batch/together.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

// Returns the sizes that halve the gaps to the next smaller and the next larger size, on a logarithmic scale.
std::vector<std::uint64_t> middles_around(std::uint64_t nodes, const std::set<std::uint64_t>& sizes) {
  constexpr double kMinRatio = 2;  // The curve is flat at its peak, so a nearer size is just as good.
  const auto centre = sizes.find(nodes);
  STAKEMINE_ASSERT(centre != sizes.end(), "the best size has been tried");
  std::vector<std::uint64_t> middles;
  const auto add_middle = [&](std::uint64_t smaller, std::uint64_t larger) {
    const auto low = static_cast<double>(smaller);
    const auto high = static_cast<double>(larger);
    const double geometric_mean = std::sqrt(low * high);
    const auto middle = static_cast<std::uint64_t>(std::round(with_digits(geometric_mean, 2)));
    if (high >= kMinRatio * low && !sizes.contains(middle)) middles.push_back(middle);
  };
  if (centre != sizes.begin()) add_middle(*std::prev(centre), nodes);
  if (std::next(centre) != sizes.end()) add_middle(nodes, *std::next(centre));
  return middles;
}

// Returns the design with one setting as the start has it.
ScaleDesign with_value_of_start(ScaleDesign design, const SettingKey& setting, const ScaleDesign& start) {
  design.values.erase(setting);
  if (start.values.contains(setting)) design.values.emplace(setting, start.values.at(setting));
  return design;
}

}  // namespace

Screened Climb::from(const ScaleDesign& first, Sizes sizes) {
  Screened best = screening_.screen(first, start_);
  account_.charge(best.runs);
  if (best.role > role_ || (vetoes_ == Vetoes::obeyed && screening_.is_vetoed(first))) {
    // Count a design that it may not take as no faster than the config as written, so that its neighbours only need to
    // beat that.
    const Screened written = screening_.screen({first.nodes});
    best.penalised_time = std::max(best.penalised_time, written.penalised_time);
  } else if (best.is_usable()) {
    seen_.push_back(best);
  }
  for (;;) {
    Screened next = with_best_values(best);
    next = without_idle_values(std::move(next));
    if (sizes == Sizes::all) next = at_best_size(next);
    if (account_.is_spent() && role_ == DesignRole::setting && sizes == Sizes::all) screening_.note_unfinished_climb();
    if (next.design == best.design || account_.is_spent()) return next;
    STAKEMINE_ASSERT(next.penalised_time < best.penalised_time, "each step of a climb is an improvement");
    best = std::move(next);
  }
}

Screened Climb::best_of(Screened best, std::vector<Screened> others) {
  for (const Screened& other : others) account_.charge(other.runs);
  std::erase_if(others, [this](const Screened& other) { return !other.is_usable() || other.role > role_; });
  // Sort first, so that the slow test for a veto runs only until one design passes it.
  std::ranges::stable_sort(others, {}, &Screened::penalised_time);
  for (const Screened& other : others) {
    if (other.penalised_time < best.penalised_time) {
      if (vetoes_ == Vetoes::obeyed && screening_.is_vetoed(other.design)) continue;
      best = other;
    }
    seen_.push_back(other);
  }
  return best;
}

Screened Climb::best_of(const Screened& best, const std::vector<ScaleDesign>& others) {
  const auto screen = [this](const ScaleDesign& design) { return screening_.screen(design, start_); };
  return best_of(best, map_together(others, screen));
}

Screened Climb::with_best_values(const Screened& from) {
  // Screen each neighbour, which has another value of one setting, and take the best. `tried` has the best first.
  const RoleRange allowed_roles{.first = DesignRole::setting, .last = role_};
  const std::vector<ScreenedNeighbour> tried = screening_.screen_neighbours(from, start_, allowed_roles, account_);
  std::vector<Screened> results;
  for (const auto& [neighbour, result] : tried) results.push_back(result);
  Screened best = best_of(from, std::move(results));

  // Then combine `best` with the other neighbours that have gained, with only the best one for each setting.
  std::set<SettingKey> added_settings;
  for (const auto& [neighbour, result] : tried) {
    if (result.penalised_time >= from.penalised_time) continue;
    const SettingKey& changed_setting = neighbour.step.front().setting;  // Further values only accompany this one.
    const bool is_best_of_setting = added_settings.insert(changed_setting).second;
    if (!is_best_of_setting) continue;
    const std::optional<ScaleDesign> combined = screening_.menu(from.design.nodes)->with(best.design, neighbour.step);
    if (combined) best = best_of(best, std::vector{*combined});
  }
  return best;
}

// Puts single settings back to those of the start, as long as that is better.
Screened Climb::without_idle_values(Screened from) {
  while (std::isfinite(from.penalised_time) && !account_.is_spent()) {
    const ScaleDesign before = from.design;
    std::vector<ScaleDesign> simpler;
    for (const AppliedDesign::Entry& entry : screening_.applied(before).entries) {
      ScaleDesign design = with_value_of_start(before, entry.setting, start_);
      if (design != before) simpler.push_back(std::move(design));
    }
    from = best_of(from, simpler);
    if (from.design == before) break;
  }
  return from;
}

// Tries the settings at all listed sizes, and then halves the gaps around the best size.
Screened Climb::at_best_size(const Screened& from) {
  constexpr double kMaxGainOfFewerNodes = 2;
  Screened best = from;
  const auto screen_size = [&](std::uint64_t nodes) {
    // Skip a size that takes twice the best time even at full efficiency. Fewer nodes lower the penalised time, but
    // by less than that.
    if (screening_.min_effective_time(nodes) > kMaxGainOfFewerNodes * best.effective_time) return Screened{};
    return screening_.screen(resized(from.design, nodes), start_);
  };
  const std::span<const std::uint64_t> listed = screening_.study().sizes();
  std::vector<std::uint64_t> next_sizes(listed.begin(), listed.end());
  std::set<std::uint64_t> tried_sizes{from.design.nodes};
  while (!next_sizes.empty()) {
    tried_sizes.insert(next_sizes.begin(), next_sizes.end());
    best = best_of(best, map_together(next_sizes, screen_size));
    if (std::isinf(best.penalised_time)) break;  // No size does useful work.
    if (account_.is_spent()) break;
    next_sizes = middles_around(best.design.nodes, tried_sizes);
  }
  return best;
}

}  // namespace stakemine::study
