// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/plan_job.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"

#include "config/value_like.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "job/own_figures.hpp"
#include "job/plan_parts.hpp"
#include "job/work_metric_names.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

const char* option_of_goal(study::PlanGoal goal) {
  return goal == study::PlanGoal::least ? "--least" : "--most";
}

// The values as an axis, whose points have numbers if all are numbers or quantities of one dimension.
config::Axis axis_of_ends(std::vector<config::Value> values) {
  config::AxisConfig axis;
  axis.pointer = "/end";
  axis.values = std::move(values);
  return config::make_axis(axis, "");
}

// A number beside a quantity, as in "0,5 s", gets the base unit of that.
config::Value with_unit_of(const config::Value& end, const config::Value& other) {
  if (!end.is_number() || axis_of_ends({other}).unit.empty()) return end;
  return config::value_like(end.number(), other);
}

study::FieldPlan checked_plan(const PlanQuestion& question) {
  constexpr std::size_t kMaxConditions = 32;
  const PlanRange& range = question.range;
  const char* const option = option_of_goal(range.goal);
  const std::vector<std::string> path = config::pointer_tokens(range.pointer);
  if (path.empty() || path == std::vector<std::string>{"seed"})
    throw UserError(fmt::format(R"({}: "{}" cannot be searched; expected a pointer such as /network/hub/bandwidth)"
                                " or /miners/0/count (`scale` resizes several groups together)",
                                option, range.pointer));
  if (question.seeds < 1 || question.seeds > study::kMostPlanSeeds)
    throw UserError(fmt::format("--seeds: {} is not legal; expected 1 to {}", question.seeds, study::kMostPlanSeeds));
  const config::Value from = config::in_digits(range.from, range.pointer);
  const config::Value to = config::in_digits(range.to, range.pointer);
  study::FieldPlan plan{.goal = range.goal,
                        .pointer = range.pointer,
                        .from = with_unit_of(from, to),
                        .to = with_unit_of(to, from),
                        .require = question.require,
                        .seeds = question.seeds,
                        .digits = 3};  // The search ends at a difference of 1 %.
  const std::vector<config::AxisPoint> ends = axis_of_ends({plan.from, plan.to}).points;
  const std::optional<double> low = ends.front().number, high = ends.back().number;
  if (!low || !high || *low >= *high)
    throw UserError(
        fmt::format("{} {}: {} and {} are no range; expected two numbers or two quantities of one "
                    "dimension, the lower one first",
                    option, range.pointer, config::to_json(range.from), config::to_json(range.to)));
  if (question.also_require.size() >= kMaxConditions)
    throw UserError(fmt::format("--require: has too many conditions; expected at most {}", kMaxConditions));
  if (!question.also_require.empty()) plan.also_require = question.also_require;
  plan.in_runs = question.in_runs;
  return plan;
}

config::Value document_of_network(const ConfigInput& network) {
  if (network.kind() != ConfigKind::network)
    throw UserError(fmt::format("{}: is a sweep or a stress test; expected the config of a network", network.file));
  if (network.network != nullptr) return config::Value::make_object();
  config::Value document = network.text.empty() ? experiment::parse_config_file(network.file)
                                                : config::parse_json(network.text, network.file);
  if (!document.is_object())
    throw UserError(fmt::format("{}: found {}; expected an object", network.file, document.kind()));
  for (const config::Override& change : network.overrides) config::apply_override(document, change);
  return document;
}

// Makes the configs that no document can describe; empty if one does.
study::DesignMaker maker_of_question(const PlanQuestion& question) {
  if (question.make_config) {
    return [make = question.make_config](const std::vector<config::Override>& changes) {
      if (changes.empty()) throw UserError("the network is made only with a value of the field");
      return experiment::completed(make(changes.back().value));
    };
  }
  if (question.network.network == nullptr) return {};
  return [network = question.network](const std::vector<config::Override>& changes) {
    return experiment::edit_config(network.read_network(), changes);
  };
}

PlanParts parts_of_question(const PlanQuestion& question) {
  const engine::DefaultThreads most_threads{question.threads.value_or(0)};
  const ConfigInput& network = question.network;
  // The document is read once, so that an edit of the file does not reach a running search.
  config::Value base = question.make_config ? config::Value::make_object() : document_of_network(network);
  study::FieldPlan plan = checked_plan(question);
  study::SweepConfig definition = plan.sweep();
  // The paths in a text begin in the current folder, and those in a file in the folder of that file.
  definition.base.path = network.text.empty() ? network.file : std::filesystem::path{network.file}.filename().string();

  // Write out the paths of the user's own figures and metrics.
  SizingOptions how{.verbosity = question.verbosity, .figures = figures_of_study(question.figures, definition)};
  study::CellMaker make_first;
  if (question.make_config) make_first = [&](std::uint64_t /*cell*/) { return question.make_config(plan.from); };
  definition = with_work_metrics(with_own_figures(std::move(definition), how.figures), make_first);
  const std::vector<std::string> conditions = definition.require.value();
  plan.require = conditions.front();
  if (plan.also_require) plan.also_require->assign(conditions.begin() + 1, conditions.end());

  study::Sweep sweep{std::move(definition), std::move(base), {}, maker_of_question(question)};
  plan.whole = sweep.has_whole_range(0);
  plan.first_seed = sweep.first_seed();
  how.threads = question.threads ? *question.threads : sweep.config(sweep.valid_cell()).runtime.threads;
  return {std::move(sweep), std::move(how), std::make_shared<const study::FieldPlan>(std::move(plan)), network.file};
}

}  // namespace

PlanRange PlanRange::parse(study::PlanGoal goal, std::string_view text) {
  const std::size_t equals = text.find('='), comma = text.find(',', equals);
  if (equals == std::string_view::npos && !text.starts_with('/'))
    throw UserError(
        fmt::format(R"({}: "{}" is no field; expected /POINTER=LOW,HIGH. To find the fastest size, use the )"
                    R"(command `scale`; for the best value of a figure, plan a sweep file with "least" or )"
                    R"("most")",
                    option_of_goal(goal), text));
  if (comma == std::string_view::npos || comma != text.rfind(','))
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected /POINTER=LOW,HIGH, such as /miners/0/count=1,1000)",
                                option_of_goal(goal), text));
  const auto end_of = [](std::string_view end) {
    end.remove_prefix(std::min(end.size(), end.find_first_not_of(' ')));
    return config::Override::parse(fmt::format("/end={}", end)).value;
  };
  return {.goal = goal,
          .pointer = std::string{text.substr(0, equals)},
          .from = end_of(text.substr(equals + 1, comma - equals - 1)),
          .to = end_of(text.substr(comma + 1))};
}

PlanJob::PlanJob(const PlanQuestion& question, StudyJobOptions options)
    : job_(parts_of_question(question), std::move(options)) {}

}  // namespace stakemine::report
