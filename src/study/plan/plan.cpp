// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/plan.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"

#include "config/value_like.hpp"
#include "study/batch/batch.hpp"
#include "study/judge/plan_check.hpp"
#include "study/old_formats.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/search_runs.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kFirstValues = 9;
constexpr double kPlanTolerance = 0.01;
// Next to 0, two values never differ by less than 1 %.
constexpr int kMostBisections = 64;
// After so many halvings, the search takes geometric means. It then replaces an end of 0 by this number, which as a
// time is one tick of the clock.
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

// The search tries only round values, so its answer needs no rounding. A value must stay between its neighbours.
config::Value rounded_between(const PlanConfig& plan, const config::Value& value, const config::Value& one,
                              const config::Value& other) {
  if (!plan.digits || plan.whole) return value;
  const double exact = config::number_in_base_unit(value), round = with_digits(exact, *plan.digits);
  const auto [low, high] = std::minmax({config::number_in_base_unit(one), config::number_in_base_unit(other)});
  return round != exact && low < round && round < high ? config::value_like(round, value) : value;
}

std::optional<config::Value> middle_of(const PlanConfig& plan, const config::Value& one, const config::Value& other) {
  const std::optional<config::Value> middle = config::halfway(axis_of_plan(plan), one, other);
  return middle ? std::optional{rounded_between(plan, *middle, one, other)} : std::nullopt;
}

RunRequest plan_request(const PlanConfig& plan, const PlanSubject& subject, const config::Value& value, SeedRange seeds,
                        Hardware hardware = Hardware::as_described) {
  const config::Override change{config::pointer_tokens(plan.pointer), value};
  RunRequest request{[=, &subject] { return on_hardware(subject.config(value), hardware, {&change, 1}); }};
  for (std::uint64_t k = seeds.first; k < seeds.end(); ++k)
    request.runs.push_back({search_trial_number(fmt::format("{} {}{}", config::to_json(value), k, mark_of(hardware))),
                            {0, k, plan.first_seed + k}});
  return request;
}

std::vector<RunRequest> first_requests(const PlanConfig& plan, const PlanSubject& subject) {
  std::vector<RunRequest> requests;
  for (const config::Value& value : first_values(plan))
    requests.push_back(plan_request(plan, subject, value, {0, plan.seeds}));
  return requests;
}

StoredValues plan_values(const PlanSubject& subject, const experiment::RunResult& result,
                         const experiment::ExperimentConfig& config) {
  auto values = subject.all_figures ? subject.all_figures(result, config) : std::vector{subject.figure(result)};
  if (subject.further_figures && !subject.all_figures)
    for (const std::optional<double>& figure : subject.further_figures(result)) values.push_back(figure);
  return with_outcome(RecordLayout::Kind::plan, result.summary, std::move(values));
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

// The values that the bisection may try next, for as many whole steps as have at most `most` values.
std::vector<config::Value> next_middles(const PlanConfig& plan, const config::Value& one, const config::Value& other,
                                        std::size_t most) {
  using Ends = std::pair<config::Value, config::Value>;
  std::vector<config::Value> middles;
  std::vector<Ends> step{{one, other}};
  while (!step.empty() && middles.size() + step.size() <= most)
    for (const auto& [meets, fails] : std::exchange(step, {})) {
      const std::optional<config::Value> middle = middle_of(plan, meets, fails);
      if (!middle || ends_bisection(plan, config::number_in_base_unit(meets), config::number_in_base_unit(fails)))
        continue;
      middles.push_back(*middle);
      step.insert(step.end(), {Ends{meets, *middle}, Ends{*middle, fails}});
    }
  return middles;
}

class PlanSearch {
 public:
  // \param width so many runs keep all threads busy.
  PlanSearch(const PlanConfig& plan, const config::Condition& condition, const PlanSubject& subject, SearchRuns& runs,
             std::size_t width)
      : plan_(plan), subject_(subject), runs_(runs), width_(width), goal_(goal_of_plan(plan, condition)) {}

  PlanResult follow() && {
    runs_.prepare(first_requests(plan_, subject_));
    for (const config::Value& value : first_values(plan_)) attempt(value);
    imply_conditions();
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
    if (result_.meets && result_.wanted.empty() && plan_.checks_answer) check(*result_.meets);
    return std::move(result_);
  }

 private:
  void imply_conditions() {
    complete_goal(goal_, plan_, result_.attempts);
    for (const Requirement& one : goal_.requirements) {
      if (one.work) result_.compares_work = true;
      if (one.is_implied && !one.work) result_.implies_stop = true;
    }
    for (PlanAttempt& one : result_.attempts) judge_attempt(goal_, one);
  }

  // Returns the values that the judge may test, the safest first and the answer last. The safest is the next initial
  // value that fails, or else the end of the range. Each further one halves the distance to the answer, or for a time
  // limit to the answer plus its margin.
  [[nodiscard]] std::vector<config::Value> values_to_check(const PlanAttempt& answer, const StoredRules& rules) const {
    constexpr std::size_t kMostValues = 7, kMostWithSteps = 16;
    constexpr double kLargestStep = 3;
    const auto is_beyond = [&](double number, double other) {
      return plan_.goal == PlanGoal::least ? number > other : number < other;
    };
    std::vector<config::Value> values, nearest{answer.value};
    for (const PlanAttempt& one : std::span{result_.attempts}.first(first_values(plan_).size())) {
      if (!is_beyond(one.number, answer.number)) continue;
      values = {one.value};
      if (!one.meets && (!rules.has_rare_faults || rules.has_old_judge)) break;  // One fault may have caused the miss.
    }
    if (!values.empty() && rules.tests_margin) {
      const double limit_s = with_margin(plan_.goal, answer.number);
      if (is_beyond(config::number_in_base_unit(values.front()), limit_s))
        nearest.insert(nearest.begin(), config::value_like(limit_s, answer.value));
    }
    while (!values.empty() && values.size() < kMostValues) {
      const std::vector<config::Value> middle = next_middles(plan_, nearest.front(), values.back(), 1);
      if (middle.empty()) break;
      values.push_back(middle.front());
    }
    values.insert(values.end(), nearest.begin(), nearest.end());
    // In a wide range, the last steps would go much too far.
    for (std::size_t i = values.size() - 1; rules.is_at_boundary && i > 0 && values.size() < kMostWithSteps; --i) {
      const double one = config::number_in_base_unit(values[i - 1]), other = config::number_in_base_unit(values[i]);
      if (one * other <= 0 || std::max(one / other, other / one) <= kLargestStep) continue;
      if (const auto middle = middle_of(plan_, values[i - 1], values[i])) {
        values.insert(values.begin() + static_cast<std::ptrdiff_t>(i), *middle);
        i += 2;
      }
    }
    return values;
  }

  void check(const PlanAttempt& answer) {
    const std::uint64_t number = search_trial_number("check of " + config::to_json(answer.value));
    if (runs_.find(number) == nullptr && subject_.config) {
      TrialRecord record;
      record.trial = number;
      const config::Override change{config::pointer_tokens(plan_.pointer), answer.value};
      const double shards = goal_.layout.view(answer.runs.front(), 0).work.value_or(RunWork{}).assigned;
      record.values = values_to_store(JudgeRules::of(subject_.config(answer.value), {&change, 1}, shards));
      runs_.store(record, {});
    }
    const StoredRules rules = stored_rules(plan_, runs_.find(number));
    const auto measure_on = [this](const config::Value& value, SeedRange seeds, Hardware hardware) {
      return measure(value, seeds, {}, hardware);
    };
    const auto between = [this](const PlanAttempt& nearer, const PlanAttempt& further) {
      return next_middles(plan_, nearer.value, further.value,
                          (misses_of(further).bits & ~misses_of(nearer).bits) != 0 ? 1 : 0);
    };
    const bool may_repeat = plan_.pointer != "/rounds" && stored_longer_length(answer.runs.front().facts);
    const auto repeat = [&](const config::Value& value, SeedRange seeds) {
      return may_repeat ? long_run_of(value, seeds) : nullptr;
    };
    // A plan from before 0.9.0 may have ended without a check, or after the first one.
    if (check_answer(plan_, rules, {measure_on, &goal_, values_to_check(answer, rules), between, repeat}, result_) ||
        !rules.is_at_boundary) {
      result_.wanted.clear();
      result_.early_runs.clear();
    } else {
      result_.outcome = PlanOutcome::unfinished;
    }
  }

  std::shared_ptr<const LongRun> long_run_of(const config::Value& value, SeedRange seeds) {
    const RunRequest request = plan_request(plan_, subject_, value, seeds);
    if (!runs_.prepare({&request, 1})) return std::make_shared<const LongRun>(LongRun{.lacks_runs = true});
    LongRunSubject repeated{config::to_json(value), request.config, request.runs.front().trial, goal_.layout};
    for (const RunRequest::Run& run : request.runs)
      repeated.short_runs.push_back(goal_.layout.view(*runs_.find(run.number)));
    repeated.figures = watched_figures(goal_);
    // Under a deadline, a round stays short however much work it loses.
    const auto conditions = std::span{goal_.layout.metrics()}.first(repeated.figures.size());
    if (std::ranges::any_of(conditions, &experiment::FigureTraits::has_steady_state, &StoredMetric::traits))
      repeated.figures.push_back({"lost_share"});
    return repeat_for_longer(std::move(repeated), runs_);
  }

  // Adds the attempt with this value. Returns false if a run is missing.
  bool attempt(const config::Value& value, std::span<const config::Value> ahead = {}) {
    const std::optional<PlanAttempt> made = measure(value, {0, plan_.seeds}, ahead);
    if (made) result_.attempts.push_back(*made);
    return made.has_value();
  }

  std::optional<PlanAttempt> measure(const config::Value& value, SeedRange seeds,
                                     std::span<const config::Value> ahead = {},
                                     Hardware hardware = Hardware::as_described) {
    std::vector requests{plan_request(plan_, subject_, value, seeds, hardware)};
    for (const config::Value& later : ahead)
      requests.emplace_back(plan_request(plan_, subject_, later, seeds)).is_ahead = true;
    runs_.prepare(requests);
    PlanAttempt made;
    made.value = value;
    made.number = config::number_in_base_unit(value);
    std::vector<EarlyPlanRun> known;
    for (const auto& [number, trial] : requests.front().runs)
      if (const TrialRecord* const record = runs_.find(number))
        known.push_back({made.number, trial.repetition, plan_run_of(*record)});
    if (known.size() < seeds.count) {
      result_.wanted.push_back(value);
      if (hardware != Hardware::as_described) return std::nullopt;
      result_.early_runs.insert(result_.early_runs.end(), known.begin(), known.end());
      return std::nullopt;
    }
    for (const EarlyPlanRun& one : known) made.runs.push_back(one.run);
    judge_attempt(goal_, made);
    return made;
  }

  [[nodiscard]] Misses misses_of(const PlanAttempt& one) const {
    return study::misses_of(goal_, design_of(goal_, one));
  }

  // None of the first values meets the conditions. Some may still do so between two neighbours that fail for different
  // reasons, such as a value that is fast enough but loses too much, and one that loses little but is too slow.
  void search_between_misses() {
    const auto edge = std::ranges::adjacent_find(result_.attempts, [&](const PlanAttempt& a, const PlanAttempt& b) {
      return a.mean && b.mean && (misses_of(a).bits & misses_of(b).bits) == 0;
    });
    if (edge != result_.attempts.end()) {
      PlanAttempt preferred = *edge, other = *std::next(edge);
      for (int step = 0; step < kMostBisections; ++step) {
        const std::vector<config::Value> middle = next_middles(plan_, preferred.value, other.value, 1);
        if (middle.empty()) break;
        if (!attempt(middle.front())) return;
        const PlanAttempt& tried = result_.attempts.back();
        if (tried.meets) {
          bisect(tried, preferred);
          return;
        }
        ((misses_of(tried).bits & misses_of(preferred).bits) != 0 ? preferred : other) = tried;
      }
    }
    if (plan_.digits) search_dip();  // The journal of a plan without digits, as before 0.9.0, lacks these runs.
    if (result_.meets || !result_.wanted.empty()) return;
    result_.outcome = PlanOutcome::out_of_reach;
    result_.fails = *std::ranges::min_element(result_.attempts, {}, std::bind_front(&PlanSearch::remoteness_of, this));
  }

  // Returns the distance of the attempt from the implied conditions, and then from the stated ones.
  [[nodiscard]] std::pair<double, double> remoteness_of(const PlanAttempt& one) const {
    if (!one.mean) return {2, 0};
    const Misses misses = misses_of(one);
    return {std::max(one.misses_stop || misses.has_failed ? 1.0 : 0.0, one.loses_too_much ? one.lost_share() : 0),
            plan_.further_conditions.empty() ? std::abs(*one.mean - goal_.requirements[0].condition.limit)
                                             : misses.distance};
  }

  // A figure that falls and rises again may meet its limit only in a narrow dip. So this halves the gaps on both sides
  // of the closest value, until the curve there is too flat to reach the limit.
  void search_dip() {
    constexpr int kMostSteps = 6;
    const auto remoteness = std::bind_front(&PlanSearch::remoteness_of, this);
    for (int step = 0; step < kMostSteps; ++step) {
      std::vector<PlanAttempt> tried = result_.attempts;
      std::ranges::sort(tried, {}, &PlanAttempt::number);
      if (plan_.goal == PlanGoal::most) std::ranges::reverse(tried);
      const auto closest = std::ranges::min_element(tried, {}, remoteness);
      const std::pair<double, double> gap = remoteness(*closest);
      const auto is_steep = [&](const PlanAttempt& one) { return remoteness(one).second > 2 * gap.second; };
      const auto before = [&](int places) { return std::ranges::prev(closest, places, tried.begin()); };
      const auto after = [&](int places) { return std::ranges::next(closest, places, tried.end()); };
      if (gap.first > 0 || std::none_of(before(2), after(3), is_steep)) return;
      for (auto preferred = before(1); std::next(preferred) != after(2); ++preferred)
        for (const config::Value& middle : next_middles(plan_, preferred->value, std::next(preferred)->value, 1)) {
          if (!attempt(middle)) return;
          if (result_.attempts.back().meets) {
            bisect(result_.attempts.back(), *preferred);
            return;
          }
        }
    }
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
    for (int step = 0; !ends_bisection(plan_, meets.number, fails.number); ++step) {
      const std::optional<config::Value> middle =
          step < kMostBisections ? middle_of(plan_, meets.value, fails.value) : far_middle(meets, fails);
      result_.gave_up = step >= 2 * kMostBisections || (!middle && step >= kMostBisections);
      if (!middle || result_.gave_up) break;
      if (!attempt(*middle, next_middles(plan_, meets.value, fails.value, width_ / plan_.seeds))) break;
      (result_.attempts.back().meets ? meets : fails) = result_.attempts.back();
    }
    if (result_.wanted.empty()) result_.outcome = PlanOutcome::found;
    result_.meets = std::move(meets);
    result_.fails = std::move(fails);
  }

  const PlanConfig& plan_;
  const PlanSubject& subject_;
  SearchRuns& runs_;
  std::size_t width_;
  Goal goal_;
  PlanResult result_;
};

}  // namespace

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

std::vector<config::Value> first_values(const PlanConfig& plan) {
  std::vector<config::Value> values;
  for (const config::AxisPoint& point : config::make_axis(axis_of_plan(plan), plan.pointer).points)
    if (const config::Value& value = point.changes.front().value;
        values.empty() || config::number_in_base_unit(values.back()) != config::number_in_base_unit(value))
      values.push_back(value);
  for (std::size_t i = 1; i + 1 < values.size(); ++i)
    values[i] = rounded_between(plan, values[i], values[i - 1], values[i + 1]);
  if (plan.goal == PlanGoal::most) std::ranges::reverse(values);
  return values;
}

PlanResult follow_plan(const PlanConfig& plan, const config::Condition& condition,
                       std::span<const TrialRecord> records) {
  SearchRuns runs{records};
  return PlanSearch{plan, condition, {}, runs, 0}.follow();
}

void check_plan(const PlanConfig& plan, const PlanSubject& subject, config::InputFiles& inputs) {
  SearchRuns::check(first_requests(plan, subject), inputs);
}

PlanResult run_plan(const PlanConfig& plan, const config::Condition& condition, const PlanSubject& subject,
                    Journal& journal, const StudyOptions& options) {
  const auto measure = [&](const Trial&, const auto& config, const auto& run) {
    return plan_values(subject, run, config);
  };
  std::size_t finished = journal.records().size();
  // The number of values is not known in advance, so the share approaches 1 without reaching it.
  const auto observer = [&](const TrialRecord& record, const Trial&) {
    constexpr double kUsualValues = 15;
    const double values = static_cast<double>(++finished) / static_cast<double>(plan.seeds);
    if (options.observer != nullptr)
      options.observer->trial_finished(record, values / std::max(kUsualValues, values + 1));
  };
  SearchRuns runs{{&journal, options, measure, {}, observer}};
  PlanResult result = PlanSearch{plan, condition, subject, runs, batch_width(options.threads)}.follow();
  journal.sync();
  return result;
}

}  // namespace stakemine::study
