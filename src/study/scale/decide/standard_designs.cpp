// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/standard_designs.hpp"

#include "study/batch/together.hpp"
#include "study/scale/decide/starts.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// Adds retries and fitted time limits to a design, if faults can lose work. A fitted limit is a multiple of a round.
ScaleDesign with_protection(Screening& screening, const ScaleDesign& design) {
  if (!screening.study().base().faults.can_lose()) return design;
  SettingMenu& menu = *screening.menu(design.nodes);
  const NamedValue retries{Setting::retries, "8"};
  const NamedValues of_star{retries, {Setting::deadline, kShortestFitted}};
  // In a tree, make the deadline longer than an aggregator's wait, or one crash loses the work of all its miners.
  const NamedValues of_tree{retries, {Setting::deadline, kUsualFitted}, {Setting::wait, kShortestFitted}};
  return menu.with(design, menu.apply(design).has_tree ? of_tree : of_star).value_or(design);
}

// Screens a base with these values. The result is empty if the size cannot be run, or if the design is illegal or has
// another role.
Screened screen_on_base(Screening& screening, const NamedValues& values, const StandardBase& base, DesignRole role) {
  SettingMenu* const menu = screening.menu(base.design.nodes);
  if (menu == nullptr) return {};
  const std::optional<ScaleDesign> design = menu->with(with_protection(screening, base.design), values);
  if (!design || menu->apply(*design).role != role) return {};
  Screened result = screening.screen(*design, base.start);
  if (result.role != role) return {};

  // Add the penalty of the start itself, so that bases with different starts can be compared.
  result.penalised_time *= required_gain_of_start(base.start);
  return result;
}

Screened on_best_base(Screening& screening, const NamedValues& values, std::span<const StandardBase> bases,
                      DesignRole role) {
  if (bases.empty()) return {};
  const std::vector<Screened> results =
      map_together(bases, [&](const StandardBase& base) { return screen_on_base(screening, values, base, role); });
  return std::ranges::min(results, {}, &Screened::penalised_time);
}

Screened work_by_speed(Screening& screening, std::span<const StandardBase> bases, DesignRole role) {
  const NamedValues by_speed{{Setting::weighting, "speed"}, {Setting::queue, "none"}};
  NamedValues with_dhondt = by_speed;
  with_dhondt.push_back({Setting::rounding, "D'Hondt"});
  Screened best = on_best_base(screening, with_dhondt, bases, role);
  // Do without D'Hondt's rule if its ties make the result depend on the order of the groups.
  if (best.is_usable() && screening.depends_on_order(best.design))
    return on_best_base(screening, by_speed, bases, role);
  return best;
}

NamedValues guided_with_backups() {
  return {{Setting::queue, "guided"},
          {Setting::weighting, "speed"},
          {Setting::prefetch, "1"},
          {Setting::backups, "4"},
          {Setting::heartbeats, "on"}};
}

}  // namespace

std::vector<Screened> standard_designs(Screening& screening, std::span<const StandardBase> bases, DesignRole role) {
  const Screened plain = work_by_speed(screening, bases, role);
  NamedValues values = guided_with_backups();
  const Screened queue = on_best_base(screening, values, bases, role);
  if (!queue.is_usable() || queue.effective_time <= plain.effective_time) return {plain, queue};

  // The queue may be slower only because each chunk uploads a result.
  values.push_back({Setting::sums, "on"});
  const Screened with_sums = on_best_base(screening, values, bases, role);
  if (with_sums.effective_time >= plain.effective_time) return {plain, queue};
  return {plain, queue, with_sums};
}

}  // namespace stakemine::study
