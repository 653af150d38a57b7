// SPDX-License-Identifier: Apache-2.0
#include "job/own_figures.hpp"

#include "stakemine/config/condition.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/metrics.hpp"

#include "core/interruption.hpp"
#include "core/platform/platform.hpp"
#include "core/printable.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/store/library_command.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/work_metric_path.hpp"
#include "study/scale/evaluate/probes.hpp"
#include "tasks/own/work_metrics.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

bool is_taken_by_study(const std::string& name) {
  constexpr std::array<std::string_view, 4> kColumns{"nodes", "repetition", "digest", "rounds_to_target"};
  return find_figure(path_of_scale_column(name)) != nullptr || std::ranges::count(kColumns, name) > 0 ||
         std::ranges::count(study::kScaleMeasures, name) > 0 || std::ranges::count(study::kProbeWaitColumns, name) > 0;
}

void check_names_of_figures(std::span<const study::OwnFigure> figures) {
  std::set<std::string> names;
  for (const study::OwnFigure& figure : figures) {
    const std::string& name = figure.name();
    if (!tasks::is_metric_name(name))
      throw UserError(fmt::format(R"(your figure "{}": this name is not legal; expected a letter, and then letters, )"
                                  "digits or _",
                                  printable(name)));
    if (is_taken_by_study(name) || !names.insert(name).second)
      throw UserError(fmt::format(R"(your figure "{}": another column has this name; rename it)", name));
  }
}

// Returns the name of a metric's column. `messages` and `bytes` are those of a round in scale.csv.
std::string column_of_scale_metric(const std::string& name) {
  const bool means_other =
      std::ranges::count(study::kScaleMeasures, name) > 0 && study::traits_of(name).kind != study::FigureKind::rate;
  return means_other ? std::string{kOfSummary} + name : name;
}

study::OwnFigure figure_of_metric(const std::string& name, const experiment::ExperimentConfig& config) {
  study::SweepConfig sweep;
  sweep.file = "--metric";
  sweep.metrics.emplace_back().field = name;
  sweep = with_work_metrics(std::move(sweep), [&](std::uint64_t /*cell*/) { return config; });
  const std::string path = figure_path_of(sweep.metrics.front());
  if (!path.starts_with("rounds.csv/")) check_summary_number(path, sweep.file);
  const Metrics metrics{sweep};
  std::string reason = why_unavailable(path, config);
  if (metrics.need_attack_baselines())
    reason = "needs the baselines of an attack, which only `run` and `sweep` simulate";
  if (!reason.empty()) throw UserError(fmt::format(R"(--metric: "{}" {})", path, reason));
  return {column_of_scale_metric(metrics.names().front()),
          [metrics](const experiment::RunResult& result) { return metrics.measure(result).front(); }};
}

// \param text a figure, or a condition that begins with one.
void write_out_own_figure(std::string& text, const std::string& name) {
  if (config::figure_of_condition(text) == name) text.insert(text.find(name), kOwnFigures);
}

std::optional<double> value_of_own_figure(const study::OwnFigure& figure, const experiment::RunResult& result,
                                          const experiment::ExperimentConfig& config) try {
  return figure.value(result, config);
} catch (const Interrupted&) {  // An exception in Python also arrives as this one.
  throw;
} catch (const std::exception& error) {
  throw MemberError(fmt::format(R"(your figure "{}" threw an exception: {})", figure.name(), printable(error.what())));
}

}  // namespace

std::vector<study::OwnFigure> figures_of_study(std::vector<study::OwnFigure> given,
                                               std::span<const std::string> texts) {
  std::set<std::string_view> named;
  for (const std::string& text : texts) {
    const std::string_view figure = config::figure_of_condition(text);
    named.insert({figure, own_figure_in(figure)});
  }
  for (const study::OwnFigure& figure : given) named.erase(figure.name());
  for (const study::OwnFigure& figure : stakemine::detail::added_figures())
    if (named.contains(figure.name())) given.push_back(figure);
  return given;
}

std::vector<study::OwnFigure> figures_of_study(std::vector<study::OwnFigure> given, const study::SweepConfig& sweep) {
  std::vector<std::string> texts = sweep.require.value_or(std::vector<std::string>{});
  texts.push_back(sweep.least.value_or(sweep.most.value_or("")));
  for (const study::MetricConfig& metric : sweep.metrics) texts.push_back(metric.field);
  return figures_of_study(std::move(given), texts);
}

void note_program_of_figures(std::span<const study::OwnFigure> figures, const StudyJobOptions& options,
                             config::InputFiles& inputs) {
  if (figures.empty() || options.command_line == std::vector<std::string>{kPythonCaller}) return;
  inputs.add({{{"your program", platform::program_file()}, config::FileStamp::of(platform::program_file())}});
}

study::Meter meter_of_metrics(const study::SweepConfig& sweep, const Metrics& metrics,
                              std::span<const study::OwnFigure> figures) {
  return [&sweep, &metrics, figures](const study::Trial& /*trial*/, const experiment::ExperimentConfig& config,
                                     const experiment::RunResult& result) {
    study::FigureValues values = metrics.measure(result);
    for (std::size_t i = 0; i < values.size(); ++i)
      for (const study::OwnFigure& figure : figures)
        if (own_figure_in(sweep.metrics[i].field) == figure.name())
          values[i] = value_of_own_figure(figure, result, config);
    return metrics.to_store(values, result);
  };
}

study::SweepConfig with_own_figures(study::SweepConfig sweep, std::span<const study::OwnFigure> figures) {
  check_names_of_figures(figures);
  for (const study::OwnFigure& figure : figures) {
    const std::string& name = figure.name();
    const std::string path = std::string{kOwnFigures} + name;
    const auto write_out = [&](std::string& text) { write_out_own_figure(text, name); };
    for (study::MetricConfig& metric : sweep.metrics) write_out(metric.field);
    if (sweep.least) write_out(*sweep.least);
    if (sweep.most) write_out(*sweep.most);
    if (sweep.require) std::ranges::for_each(*sweep.require, write_out);
    const auto listed = std::ranges::find(sweep.metrics, path, &study::MetricConfig::field);
    study::MetricConfig& metric = listed != sweep.metrics.end() ? *listed : sweep.metrics.emplace_back();
    metric.field = path;
    if (metric.name.empty()) metric.name = name;
  }
  for (const study::MetricConfig& metric : sweep.metrics)
    if (const std::string_view name = own_figure_in(metric.field);
        !name.empty() && std::ranges::count(figures, name, &study::OwnFigure::name) == 0)
      throw UserError(fmt::format(R"({}: /metrics: "{}" is a function of your program; run the sweep from there)",
                                  sweep.file, name));
  return sweep;
}

study::ScaleOptions with_figures_of_metrics(study::ScaleOptions scale, const experiment::ExperimentConfig& config) {
  const std::vector<study::OwnFigure> own_figures = figures_of_study(std::exchange(scale.figures, {}), scale.metrics);
  check_names_of_figures(own_figures);
  const auto add = [&](const study::OwnFigure& figure) {
    if (std::ranges::count(scale.metrics, figure.name()) > 0) return;
    scale.metrics.push_back(figure.name());
    scale.figures.emplace_back(figure.name(),
                               study::OwnFigure::OfResultAndConfig{std::bind_front(value_of_own_figure, figure)});
  };
  for (const std::string& name : std::exchange(scale.metrics, {})) {
    const auto found = std::ranges::find(own_figures, name, &study::OwnFigure::name);
    add(found != own_figures.end() ? *found : figure_of_metric(name, config));
  }
  std::ranges::for_each(own_figures, add);
  return scale;
}

}  // namespace stakemine::report
