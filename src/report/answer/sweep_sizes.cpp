// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_sizes.hpp"

#include "report/answer/sweep_figures.hpp"

#include <algorithm>
#include <map>

namespace stakemine::report {
namespace {

// The count of a further group, such as that of the attackers, is a size only if the axis is named so.
bool is_size_axis(const config::Axis& axis) {
  const auto is_count = [&](const config::AxisPoint& point) {
    const std::vector<std::string>& path = point.changes.front().path;
    return point.number && point.changes.size() == 1 && path.size() == 3 && path[0] == "miners" && path[2] == "count" &&
           (path[1] == "0" || axis.name == "nodes" || axis.name == "miners" || axis.name == "size");
  };
  return axis.points.size() > 1 && std::ranges::all_of(axis.points, is_count);
}

// The sizes at which one choice is among the best.
struct SizeRange {
  std::vector<std::uint64_t> choices;         // those that are so at all of them; each is a cell, as in Candidate
  const std::vector<Candidate>*first, *last;  // the options at the first and at the last size
};

}  // namespace

Clause choice_by_size(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& choices) {
  const study::Sweep& sweep = judged.sweep();
  const auto size_axis = std::ranges::find_if(sweep.axes(), is_size_axis);
  if (size_axis == sweep.axes().end()) return {};
  const auto size = static_cast<std::size_t>(size_axis - sweep.axes().begin());
  std::vector<std::size_t> axes = choices.axes;
  axes.insert(std::ranges::upper_bound(axes, size), size);
  const std::optional<AxisRanking> both = rank_axes(judged, axes);
  if (!both) return {};
  const auto point_of = [&](const Candidate& one) -> const config::AxisPoint& {
    return size_axis->points[sweep.points(one.cell)[size]];
  };
  const auto choice_of = [&](const Candidate& one) { return cell_on_axes(sweep, one.cell, choices.axes); };
  std::map<double, std::vector<Candidate>> by_size;  // each with the best first
  for (const Candidate& one : both->ranked) by_size[point_of(one).number.value_or(0)].push_back(one);

  std::vector<SizeRange> ranges;
  for (const auto& [miners, options] : by_size) {
    std::vector<std::uint64_t> best;
    for (const Candidate& one : options)
      if (!has_clear_lead(judged.figure().better, options.front(), one)) best.push_back(choice_of(one));
    const auto is_best = [&](std::uint64_t choice) { return std::ranges::count(best, choice) > 0; };
    if (ranges.empty() || std::ranges::none_of(ranges.back().choices, is_best))
      ranges.push_back({best, &options, nullptr});
    std::erase_if(ranges.back().choices, [&](std::uint64_t choice) { return !is_best(choice); });
    ranges.back().last = &options;
  }
  if (ranges.size() < 2) return {};

  std::vector<Candidate> named = choices.ranked;
  named.insert(named.end(), choices.set_aside.begin(), choices.set_aside.end());
  std::vector<Clause> parts;
  for (const SizeRange& range : ranges) {
    const auto chosen = std::ranges::find(named, range.choices.front(), &Candidate::cell);
    if (chosen == named.end()) return {};
    parts.push_back(&range == &ranges.front()
                        ? say("`{}` up to {}", chosen->name, point_of(range.last->front()).label)
                        : say("`{}` from {} on", chosen->name, point_of(range.first->front()).label));
  }
  Clause sentence = say("The best choice depends on `{}`: {}.", size_axis->name, list_clauses(parts, "and"));
  const std::vector<Candidate>& after = *ranges[1].first;
  const auto earlier = std::ranges::find(after, ranges[0].choices.front(), choice_of);
  const auto later = std::ranges::find(after, ranges[1].choices.front(), choice_of);
  if (earlier == after.end()) return sentence;
  return sentence += say(" With `{}`, {} is {}, compared with {} for `{}`.", later->name, figure_name(judged),
                         mean_of_candidate(report, judged, *later, axes),
                         mean_of_candidate(report, judged, *earlier, axes), earlier->name);
}

}  // namespace stakemine::report
