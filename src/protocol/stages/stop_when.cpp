// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/stop_when.hpp"

#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"
#include "protocol/books/result_merger.hpp"
#include "protocol/build_pipeline.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/stages/record_round.hpp"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

// Throws a UserError if this run never fills the column.
void check_stop_column(const RunParts& parts, const std::string& column) {
  if (!may_have_column(parts.setup, column))
    throw UserError(
        fmt::format("/stop_when: this network has no column \"{}\" in rounds.csv; choose another one", column));
  const bool is_metric_of_model = std::ranges::count(EvaluateModel::kMetrics, column, &Metric::name) > 0;
  if (!is_metric_of_model) return;

  // Evaluate the model once to find out which metrics it has. That depends on its data.
  MetricRow row;
  EvaluateModel::write(parts.workload.evaluate(BlockRunner{}), row);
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
  if (condition_.figure == "round") return;  // The round's number is no metric, and always exists.
  const auto is_wanted = [&](const Metric& metric) { return metric.name == condition_.figure; };
  const bool is_built_in = std::ranges::any_of(round_metrics(), is_wanted);
  if (!is_built_in) {
    // Accept any other name if a user's own work can set columns. Their names are not known before the run.
    const bool work_sets_columns = parts.setup.merger != nullptr && parts.setup.merger->has_metrics();
    if (work_sets_columns) return;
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
  round.failure.clear();  // No further round is needed, so it is no failure if none is possible.

  // Evaluate the final model, unless this round has done so. Only an evaluation sets "parameter_norm".
  const bool is_evaluated = round.record["parameter_norm"].has_value();
  if (!is_evaluated) evaluation_.evaluate(round, context);
  return std::nullopt;
}

void StopWhen::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  if (is_met_) outcome.stop_value = value_;
}

}  // namespace stakemine::protocol
