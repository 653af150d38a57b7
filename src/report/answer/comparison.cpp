// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::Judgement;

std::vector<ConfigDifference> effective_differences(const std::vector<StoredRun>& runs) {
  std::vector<const config::Value*> configs;
  for (const StoredRun& run : runs) configs.push_back(&run.config);
  std::vector<ConfigDifference> differences = config_differences(configs);
  std::erase_if(differences, [](const ConfigDifference& one) { return !one.changes_results; });
  return differences;
}

// Repetitions of one config: the mean over the seeds is the result.
std::string mean_over_seeds(const std::vector<Judgement>& judgements) {
  std::vector<double> values;
  for (const Judgement& judgement : judgements)
    if (judgement.value && judgement.outcome != experiment::Outcome::diverged) values.push_back(*judgement.value);
  if (values.empty()) return "These runs differ only in their seed.";
  const std::string_view path = path_of(judgements.front().measure);
  return fmt::format("These runs differ only in their seed. {} mean {} is {}.",
                     values.size() == judgements.size() ? "Their" : "Without those that diverged, their",
                     measure_label(judgements.front()),
                     format_estimate(path, statistics::mean(values),
                                     statistics::student_interval(values, range_of(figure_of(path).unit))));
}

std::string failed_runs(const std::vector<Judgement>& judgements, const std::vector<std::string>& names) {
  const auto first = std::ranges::find_if_not(judgements, &Judgement::is_usable);
  if (first == judgements.end()) return {};
  const auto others = static_cast<std::uint64_t>(std::ranges::count(judgements, false, &Judgement::is_usable) - 1);
  return fmt::format("`{}` {}{}.", names[static_cast<std::size_t>(first - judgements.begin())],
                     outcome_words(first->outcome),
                     others > 0 ? ", and " + plural(others, "other run") + " failed" : "");
}

// Places of the runs, the best first.
std::vector<std::size_t> ranked_runs(const std::vector<Judgement>& judgements) {
  std::vector<std::size_t> order(judgements.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order,
                           [&](std::size_t a, std::size_t b) { return ranks_before(judgements[a], judgements[b]); });
  return order;
}

std::string by_quality(const std::vector<Judgement>& judgements, const std::vector<std::string>& names) {
  const std::vector<std::size_t> order = ranked_runs(judgements);
  const Judgement& best = judgements[order.front()];
  if (!best.is_usable()) return "None of these runs can be recommended.";
  std::vector<Option> options;
  for (const std::size_t run : order)
    options.push_back({.name = names[run],
                       .value = measure_text(judgements[run]),
                       .is_clearly_worse = is_clearly_better(best, judgements[run])});
  return recommend(measure_label(best), "", options).text +
         (has_tie(options) ? fmt::format(" {}", tie_rule(best)) : "");
}

// Simulated times are exact, so any difference that is worth mentioning counts.
std::string by_time(const std::vector<StoredRun>& runs, const std::vector<Judgement>& judgements,
                    const std::vector<std::string>& names) {
  constexpr double kWorthMentioning = 1.01;
  const auto loss = [&](std::size_t run) { return experiment::lost_share(runs[run].result.summary); };
  const auto time = [&](std::size_t run) {
    return format_duration(judgements[run].value.value_or(0)) + loss_beside(loss(run));
  };
  const auto loses_too_much = [&](std::size_t run) {
    return experiment::judge_loss(loss(run)) == experiment::Loss::excessive;
  };
  std::vector<std::size_t> order = ranked_runs(judgements);
  std::erase_if(order, [&](std::size_t run) { return !judgements[run].is_usable(); });
  const auto lossy = std::ranges::find_if(order, loses_too_much);
  const std::string set_aside =
      lossy == order.end() ? "" : fmt::format(" `{}` takes {}. {}", names[*lossy], time(*lossy), kLossRule);
  std::erase_if(order, loses_too_much);
  if (order.empty()) return "None of these runs can be recommended." + set_aside;
  const std::size_t fastest = order.front(), slowest = order.back();
  if (order.size() == 1)
    return fmt::format("Only `{}` counts: it takes {}.{}", names[fastest], time(fastest), set_aside);
  if (judgements[slowest].value.value_or(0) < judgements[fastest].value.value_or(0) * kWorthMentioning)
    return fmt::format("All {} runs take the same simulated time, to 1 %: {}.{}",
                       order.size() == judgements.size() ? "of these" : "other", time(fastest), set_aside);
  return fmt::format("The fastest run is `{}`, with {} of simulated time; the slowest is `{}`, with {}.{}",
                     names[fastest], time(fastest), names[slowest], time(slowest), set_aside);
}

// Runs of different tasks have only their time in common.
std::vector<Judgement> common_judgements(const std::vector<StoredRun>& runs) {
  std::vector<Judgement> judgements;
  for (const StoredRun& run : runs) judgements.push_back(experiment::judge(run.result.summary));
  const experiment::Measure first = judgements.front().measure;
  if (std::ranges::all_of(judgements, [&](const Judgement& one) { return one.measure == first; })) return judgements;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    judgements[run].measure = experiment::Measure::time;
    judgements[run].value = runs[run].result.summary.virtual_time_s;
  }
  return judgements;
}

}  // namespace

Answer answer_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  const auto has_digest_of_first = [&](const StoredRun& run) {
    return run.result.summary.digest == runs.front().result.summary.digest;
  };
  if (std::ranges::all_of(runs, has_digest_of_first))
    return {"These runs are the same: every event in them is equal.", ""};
  const std::vector<Judgement> judgements = common_judgements(runs);
  const std::string failed = failed_runs(judgements, names);
  const std::vector<ConfigDifference> differences = effective_differences(runs);
  if (differences.size() == 1 && differences.front().pointer == "/seed")
    return fit_headline({failed, mean_over_seeds(judgements)},
                        fmt::format("± is the 95 % interval over {}.", plural(runs.size(), "seed")));
  const std::string several =
      differences.size() < 2 ? ""
                             : fmt::format("The configs differ in {} fields, so this does not tell which one matters.",
                                           differences.size());
  if (judgements.front().measure == experiment::Measure::time)
    return fit_headline({failed, by_time(runs, judgements, names), several}, "");
  return fit_headline({failed, by_quality(judgements, names), several},
                      judgements.front().interval ? "One run of each. ± is the 95 % interval that follows from the "
                                                    "number of test rows; another seed may differ by more."
                                                  : "One run of each; another seed may give other results.");
}

}  // namespace stakemine::report
