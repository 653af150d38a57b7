// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/standard_designs.hpp"

#include "study/scale/decide/starts.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

ScaleDesign with_protection(Designs& designs, const ScaleDesign& design) {
  if (!designs.evaluator().study().base().faults.can_lose()) return design;
  return designs.menu(design.nodes)->with(design, {{"retries", "8"}, {"deadline", "1.5 rounds"}}).value_or(design);
}

// A winner gives back the settings that it does not need. So a standard design pays for three of them at most, or a
// slower rival with fewer changes could beat it by their price alone.
Screened screen_on_base(Designs& designs, const NamedValues& values, const StandardBase& base, DesignRole role) {
  constexpr double kMaxSteps = 3;
  SettingMenu* const menu = designs.menu(base.design.nodes);
  if (menu == nullptr) return {};
  const ScaleDesign protected_base = with_protection(designs, base.design);
  const std::optional<ScaleDesign> design = menu->with(protected_base, values);
  if (!design || menu->apply(*design).role != role) return {};
  Screened result = designs.screen(*design, base.start);
  const double max_price = menu->price(protected_base, base.start) * std::pow(kPriceOfStep, kMaxSteps);
  result.score = std::min(result.score, result.cost * max_price) * price_of_start(base.start);
  return result;
}

Screened on_best_base(Designs& designs, const NamedValues& values, std::span<const StandardBase> bases,
                      DesignRole role) {
  const std::vector<Screened> results =
      map_together(bases, [&](const StandardBase& base) { return screen_on_base(designs, values, base, role); });
  return results.empty() ? Screened{} : std::ranges::min(results, {}, &Screened::score);
}

Screened work_by_speed(Designs& designs, std::span<const StandardBase> bases, DesignRole role) {
  NamedValues values{{"weighting", "speed"}, {"queue", "none"}, {"rounding", "D'Hondt"}};
  Screened best = on_best_base(designs, values, bases, role);
  if (std::isinf(best.score) || !designs.depends_on_order(best.design)) return best;
  values.pop_back();
  return on_best_base(designs, values, bases, role);
}

Screened guided_with_backups(Designs& designs, std::span<const StandardBase> bases, DesignRole role) {
  const NamedValues values{
      {"queue", "guided"}, {"weighting", "speed"}, {"prefetch", "1"}, {"backups", "4"}, {"heartbeats", "on"}};
  return on_best_base(designs, values, bases, role);
}

}  // namespace

std::vector<Screened> standard_designs(Designs& designs, std::span<const StandardBase> bases, DesignRole role) {
  return {work_by_speed(designs, bases, role), guided_with_backups(designs, bases, role)};
}

}  // namespace stakemine::study
