// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/compared_work.hpp"
#include "report/answer/run_topics.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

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
                     outcome_words(*first),
                     others > 0 ? ", and " + plural(others, "other run") + " failed" : "");
}

// Places of the runs, the best first.
std::vector<std::size_t> ranked_runs(const std::vector<Judgement>& judgements,
                                     bool (*is_before)(const Judgement&, const Judgement&)) {
  std::vector<std::size_t> order(judgements.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order,
                           [&](std::size_t a, std::size_t b) { return is_before(judgements[a], judgements[b]); });
  return order;
}

// The first field that makes the problem of some runs easier; empty if there is none.
std::string differing_circumstance(const std::vector<ConfigDifference>& differences) {
  for (const ConfigDifference& one : differences)
    if (const auto path = config::pointer_tokens(one.pointer); !path.empty() && is_circumstance(path))
      return one.pointer;
  return {};
}

// A model that predicts well may still be poisoned. The sentence begins with a space.
std::string range_of_success(const std::vector<Judgement>& judgements) {
  std::vector<double> shares;
  for (const Judgement& one : judgements)
    if (one.attack_success) shares.push_back(*one.attack_success);
  if (shares.empty()) return {};
  const std::string least = format_percent(std::ranges::min(shares)), most = format_percent(std::ranges::max(shares));
  return fmt::format(" The attack succeeds on {} of the targeted rows.", least == most ? most : least + " to " + most);
}

std::string by_quality(const std::vector<Judgement>& judgements, const std::vector<std::string>& names,
                       const std::string& circumstance) {
  const auto has_success = [](const Judgement& one) { return one.attack_success.has_value(); };
  const bool by_success = std::ranges::all_of(judgements, has_success) && success_decides(judgements);
  const std::vector<std::size_t> order = ranked_runs(judgements, by_success ? resists_before : ranks_before);
  const Judgement& best = judgements[order.front()];
  if (!best.is_usable()) return "None of these runs can be recommended.";
  std::vector<Option> options;
  for (const std::size_t run : order) {
    const Judgement& one = judgements[run];
    options.push_back({.name = names[run],
                       .value = by_success ? format_percent(one.attack_success.value_or(0)) : measure_text(one),
                       .is_clearly_worse =
                           !one.is_usable() || (by_success ? resists_clearly_better : is_clearly_better)(best, one)});
  }
  const std::string label = by_success ? "the attack succeeds on" : measure_label(best);
  const char* const where = by_success ? " of the targeted rows" : "";
  if (!circumstance.empty() && options.back().is_clearly_worse)
    return fmt::format(
        "{}{} {}{} for `{}`, and {} for `{}`. The runs differ in their circumstances (`{}`), so none is recommended.",
        capitalised(label), by_success ? "" : " is", options.front().value.text, where, options.front().name,
        options.back().value.text, options.back().name, circumstance);
  std::string text = recommend(label, where, options).text;
  if (has_tie(options)) text += fmt::format(" {}", by_success ? kSuccessTieRule : tie_rule(best));
  if (!by_success) text += range_of_success(judgements);
  return text;
}

// A round with less work is shorter, as an asynchronous one is. The sentence begins with a space.
std::string unequal_rounds(const StoredRun& fast, const StoredRun& slow) {
  constexpr double kNotablyMore = 1.1;
  const auto shards = [](const StoredRun& run) {
    return static_cast<double>(run.result.summary.work_total) / static_cast<double>(run.result.summary.rounds);
  };
  if (shards(slow) <= kNotablyMore * shards(fast)) return {};
  return fmt::format(" But the fastest does less work in a round: {} shards, compared with {}.",
                     format_result("work/total", shards(fast)), format_result("work/total", shards(slow)));
}

// The work per second compares a run that was set aside with the best of the others.
std::string missing_work_words(const std::vector<StoredRun>& runs, std::size_t own,
                               const std::vector<std::string>& names) {
  std::vector<study::RunWork> done;
  for (const StoredRun& run : runs) done.push_back(study::work_of(run.result.summary));
  const bool in_flop = study::have_different_shards(done);
  const char* const figure = in_flop ? "useful_flop_rate" : "useful_rate";
  std::vector<double> rates;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    const double time_s = runs[run].result.summary.virtual_time_s;
    rates.push_back(time_s > 0 ? (in_flop ? done[run].useful_flop : done[run].useful) / time_s : 0);
  }
  const double rate = std::exchange(rates[own], 0);
  if (rate == 0) return "no useful work";
  const auto best = static_cast<std::size_t>(std::ranges::max_element(rates) - rates.begin());
  return fmt::format("over a tenth less useful work. Its `{}` is {}, and that of `{}` is {}", figure,
                     format_result(figure, rate), names[best], format_result(figure, rates[best]));
}

// Simulated times are exact, so any difference that is worth mentioning counts.
std::string by_time(const std::vector<StoredRun>& runs, const std::vector<Judgement>& judgements,
                    const std::vector<std::string>& names) {
  constexpr double kWorthMentioning = 1.01;
  const auto loss = [&](std::size_t run) { return experiment::lost_share(runs[run].result.summary); };
  const auto rounds_of = [](const StoredRun& run) { return run.result.summary.rounds; };
  const bool rounds_differ = std::ranges::adjacent_find(runs, std::not_equal_to{}, rounds_of) != runs.end();
  const auto time = [&](std::size_t run) {
    return format_duration(judgements[run].value.value_or(0)) +
           (rounds_differ ? " (" + plural(rounds_of(runs[run]), "round") + ")" : "") + loss_beside(loss(run));
  };
  const std::vector<bool> does_less = runs_with_less_work(runs);
  const auto loses_too_much = [&](std::size_t run) { return does_less[run]; };
  std::vector<std::size_t> order = ranked_runs(judgements, ranks_before);
  std::erase_if(order, [&](std::size_t run) { return !judgements[run].is_usable(); });
  const auto lossy = std::ranges::find_if(order, loses_too_much);
  const std::string set_aside =
      lossy == order.end() ? ""
                           : fmt::format(" `{}` takes {}, but does {}.", names[*lossy], time(*lossy),
                                         missing_work_words(runs, *lossy, names));
  std::erase_if(order, loses_too_much);
  if (order.empty()) return "None of these runs can be recommended." + set_aside;
  const std::size_t fastest = order.front(), slowest = order.back();
  if (order.size() == 1)
    return fmt::format("Only `{}` counts: it takes {}.{}", names[fastest], time(fastest), set_aside);
  if (judgements[slowest].value.value_or(0) < judgements[fastest].value.value_or(0) * kWorthMentioning)
    return fmt::format("All {} runs take the same simulated time, to 1 %: {}.{}",
                       order.size() == judgements.size() ? "of these" : "other", time(fastest), set_aside);
  return fmt::format("The fastest run is `{}`, with {} of simulated time; the slowest is `{}`, with {}.{}{}",
                     names[fastest], time(fastest), names[slowest], time(slowest),
                     unequal_rounds(runs[fastest], runs[slowest]), set_aside);
}

// Names the runs with the least and the most of a share; empty if a run lacks it, or if all are within one point.
template <class ShareOf>
std::string range_of_pay(const std::vector<StoredRun>& runs, const std::vector<std::string>& names,
                         std::string_view subject, const ShareOf& share_of) {
  constexpr double kOnePoint = 0.01;
  std::vector<std::pair<double, std::size_t>> shares;
  for (const StoredRun& run : runs) {
    const std::optional<double> share = share_of(run.result.summary);
    if (!share) return {};
    shares.emplace_back(*share, shares.size());
  }
  const auto [least, most] = std::ranges::minmax(shares);
  if (most.first - least.first < kOnePoint) return {};
  return fmt::format("{} is {} for `{}`, and {} for `{}`.", subject, format_percent(least.first), names[least.second],
                     format_percent(most.first), names[most.second]);
}

// The first figure of pay in which the runs differ, if they are about pay.
std::string by_pay(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  using experiment::Summary;
  const auto is_about_pay = [](const StoredRun& run) { return JudgedRun{run.result}.is_about_pay(); };
  const auto is_rule_of_pay = [](const ConfigDifference& one) { return one.pointer.starts_with("/incentives"); };
  if (std::ranges::none_of(runs, is_about_pay) && std::ranges::none_of(effective_differences(runs), is_rule_of_pay))
    return {};
  const auto dishonest = [](const Summary& one) { return one.attack ? one.attack->reward_share : 0; };
  const auto honest = [](const Summary& one) {
    return one.consensus && one.consensus->epochs > 0 ? std::optional{one.consensus->honest_share} : std::nullopt;
  };
  const auto validators = [](const Summary& one) { return one.consensus ? one.consensus->validators_share : 0; };
  const auto splitting = [](const Summary& one) {
    double most = 0;
    for (const experiment::SplitGain& split : one.splitting)
      if (split.pay) most = std::max(most, split.pay->mean);
    return one.splitting.empty() ? std::nullopt : std::optional{most};
  };
  // The coefficient counts identities, so it says little about owners that have several.
  const auto gini = [](const Summary& one) {
    return one.splitting.empty() ? std::optional{one.rewards.gini} : std::nullopt;
  };
  for (const std::string& text : {range_of_pay(runs, names, "Dishonest miners' share of the miners' pay", dishonest),
                                  range_of_pay(runs, names, "Honest members' share of all pay", honest),
                                  range_of_pay(runs, names, "Validators' share of all pay", validators),
                                  range_of_pay(runs, names, "The gain in pay from several identities", splitting),
                                  range_of_pay(runs, names, "The Gini coefficient of the miners' pay", gini)})
    if (!text.empty()) return text;
  return {};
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

std::vector<bool> runs_with_less_work(const std::vector<StoredRun>& runs) {
  std::vector<std::vector<std::string>> paths;
  for (const ConfigDifference& one : effective_differences(runs)) paths.push_back(config::pointer_tokens(one.pointer));
  std::vector<study::JudgedFigure> figures{{"virtual_time_s"}};
  const auto reaches_stop = [](const StoredRun& run) {
    return run.result.summary.stop_when && run.result.summary.stop_when->reached;
  };
  if (std::ranges::all_of(runs, reaches_stop)) figures.push_back({"stop_when/reached"});
  const bool all_have_flop =
      std::ranges::all_of(runs, [](const StoredRun& run) { return run.result.summary.useful_flop.has_value(); });
  std::vector<bool> does_less(runs.size());
  for (const study::WorkMeasure& measure : study::implied_measures(figures, study::problem_size_of(paths))) {
    const auto work = [&](const StoredRun& run) {
      study::RunWork done = study::work_of(run.result.summary);
      if (!all_have_flop) done.useful_flop = 0;
      return measure.of(done);
    };
    double most = 0;
    for (const StoredRun& run : runs)
      if (experiment::judge(run.result.summary).is_usable()) most = std::max(most, work(run));
    for (std::size_t i = 0; i < runs.size(); ++i)
      does_less[i] = study::shortfall_of(work(runs[i]), most) > study::kToleratedShortfall;
  }
  return does_less;
}

Answer answer_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  const auto has_digest_of_first = [&](const StoredRun& run) {
    return run.result.summary.digest == runs.front().result.summary.digest;
  };
  if (std::ranges::all_of(runs, has_digest_of_first))
    return {"These runs are the same: every event in them is equal.", ""};
  const std::vector<Judgement> judgements = common_judgements(runs);
  const std::string failed = failed_runs(judgements, names);
  const std::vector<ConfigDifference> differences = effective_differences(runs);
  const auto has_own_measure = [&](const StoredRun& run) {
    return experiment::judge(run.result.summary).measure == judgements.front().measure;
  };
  const std::string only_time =
      std::ranges::all_of(runs, has_own_measure) ? "" : "Only the time is compared: the runs have no common measure.";
  if (differences.size() == 1 && differences.front().pointer == "/seed")
    return fit_headline({failed, mean_over_seeds(judgements), only_time},
                        fmt::format("± is the 95 % interval over {}.", plural(runs.size(), "seed")));
  const std::string several =
      differences.size() < 2 ? ""
                             : fmt::format("The configs differ in {} fields, so this does not tell which one matters.",
                                           differences.size());
  if (judgements.front().measure == experiment::Measure::time)
    return fit_headline({failed, only_time.empty() ? by_pay(runs, names) : "", by_time(runs, judgements, names),
                         only_time, several}, "");
  return fit_headline({failed, by_quality(judgements, names, differing_circumstance(differences)), several},
                      judgements.front().interval ? "One run of each. ± is the 95 % interval that follows from the "
                                                    "number of test rows; another seed may differ by more."
                                                  : "One run of each; another seed may give other results.");
}

}  // namespace stakemine::report
