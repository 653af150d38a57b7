// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/stop_when.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/nearest_name.hpp"
#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "protocol/books/result_merger.hpp"
#include "protocol/build_pipeline.hpp"
#include "protocol/stages/record_round.hpp"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

// Which figures a model has depends on its data, so the model is evaluated once to find out.
void check_stop_column(const RunParts& parts, const std::string& column) {
  if (!may_have_column(parts.setup, column))
    throw UserError(
        fmt::format("/stop_when: this network has no column \"{}\" in rounds.csv; choose another one", column));
  if (std::ranges::find(EvaluateModel::kMetrics, column, &Metric::name) == std::end(EvaluateModel::kMetrics)) return;
  MetricRow row;
  EvaluateModel::write(parts.workload.evaluate({}), row);
  if (row[column]) return;
  std::vector<std::string_view> measured;
  for (const Metric& metric : EvaluateModel::kMetrics)
    if (row[metric.name]) measured.push_back(metric.name);
  measured.emplace_back("virtual_time_s");
  throw UserError(fmt::format("/stop_when: this task does not measure \"{}\"; expected a column such as {}", column,
                              quoted_list(measured)));
}

}  // namespace

StopWhen::StopWhen(RunParts& parts)
    : parts_(parts), condition_(parts.setup.stop_when.value_or(config::Condition{})), evaluation_(parts) {
  if (condition_.figure == "round") return;
  if (std::ranges::none_of(round_metrics(), [&](const Metric& metric) { return metric.is_named(condition_.figure); })) {
    if (parts.setup.merger != nullptr && parts.setup.merger->has_metrics()) return;
    throw UserError(fmt::format("/stop_when: rounds.csv has no column \"{}\"; your work can set it in `on_work_round`",
                                condition_.figure));
  }
  column_.emplace(condition_.figure);
  check_stop_column(parts, condition_.figure);
}

std::optional<double> StopWhen::value_in(const RoundState& round) const {
  if (column_) return round.record.metrics[*column_];
  if (condition_.figure == "round") return static_cast<double>(round.number);
  return parts_.setup.merger->metric(condition_.figure);
}

std::optional<Request> StopWhen::begin(RoundState& round, engine::Context& context) {
  RecordRound::complete_metrics(parts_.setup, round, context.now());
  const std::optional<double> value = value_in(round);
  if (!value || !condition_.holds(*value)) return std::nullopt;
  is_met_ = true;
  value_ = *value;
  round.ends_run = true;
  round.failure.clear();  // No further round is needed.
  if (!round.record["parameter_norm"]) evaluation_.evaluate(round, context);
  return std::nullopt;
}

void StopWhen::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  if (is_met_) outcome.stop_value = value_;
}

}  // namespace stakemine::protocol
