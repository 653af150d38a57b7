// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_coordinator.hpp"

#include "stakemine/report/wording.hpp"

#include "experiment/summary/coordinator_load.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

Clause fastest_size(const StudyResult& sizes) {
  const auto round_of = [&](std::size_t size) {
    return sizes.summary(size, static_cast<std::size_t>(study::ScaleMeasure::round_time_s));
  };
  const std::size_t last = sizes.cells.size() - 1;
  std::size_t best = last;
  for (std::size_t size = 0; size < last; ++size)
    if (round_of(size).count > 0 && round_of(size).mean < round_of(best).mean) best = size;
  if (best == last) return {};
  const std::string& nodes = sizes.cells[best][0];
  const config::Value rows = config::Value::make_object({{"nodes", nodes}});
  const ShownFigure time{
      .text = format_duration(round_of(best).mean),
      .value = round_of(best).mean,
      .place = config::Value::make_object({{"file", "scale.csv"}, {"column", "round_time_s"}, {"where", rows}})};
  return say("The fastest size tried is {}, with {}.", plural(std::stoull(nodes), "node"), time);
}

}  // namespace

void find_coordinator(const ScaleReport& report, Findings& findings) {
  if (report.fits.kind == study::ScalingKind::strong &&
      std::ranges::count(report.gains, study::Limit::messages, &study::Gain::limit) > 0)
    findings.add("sizes", FindingRank::answer, fastest_size(report.network));
  if (std::ranges::any_of(report.search.sizes, &study::SizeLimits::has_untimed_messages))
    findings.add("coordinator", FindingRank::warning, experiment::kUntimedMessages);
}

}  // namespace stakemine::report
