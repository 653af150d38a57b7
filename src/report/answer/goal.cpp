// SPDX-License-Identifier: Apache-2.0
#include "report/answer/goal.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/tasks/task.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "input/table/csv.hpp"
#include "network/regions.hpp"
#include "report/answer/choice.hpp"
#include "report/store/work_metric_path.hpp"
#include "tasks/arrival_times.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::ExperimentConfig;

// What the figures below one key of summary.json need.
struct FigureNeed {
  std::string_view key;
  bool (*is_met)(const ExperimentConfig&);
  const char* remedy;
};

bool may_learn(const ExperimentConfig& config) {
  return config.task.make()->training() != nullptr;
}

bool simulates_links(const ExperimentConfig& config) {
  return config.runtime.clock == experiment::Clock::simulated;
}

constexpr const char* kNeedsModel = R"(needs a task that learns; choose the task "learning", or a figure such as )"
                                    R"("round_s" or "lost_share")";

constexpr std::array<FigureNeed, 22> kFigureNeeds{{
    {"cost", [](const ExperimentConfig& c) { return c.prices.has_value(); },
     R"(needs prices; add a section such as "prices": {"server_hour": 2} to the network)"},
    {"cost", simulates_links, R"(needs simulated links; set /runtime/clock to "virtual")"},
    {"hub", simulates_links, R"(needs simulated links; set /runtime/clock to "virtual")"},
    {"tree", [](const ExperimentConfig& c) { return c.exchange.is_tree(); },
     R"(needs a tree; set /exchange/type to "tree")"},
    {"coordinator", [](const ExperimentConfig& c) { return c.protocol.message_time_s.has_value(); },
     "needs /protocol/message_time"},
    {"dispatch", [](const ExperimentConfig& c) { return c.protocol.dispatch.has_value(); }, "needs /protocol/dispatch"},
    {"response_time", [](const ExperimentConfig& c) { return tasks::arrivals_of(c.task) != nullptr; },
     R"(needs a service; add "arrivals": {"rate": "8/s"} to the task "synthetic")"},
    {"regions", [](const ExperimentConfig& c) { return c.network.options_as<network::Regions::Options>() != nullptr; },
     R"(needs regions; set /network/type to "regions")"},
    {"faults",
     [](const ExperimentConfig& c) {
       return c.faults.any() || c.protocol.may_end_early() || c.exchange.may_end_early();
     },
     R"(needs faults, a deadline or a quorum; every run has "lost_share" and "lost_messages")"},
    {"privacy", [](const ExperimentConfig& c) { return c.privacy.has_value(); }, R"(needs the section "privacy")"},
    {"stop_when", [](const ExperimentConfig& c) { return c.stop_when.has_value(); }, R"(needs the field "stop_when")"},
    {"consensus", [](const ExperimentConfig& c) { return !c.validators.empty(); }, R"(needs the section "validators")"},
    {"quorum", [](const ExperimentConfig& c) { return !c.validators.empty(); }, R"(needs the section "validators")"},
    {"delegation", [](const ExperimentConfig& c) { return !c.incentives.delegation.empty(); },
     "needs /incentives/delegation"},
    {"test_accuracy", may_learn, kNeedsModel},
    {"test_rmse", may_learn, kNeedsModel},
    {"test_rows", may_learn, kNeedsModel},
    {"train_loss", may_learn, kNeedsModel},
    {"first_train_loss", may_learn, kNeedsModel},
    {"scores", may_learn, kNeedsModel},
    {"time_to_target_s", may_learn, kNeedsModel},
    {"bytes_to_target", may_learn, kNeedsModel},
}};

std::string why_no_such_region(const std::string& name, const ExperimentConfig& config) {
  const std::vector<std::string> regions = config.network.make()->places();
  for (std::size_t i = 0; i < regions.size(); ++i)
    if (name == regions[i] || name == "name=" + regions[i] || name == std::to_string(i)) return {};
  const std::vector<std::string_view> names(regions.begin(), regions.end());
  return names.empty() ? "needs a list in /network/regions" : "names no region; expected " + quoted_list(names);
}

std::string without_first_slash(std::string_view figure) {
  return std::string{figure.starts_with('/') ? figure.substr(1) : figure};
}

study::GoalFigure goal_figure_of(const study::SweepConfig& sweep, std::string_view name) {
  const std::string path = without_first_slash(name);
  const auto metric = std::ranges::find(sweep.metrics, path, figure_path_of);
  return {.name = std::string{name}, .path = path, .metric = static_cast<std::size_t>(metric - sweep.metrics.begin())};
}

std::string place_of_objective(const study::SweepConfig& sweep) {
  return fmt::format("{}: /{}", sweep.file, sweep.least ? "least" : "most");
}

std::string place_of_requirement(const study::SweepConfig& sweep, std::size_t index) {
  if (sweep.preferred_end) return "--require";
  return fmt::format("{}: /require/{}", sweep.file, index);
}

study::GoalFigure objective_of_sweep(const study::Sweep& whole) {
  const study::SweepConfig& sweep = whole.sweep_config();
  const std::string_view flop = study::objective_in_flop(whole);
  if (!flop.empty()) return goal_figure_of(sweep, flop);
  study::GoalFigure objective = goal_figure_of(sweep, sweep.least.value_or(sweep.most.value_or("")));
  if (objective.path == "wall_time_s")
    throw UserError(place_of_objective(sweep) + ": wall_time_s is no result of the simulation; " +
                    did_you_mean_any("round_s"));
  check_summary_number(objective.path, place_of_objective(sweep));
  return objective;
}

study::Variation variation_of(const study::Sweep& sweep) {
  const ExperimentConfig config = sweep.config(sweep.valid_cell());
  study::Variation variation{.paths = study::varied_paths(sweep.axes()),
                             .has_stop = config.stop_when.has_value(),
                             .has_counted_quorum = config.protocol.quorum > 1.0,
                             .has_ratings = config.consensus && config.consensus.make()->ratings()};
  for (const config::Axis& axis : sweep.axes())
    if (variation.paths.size() == 1 && axis.points.size() > 1)
      variation.is_one_number = axis.points.front().number.has_value();
  return variation;
}

// Returns what follows the number in a condition on a cost; empty for other conditions.
std::string currency_in(const std::string& condition) {
  if (!without_first_slash(config::figure_of_condition(condition)).starts_with("cost/")) return {};
  const std::size_t digit = condition.find_last_of("0123456789");
  const std::size_t begin = digit == std::string::npos ? digit : condition.find_first_not_of(". ", digit + 1);
  return begin == std::string::npos ? "" : condition.substr(begin);
}

void check_currency(const std::string& condition, const ExperimentConfig& config, const std::string& place) {
  const std::string written = currency_in(condition), configured = config.prices ? config.prices->currency : "";
  if (!written.empty() && written != configured)
    throw UserError(fmt::format(R"({}: "{}" is not in the currency of /prices; expected {}a number without a currency)",
                                place, condition, configured.empty() ? "" : configured + ", or "));
}

// One cell that can have the figure is enough. Of a large grid, only a sample is asked.
void check_available(const study::Sweep& sweep, const std::string& path, const std::string& place) {
  constexpr std::uint64_t kMaxAsked = 256;
  std::string reason = why_unavailable(path, sweep.config(sweep.valid_cell()));
  for (std::uint64_t i = 0; !reason.empty() && i < std::min(kMaxAsked, sweep.cell_count()); ++i)
    if (const std::uint64_t cell = sweep.spread_cell(i); !sweep.skips(cell))
      reason = why_unavailable(path, sweep.config(cell));
  if (reason.empty() && path.find("_to_target") != std::string::npos && !sweep.sweep_config().target)
    reason = R"(needs an accuracy to reach; set "target")";
  if (!reason.empty()) throw UserError(fmt::format(R"({}: "{}" {})", place, path, reason));
}

}  // namespace

std::string why_unavailable(const std::string& path, const ExperimentConfig& config) {
  const std::vector<std::string> tokens = config::pointer_tokens("/" + path);
  if (tokens.empty()) return {};
  for (const FigureNeed& need : kFigureNeeds)
    if (need.key == tokens.front() && !need.is_met(config)) return need.remedy;
  return tokens.front() == "regions" && tokens.size() > 1 ? why_no_such_region(tokens[1], config) : "";
}

study::StudyMetrics stored_metrics(const study::SweepConfig& sweep) {
  std::vector<study::StoredMetric> metrics;
  for (const study::MetricConfig& metric : sweep.metrics)
    metrics.push_back({.name = study::stored_name(metric), .path = figure_path_of(metric)});
  return study::StudyMetrics{std::move(metrics)};
}

config::Condition read_requirement(const std::string& text, const std::string& place) {
  std::string figure{config::figure_of_condition(text)};
  if (figure.starts_with('/')) figure.erase(0, 1);
  if (figure == "wall_time_s")
    throw UserError(
        fmt::format("{}: wall_time_s is no result of the simulation; {}", place, did_you_mean_any("virtual_time_s")));
  if (!figure.empty()) check_summary_number(figure, place);
  std::optional<config::Condition> condition =
      config::parse_condition(text.substr(0, text.size() - currency_in(text).size()), dimension_of_figure(figure));
  if (!condition && figure.starts_with("cost/"))
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected <= or >=, and a number, such as )"
                                R"("{} <= 20")",
                                place, text, figure));
  if (const std::string_view own_figure = own_figure_in(figure); !condition && !own_figure.empty())
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected <= or >=, and a number as your figure returns it, )"
                                R"(without a unit, such as "{} <= 0.5")",
                                place, text, own_figure));
  if (figure.empty() || !condition)
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected a number of summary.json, <= or >=, and a limit in )"
                                R"(a unit of that number, such as "virtual_time_s <= 20 s")",
                                place, text));
  if (figure.ends_with("lost_share") && condition->limit > 1)
    throw UserError(
        fmt::format(R"({}: "{}" is not legal; expected a share of at most 1, such as 0.05 or "5 %")", place, text));
  condition->figure = figure;
  return *condition;
}

double read_share_of_runs(const std::string& text, std::string_view place) {
  double share = 0;
  if (!config::parse_number(text, share)) share = config::parse_quantity(text, config::Dimension::share).value_or(0);
  if (!study::kLegalSharesOfRuns.contains(share))
    throw UserError(fmt::format(
        R"({}: "{}" is not legal; expected a share above 0 and below 100%, such as 95% or 0.95)", place, text));
  return share;
}

study::Goal read_goal(const study::Sweep& whole) {
  const study::SweepConfig& sweep = whole.sweep_config();
  const study::PlanGoal direction = sweep.least ? study::PlanGoal::least : study::PlanGoal::most;
  study::Goal goal{.direction = sweep.preferred_end.value_or(direction), .metrics = stored_metrics(sweep)};
  if (!sweep.preferred_end) goal.objective = objective_of_sweep(whole);
  // A program may have set the share without the reader of sweep files.
  if (sweep.in_runs) goal.in_runs = read_share_of_runs(fmt::format("{}", *sweep.in_runs), "in_runs");
  std::vector<config::Condition> conditions;
  for (const std::string& text : sweep.require.value_or(std::vector<std::string>{})) {
    conditions.push_back(read_requirement(text, place_of_requirement(sweep, conditions.size())));
    goal.requirements.push_back({.figure = goal_figure_of(sweep, config::figure_of_condition(text)),
                                 .text = text,
                                 .condition = conditions.back()});
  }
  study::add_implied_requirements(goal, variation_of(whole));
  return goal;
}

void check_goal(const study::Sweep& sweep) {
  const study::SweepConfig& definition = sweep.sweep_config();
  if (!definition.has_goal()) return;
  const study::Goal goal = read_goal(sweep);
  if (!definition.preferred_end) check_available(sweep, goal.objective.path, place_of_objective(definition));
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    if (goal.requirements[i].is_implied) continue;
    check_available(sweep, goal.requirements[i].figure.path, place_of_requirement(definition, i));
    check_currency(goal.requirements[i].text, sweep.config(sweep.valid_cell()), place_of_requirement(definition, i));
  }
}

}  // namespace stakemine::report
