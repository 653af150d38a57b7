// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/scale_report.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/scale_terminal.hpp"
#include "report/text/wording.hpp"

#include <cmath>

#include <fmt/format.h>

namespace stakemine::report {
namespace {

using statistics::Estimate;
using study::MeasureSummary;
using study::ScalingKind;

std::optional<double> network_mean(const ScaleReport& report, std::uint64_t cell, std::string_view measure) {
  const std::uint64_t threads = report.simulator.cells.size() / report.network.cells.size();
  const StudyResult& network =
      report.network_by_threads.empty() ? report.network : report.network_by_threads[cell % threads];
  return ScaleSize{network, cell / threads}.mean(measure);
}

std::optional<double> cost_mean(const ScaleReport& report, std::uint64_t cell, std::size_t measure) {
  const MeasureSummary& summary = report.simulator.summary(cell, measure);
  return summary.count > 0 ? std::optional{summary.mean} : std::nullopt;
}

Clause cell_or_dash(std::string_view path, const std::optional<double>& value, double scale = 1) {
  return value ? number_cell(path, scale * *value) : "–";
}

// The value, followed by its interval in brackets.
std::string with_interval(const Estimate& estimate, std::string (*write)(double)) {
  const auto end = [&](double value) { return std::isfinite(value) ? write(value) : std::string{"∞"}; };
  return fmt::format("{} [{}, {}]", write(estimate.value), end(estimate.interval.low), end(estimate.interval.high));
}

std::string describe_growth(const std::string& threads, const statistics::Fitted<statistics::PowerLaw>& fit) {
  const std::string subject = fmt::format("The real time of a simulation on {}",
                                          threads == "all" ? "all cores" : plural(std::stoull(threads), "thread"));
  return fmt::format("{} grows with the number of nodes to the power of {}; relative error {}.", subject,
                     with_interval(fit.law->exponent, format_significant), format_percent(fit.law->relative_error));
}

}  // namespace

std::vector<Clause> simulator_row(const ScaleReport& report, std::uint64_t cell) {
  const auto network = [&](std::string_view measure) { return network_mean(report, cell, measure); };
  auto hub = network("hub_utilisation_to_nodes");
  if (const auto back = network("hub_utilisation_to_hub"); hub && back) hub = std::max(*hub, *back);
  const ScaleSize size{report.network, cell * report.network.cells.size() / report.simulator.cells.size()};
  const auto& names = report.simulator.cells[cell];
  const MeasureSummary& wall_s = report.simulator.summary(cell, 0);
  return {format_count(std::stoull(names[0])), names[1], cell_or_dash("round_s", network("round_time_s")),
          cell_or_dash("speed_up", network("speed_up")),
          cell_or_dash("parallel_efficiency", size.mean("parallel_efficiency")), hub ? format_percent(*hub) : "–",
          cell_or_dash("messages", network("messages")), cell_or_dash("bytes", network("bytes")),
          wall_s.count > 0 ? number_cell("round_s", wall_s.mean, wall_s.student) : "–",
          cell_or_dash("messages", cost_mean(report, cell, 3)), cell_or_dash("round_s", cost_mean(report, cell, 4), 1e-9),
          cell_or_dash("bytes", cost_mean(report, cell, 2))};
}

std::vector<std::string> describe(const ScaleReport& report) {
  std::vector<std::string> sentences;
  switch (report.fits.kind) {
    case ScalingKind::weak:
      sentences.emplace_back("Weak scaling: the work of a round grows in proportion to the nodes.");
      break;
    case ScalingKind::strong:
      sentences.emplace_back("Strong scaling: the work of a round is the same at every size.");
      break;
    case ScalingKind::mixed:
      sentences.emplace_back(report.network.cells.size() < 2
                                 ? "To tell how the work of a round grows, two sizes are needed."
                                 : "The work of a round changes with the nodes, but not in proportion. This is neither "
                                   "weak nor strong scaling.");
      break;
  }
  for (std::size_t i = 0; i < report.fits.cost_growth.size(); ++i)
    if (report.fits.cost_growth[i].law)
      sentences.push_back(describe_growth(report.simulator.cells[i][1], report.fits.cost_growth[i]));
  return sentences;
}

}  // namespace stakemine::report
