// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/plan.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/core/assert.hpp"

#include "config/value_like.hpp"
#include "input/json/json.hpp"
#include "study/batch/batch.hpp"
#include "study/judge/plan_check.hpp"
#include "study/old_formats.hpp"
#include "study/plan/plan_attempts.hpp"
#include "study/runs/search_runs.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// A bisection is limited to so many halvings, because next to 0 two values never differ by less than 1 %.
constexpr int kMaxBisections = 64;
// A geometric mean replaces an end of 0 by this number. As a time, it is one tick of the clock.
constexpr double kSmallestPlanNumber = 1e-9;

// Only the rules of a plan from before 0.9.0 lack `is_at_boundary`.
bool is_plan_before_0_9(const StoredRules& rules) {
  return !rules.is_at_boundary;
}

class PlanSearch {
 public:
  // \param width the number of runs that keep all threads busy.
  PlanSearch(const PlanConfig& plan, const config::Condition& condition, const PlanSubject& subject, SearchRuns& runs,
             std::size_t width)
      : plan_(plan), subject_(subject), runs_(runs), width_(width), goal_(goal_of_plan(plan, condition)) {}

  // Carries out the search, as far as its runs are known or can be made.
  PlanResult follow() && {
    runs_.prepare(first_requests(plan_, subject_));
    for (const config::Value& value : first_values(plan_)) attempt(value);
    imply_conditions();
    if (lacks_runs()) return std::move(result_);

    const std::vector<PlanAttempt>& first_attempts = result_.attempts;
    result_.monotonic = !rises_and_falls(first_attempts);
    const auto first_success = std::ranges::find(first_attempts, true, &PlanAttempt::meets);
    if (first_success == first_attempts.end()) {
      search_between_misses();
    } else if (first_success == first_attempts.begin()) {
      result_.outcome = PlanOutcome::at_bound;
      result_.meets = *first_success;
    } else {
      bisect(*first_success, *std::prev(first_success));
    }

    const bool has_answer = result_.meets && !lacks_runs();
    if (has_answer && plan_.checks_answer) check(*result_.meets);
    return std::move(result_);
  }

 private:
  [[nodiscard]] bool lacks_runs() const { return !result_.wanted.empty(); }
  // Whether the search has found a value that meets the conditions, or cannot go on because a run is missing.
  [[nodiscard]] bool has_ended() const { return result_.meets || lacks_runs(); }

  // Adds the conditions that the user need not write: a run does enough useful work, and reaches its "stop_when". It
  // then judges the first attempts again with them.
  void imply_conditions() {
    complete_goal(goal_, plan_, result_.attempts);
    for (const Requirement& requirement : goal_.requirements) {
      if (requirement.work) {
        result_.compares_work = true;
      } else if (requirement.is_implied) {
        result_.implies_stop = true;
      }
    }
    for (PlanAttempt& tried : result_.attempts) judge_attempt(goal_, tried);
  }

  // Whether `number` is further from the preferred end of the range than `other`.
  [[nodiscard]] bool is_beyond(double number, double other) const {
    return plan_.goal == PlanGoal::least ? number > other : number < other;
  }

  // Returns the safest value that the judge may test: the nearest of first_values() that lies beyond the answer and
  // fails, or else the end of the range. Null if none lies beyond the answer.
  [[nodiscard]] const PlanAttempt* safest_attempt(const PlanAttempt& answer, const StoredRules& rules) const {
    // Go on past failing values if faults are rare, because a single fault may have caused the failure. The judge from
    // before 0.10.0 never did.
    const bool stops_at_miss = !rules.has_rare_faults || rules.has_old_judge;
    const auto first_attempts = std::span{result_.attempts}.first(first_values(plan_).size());
    const PlanAttempt* safest = nullptr;
    for (const PlanAttempt& tried : first_attempts) {
      if (!is_beyond(tried.number, answer.number)) continue;
      safest = &tried;
      if (!tried.meets && stops_at_miss) break;
    }
    return safest;
  }

  // Returns the values that the judge may test, the safest first and the answer last.
  [[nodiscard]] std::vector<config::Value> values_to_check(const PlanAttempt& answer, const StoredRules& rules) const {
    constexpr std::size_t kMaxValues = 7;
    const PlanAttempt* const safest = safest_attempt(answer, rules);
    if (safest == nullptr) return {answer.value};

    // The list ends with the answer. If that is a time limit, the same limit with a margin for slower hardware comes
    // just before it, provided that the safest value is safer still.
    std::vector<config::Value> tail{answer.value};
    if (rules.tests_margin) {
      const double limit_s = with_margin(plan_.goal, answer.number);
      if (is_beyond(safest->number, limit_s)) tail.insert(tail.begin(), config::value_like(limit_s, answer.value));
    }

    // Begin with the safest value, and halve the distance to the tail again and again.
    std::vector<config::Value> values{safest->value};
    while (values.size() < kMaxValues) {
      const std::vector<config::Value> middle = next_middles(plan_, tail.front(), values.back(), /*max_count=*/1);
      if (middle.empty()) break;
      values.push_back(middle.front());
    }
    values.insert(values.end(), tail.begin(), tail.end());
    // Add no steps to an old plan, because its journal has no runs for them.
    if (!is_plan_before_0_9(rules)) split_large_plan_steps(plan_, values);
    return values;
  }

  // Returns the rules by which the judge tests the answer. A search that has the config stores them in the journal, so
  // that they can be read later without it.
  StoredRules rules_for(const PlanAttempt& answer) {
    const std::uint64_t number = search_trial_number("check of " + config::to_json(answer.value));
    const bool is_stored = runs_.find(number) != nullptr;
    if (!is_stored && subject_.config) {
      const config::Override change{config::pointer_tokens(plan_.pointer), answer.value};
      const RunView first_run = goal_.layout.view(answer.runs.front(), /*seed=*/0);
      const double assigned_shards = first_run.work ? first_run.work->assigned : 0;
      const JudgeRules rules = JudgeRules::of(subject_.config(answer.value), {&change, 1}, assigned_shards);
      TrialRecord record;
      record.trial = number;
      record.values = values_to_store(rules);
      runs_.store(record, Trial{});
    }
    return stored_rules(plan_, runs_.find(number));
  }

  // Lets the judge test the answer on new seeds. The result becomes unfinished if a run of that test is missing.
  void check(const PlanAttempt& answer) {
    const StoredRules rules = rules_for(answer);
    const auto measure_on = [this](const config::Value& value, SeedRange seeds, Hardware hardware) {
      return measure(value, seeds, /*ahead=*/{}, hardware);
    };
    // Offers the middle of two values, if the further one misses a condition that the nearer one meets.
    const auto between = [this](const PlanAttempt& nearer, const PlanAttempt& further) -> std::vector<config::Value> {
      const std::uint64_t missed_only_by_further = misses_of(further).bits & ~misses_of(nearer).bits;
      if (missed_only_by_further == 0) return {};
      return next_middles(plan_, nearer.value, further.value, /*max_count=*/1);
    };
    // Skip the longer runs if the plan itself varies the rounds, or if the answer's run has stored no length for them.
    const bool may_repeat = plan_.pointer != "/rounds" && stored_longer_length(answer.runs.front().figures).has_value();
    const auto repeat = [&](const config::Value& value, SeedRange seeds) {
      return may_repeat ? long_run_of(value, seeds) : nullptr;
    };
    CheckTools tools{.measure = measure_on,
                     .goal = &goal_,
                     .values = values_to_check(answer, rules),
                     .between = between,
                     .repeat = repeat};
    const bool has_all_runs = check_answer(plan_, rules, std::move(tools), result_);

    // The plan is finished if it has all runs. An old plan is finished anyway, because it may have ended without a
    // check, or after the first one. A finished plan waits for no runs, so drop those that measure() has noted.
    if (has_all_runs || is_plan_before_0_9(rules)) {
      result_.wanted.clear();
      result_.early_runs.clear();
    } else {
      result_.outcome = PlanOutcome::unfinished;
    }
  }

  // Repeats a value with more rounds, and compares that with its runs under these seeds. May return null.
  std::shared_ptr<const LongRun> long_run_of(const config::Value& value, SeedRange seeds) {
    const RunRequest request = plan_request(plan_, subject_, value, seeds);
    const bool has_short_runs = runs_.prepare({&request, 1});
    if (!has_short_runs) return std::make_shared<const LongRun>(LongRun{.lacks_runs = true});

    LongRunSubject repeated{.name = config::to_json(value),
                            .config = request.config,
                            .first_trial = request.runs.front().trial,
                            .layout = goal_.layout};
    for (const RunRequest::Run& run : request.runs) {
      const TrialRecord* const record = runs_.find(run.number);
      STAKEMINE_ASSERT(record != nullptr, "prepare() has found a record for each run");
      repeated.short_runs.push_back(goal_.layout.view(*record));
    }
    repeated.figures = watched_figures(goal_);
    // The figures of the conditions can hide a growing loss, because a deadline keeps a round short however much work
    // it loses. So watch the lost share too, if any of them has a steady state and thus needs longer runs.
    const std::size_t condition_count = repeated.figures.size();  // Their figures are the first metrics.
    const auto conditions = std::span{goal_.layout.metrics()}.first(condition_count);
    const auto has_steady_state = [](const StoredMetric& metric) { return metric.traits.has_steady_state(); };
    if (std::ranges::any_of(conditions, has_steady_state)) repeated.figures.push_back({"lost_share"});
    return repeat_for_longer(std::move(repeated), runs_);
  }

  // Adds the attempt with this value. Returns false if a run is missing. \param ahead as for measure().
  bool attempt(const config::Value& value, std::span<const config::Value> ahead = {}) {
    const std::optional<PlanAttempt> made = measure(value, {.first = 0, .count = plan_.seeds}, ahead);
    if (made) result_.attempts.push_back(*made);
    return made.has_value();
  }

  // Runs a value under these seeds and judges it. If a run is missing, it notes the value as wanted and returns
  // nothing. \param ahead values that the search may need next; their runs fill the free threads.
  std::optional<PlanAttempt> measure(const config::Value& value, SeedRange seeds,
                                     std::span<const config::Value> ahead = {},
                                     Hardware hardware = Hardware::as_described) {
    std::vector requests{plan_request(plan_, subject_, value, seeds, hardware)};
    for (const config::Value& later : ahead) {
      requests.push_back(plan_request(plan_, subject_, later, seeds));
      requests.back().is_ahead = true;
    }
    runs_.prepare(requests);

    PlanAttempt made;
    made.value = value;
    made.number = config::number_in_base_unit(value);
    std::vector<EarlyPlanRun> known_runs;
    for (const auto& [number, trial] : requests.front().runs) {
      const TrialRecord* const record = runs_.find(number);
      if (record != nullptr) known_runs.push_back({made.number, trial.repetition, *record});
    }
    if (known_runs.size() < seeds.count) {
      result_.wanted.push_back(value);
      // Keep the runs that the value already has, for the report of the unfinished plan.
      if (hardware == Hardware::as_described)
        result_.early_runs.insert(result_.early_runs.end(), known_runs.begin(), known_runs.end());
      return std::nullopt;
    }

    for (const EarlyPlanRun& known : known_runs) made.runs.push_back(known.run);
    judge_attempt(goal_, made);
    return made;
  }

  // Returns the conditions that the attempt misses, as bits, and its distance from them.
  [[nodiscard]] Misses misses_of(const PlanAttempt& tried) const {
    return study::misses_of(goal_, design_of(goal_, tried));
  }

  // Whether some condition is missed by both attempts.
  [[nodiscard]] bool share_a_miss(const PlanAttempt& first, const PlanAttempt& second) const {
    return (misses_of(first).bits & misses_of(second).bits) != 0;
  }

  // Looks between the first values, none of which meets the conditions. If that finds nothing either, the goal is out
  // of reach, and the closest attempt is reported.
  void search_between_misses() {
    search_between_different_misses();
    if (has_ended()) return;
    // Only plans since 0.9.0 have `digits`. The journal of an older one has no runs for search_dip().
    if (plan_.digits) search_dip();
    if (has_ended()) return;
    result_.outcome = PlanOutcome::out_of_reach;
    const auto remoteness = [this](const PlanAttempt& tried) { return remoteness_of(tried); };
    result_.fails = *std::ranges::min_element(result_.attempts, {}, remoteness);
  }

  // Bisects between the first two neighbours that fail for different reasons, such as a value that is fast enough but
  // loses too much, and one that loses little but is too slow. A value between them may meet all conditions.
  void search_between_different_misses() {
    const auto fail_differently = [this](const PlanAttempt& first, const PlanAttempt& second) {
      return first.mean && second.mean && !share_a_miss(first, second);
    };
    const auto neighbours = std::ranges::adjacent_find(result_.attempts, fail_differently);
    if (neighbours == result_.attempts.end()) return;
    PlanAttempt preferred = *neighbours;  // the one that is nearer to the preferred end of the range
    PlanAttempt other = *std::next(neighbours);
    for (int step = 0; step < kMaxBisections; ++step) {
      const bool has_middle = try_middle(preferred, other);
      if (!has_middle || has_ended()) return;
      // The middle fails too. It replaces the end that fails in the same way.
      const PlanAttempt& middle = result_.attempts.back();
      if (share_a_miss(middle, preferred)) {
        preferred = middle;
      } else {
        other = middle;
      }
    }
  }

  // Tries the value between two that fail. If it meets the conditions, this bisects from there towards `preferred`,
  // which ends the search. Returns false if no value is left between the two.
  bool try_middle(const PlanAttempt& preferred, const PlanAttempt& other) {
    const std::vector<config::Value> middle = next_middles(plan_, preferred.value, other.value, /*max_count=*/1);
    if (middle.empty()) return false;
    const bool has_runs = attempt(middle.front());
    if (has_runs && result_.attempts.back().meets) bisect(result_.attempts.back(), preferred);
    return true;
  }

  // Returns how far the attempt is from success, as a key for sorting. The first number is its distance from the
  // implied conditions (no failure, enough useful work), and the second that from those that the user has written.
  [[nodiscard]] std::pair<double, double> remoteness_of(const PlanAttempt& tried) const {
    constexpr double kDistanceWithoutMean = 2;  // Any attempt with a mean has at most 1.
    if (!tried.mean) return {kDistanceWithoutMean, 0};
    const Misses misses = misses_of(tried);
    const double by_failure = tried.misses_stop || misses.has_failed ? 1 : 0;
    const double by_lost_work = tried.loses_too_much ? tried.lost_share : 0;
    const double from_implied = std::max(by_failure, by_lost_work);
    if (!plan_.further_conditions.empty()) return {from_implied, misses.distance};
    // With a single condition, take the distance in the unit of its figure.
    const double limit = goal_.requirements[0].condition.limit;
    return {from_implied, std::abs(*tried.mean - limit)};
  }

  // Looks for a narrow dip in which a figure that falls and rises again meets its limit. It halves the gaps on both
  // sides of the attempt that is closest to the limit, until the curve there is too flat to reach it.
  void search_dip() {
    constexpr int kMaxSteps = 6;
    for (int step = 0; step < kMaxSteps; ++step) {
      // Order the attempts from the preferred end of the range.
      std::vector<PlanAttempt> ordered = result_.attempts;
      std::ranges::sort(ordered, {}, &PlanAttempt::number);
      if (plan_.goal == PlanGoal::most) std::ranges::reverse(ordered);

      const auto remoteness = [this](const PlanAttempt& tried) { return remoteness_of(tried); };
      const auto found = std::ranges::min_element(ordered, {}, remoteness);
      const auto closest = static_cast<std::size_t>(found - ordered.begin());
      if (!may_dip_to_limit(ordered, closest)) return;

      const std::span<const PlanAttempt> nearby = attempts_around(ordered, closest, /*radius=*/1);
      for (std::size_t i = 0; i + 1 < nearby.size(); ++i) {
        try_middle(nearby[i], nearby[i + 1]);
        if (has_ended()) return;
      }
    }
  }

  // Whether the figure may reach its limit next to the closest attempt. That attempt must meet the implied conditions.
  // The curve must also be steep: some attempt nearby is over twice as far from the written conditions.
  [[nodiscard]] bool may_dip_to_limit(std::span<const PlanAttempt> ordered, std::size_t closest) const {
    const auto [distance_from_implied, distance_from_written] = remoteness_of(ordered[closest]);
    if (distance_from_implied > 0) return false;
    const double steep_distance = 2 * distance_from_written;
    const auto is_far = [&](const PlanAttempt& tried) { return remoteness_of(tried).second > steep_distance; };
    return std::ranges::any_of(attempts_around(ordered, closest, /*radius=*/2), is_far);
  }

  // The attempt at `centre`, and up to `radius` others on each side of it.
  [[nodiscard]] static std::span<const PlanAttempt> attempts_around(std::span<const PlanAttempt> ordered,
                                                                    std::size_t centre, std::size_t radius) {
    const std::size_t begin = centre - std::min(centre, radius);
    const std::size_t end = std::min(centre + radius + 1, ordered.size());
    return ordered.subspan(begin, end - begin);
  }

  // The geometric mean of two values; absent if one is negative, or if both are next to 0.
  [[nodiscard]] std::optional<config::Value> geometric_middle(const PlanAttempt& left, const PlanAttempt& right) const {
    const auto [low, high] = std::minmax(left.number, right.number);
    const bool are_next_to_zero = high <= (1 + kPlanTolerance) * kSmallestPlanNumber;
    if (low < 0 || are_next_to_zero) return std::nullopt;
    config::AxisConfig axis = axis_of_plan(plan_);
    config::RangeConfig& range = axis.range.value();
    range.from = config::value_like(std::max(low, kSmallestPlanNumber), plan_.to);
    range.to = config::value_like(high, plan_.to);
    range.spacing = config::Spacing::logarithmic;
    return config::halfway(axis, range.from, range.to);
  }

  // Narrows the interval between a value that meets the conditions and one that fails, and puts its ends into the
  // result. It takes up to kMaxBisections middles, then as many geometric means, and then gives up.
  void bisect(PlanAttempt meets, PlanAttempt fails) {
    for (int step = 0; !ends_bisection(plan_, meets.number, fails.number); ++step) {
      const bool is_geometric = step >= kMaxBisections;
      const std::optional<config::Value> middle =
          is_geometric ? geometric_middle(meets, fails) : middle_of(plan_, meets.value, fails.value);
      result_.gave_up = step >= 2 * kMaxBisections || (is_geometric && !middle);
      if (!middle || result_.gave_up) break;

      // Fill the free threads with the values that the next steps may need.
      const std::vector<config::Value> ahead = next_middles(plan_, meets.value, fails.value, width_ / plan_.seeds);
      const bool has_runs = attempt(*middle, ahead);
      if (!has_runs) break;
      const PlanAttempt& tried = result_.attempts.back();
      if (tried.meets) {
        meets = tried;
      } else {
        fails = tried;
      }
    }
    if (!lacks_runs()) result_.outcome = PlanOutcome::found;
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

PlanResult follow_plan(const PlanConfig& plan, const config::Condition& condition,
                       std::span<const TrialRecord> records) {
  // Only look up records, so that neither a subject nor threads are needed.
  SearchRuns runs{records};
  return PlanSearch{plan, condition, PlanSubject{}, runs, /*width=*/0}.follow();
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
  // Reports the progress. The number of values is not known in advance, so the share approaches 1 without reaching it.
  const auto observer = [&](const TrialRecord& record, const Trial&) {
    constexpr double kUsualValues = 15;
    ++finished;
    if (options.observer == nullptr) return;
    const double finished_values = static_cast<double>(finished) / static_cast<double>(plan.seeds);
    const double expected_values = std::max(kUsualValues, finished_values + 1);
    options.observer->trial_finished(record, finished_values / expected_values);
  };
  SearchRuns runs{{.journal = &journal, .options = options, .measure = measure, .observer = observer}};
  PlanResult result = PlanSearch{plan, condition, subject, runs, batch_width(options.threads)}.follow();
  journal.sync();
  return result;
}

}  // namespace stakemine::study
