// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/plan.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/study/journal.hpp"

#include "config/upper_limit.hpp"
#include "config/value_like.hpp"
#include "study/batch/batch.hpp"
#include "study/goal.hpp"
#include "study/plan_endings.hpp"
#include "study/search_trials.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kFirstValues = 9;
constexpr double kPlanTolerance = 0.01;
// Next to 0, two values never differ by less than 1 %.
constexpr int kMostBisections = 64;
// Geometric means stand in for further halvings. Instead of 0, they use this number, which as a time is one tick.
constexpr double kSmallestPlanNumber = 1e-9;

config::AxisConfig axis_of_plan(const PlanConfig& plan) {
  config::AxisConfig axis;
  axis.pointer = plan.pointer;
  axis.range = {
      .from = plan.from,
      .to = plan.to,
      .count = kFirstValues,
      .spacing = config::number_in_base_unit(plan.from) > 0 ? config::Spacing::logarithmic : config::Spacing::linear,
      .whole = plan.whole};
  return axis;
}

std::uint64_t plan_trial_number(const config::Value& value, std::uint64_t repetition) {
  return search_trial_number(fmt::format("{} {}", config::to_json(value), repetition));
}

enum PlanValue : std::uint8_t { kPlanFigure, kPlanOutcome, kPlanLostShare, kPlanValues };

std::vector<std::optional<double>> plan_values(std::optional<double> figure, const experiment::Summary& summary) {
  std::vector<std::optional<double>> values(kPlanValues);
  values[kPlanFigure] = figure;
  values[kPlanOutcome] = static_cast<double>(experiment::judge(summary).outcome);
  values[kPlanLostShare] = experiment::lost_share(summary);
  return values;
}

PlanRun plan_run_of(const TrialRecord& record) {
  std::vector<std::optional<double>> values = record.values;
  values.resize(std::max<std::size_t>(kPlanValues, values.size()));
  return {.figure = values[kPlanFigure],
          .failure = record.failure,
          .outcome = stored_outcome(values[kPlanOutcome]),
          .lost_share = values[kPlanLostShare].value_or(0),
          .further_figures = {values.begin() + kPlanValues, values.end()}};
}

bool rises_and_falls(std::span<const PlanAttempt> attempts) {
  bool rises = false, falls = false;
  for (std::size_t later = 1; later < attempts.size(); ++later)
    for (const PlanAttempt& earlier : attempts.first(later)) {
      if (!earlier.mean || !attempts[later].mean) continue;
      const double change = *attempts[later].mean - *earlier.mean;
      const double least = kPlanTolerance * std::min(std::abs(*earlier.mean), std::abs(*attempts[later].mean));
      rises = rises || change > least;
      falls = falls || -change > least;
    }
  return rises && falls;
}

bool ends_bisection(const PlanConfig& plan, double one, double other) {
  return std::abs(one - other) <= (plan.whole ? 1 : kPlanTolerance * std::min(std::abs(one), std::abs(other)));
}

// The values that the bisection may try after the next one, for as many whole steps as have at most `most` values.
std::vector<config::Value> later_middles(const PlanConfig& plan, const PlanResult& so_far, std::size_t most) {
  using Ends = std::pair<config::Value, config::Value>;
  std::vector<config::Value> middles;
  std::vector<Ends> step{{so_far.meets->value, so_far.wanted.front()}, {so_far.wanted.front(), so_far.fails->value}};
  while (!step.empty() && middles.size() + step.size() <= most)
    for (const auto& [meets, fails] : std::exchange(step, {})) {
      const std::optional<config::Value> middle = config::halfway(axis_of_plan(plan), meets, fails);
      if (!middle || ends_bisection(plan, config::number_in_base_unit(meets), config::number_in_base_unit(fails)))
        continue;
      middles.push_back(*middle);
      step.insert(step.end(), {Ends{meets, *middle}, Ends{*middle, fails}});
    }
  return middles;
}

class PlanSearch {
 public:
  PlanSearch(const PlanConfig& plan, const config::Condition& condition, std::span<const TrialRecord> records)
      : plan_(plan), condition_(condition), conditions_(plan.further_conditions) {
    conditions_.insert(conditions_.begin(), condition);
    std::vector<JudgedFigure> figures;
    figures.reserve(conditions_.size());
    for (const config::Condition& one : conditions_)
      figures.push_back({one.figure, figures.size(), config::is_upper_limit(one)});
    const auto has_stop = [&](const TrialRecord& record) { return ends_with(plan_run_of(record), kHasStop); };
    result_.implies_stop = std::ranges::count(figures, "stop_when/reached", &JudgedFigure::path) == 0 &&
                           std::ranges::any_of(records, has_stop);
    if (result_.implies_stop) figures.push_back({"stop_when/reached"});
    for (WorkMeasure& measure : implied_measures(figures, ProblemSize::varies))
      most_work_.emplace_back(std::move(measure), 0);
    result_.compares_work = !most_work_.empty();
    for (const TrialRecord& record : records) records_[record.trial] = &record;
  }

  PlanResult follow() && {
    for (const config::Value& value : first_values(plan_)) attempt(value);
    for (auto& [measure, most] : most_work_)
      for (const PlanAttempt& one : result_.attempts)
        if (one.mean) most = std::max(most, further_figures_of(one).mean_work(measure));
    for (PlanAttempt& one : result_.attempts) judge(one);
    if (!result_.wanted.empty()) return std::move(result_);
    const std::vector<PlanAttempt>& first = result_.attempts;
    result_.monotonic = !rises_and_falls(first);
    const auto success = std::ranges::find(first, true, &PlanAttempt::meets);
    if (success == first.end()) {
      search_between_misses();
    } else if (success == first.begin()) {
      result_.outcome = PlanOutcome::at_bound;
      result_.meets = *success;
    } else {
      bisect(*success, *std::prev(success));
    }
    if (result_.meets && result_.wanted.empty()) check(*result_.meets);
    return std::move(result_);
  }

 private:
  [[nodiscard]] static Design further_figures_of(const PlanAttempt& one) {
    Design further;
    for (const PlanRun& run : one.runs)
      further.runs.push_back({.values = run.further_figures, .lost_share = run.lost_share});
    return further;
  }

  [[nodiscard]] bool ends_with(const PlanRun& run, PlanEnding ending) const {
    const std::size_t place = plan_.further_conditions.size() + ending;
    return work_in(run.further_figures) && place < values_before_work(run.further_figures) &&
           run.further_figures[place] == 1.0;
  }

  void judge(PlanAttempt& one) const {
    one.misses_stop = result_.implies_stop &&
                      std::ranges::any_of(one.runs, [&](const PlanRun& run) { return ends_with(run, kMissesItsStop); });
    one.loses_too_much =
        one.mean && std::ranges::any_of(most_work_, [&](const auto& most) {
          return shortfall_of(further_figures_of(one).mean_work(most.first), most.second) > kToleratedShortfall;
        });
    one.meets = misses_of(one) == 0;
  }

  // New seeds tell nothing if all seeds agree. The runs of releases without this check have no useful work.
  void check(const PlanAttempt& answer) {
    const PlanRun& first = answer.runs.front();
    const auto agrees = [&](const PlanRun& run) {
      return run.figure == first.figure && run.further_figures == first.further_figures;
    };
    if (!work_in(first.further_figures) || (plan_.seeds > 1 && std::ranges::all_of(answer.runs, agrees))) return;
    if (attempt(answer.value, plan_.seeds)) {
      result_.check = std::move(result_.attempts.back());
      result_.attempts.pop_back();
    } else {
      result_.outcome = PlanOutcome::unfinished;
    }
  }

  // Adds the attempt with this value, from the repetition `begin` on. Returns false if a run is missing.
  bool attempt(const config::Value& value, std::uint64_t begin = 0) {
    PlanAttempt made;
    made.value = value;
    made.number = config::number_in_base_unit(value);
    std::vector<EarlyPlanRun> known;
    for (std::uint64_t repetition = begin; repetition < begin + plan_.seeds; ++repetition)
      if (const auto found = records_.find(plan_trial_number(value, repetition)); found != records_.end())
        known.push_back({.number = made.number, .repetition = repetition, .run = plan_run_of(*found->second)});
    if (known.size() < plan_.seeds) {
      result_.wanted.push_back(value);
      result_.early_runs.insert(result_.early_runs.end(), known.begin(), known.end());
      return false;
    }
    double sum = 0;
    for (EarlyPlanRun& one : known) {
      sum += one.run.figure.value_or(std::numeric_limits<double>::quiet_NaN());
      made.runs.push_back(std::move(one.run));
    }
    // The sum of equal figures can be rounded, and their mean then lie on the wrong side of an equal limit.
    const std::optional<double> first = made.runs.front().figure;
    const bool are_equal = std::ranges::count(made.runs, first, &PlanRun::figure) == std::ssize(made.runs);
    if (!std::isnan(sum)) made.mean = are_equal ? first : sum / static_cast<double>(plan_.seeds);
    const Design further = further_figures_of(made);
    for (std::size_t i = 0; i < plan_.further_conditions.size(); ++i) made.further_means.push_back(further.mean(i));
    judge(made);
    result_.attempts.push_back(std::move(made));
    return true;
  }

  [[nodiscard]] static std::optional<double> mean_of(const PlanAttempt& one, std::size_t condition) {
    return condition == 0 ? one.mean : one.further_means[condition - 1];
  }

  // A bit for each condition that the attempt misses, and one for the implied ones.
  [[nodiscard]] std::uint64_t misses_of(const PlanAttempt& one) const {
    std::uint64_t bits = one.loses_too_much || one.misses_stop ? 1 : 0;
    for (std::size_t i = 0; i < conditions_.size(); ++i)
      if (const std::optional<double> mean = mean_of(one, i); !mean || !conditions_[i].holds(*mean))
        bits |= std::uint64_t{2} << i;
    return bits;
  }

  // The sum of the relative distances from the limits that the attempt misses.
  [[nodiscard]] double distance_of(const PlanAttempt& one) const {
    double sum = 0;
    for (std::size_t i = 0; i < conditions_.size(); ++i)
      if (const std::optional<double> mean = mean_of(one, i); !mean || !conditions_[i].holds(*mean))
        sum += mean && std::isfinite(*mean) ? Requirement{.condition = conditions_[i]}.distance(*mean) : 2;
    return sum;
  }

  [[nodiscard]] bool are_close(const PlanAttempt& one, const PlanAttempt& other) const {
    return ends_bisection(plan_, one.number, other.number);
  }

  // None of the first values meets the conditions. Some may still do so between two neighbours that fail for different
  // reasons, such as a value that is fast enough but loses too much, and one that loses little but is too slow.
  void search_between_misses() {
    const auto edge = std::ranges::adjacent_find(result_.attempts, [&](const PlanAttempt& a, const PlanAttempt& b) {
      return a.mean && b.mean && (misses_of(a) & misses_of(b)) == 0;
    });
    if (edge != result_.attempts.end()) {
      PlanAttempt preferred = *edge, other = *std::next(edge);
      for (int step = 0; step < kMostBisections; ++step) {
        const std::optional<config::Value> middle = config::halfway(axis_of_plan(plan_), preferred.value, other.value);
        if (!middle || are_close(preferred, other)) break;
        if (!attempt(*middle)) return;
        const PlanAttempt& tried = result_.attempts.back();
        if (tried.meets) return bisect(tried, preferred);
        ((misses_of(tried) & misses_of(preferred)) != 0 ? preferred : other) = tried;
      }
    }
    result_.outcome = PlanOutcome::out_of_reach;
    result_.fails = *std::ranges::min_element(result_.attempts, {}, [this](const PlanAttempt& one) {
      if (!one.mean) return std::pair{2.0, 0.0};
      return std::pair{std::max(one.misses_stop ? 1.0 : 0.0, one.loses_too_much ? one.lost_share() : 0),
                       conditions_.size() > 1 ? distance_of(one) : std::abs(*one.mean - condition_.limit)};
    });
  }

  // The geometric mean of two values; absent if one is negative, or if both are next to 0.
  [[nodiscard]] std::optional<config::Value> far_middle(const PlanAttempt& one, const PlanAttempt& other) const {
    const auto [low, high] = std::minmax(one.number, other.number);
    if (low < 0 || high <= (1 + kPlanTolerance) * kSmallestPlanNumber) return std::nullopt;
    config::AxisConfig axis = axis_of_plan(plan_);
    config::RangeConfig& range = axis.range.value();
    range.from = config::value_like(std::max(low, kSmallestPlanNumber), plan_.to);
    range.to = config::value_like(high, plan_.to);
    range.spacing = config::Spacing::logarithmic;
    return config::halfway(axis, range.from, range.to);
  }

  void bisect(PlanAttempt meets, PlanAttempt fails) {
    const config::AxisConfig axis = axis_of_plan(plan_);
    for (int step = 0;; ++step) {
      if (are_close(meets, fails)) break;
      const std::optional<config::Value> middle =
          step < kMostBisections ? config::halfway(axis, meets.value, fails.value) : far_middle(meets, fails);
      result_.gave_up = step >= 2 * kMostBisections || (!middle && step >= kMostBisections);
      if (!middle || result_.gave_up || !attempt(*middle)) break;
      (result_.attempts.back().meets ? meets : fails) = result_.attempts.back();
    }
    if (result_.wanted.empty()) result_.outcome = PlanOutcome::found;
    result_.meets = std::move(meets);
    result_.fails = std::move(fails);
  }

  const PlanConfig& plan_;
  const config::Condition& condition_;
  std::vector<config::Condition> conditions_;  // this one and the further ones
  std::map<std::uint64_t, const TrialRecord*> records_;
  std::vector<std::pair<WorkMeasure, double>> most_work_;
  PlanResult result_;
};

// The runs of some values that have no record yet.
class PlanRuns final : public Study {
 public:
  PlanRuns(const PlanConfig& plan, const PlanSubject& subject, std::vector<config::Value> values,
           std::span<const TrialRecord> records, std::uint64_t begin = 0)
      : subject_(subject), values_(std::move(values)) {
    std::set<std::uint64_t> known;
    for (const TrialRecord& record : records) known.insert(record.trial);
    for (std::uint64_t cell = 0; cell < values_.size(); ++cell)
      for (std::uint64_t repetition = begin; repetition < begin + plan.seeds; ++repetition)
        if (!known.contains(plan_trial_number(values_[cell], repetition)))
          trials_.push_back({.cell = cell, .repetition = repetition, .seed = plan.first_seed + repetition});
  }

  [[nodiscard]] std::uint64_t cell_count() const override { return values_.size(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return trials_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override { return trials_[index]; }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override {
    return subject_.config(values_[cell]);
  }
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& /*trial*/,
                                                           const experiment::ExperimentConfig& /*config*/,
                                                           const experiment::RunResult& result) const override {
    std::vector<std::optional<double>> values = plan_values(subject_.figure(result), result.summary);
    if (subject_.further_figures)
      for (const std::optional<double>& figure : subject_.further_figures(result)) values.push_back(figure);
    return values;
  }

  [[nodiscard]] std::uint64_t number_in_plan(std::uint64_t index) const {
    return plan_trial_number(values_[trials_[index].cell], trials_[index].repetition);
  }

 private:
  const PlanSubject& subject_;
  std::vector<config::Value> values_;
  std::vector<Trial> trials_;
};

// Stores each run under its number in the plan. A run that was made ahead counts only when the search wants it, so the
// journal has the same runs for any number of threads.
class PlanRecorder final : public TrialObserver {
 public:
  PlanRecorder(const PlanConfig& plan, Journal& journal, TrialObserver* observer)
      : seeds_(plan.seeds), journal_(journal), observer_(observer), records_(journal.records()) {
    std::erase_if(records_, [](const TrialRecord& record) { return !record.failure.empty(); });
  }

  [[nodiscard]] std::span<const TrialRecord> records() const { return records_; }
  // The cells from `wanted` on are made ahead.
  void watch(const PlanRuns& runs, std::size_t wanted) {
    runs_ = &runs;
    wanted_ = wanted;
  }

  // Returns whether there were such runs.
  bool keep_runs_made_ahead(const config::Value& value) {
    const std::size_t before = records_.size();
    for (std::uint64_t repetition = 0; repetition < seeds_; ++repetition)
      if (const auto made = ahead_.extract(plan_trial_number(value, repetition))) keep(made.mapped());
    return records_.size() > before;
  }

  void trial_finished(const TrialRecord& record, double /*share*/) override {
    TrialRecord numbered = record;
    numbered.trial = runs_->number_in_plan(record.trial);
    if (runs_->trial(record.trial).cell < wanted_) return keep(numbered);
    ahead_[numbered.trial] = numbered;
  }

 private:
  void keep(const TrialRecord& record) {
    records_.push_back(record);
    journal_.append(records_.back());
    // The number of values is not known in advance, so the share approaches 1 without reaching it.
    constexpr double kUsualValues = 15;
    const double values = static_cast<double>(records_.size()) / static_cast<double>(seeds_);
    if (observer_ != nullptr) observer_->trial_finished(records_.back(), values / std::max(kUsualValues, values + 1));
  }

  std::uint64_t seeds_;
  Journal& journal_;
  TrialObserver* observer_;
  std::vector<TrialRecord> records_;
  const PlanRuns* runs_ = nullptr;
  std::size_t wanted_ = 0;
  std::map<std::uint64_t, TrialRecord> ahead_;
};

}  // namespace

std::span<const std::pair<std::string_view, PlanGoal>> enum_names(PlanGoal /*type*/) {
  static constexpr std::array<std::pair<std::string_view, PlanGoal>, 2> kNames{
      {{"least", PlanGoal::least}, {"most", PlanGoal::most}}};
  return kNames;
}

std::string_view name_of(PlanOutcome outcome) {
  constexpr std::array<std::string_view, 4> kNames{"unfinished", "found", "at_bound", "out_of_reach"};
  return kNames.at(static_cast<std::size_t>(outcome));
}

double PlanAttempt::lost_share() const {
  return runs.empty() ? 0 : std::ranges::max(runs, {}, &PlanRun::lost_share).lost_share;
}

std::string PlanAttempt::failure() const {
  for (const PlanRun& run : runs)
    if (!run.failure.empty()) return run.failure;
  return "";
}

NamedHash identity_of(const PlanConfig& plan) {
  config::ValueBuilder builder;
  PlanConfig::description().write(&plan, builder);
  return {"range, condition and seeds", fmt::format("{:016x}", hash_text(config::to_json(builder.take())))};
}

const config::ObjectDescription& PlanConfig::description() {
  static const auto described =
      config::Description<PlanConfig>("plan", "A search for the least or the most of a field.")
          .field("goal", &PlanConfig::goal, "The preferred end of the range.")
          .field("pointer", &PlanConfig::pointer, "JSON pointer of the field.", {.required = true})
          .field("from", &PlanConfig::from, "The lower end of the range.", {.required = true})
          .field("to", &PlanConfig::to, "The upper end of the range.", {.required = true})
          .field("whole", &PlanConfig::whole, "Whether the field takes only whole numbers.")
          .field("require", &PlanConfig::require, "The condition.", {.required = true})
          .field("also_require", &PlanConfig::also_require, "Further conditions.")
          .field("seeds", &PlanConfig::seeds, "Number of runs with each value.",
                 {.range = config::between(1, kMostPlanSeeds)})
          .field("first_seed", &PlanConfig::first_seed, "The seed of the first of them.");
  return described;
}

std::vector<config::Value> first_values(const PlanConfig& plan) {
  std::vector<config::Value> values;
  for (const config::AxisPoint& point : config::make_axis(axis_of_plan(plan), plan.pointer).points)
    if (const config::Value& value = point.changes.front().value;
        values.empty() || config::number_in_base_unit(values.back()) != config::number_in_base_unit(value))
      values.push_back(value);
  if (plan.goal == PlanGoal::most) std::ranges::reverse(values);
  return values;
}

PlanResult follow_plan(const PlanConfig& plan, const config::Condition& condition,
                       std::span<const TrialRecord> records) {
  return PlanSearch{plan, condition, records}.follow();
}

void check_plan(const PlanConfig& plan, const PlanSubject& subject, config::InputFiles& inputs) {
  (void)check_cells(PlanRuns{plan, subject, first_values(plan), {}}, &inputs);
}

PlanResult run_plan(const PlanConfig& plan, const config::Condition& condition, const PlanSubject& subject,
                    Journal& journal, const StudyOptions& options) {
  PlanRecorder recorder{plan, journal, options.observer};
  StudyOptions recorded = options;
  recorded.observer = &recorder;
  PlanResult result = follow_plan(plan, condition, recorder.records());
  tasks::LoadedData data;
  const std::size_t values_at_once = batch_width(options.threads) / plan.seeds;
  for (bool goes_on = true; goes_on && !result.wanted.empty();
       result = follow_plan(plan, condition, recorder.records())) {
    if (recorder.keep_runs_made_ahead(result.wanted.front())) continue;
    const bool is_check = result.meets && config::number_in_base_unit(result.wanted.front()) == result.meets->number;
    std::vector<config::Value> values = result.wanted;
    if (!is_check && result.meets && result.fails && values_at_once > 1)
      for (config::Value& later : later_middles(plan, result, values_at_once - 1)) values.push_back(std::move(later));
    const PlanRuns runs{plan, subject, std::move(values), recorder.records(), is_check ? plan.seeds : 0};
    recorder.watch(runs, result.wanted.size());
    goes_on = run_search_step(runs, estimate_cells(runs), recorded, data);
  }
  journal.sync();
  return result;
}

}  // namespace stakemine::study
