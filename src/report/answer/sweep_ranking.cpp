// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_ranking.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <set>
#include <tuple>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

bool is_usable_outcome(experiment::Outcome outcome) {
  experiment::Judgement judgement;
  judgement.outcome = outcome;
  return judgement.is_usable();
}

double failed_share(const Candidate& candidate) {
  return static_cast<double>(candidate.failures.failed) / static_cast<double>(candidate.failures.runs);
}

std::string name_on_axes(const study::Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  const std::vector<std::size_t> points = sweep.points(cell);
  std::vector<Clause> parts;
  for (const std::size_t index : axes) {
    const config::Axis& axis = sweep.axes()[index];
    const config::AxisPoint& point = axis.points[points[index]];
    parts.emplace_back(axes.size() > 1 ? fmt::format("{} = {}", axis.name, point.label)
                       : point.number  ? fmt::format("{} {}", axis.name, point.label)
                                       : point.label);
  }
  return join_clauses(parts, ", ").text;
}

// One candidate for each combination that has failed or has a value of the figure.
std::vector<Candidate> candidates_of(const JudgedSweep& judged, const std::vector<std::size_t>& axes) {
  const std::vector<std::uint64_t> cells = first_cells_of(judged.sweep(), axes);
  std::vector<Candidate> candidates;
  for (std::uint64_t cell = 0; cell < judged.sweep().cell_count(); ++cell) {
    if (cell_on_axes(judged.sweep(), cell, axes) != cell) continue;
    Candidate one;
    one.cell = cell;
    one.name = name_on_axes(judged.sweep(), cell, axes);
    bool has_value = false;
    for (const std::uint64_t first : cells) {
      for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
        const JudgedSweep::Trial& trial = judged.trial(first + cell, repetition);
        one.failures.add(trial);
        has_value = has_value || trial.value;
      }
    }
    if (has_value || one.failures.failed > 0) candidates.push_back(std::move(one));
  }
  return candidates;
}

// The runs of a candidate that are averaged: the first cell of their circumstances, and their repetition.
using Circumstances = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

void take_means(const JudgedSweep& judged, const Circumstances& circumstances, Candidate& one) {
  std::map<std::uint64_t, double> runs_of_seed;
  for (const auto& [first, repetition] : circumstances) {
    const JudgedSweep::Trial& trial = judged.trial(first + one.cell, repetition);
    const std::uint64_t seed = judged.sweep().trial((first + one.cell) * judged.repetitions() + repetition).seed;
    one.means[seed] += trial.value.value_or(0);
    ++runs_of_seed[seed];
    one.mean += trial.value.value_or(0);
    one.lost_share += trial.judgement.lost_share.value_or(0);
    one.rows.push_back(trial.row);
  }
  for (auto& [seed, sum] : one.means) sum /= runs_of_seed[seed];
  one.mean /= std::max(1.0, static_cast<double>(circumstances.size()));
  one.lost_share /= std::max(1.0, static_cast<double>(circumstances.size()));
}

// A run that fails is often short and cheap for that reason.
bool is_comparable(const JudgedSweep& judged, std::uint64_t cell, std::uint64_t repetition) {
  const JudgedSweep::Trial& trial = judged.trial(cell, repetition);
  return trial.value && !(trial.is_failed && judged.gains_from_loss());
}

// Averages over the other axes, where all candidates have a value, so that they are compared under equal circumstances.
// The repetitions of an axis of seeds overlap, and each run counts once. Circumstances in which all candidates always
// fail are left out: they do not tell these apart, and the mean would be far from that of any cell.
void average(const JudgedSweep& judged, AxisRanking& ranking) {
  const std::vector<std::size_t>& axes = ranking.axes;
  std::vector<Candidate>& candidates = ranking.ranked;
  const study::Sweep& sweep = judged.sweep();
  std::vector<std::size_t> besides_seeds;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis)
    if (const auto& changes = sweep.axes()[axis].points.front().changes;
        changes.size() > 1 || changes.front().path.front() != "seed")
      besides_seeds.push_back(axis);
  Circumstances common;
  std::set<std::pair<std::uint64_t, std::uint64_t>> counted;
  for (const std::uint64_t first : first_cells_of(sweep, axes)) {
    const auto always_fails = [&](const Candidate& one) {
      return failed_runs_of(judged, first + one.cell).failed == judged.repetitions();
    };
    // Under an axis of seeds, a cell fails by chance.
    if (besides_seeds.size() == sweep.axes().size() && std::ranges::all_of(candidates, always_fails)) {
      ranking.skips_failed_cells = true;
      continue;
    }
    for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
      const auto counts = [&](const Candidate& one) { return is_comparable(judged, first + one.cell, repetition); };
      const std::uint64_t seed = sweep.trial(first * judged.repetitions() + repetition).seed;
      if (std::ranges::all_of(candidates, counts) &&
          counted.emplace(cell_on_axes(sweep, first, besides_seeds), seed).second)
        common.emplace_back(first, repetition);
    }
  }
  for (Candidate& one : candidates) take_means(judged, common, one);
}

// The best values must be the last ones of an ascending axis: at least two, but not all.
std::optional<std::size_t> find_plateau(const study::Sweep& sweep, std::size_t index,
                                        const std::vector<Candidate>& ranked) {
  const config::Axis& axis = sweep.axes()[index];
  const auto point_of = [&](const Candidate& one) { return sweep.points(one.cell)[index]; };
  const auto has_number = [](const config::AxisPoint& point) { return point.number.has_value(); };
  if (!std::ranges::all_of(axis.points, has_number) ||
      !std::ranges::is_sorted(axis.points, {}, &config::AxisPoint::number))
    return std::nullopt;
  const auto best = static_cast<std::size_t>(std::ranges::count(ranked, false, &Candidate::is_clearly_worse));
  if (best < 2 || best == axis.points.size()) return std::nullopt;
  const std::size_t first = axis.points.size() - best;
  if (axis.points[first].number == axis.points.back().number) return std::nullopt;  // One value is repeated.
  if (std::ranges::any_of(ranked, [&](const Candidate& one) { return !one.is_clearly_worse && point_of(one) < first; }))
    return std::nullopt;
  return static_cast<std::size_t>(std::ranges::find(ranked, first, point_of) - ranked.begin());
}

// Whether the value that is chosen on average is clearly worse than another with some values of the other choices.
bool depends_on_other_choices(const JudgedSweep& judged, const AxisRanking& single, const AxisRanking& combined) {
  const auto value_of = [&](const Candidate& one) { return cell_on_axes(judged.sweep(), one.cell, single.axes); };
  for (const Candidate& chosen : combined.ranked) {
    if (value_of(chosen) != single.chosen().cell) continue;
    for (const Candidate& other : combined.ranked)
      if (other.cell - value_of(other) == chosen.cell - value_of(chosen) &&
          has_clear_lead(judged.figure().better, other, chosen))
        return true;
  }
  return false;
}

}  // namespace

// Easier data, a smaller model or a weaker guarantee give better figures, but they solve another problem.
bool is_circumstance(const std::vector<std::string>& path) {
  constexpr std::array<std::string_view, 7> kSections{"miners", "validators", "network",  "faults",
                                                      "rounds", "seed",       "stop_when"};
  constexpr std::array<std::string_view, 7> kFields{"task/data",      "task/placement", "task/parameters",
                                                    "task/step_time", "privacy/budget", "privacy/noise_multiplier",
                                                    "privacy/delta"};
  if (std::ranges::count(kSections, path.front()) > 0) return true;
  const bool is_of_shards = path.size() > 1 && path[0] == "task" && path[1].starts_with("shard_");
  if (is_of_shards && (path[1] == "shard_time" || path.size() > 2)) return true;  // Nobody chooses a distribution.
  return path.size() > 1 && path.back() != "shards" && std::ranges::count(kFields, path[0] + "/" + path[1]) > 0;
}

std::string currency_of(const study::Sweep& sweep) {
  const auto is_cost = [](const study::MetricConfig& metric) { return figure_path_of(metric).starts_with("cost/"); };
  if (std::ranges::none_of(sweep.sweep_config().metrics, is_cost)) return {};
  for (const config::Override& change : sweep.axis_changes(0))
    if (change.path.back() == "prices" || change.path.back() == "currency") return {};
  const experiment::ExperimentConfig config = sweep.config(sweep.valid_cell());
  return config.prices ? config.prices->currency : "";
}

JudgedSweep::JudgedSweep(const SweepReport& report)
    : sweep_(report.sweep),
      figure_(figure_of(figure_path_of(sweep_->sweep_config().metrics.front()))),
      needs_target_(figure_.path.ends_with("_to_target_s") || figure_.path.ends_with("_to_target")),
      trials_(sweep_->trial_count()),
      currency_(currency_of(*sweep_)) {
  const std::optional<double> target = sweep_->sweep_config().target;
  const bool is_accuracy = figure_.path == "test_accuracy";
  const std::vector<study::MetricConfig>& metrics = sweep_->sweep_config().metrics;
  const auto stop =
      static_cast<std::size_t>(std::ranges::find(metrics, "stop_when/reached", figure_path_of) - metrics.begin());
  bool has_judgement = false, guess_does_well = true;
  for (const study::TrialRecord& record : report.result.records) {
    Trial& trial = trials_[record.trial];
    trial.has_record = true;
    trial.row = static_cast<std::uint64_t>(&record - report.result.records.data());
    trial.judgement.outcome = experiment::Outcome::cut_short;
    if (!record.failure.empty() || record.values.empty()) continue;
    trial.judgement = judgement_in(record.values, report.result.measures.size());
    trial.first_metric = record.values.front();
    trial.is_failed = stop < std::min(metrics.size(), record.values.size()) && record.values[stop] == 0.0;
    has_judgement = true;
    guess_does_well = guess_does_well && trial.judgement.measure == experiment::Measure::auc &&
                      (is_accuracy || (needs_target_ && target <= trial.judgement.guess_accuracy));
  }
  if (has_judgement && guess_does_well) {
    replacement_ = fmt::format("One class is so rare that a constant answer {}, so the runs are compared by their AUC.",
                               is_accuracy ? "has a high accuracy" : "reaches the target");
    figure_ = figure_of(path_of(experiment::Measure::auc));
    needs_target_ = false;
  }
  for (Trial& trial : trials_) {
    const std::optional<double> value = replacement_.empty() ? trial.first_metric : trial.judgement.value;
    // The accuracy of a model that has diverged can be averaged, but its loss and its error would swamp all others.
    const bool is_meaningful =
        trial.judgement.outcome != experiment::Outcome::diverged || std::isfinite(range_of(figure_.unit).high);
    if (value && std::isfinite(*value) && is_meaningful) trial.value = value;
    trial.is_failed |= trial.has_record && (!is_usable_outcome(trial.judgement.outcome) || (needs_target_ && !value));
  }
  if (figure_.path == "useful_rate" || figure_.path == "useful_shards") compare_flop(report);
  std::vector<study::JudgedFigure> figures{{figure_.path}};
  if (stop < metrics.size()) figures.push_back({"stop_when/reached", stop});
  std::vector<config::Axis> choices;
  for (const std::size_t axis : choice_axes(*sweep_)) choices.push_back(sweep_->axes()[axis]);
  const study::ProblemSize size = choices.empty() ? study::ProblemSize::varies : study::problem_size_of(choices);
  for (const study::WorkMeasure& measure : study::implied_measures(figures, size)) compare_work(report, measure);
}

void JudgedSweep::compare_flop(const SweepReport& report) {
  std::vector<study::RunWork> runs, cells(sweep_->cell_count());
  for (const study::TrialRecord& record : report.result.records) {
    const study::RunWork& work = runs.emplace_back(study::work_in(record.values).value_or(study::RunWork{}));
    cells[record.trial / repetitions()].useful += work.useful;
    cells[record.trial / repetitions()].useful_flop += work.useful_flop;
  }
  // The flop of a step follow from its `step_time`, although a faster machine does the same work.
  const auto is_step_time = [](const config::Axis& axis) {
    return std::ranges::any_of(axis.points.front().changes,
                               [](const config::Override& one) { return one.path.back() == "step_time"; });
  };
  if (!study::have_different_shards(cells) || std::ranges::any_of(sweep_->axes(), is_step_time)) return;
  const bool is_rate = figure_.path == "useful_rate";
  figure_ = figure_of(is_rate ? "useful_flop_rate" : "useful_flop");
  replacement_ =
      fmt::format("The shards of these designs hold different work, so they are compared by `{}`.", figure_.path);
  for (Trial& trial : trials_)
    if (trial.value) trial.value = is_rate ? runs[trial.row].useful_flop_rate : runs[trial.row].useful_flop;
}

// Compares each cell with those under the same circumstances; without choices, with all.
void JudgedSweep::compare_work(const SweepReport& report, const study::WorkMeasure& measure) {
  const std::vector<std::size_t> choices = choice_axes(*sweep_);
  const auto first_of = [&](std::uint64_t cell) {
    return choices.empty() ? 0 : cell - cell_on_axes(*sweep_, cell, choices);
  };
  std::vector<double> means(sweep_->cell_count()), runs(means), most(means);
  for (const study::TrialRecord& record : report.result.records) {
    const Trial& one = trials_[record.trial];
    if (one.is_failed && !one.loses_too_much) continue;
    const std::optional<study::RunWork> work = study::work_in(record.values);
    means[record.trial / repetitions()] += work ? measure.of(*work) : 1 - one.judgement.lost_share.value_or(0);
    ++runs[record.trial / repetitions()];
  }
  for (std::uint64_t cell = 0; cell < means.size(); ++cell) {
    means[cell] /= std::max(1.0, runs[cell]);
    most[first_of(cell)] = std::max(most[first_of(cell)], means[cell]);
  }
  for (const study::TrialRecord& record : report.result.records) {
    Trial& one = trials_[record.trial];
    if (one.is_failed) continue;
    const std::uint64_t cell = record.trial / repetitions();
    one.shortfall = study::shortfall_of(means[cell], most[first_of(cell)]);
    one.is_failed = one.loses_too_much = one.shortfall > study::kToleratedShortfall;
  }
}

void FailedRuns::add(const JudgedSweep::Trial& trial) {
  if (trial.has_record) ++runs;
  lost_sum += trial.judgement.lost_share.value_or(0);
  if (!trial.is_failed) return;
  ++failed;
  if (trial.loses_too_much) {
    ++lossy;
    shortfall_sum += trial.shortfall;
    return;
  }
  has_model = has_model || trial.judgement.measure != experiment::Measure::time;
  ++by_outcome[trial.judgement.outcome];
}

bool FailedRuns::mostly_miss_target() const {
  const auto usual = std::ranges::max_element(by_outcome, {}, [](const auto& entry) { return entry.second; });
  return usual != by_outcome.end() && lossy <= usual->second && is_usable_outcome(usual->first);
}

std::string FailedRuns::text() const {
  const auto usual = std::ranges::max_element(by_outcome, {}, [](const auto& entry) { return entry.second; });
  const std::string all = plural(runs, "run");
  if (usual == by_outcome.end() || lossy > usual->second) {
    const double shortfall = shortfall_sum / static_cast<double>(lossy);
    return fmt::format("did {} useful work{} in {} of {}", shortfall == 1 ? "no" : format_loss(shortfall) + " less",
                       lossy == failed ? "" : " or failed otherwise", format_count(failed), all);
  }
  if (mostly_miss_target())
    return fmt::format("reached the target in {} of {}", format_count(runs - failed + lossy), all);
  std::string words{outcome_words(usual->first)};
  if (usual->first == experiment::Outcome::no_updates && has_model) words += " and learned nothing";
  return fmt::format("{}{} in {} of {}", words, usual->second == failed ? "" : " or failed otherwise",
                     format_count(failed), all);
}

FailedRuns failed_runs_of(const JudgedSweep& judged, std::uint64_t cell) {
  FailedRuns failures;
  for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition)
    failures.add(judged.trial(cell, repetition));
  return failures;
}

Candidate cell_candidate(const JudgedSweep& judged, std::uint64_t cell) {
  Candidate one;
  one.cell = cell;
  one.name = judged.sweep().name(cell);
  one.failures = failed_runs_of(judged, cell);
  Circumstances measured;
  for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition)
    if (judged.trial(cell, repetition).value) measured.emplace_back(0, repetition);
  take_means(judged, measured, one);
  return one;
}

// Runs that depend little on their seed would prove differences of a single test row without the least difference.
// Ratios show a difference of positive values also if some are huge, which makes the interval of differences useless.
bool is_clearly_more(const Candidate& more, const Candidate& less) {
  std::vector<double> differences, logarithms;
  for (const auto& [seed, value] : more.means) {
    const auto other = less.means.find(seed);
    if (other == less.means.end()) continue;
    differences.push_back(value - other->second);
    if (value > 0 && other->second > 0) logarithms.push_back(std::log(value) - std::log(other->second));
  }
  const auto is_positive = [](const std::vector<double>& sample) {
    const auto interval = statistics::student_interval(sample);
    return interval && interval->low > 0;
  };
  if (differences.empty() || statistics::mean(differences) <= kLeastDifference * std::abs(more.mean)) return false;
  return differences.size() == 1 || is_positive(differences) ||
         (logarithms.size() == differences.size() && is_positive(logarithms));
}

bool has_clear_lead(Better better, const Candidate& first, const Candidate& second) {
  return better == Better::higher ? is_clearly_more(first, second) : is_clearly_more(second, first);
}

std::optional<AxisRanking> rank_axes(const JudgedSweep& judged, const std::vector<std::size_t>& axes) {
  const Better better = judged.figure().better;
  std::vector<Candidate> candidates = candidates_of(judged, axes);
  if (better == Better::neither || candidates.size() < 2) return std::nullopt;
  const double least = failed_share(*std::ranges::min_element(candidates, {}, failed_share));
  if (least == 1) return std::nullopt;
  AxisRanking ranking;
  ranking.axes = axes;
  for (Candidate& one : candidates)
    (failed_share(one) > least ? ranking.set_aside : ranking.ranked).push_back(std::move(one));
  std::ranges::stable_sort(ranking.set_aside, std::greater<>{}, failed_share);
  average(judged, ranking);
  if (ranking.ranked.front().means.empty()) return std::nullopt;
  std::ranges::stable_sort(ranking.ranked, {},
                           [&](const Candidate& one) { return better == Better::higher ? -one.mean : one.mean; });
  const Candidate& best = ranking.ranked.front();
  for (Candidate& one : ranking.ranked) one.is_clearly_worse = has_clear_lead(better, best, one);
  if (axes.size() == 1) ranking.plateau = find_plateau(judged.sweep(), axes.front(), ranking.ranked);
  return ranking;
}

std::vector<std::size_t> AxisRanking::in_recommendation() const {
  std::vector<std::size_t> best, worse;
  for (std::size_t i = 0; i < ranked.size(); ++i) (ranked[i].is_clearly_worse ? worse : best).push_back(i);
  if (worse.empty() && set_aside.empty()) return {};
  if (plateau) best = {*plateau, std::ranges::max(best, {}, [&](std::size_t i) { return ranked[i].cell; })};
  if (best.size() > kMostOptionsNamed) best = {best.front(), best.back()};
  if (!worse.empty()) best.push_back(worse.back());
  return best;
}

std::optional<AxisRanking> under_new_seeds(const SweepReport& report, AxisRanking ranking) {
  const std::vector<std::size_t> shown = ranking.in_recommendation();
  if (!report.check || shown.empty()) return std::nullopt;
  const JudgedSweep fresh{*report.check};
  if (fresh.replacement() != JudgedSweep{report}.replacement()) return std::nullopt;
  const Candidate chosen = ranking.chosen();
  for (const std::size_t place : shown) {
    Candidate& one = ranking.ranked[place];
    one = {.cell = one.cell,
           .name = one.name,
           .failures = {},
           .means = {},
           .rows = {},
           .is_clearly_worse = one.is_clearly_worse};
  }
  Circumstances common;
  for (const std::uint64_t row : chosen.rows) {
    const study::Trial& trial = report.result.trials[report.result.records[row].trial];
    bool counts = true;
    for (const std::size_t place : shown) {
      const std::uint64_t cell = trial.cell - chosen.cell + ranking.ranked[place].cell;
      if (!fresh.trial(cell, trial.repetition).has_record) return std::nullopt;
      ranking.ranked[place].failures.add(fresh.trial(cell, trial.repetition));
      counts = counts && is_comparable(fresh, cell, trial.repetition);
    }
    if (counts) common.emplace_back(trial.cell - chosen.cell, trial.repetition);
  }
  for (const std::size_t place : shown) take_means(fresh, common, ranking.ranked[place]);
  return ranking;
}

std::vector<std::size_t> choice_axes(const study::Sweep& sweep) {
  std::vector<std::size_t> choices;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis) {
    const std::vector<config::AxisPoint>& points = sweep.axes()[axis].points;
    if (points.size() > 1 && !is_circumstance(points.front().changes.front().path)) choices.push_back(axis);
  }
  return choices;
}

std::optional<AxisRanking> rank_choices(const JudgedSweep& judged) {
  // A choice that decides whether runs fail matters more than one that changes the figure.
  const auto importance = [](const AxisRanking& ranking) {
    const Candidate& best = ranking.ranked.front();
    return std::tuple{ranking.set_aside.empty() ? 0 : failed_share(ranking.set_aside.front()) - failed_share(best),
                      std::abs(best.mean - ranking.ranked.back().mean)};
  };
  std::optional<AxisRanking> most;
  const std::vector<std::size_t> choices = choice_axes(judged.sweep());
  for (const std::size_t axis : choices) {
    std::optional<AxisRanking> ranking = rank_axes(judged, {axis});
    if (ranking && (!most || importance(*ranking) > importance(*most))) most = std::move(ranking);
  }
  std::optional<AxisRanking> combined = choices.size() > 1 ? rank_axes(judged, choices) : std::nullopt;
  if (!combined || !most) return combined ? combined : most;
  const auto agrees = [&](const Candidate& one) {
    return !one.is_clearly_worse && cell_on_axes(judged.sweep(), one.cell, most->axes) == most->chosen().cell;
  };
  const bool fails_more = failed_share(most->chosen()) > failed_share(combined->chosen());
  // A value that fails only together with some other choices must not be set aside for all.
  constexpr std::ptrdiff_t kFewBest = 3;
  const bool is_decisive = !most->set_aside.empty() && combined->ranked.back().is_clearly_worse &&
                           std::ranges::count(combined->ranked, false, &Candidate::is_clearly_worse) <= kFewBest;
  const bool interacts = !agrees(combined->ranked.front()) && depends_on_other_choices(judged, *most, *combined);
  return fails_more || is_decisive || interacts || std::ranges::none_of(combined->ranked, agrees) ? combined : most;
}

std::uint64_t cell_on_axes(const study::Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  std::uint64_t first = 0, stride = 1;
  for (std::size_t axis = sweep.axes().size(); axis-- > 0;) {
    const std::uint64_t count = sweep.axes()[axis].points.size();
    if (std::ranges::count(axes, axis) > 0) first += cell / stride % count * stride;
    stride *= count;
  }
  return first;
}

std::vector<std::uint64_t> first_cells_of(const study::Sweep& sweep, const std::vector<std::size_t>& axes) {
  std::vector<std::uint64_t> cells;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell)
    if (cell_on_axes(sweep, cell, axes) == 0) cells.push_back(cell);
  return cells;
}

}  // namespace stakemine::report
