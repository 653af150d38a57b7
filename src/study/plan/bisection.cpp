// SPDX-License-Identifier: Apache-2.0
#include "study/plan/bisection.hpp"

#include "config/value_like.hpp"
#include "study/plan/field_values.hpp"
#include "study/plan/safer_values.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::study {
namespace {

// A bisection is limited to so many halvings, because next to 0 two values never differ by less than 1 %.
constexpr int kMaxBisections = 64;
// A geometric mean replaces an end of 0 by this number. As a time, it is one tick of the clock.
constexpr double kSmallestPlanNumber = 1e-9;

// It identifies a design by its index in the result.
class Bisection {
 public:
  explicit Bisection(const PlanTask& task) : task_(task), plan_(*task.field), goal_(task.goal) {}

  SearchResult run() && {
    try {
      search();
      if (result_.outcome != PlanOutcome::out_of_reach && task_.steps == PlanSteps::search_and_check) check();
    } catch (const RunsAreMissing&) {
      // Leave the result unfinished, with the best value so far.
      if (!result_.checks.empty()) result_.chosen = result_.checks.front().index;
      result_.outcome = PlanOutcome::unfinished;
      result_.checks.clear();
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] const Design& design(std::size_t index) const { return result_.designs[index]; }
  [[nodiscard]] const config::Value& value(std::size_t index) const { return value_of(design(index)); }
  [[nodiscard]] bool meets(std::size_t index) const { return standing_of(goal_, design(index)).meets(); }
  // The figure of the first condition.
  [[nodiscard]] std::optional<double> figure(std::size_t index) const {
    return figure_in(goal_, design(index), goal_.requirements.front());
  }
  [[nodiscard]] std::vector<std::size_t> tried() const {
    std::vector<std::size_t> indices(result_.designs.size());
    std::iota(indices.begin(), indices.end(), 0);
    return indices;
  }

  void search() {
    try_values(first_values(plan_));
    find_most_work(goal_, result_.designs);  // The first values are the reference for all others.
    result_.is_monotonic = !rises_and_falls();
    for (const std::size_t index : tried()) {
      if (!meets(index)) continue;
      if (index > 0) {
        bisect(index, index - 1);
      } else {
        result_.outcome = PlanOutcome::at_bound;
        result_.chosen = index;
      }
      return;
    }
    search_between_misses();
  }

  void check() {
    SaferValues successors{plan_, goal_, result_};
    const bool has_all_runs = check_designs(goal_, tools_of_plan(task_, result_), successors, result_);
    if (!has_all_runs) throw RunsAreMissing{};
  }

  // Adds a design for each value, and runs them under all seeds. Returns the index of the last one.
  // \param ahead values that the search may need next; their runs fill the free threads.
  std::size_t try_values(const std::vector<config::Value>& values, const std::vector<config::Value>& ahead = {}) {
    std::vector<Design> designs;
    for (const config::Value& next : values) designs.push_back(design_with(plan_, next));
    for (const config::Value& later : ahead) designs.push_back(design_with(plan_, later));
    std::vector<WantedRuns> wanted;
    for (Design& next : designs)
      wanted.push_back({.design = &next, .seeds = {.count = plan_.seeds}, .is_ahead = wanted.size() >= values.size()});
    const bool has_all_runs = task_.runs.fill(goal_.metrics, wanted);

    for (Design& next : designs) {
      next.has_all_seeds = next.runs.size() == plan_.seeds;
      if (!next.runs.empty()) result_.designs.push_back(std::move(next));
    }
    if (!has_all_runs) throw RunsAreMissing{};
    return result_.designs.size() - 1;
  }

  // Whether the figure rises by over 1 % from some value to a later one, and also falls by that much.
  [[nodiscard]] bool rises_and_falls() const {
    std::vector<double> figures;
    for (const std::size_t index : tried())
      if (const std::optional<double> found = figure(index)) figures.push_back(*found);
    bool rises = false;
    bool falls = false;
    for (std::size_t later = 1; later < figures.size(); ++later) {
      for (const double earlier : std::span{figures}.first(later)) {
        const double change = figures[later] - earlier;
        const double tolerance = kPlanTolerance * std::min(std::abs(earlier), std::abs(figures[later]));
        if (change > tolerance) rises = true;
        if (-change > tolerance) falls = true;
      }
    }
    return rises && falls;
  }

  // Whether some condition is missed by both designs.
  [[nodiscard]] bool share_a_miss(std::size_t first, std::size_t second) const {
    return (misses_of(goal_, design(first)).bits & misses_of(goal_, design(second)).bits) != 0;
  }

  // Looks between the first values, none of which meets the conditions. If that finds nothing either, the goal is out
  // of reach, and the closest value is reported.
  void search_between_misses() {
    search_between_different_misses();
    if (!result_.chosen) search_dip();
    if (result_.chosen) return;
    result_.outcome = PlanOutcome::out_of_reach;
    result_.chosen = std::ranges::min(tried(), {}, [this](std::size_t index) { return remoteness_of(index); });
  }

  // Bisects between the first two neighbours that fail for different reasons, such as a value that is fast enough but
  // loses too much, and one that loses little but is too slow. A value between them may meet all conditions.
  void search_between_different_misses() {
    const auto fail_differently = [this](std::size_t first, std::size_t second) {
      return figure(first) && figure(second) && !share_a_miss(first, second);
    };
    const std::vector<std::size_t> first_designs = tried();
    const auto neighbours = std::ranges::adjacent_find(first_designs, fail_differently);
    if (neighbours == first_designs.end()) return;
    std::size_t preferred = *neighbours;  // the one that is nearer to the preferred end of the range
    std::size_t other = preferred + 1;
    for (int step = 0; step < kMaxBisections; ++step) {
      const std::optional<std::size_t> middle = try_middle(preferred, other);
      if (!middle || result_.chosen) return;
      // The middle fails too. It replaces the end that fails in the same way.
      if (share_a_miss(*middle, preferred)) {
        preferred = *middle;
      } else {
        other = *middle;
      }
    }
  }

  // Tries the value between two that fail, if one is left. If it meets the conditions, this bisects from there towards
  // `preferred`, which ends the search.
  std::optional<std::size_t> try_middle(std::size_t preferred, std::size_t other) {
    const std::vector<config::Value> middles = next_middles(plan_, value(preferred), value(other), /*max_count=*/1);
    if (middles.empty()) return std::nullopt;
    const std::size_t middle = try_values(middles);
    if (meets(middle)) bisect(middle, preferred);
    return middle;
  }

  // Returns how far a design is from success, as a key for sorting. The first number is its distance from the implied
  // conditions (no failure, enough useful work), and the second that from those that the user has written.
  [[nodiscard]] std::pair<double, double> remoteness_of(std::size_t index) const {
    constexpr double kDistanceWithoutFigure = 2;  // Any design with a figure has at most 1.
    const std::optional<double> first_figure = figure(index);
    if (!first_figure) return {kDistanceWithoutFigure, 0};
    const Misses misses = misses_of(goal_, design(index));
    double from_implied = misses.has_failed ? 1 : 0;
    for (const Requirement& requirement : goal_.requirements) {
      if (!requirement.is_implied) continue;
      const double implied = figure_in(goal_, design(index), requirement).value_or(0);
      // The figure of a requirement on work is the missing share of that work.
      if (!requirement.holds(implied)) from_implied = std::max(from_implied, requirement.work ? implied : 1);
    }
    if (plan_.also_require) return {from_implied, misses.distance};
    // With a single condition, take the distance in the unit of its figure.
    return {from_implied, std::abs(*first_figure - goal_.requirements.front().condition.limit)};
  }

  // Looks for a narrow dip in which a figure that falls and rises again meets its limit. It halves the gaps on both
  // sides of the value that is closest to the limit, until the curve there is too flat to reach it.
  void search_dip() {
    constexpr int kMaxSteps = 6;
    for (int step = 0; step < kMaxSteps; ++step) {
      // Order the designs from the preferred end of the range.
      std::vector<std::size_t> ordered = tried();
      std::ranges::sort(ordered, {}, [this](std::size_t index) { return design(index).number; });
      if (plan_.goal == PlanGoal::most) std::ranges::reverse(ordered);

      const auto found =
          std::ranges::min_element(ordered, {}, [this](std::size_t index) { return remoteness_of(index); });
      const auto closest = static_cast<std::size_t>(found - ordered.begin());
      if (!may_dip_to_limit(ordered, closest)) return;

      const std::span<const std::size_t> nearby = designs_around(ordered, closest, /*radius=*/1);
      for (std::size_t i = 0; i + 1 < nearby.size(); ++i) {
        try_middle(nearby[i], nearby[i + 1]);
        if (result_.chosen) return;
      }
    }
  }

  // Whether the figure may reach its limit next to the closest design. That design must meet the implied conditions.
  // The curve must also be steep: some design nearby is over twice as far from the written conditions.
  [[nodiscard]] bool may_dip_to_limit(std::span<const std::size_t> ordered, std::size_t closest) const {
    const auto [distance_from_implied, distance_from_written] = remoteness_of(ordered[closest]);
    if (distance_from_implied > 0) return false;
    const double steep_distance = 2 * distance_from_written;
    const auto is_far = [&](std::size_t index) { return remoteness_of(index).second > steep_distance; };
    return std::ranges::any_of(designs_around(ordered, closest, /*radius=*/2), is_far);
  }

  // The design at `centre`, and up to `radius` others on each side of it.
  [[nodiscard]] static std::span<const std::size_t> designs_around(std::span<const std::size_t> ordered,
                                                                   std::size_t centre, std::size_t radius) {
    const std::size_t begin = centre - std::min(centre, radius);
    const std::size_t end = std::min(centre + radius + 1, ordered.size());
    return ordered.subspan(begin, end - begin);
  }

  // The geometric mean of two values; absent if one is negative, or if both are next to 0.
  [[nodiscard]] std::optional<config::Value> geometric_middle(std::size_t left, std::size_t right) const {
    const auto [low, high] = std::minmax(design(left).number, design(right).number);
    const bool are_next_to_zero = high <= (1 + kPlanTolerance) * kSmallestPlanNumber;
    if (low < 0 || are_next_to_zero) return std::nullopt;
    config::AxisConfig axis = plan_.axis();
    config::RangeConfig& range = axis.range.value();
    range.from = config::value_like(std::max(low, kSmallestPlanNumber), plan_.to);
    range.to = config::value_like(high, plan_.to);
    range.spacing = config::Spacing::logarithmic;
    return config::halfway(axis, range.from, range.to);
  }

  // Narrows the interval between a value that meets the conditions and one that fails, and keeps its ends in the
  // result. It takes up to kMaxBisections middles, then as many geometric means, and then gives up.
  void bisect(std::size_t success, std::size_t failure) {
    for (int step = 0;; ++step) {
      result_.chosen = success;
      result_.neighbour = failure;
      if (ends_bisection(plan_, design(success).number, design(failure).number)) break;
      const bool is_geometric = step >= kMaxBisections;
      const std::optional<config::Value> middle =
          is_geometric ? geometric_middle(success, failure) : middle_of(plan_, value(success), value(failure));
      result_.gave_up = step >= 2 * kMaxBisections || (is_geometric && !middle);
      if (!middle || result_.gave_up) break;

      // Fill the free threads with the values that the next steps may need.
      const std::size_t free_values = task_.width / plan_.seeds;
      const std::size_t next = try_values({*middle}, next_middles(plan_, value(success), value(failure), free_values));
      if (meets(next)) {
        success = next;
      } else {
        failure = next;
      }
    }
    result_.outcome = PlanOutcome::found;
  }

  const PlanTask& task_;
  const FieldPlan& plan_;
  const Goal& goal_;
  SearchResult result_;
};

}  // namespace

SearchResult bisect_field(const PlanTask& task) {
  return Bisection{task}.run();
}

void check_first_values(const FieldPlan& plan, const Sweep& sweep, config::InputFiles& inputs) {
  std::vector<RunRequest> requests;
  for (const config::Value& value : first_values(plan))
    requests.push_back({[&sweep, changes = design_with(plan, value).changes] { return sweep.config_with(changes); }});
  SearchRuns::check(requests, inputs);
}

}  // namespace stakemine::study
