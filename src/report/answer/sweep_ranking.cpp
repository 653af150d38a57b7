// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_ranking.hpp"

#include "stakemine/config/csv.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "study/judge/figure_estimate.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

bool is_usable_outcome(experiment::Outcome outcome) {
  experiment::Judgement judgement;
  judgement.outcome = outcome;
  return judgement.is_usable();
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

std::vector<std::size_t> choice_axes(const study::Sweep& sweep) {
  std::vector<std::size_t> choices;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis) {
    const std::vector<config::AxisPoint>& points = sweep.axes()[axis].points;
    if (points.size() > 1 && !is_circumstance(points.front().changes.front().path)) choices.push_back(axis);
  }
  return choices;
}

std::vector<std::size_t> seed_axes(const study::Sweep& sweep) {
  std::vector<std::size_t> axes;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis)
    if (const auto& changes = sweep.axes()[axis].points.front().changes;
        changes.size() == 1 && changes.front().path.front() == "seed")
      axes.push_back(axis);
  return axes;
}

// The repetitions of an axis of seeds overlap, and each run counts once.
Candidate candidate_in(const JudgedSweep& judged, std::uint64_t option, std::span<const std::uint64_t> settings) {
  const study::Sweep& sweep = judged.sweep();
  Candidate one{.cell = option};
  std::set<std::pair<std::uint64_t, std::uint64_t>> counted;
  std::vector<study::Observation> values;
  for (const std::uint64_t setting : settings) {
    const std::uint64_t cell = setting + option, network = network_of_cell(sweep, cell);
    for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
      const JudgedSweep::Trial& trial = judged.trial(cell, repetition);
      const std::uint64_t seed = sweep.trial(cell * judged.repetitions() + repetition).seed;
      if (!trial.has_record || !counted.emplace(network, seed).second) continue;
      one.failures.add(trial);
      one.rows.push_back(trial.row);
      if (trial.value) values.push_back({*trial.value, seed, trial.facts, network});
      if (!trial.value || (trial.is_failed && judged.gains_from_loss())) ++one.missing;
    }
  }
  one.estimate = study::estimate_figure(judged.estimator(), values);
  return one;
}

// By how much the first value is larger, as a share of the larger one.
double relative_lead(double first, double second) {
  return first == second ? 0 : (first - second) / std::max(std::abs(first), std::abs(second));
}

std::vector<Candidate> ranked_options(const JudgedSweep& judged, std::span<const std::uint64_t> options,
                                      std::span<const std::uint64_t> settings) {
  std::vector<Candidate> ranked;
  for (const std::uint64_t option : options)
    if (Candidate one = candidate_in(judged, option, settings);
        !one.estimate.by_seed.empty() || one.failures.failed > 0)
      ranked.push_back(std::move(one));
  const auto defects = [](const Candidate& one) {
    const auto runs = static_cast<double>(one.failures.runs);
    return std::pair{static_cast<double>(one.failures.failed) / runs, static_cast<double>(one.missing) / runs};
  };
  std::ranges::stable_sort(ranked, {}, [&](const Candidate& one) {
    return std::pair{defects(one), judged.figure().better == Better::higher ? -one.estimate.value : one.estimate.value};
  });
  for (Candidate& one : ranked)
    one.place = defects(one) > defects(ranked.front()) ? Place::set_aside : place_beside(ranked.front(), one);
  return ranked;
}

std::vector<std::string> exceptions_of(const JudgedSweep& judged, const Ranking& ranking,
                                       std::span<const std::uint64_t> options) {
  constexpr double kLeastException = 0.05;
  std::vector<std::string> cells;
  for (const std::uint64_t setting : ranking.settings) {
    const std::vector<Candidate> local = ranked_options(judged, options, {&setting, 1});
    const auto own = std::ranges::find(local, ranking.best().cell, &Candidate::cell);
    if (own == local.end() || own->place < Place::worse || local.front().failures.failed > 0) continue;
    if (own->place == Place::set_aside ||
        std::abs(relative_lead(local.front().estimate.value, own->estimate.value)) > kLeastException)
      cells.push_back(judged.sweep().name(setting + local.front().cell));
  }
  return cells;
}

void describe_best(const SweepReport& report, const JudgedSweep& judged, Ranking& ranking) {
  const study::Sweep& sweep = judged.sweep();
  const Candidate& best = ranking.best();
  const std::string& path = judged.figure().path;
  for (const std::size_t axis : ranking.axes)
    std::ranges::copy(sweep.axes()[axis].points[sweep.points(best.cell)[axis]].changes,
                      std::back_inserter(ranking.changes));
  std::set<std::uint64_t> seeds;
  for (const std::uint64_t row : best.rows) {
    seeds.insert(sweep.trial(report.result.records[row].trial).seed);
    if (ranking.shut_out.empty()) ranking.shut_out = shut_out_note(report.result.records[row].notes);
  }
  ranking.seeds = seeds.size();
  for (const std::uint64_t setting : ranking.settings) {
    if (ranking.unfit.empty())
      ranking.unfit = why_unfit(
          path, [&] { return sweep.config(setting + best.cell); }, sweep.axes());
    if (!ranking.harms.empty()) continue;
    // An average could hide a harm, so each setting is looked at alone.
    std::vector<Candidate> rivals;
    for (const Candidate& one : ranking.ranked)
      if (one.place != Place::set_aside)
        rivals.push_back(ranking.is_averaged ? cell_candidate(judged, setting + one.cell) : one);
    const std::vector<RowRuns> rows = runs_of(report, rivals);
    ranking.harms = harms_of(rows.front(), rows, path);
    if (ranking.is_averaged && !ranking.harms.empty()) ranking.harms += " in that setting";
  }
  if (path == "consensus/unpaid_honest_miners" && !ranking.shut_out.empty())
    ranking.unfit = "this metric counts only unpaid miners that got work, and " + ranking.shut_out;
}

// The accuracy of a model that has diverged can be averaged, but its loss and its error would swamp all others.
bool can_be_averaged(std::optional<double> value, experiment::Outcome outcome, const ResultFigure& figure) {
  return value && std::isfinite(*value) &&
         (outcome != experiment::Outcome::diverged || std::isfinite(range_of(figure.unit).high));
}

study::ProblemSize problem_size_of_sweep(const SweepReport& report) {
  std::vector<config::Axis> choices;
  for (const std::size_t axis : choice_axes(*report.sweep)) choices.push_back(report.sweep->axes()[axis]);
  const bool adds_spares =
      study::adds_only_miners(study::varied_paths(report.sweep->axes())) &&
      std::ranges::any_of(report.result.records, study::has_counted_quorum, &study::TrialRecord::figures);
  return choices.empty() && !adds_spares ? study::ProblemSize::varies : study::problem_size_of(choices);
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
  const auto is_of_prices = [](const config::Override& change) { return change.path.front() == "prices"; };
  if (sweep.base_document().find("prices") == nullptr && std::ranges::none_of(sweep.changes(0), is_of_prices))
    return {};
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
    trial.facts = study::facts_of(record);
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
    if (can_be_averaged(value, trial.judgement.outcome, figure_)) trial.value = value;
    trial.is_failed |= trial.has_record && (!is_usable_outcome(trial.judgement.outcome) || (needs_target_ && !value));
  }
  if (figure_.path == "useful_rate" || figure_.path == "useful_shards") compare_flop(report);
  estimator_ = study::estimator_of(figure_.path);
  std::vector<study::JudgedFigure> figures{{figure_.path}};
  if (stop < metrics.size()) figures.push_back({"stop_when/reached", stop});
  const study::ProblemSize size = problem_size_of_sweep(report);
  if (!gains_from_loss()) return;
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

std::string FailedRuns::text() const {
  const auto usual = std::ranges::max_element(by_outcome, {}, [](const auto& entry) { return entry.second; });
  const std::string all = plural(runs, "run");
  const auto in_runs = [&](std::string_view words) {
    return fmt::format("{} in {} of {}", words, format_count(failed), all);
  };
  if (usual == by_outcome.end()) {
    const double shortfall = shortfall_sum / static_cast<double>(lossy);
    return in_runs(fmt::format("did {} useful work", shortfall == 1 ? "no" : format_loss(shortfall) + " less"));
  }
  if (is_usable_outcome(usual->first) && lossy <= usual->second)
    return fmt::format("reached the target in {} of {}", format_count(runs - failed + lossy), all);
  if (usual->second < failed) return in_runs("had no usable result");
  if (usual->first == experiment::Outcome::cut_short) return in_runs("failed");  // It may not even have begun.
  std::string words{outcome_words(usual->first)};
  if (usual->first == experiment::Outcome::no_updates && has_model) words += " and learned nothing";
  return in_runs(words);
}

FailedRuns failed_runs_of(const JudgedSweep& judged, std::uint64_t cell) {
  FailedRuns failures;
  for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition)
    failures.add(judged.trial(cell, repetition));
  return failures;
}

std::uint64_t network_of_cell(const study::Sweep& sweep, std::uint64_t cell) {
  return cell - cell_on_axes(sweep, cell, seed_axes(sweep));
}

Candidate cell_candidate(const JudgedSweep& judged, std::uint64_t cell) {
  Candidate one = candidate_in(judged, cell, std::array<std::uint64_t, 1>{0});
  one.name = judged.sweep().name(cell);
  return one;
}

std::vector<RowRuns> runs_of(const SweepReport& report, std::span<const Candidate> candidates) {
  std::vector<RowRuns> rows;
  for (const Candidate& one : candidates) {
    rows.push_back({"`" + one.name + "`"});
    for (const std::uint64_t row : one.rows) rows.back().runs.push_back(&report.result.records[row]);
  }
  return rows;
}

std::string doubt_about(std::span<const Candidate> compared) {
  std::vector<std::string> names;
  for (const Candidate& one : compared)
    if (one.place != Place::set_aside && one.estimate.may_hide_rare_fault) names.push_back(one.name);
  return rare_fault_doubt(names_or_count(names, "option"));
}

std::string_view name_of(Place place) {
  constexpr std::array<std::string_view, 5> kNames{"best", "tie", "undecided", "", ""};
  return kNames.at(static_cast<std::size_t>(place));
}

Place place_beside(const Candidate& best, const Candidate& other) {
  if (&best == &other) return Place::best;
  if (best.missing + other.missing > 0) return Place::undecided;  // The means are those of the survivors.
  const study::FigureEstimate &first = best.estimate, &second = other.estimate;
  if (std::abs(relative_lead(first.value, second.value)) <= study::kLeastDifference) return Place::tie;
  return study::is_clearly_more(first, second) || study::is_clearly_more(second, first) ? Place::worse
                                                                                        : Place::undecided;
}

std::vector<const Candidate*> Ranking::to_confirm() const {
  const auto rejected = std::ranges::find_if(ranked, [](const Candidate& one) { return one.place >= Place::worse; });
  if (rejected == ranked.end() || !unfit.empty()) return {};
  if (rejected->place == Place::set_aside) return {&best()};
  return {&best(), &*rejected};
}

std::optional<Ranking> rank_choices(const SweepReport& report, const JudgedSweep& judged) {
  const study::Sweep& sweep = judged.sweep();
  Ranking ranking{.axes = choice_axes(sweep)};
  if (judged.figure().better == Better::neither || ranking.axes.empty()) return std::nullopt;
  const bool varies_seed = !seed_axes(sweep).empty();  // A single cell then fails or wins by chance.
  std::vector<std::uint64_t> options;
  std::set<std::uint64_t> settings;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::uint64_t option = cell_on_axes(sweep, cell, ranking.axes);
    if (option == cell) options.push_back(cell);
    if (varies_seed || failed_runs_of(judged, cell).failed < judged.repetitions()) settings.insert(cell - option);
  }
  ranking.settings.assign(settings.begin(), settings.end());
  ranking.is_averaged = options.size() < sweep.cell_count();
  ranking.skips_failed_cells = options.size() * settings.size() < sweep.cell_count();
  ranking.ranked = ranked_options(judged, options, ranking.settings);
  if (ranking.ranked.size() < 2 || ranking.best().failures.failed == ranking.best().failures.runs) return std::nullopt;
  for (Candidate& one : ranking.ranked) one.name = name_on_axes(sweep, one.cell, ranking.axes);
  if (!varies_seed) ranking.exceptions = exceptions_of(judged, ranking, options);
  describe_best(report, judged, ranking);
  return ranking;
}

std::pair<study::Ruling, std::string> confirmation_of(const SweepReport& report, const JudgedSweep& judged,
                                                      const Ranking& ranking) {
  using enum study::Ruling;
  const std::vector<const Candidate*> tested = ranking.to_confirm();
  if (!report.check || tested.empty()) return {untested, ""};
  const JudgedSweep fresh{*report.check};
  const Candidate best = candidate_in(fresh, tested.front()->cell, ranking.settings);
  const Candidate rival = candidate_in(fresh, tested.back()->cell, ranking.settings);
  if (std::min(best.rows.size(), rival.rows.size()) < ranking.best().rows.size() ||
      fresh.replacement() != judged.replacement())
    return {untested, ""};
  if (best.failures.failed > ranking.best().failures.failed)
    return {refuted, fmt::format("`{}` {}", ranking.best().name, best.failures.text())};
  if (best.estimate.rests_on_one_seed()) return {by_chance, "use more seeds (`repetitions`)"};
  if (tested.size() == 1 && best.failures.failed > 0) return {by_chance, "it " + best.failures.text()};
  if (tested.size() == 1) return {confirmed, "none of its runs failed"};
  if (rival.failures.failed > best.failures.failed)
    return {confirmed, fmt::format("`{}` {}", tested.back()->name, rival.failures.text())};
  const double sign = judged.figure().better == Better::higher ? 1 : -1;
  std::vector<double> leads;
  for (const auto& [seed, value] : rival.estimate.by_seed) {
    const auto own = best.estimate.by_seed.find(seed);
    leads.push_back(own == best.estimate.by_seed.end() ? NAN : sign * relative_lead(own->second, value));
  }
  // Equal values are no lead.
  const study::Ruling evidence =
      leads.empty() || best.estimate.value == rival.estimate.value ? refuted : study::ruling_on(leads);
  return {evidence, fmt::format("its lead over `{}`{}", tested.back()->name,
                                evidence == confirmed ? "" : "; use more seeds (`repetitions`)")};
}

std::string shown_label(const study::Sweep& sweep, std::size_t axis, const std::string& label) {
  const config::AxisConfig& written = sweep.sweep_config().axes[axis];
  double number = 0;
  const bool is_count =
      config::parse_number(label, number) && number >= 1e3 && number < 1e15 && number == std::floor(number);
  return is_count && written.labels.empty() && written.pointer != "/seed"
             ? format_count(static_cast<std::uint64_t>(number))
             : label;
}

std::vector<std::string> axes_of_words(const study::Sweep& sweep) {
  std::vector<std::string> names;
  for (const config::Axis& axis : sweep.axes())
    if (std::ranges::none_of(axis.points, [](const auto& point) { return point.number.has_value(); }))
      names.push_back(axis.name);
  return names;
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

std::vector<std::size_t> other_axes(const study::Sweep& sweep, const std::vector<std::size_t>& axes) {
  std::vector<std::size_t> others;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis)
    if (std::ranges::count(axes, axis) == 0) others.push_back(axis);
  return others;
}

}  // namespace stakemine::report
