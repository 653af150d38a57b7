// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/work_costs.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "core/byte_count.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>

namespace stakemine::tasks {
namespace {

// The line through the two points around `x`. Outside of all points, the value is that of the nearest.
template <class Point>
double interpolate_costs(const std::vector<Point>& points, double x, const auto& x_of, const auto& y_of) {
  const auto after = std::ranges::find_if(points, [&](const Point& point) { return x_of(point) >= x; });
  if (after == points.end()) return y_of(points.back());
  if (after == points.begin()) return y_of(*after);
  const Point& before = *(after - 1);
  return std::lerp(y_of(before), y_of(*after), (x - x_of(before)) / (x_of(*after) - x_of(before)));
}

config::FieldOptions measured_amount() {
  return {.range = config::between(0, 1e15), .required = true};
}

config::FieldOptions measured_count() {
  return {.range = config::between(1, 0x1p53), .required = true};
}

void check_costs(const WorkCosts& costs, const config::ReportError& report_error) {
  const auto rises = [](const auto& points, auto member) {
    return !points.empty() && std::ranges::adjacent_find(points, std::greater_equal<>{}, member) == points.end();
  };
  if (!rises(costs.divisions, &MeasuredDivision::ranges))
    report_error("divisions", "expected at least one, ascending by their ranges");
  if (!rises(costs.result_sizes, &ResultSize::shards))
    report_error("result_sizes", "expected at least one, ascending by their shards");
  if (costs.state_bytes.empty()) report_error("state_bytes", "expected at least one number");
  if (costs.segments_s.empty() || costs.segments_s.size() > std::min(costs.shards, WorkCosts::kMaxSegments))
    report_error("segments_s", "expected 1 to 1,024 numbers, and not more than shards");
  if (!costs.options.is_object()) report_error("options", "expected an object");
}

}  // namespace

const config::ObjectDescription& ResultSize::description() {
  static const auto described = config::Description<ResultSize>("result_size", "The size of a result.")
                                    .field("shards", &ResultSize::shards, "The length of its range.", measured_count())
                                    .field("bytes", &ResultSize::bytes, "Its serialised size.", measured_amount());
  return described;
}

const config::ObjectDescription& MeasuredDivision::description() {
  static const auto described =
      config::Description<MeasuredDivision>("division", "A pass over all shards.")
          .field("ranges", &MeasuredDivision::ranges, "The number of equal ranges.", measured_count())
          .field("compute_s", &MeasuredDivision::compute_s, "Time of all calls of compute.", measured_amount())
          .field("merge_s", &MeasuredDivision::merge_s, "Time of all calls of merge.", measured_amount());
  return described;
}

const config::ObjectDescription& WorkCosts::description() {
  static const auto described =
      config::Description<WorkCosts>("costs", "What the command profile has measured.")
          .field("costs_of", &WorkCosts::work, "The name of the work.", {.required = true})
          .field("options", &WorkCosts::options, "The options that it has read.", {.required = true})
          .field("shards", &WorkCosts::shards, "Its number of shards.", measured_count())
          .field("call_s", &WorkCosts::call_s, "Fixed time of a call of compute.", measured_amount())
          .field("apply_s", &WorkCosts::apply_s, "Time of apply.", measured_amount())
          .field("divisions", &WorkCosts::divisions, "The passes.", {.required = true})
          .field("result_sizes", &WorkCosts::result_sizes, "Sizes by the length of a range.", {.required = true})
          .field("state_bytes", &WorkCosts::state_bytes, "Size of the state in each round.", measured_amount())
          .field("segments_s", &WorkCosts::segments_s, "Time of equal segments of the shards.", measured_amount())
          .check(check_costs);
  return described;
}

WorkCosts WorkCosts::read(const std::string& file) {
  const config::Value document = config::parse_json_file(file);
  if (document.find("costs_of") == nullptr)
    throw UserError(file + ": is not a file of costs; expected one that the command `profile` has written");
  WorkCosts costs;
  config::Reader reader{file, {}};
  description().read(&costs, document, reader);
  reader.throw_if_errors();
  return costs;
}

std::string WorkCosts::text() const {
  config::ValueBuilder document;
  description().write(this, document);
  return config::to_json(document.take(), config::Layout::indented) + "\n";
}

std::uint64_t result_size_at(const std::vector<ResultSize>& sizes, std::uint64_t shards) {
  return byte_count(std::round(interpolate_costs(
      sizes, static_cast<double>(shards), [](const ResultSize& size) { return static_cast<double>(size.shards); },
      [](const ResultSize& size) { return size.bytes; })));
}

protocol::ShardRange equal_range(std::uint64_t index, std::uint64_t count, std::uint64_t shards) {
  const auto first_of = [&](std::uint64_t range) { return shards / count * range + shards % count * range / count; };
  return {first_of(index), first_of(index + 1) - first_of(index)};
}

CostModel::CostModel(WorkCosts costs) : costs_(std::move(costs)), firsts_{0}, shares_before_{0} {
  const bool has_time = std::ranges::max(costs_.segments_s) > 0;
  for (std::size_t segment = 0; segment < costs_.segments_s.size(); ++segment) {
    const std::uint64_t count = equal_range(segment, costs_.segments_s.size(), costs_.shards).count;
    firsts_.push_back(firsts_.back() + count);
    shares_before_.push_back(shares_before_.back() +
                             (has_time ? costs_.segments_s[segment] : static_cast<double>(count)));
  }
  const double total = shares_before_.back();
  for (double& share : shares_before_) share /= total;
}

double CostModel::share_before(std::uint64_t shard) const {
  if (shard >= costs_.shards) return 1;
  const auto segment = static_cast<std::size_t>(std::ranges::upper_bound(firsts_, shard) - firsts_.begin()) - 1;
  return std::lerp(
      shares_before_[segment], shares_before_[segment + 1],
      static_cast<double>(shard - firsts_[segment]) / static_cast<double>(firsts_[segment + 1] - firsts_[segment]));
}

double CostModel::share_of(protocol::ShardRange range) const {
  return share_before(range.first + range.count) - share_before(range.first);
}

// A shard may cost less in a short range, as when it is sorted, or more.
double CostModel::time_of_shards_s(double ranges) const {
  return interpolate_costs(
      costs_.divisions, std::log(ranges),
      [](const MeasuredDivision& division) { return std::log(static_cast<double>(division.ranges)); },
      [this](const MeasuredDivision& division) {
        return std::max(0.0, division.compute_s - static_cast<double>(division.ranges) * costs_.call_s);
      });
}

double CostModel::compute_s(protocol::ShardRange range) const {
  if (range.count == 0) return 0;
  return costs_.call_s +
         share_of(range) * time_of_shards_s(static_cast<double>(costs_.shards) / static_cast<double>(range.count));
}

double CostModel::useful_s(protocol::ShardRange range) const {
  return share_of(range) * compute_s({0, costs_.shards});
}

// Each result beyond the finest division costs what one more did between the two finest.
double CostModel::merge_s(std::uint64_t results) const {
  std::vector<MeasuredDivision> points{MeasuredDivision{}};
  std::ranges::copy_if(costs_.divisions, std::back_inserter(points),
                       [](const MeasuredDivision& division) { return division.ranges > 1; });
  const auto ranges_of = [](const MeasuredDivision& division) { return static_cast<double>(division.ranges); };
  const double within_s = interpolate_costs(points, static_cast<double>(results), ranges_of,
                                            [](const MeasuredDivision& division) { return division.merge_s; });
  if (points.size() == 1 || results <= points.back().ranges) return within_s;
  const MeasuredDivision &finest = points.back(), &before = points[points.size() - 2];
  const double each_s = std::max(0.0, finest.merge_s - before.merge_s) / (ranges_of(finest) - ranges_of(before));
  return within_s + each_s * static_cast<double>(results - finest.ranges);
}

}  // namespace stakemine::tasks
