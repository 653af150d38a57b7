// SPDX-License-Identifier: Apache-2.0
/// The search of `stakemine plan`: the least or the most of one field with which a figure meets a condition.
///
/// It tries nine values from one end of a range to the other, with equal ratios (with equal differences if the range
/// begins at 0). Counted from the preferred end, it then bisects between the first value that meets the condition and
/// the one before it. It ends at neighbouring whole numbers, or at values that differ by at most 1 %. Where
/// 64 halvings do not get there, it goes on with geometric means, down to 1e-9 of the base unit. If none of the nine
/// values meets the condition, a plan with `digits` also tries values on both sides of the closest one.
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/study/study.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::study {

struct LongRun;

inline constexpr std::uint64_t kMostPlanSeeds = 10'000;

enum class PlanGoal : std::uint8_t { least, most };
[[nodiscard]] std::span<const std::pair<std::string_view, PlanGoal>> enum_names(PlanGoal);

/// Defines the search. The folder of a plan has it as plan.json.
struct PlanConfig {
  PlanGoal goal = PlanGoal::least;
  std::string pointer;     ///< of the field
  config::Value from, to;  ///< from < to: two numbers, or two quantities of one dimension
  bool whole = false;      ///< whether the field takes only whole numbers
  std::string require;     ///< the condition, as the user wrote it
  std::uint64_t seeds = 5;
  std::uint64_t first_seed = 0;
  std::optional<std::vector<std::string>> also_require{};  ///< further conditions, as the user wrote them
  std::vector<config::Condition> further_conditions{};     ///< the same, parsed; not a field of the document
  /// Values between the ends are rounded to so many digits, unless the field takes only whole numbers. Absent: six.
  std::optional<std::uint64_t> digits{};
  bool checks_answer = true;     ///< false: the search ends without new seeds; not a field of the document
  bool has_old_journal = false;  ///< it is followed by the rules from before 0.12.0; not a field of the document

  static const config::ObjectDescription& description();
};

/// Covers everything that the numbers of the runs depend on, except the network.
[[nodiscard]] NamedHash identity_of(const PlanConfig& plan);

/// One value of the field, under all seeds.
struct PlanAttempt {
  config::Value value;            ///< as in `--set`
  double number = 0;              ///< the same in base units
  std::vector<TrialRecord> runs;  ///< [seeds]
  std::optional<double> mean;     ///< absent if a figure is absent
  bool meets = false;
  /// Whether a condition is on a time, bytes or a cost, and the useful share of the work is over a tenth less than with
  /// the best of the first values. The attempt then does not meet it.
  bool loses_too_much = false;
  std::vector<std::optional<double>> further_means{};  ///< [further conditions]
  bool misses_stop = false;  ///< a run does not reach `stop_when`, and no condition allows that
  double lost_share = 0;     ///< the largest of its runs
  bool may_meet = false;     ///< whether the conditions hold somewhere in their 95 % intervals

  /// That of the first run that failed; empty if none did.
  [[nodiscard]] std::string failure() const;
};

/// A run of a value that still lacks others.
struct EarlyPlanRun {
  double number = 0;  ///< the value in base units
  std::uint64_t repetition = 0;
  TrialRecord run;
};

enum class PlanOutcome : std::uint8_t {
  unfinished,
  found,
  at_bound,      ///< the preferred end meets the condition
  out_of_reach,  ///< no value that was tried does
};
[[nodiscard]] std::string_view name_of(PlanOutcome outcome);

/// What the test of a candidate on new seeds has shown. From `by_chance` on, its means meet all conditions.
enum class Ruling : std::uint8_t {
  untested,
  refuted,     ///< a mean misses a condition
  no_margin,   ///< a time limit is too tight for slower hardware
  by_chance,   ///< a 95 % interval reaches beyond a limit
  transient,   ///< it holds for the configured rounds, but not in longer runs
  rare_fault,  ///< the seeds are too few to rule out a rare fault
  same_draws,  ///< all seeds agree, so a rule of the user may ignore the seed
  confirmed,
};

struct PlanResult {
  PlanOutcome outcome = PlanOutcome::unfinished;
  std::vector<PlanAttempt> attempts;  ///< those that have all their runs, in the order of the search
  /// The best value that meets the condition, and its neighbour that does not. If no value meets it, `fails` is the
  /// closest attempt.
  std::optional<PlanAttempt> meets, fails;
  bool monotonic = true;                   ///< false if the means of the nine values both rise and fall by over 1 %
  std::vector<config::Value> wanted;       ///< the values that the search needs next; empty if it has ended
  std::vector<EarlyPlanRun> early_runs{};  ///< the runs that these values have already
  bool gave_up = false;        ///< whether the search ended although `meets` and `fails` differ by more than 1 %
  bool compares_work = false;  ///< whether the conditions imply one on useful work
  std::optional<PlanAttempt> check{};  ///< the value of `meets` under the next seeds, which the search has not used
  bool implies_stop = false;           ///< whether the runs must reach their `stop_when`, though no condition says so
  /// Whether `meets` holds under new seeds, with its 95 % interval and with an allowance for rare losses. A config
  /// without random draws needs no new seeds. A time limit must also hold on slower hardware. Longer runs must not
  /// break a condition.
  bool is_confirmed = false;
  /// Otherwise the nearest value that passed the same test, with the runs of that test; absent if none was found.
  std::optional<PlanAttempt> safer{};
  /// If the field is a time limit: the value of `meets` with links and computers that are 15 % slower.
  std::optional<PlanAttempt> slower{};
  /// If no value passed the test: one whose mean held there. It may be the value of `meets`.
  std::optional<PlanAttempt> unconfirmed{};
  bool lacks_seeds = false;  ///< whether all seeds of `unconfirmed` agree, but are too few to rule out a rare loss
  /// The value to use instead of `meets`: that of `safer` or `unconfirmed`, on the hardware of the config.
  std::optional<PlanAttempt> advised{};
  Ruling ruling = Ruling::untested, advised_ruling = Ruling::untested;  ///< on `meets`, and on `advised`
  std::shared_ptr<const LongRun> long_run{};  ///< for the report: the value to use in longer runs; may be null
};

/// The nine values, from the preferred end on. They are fewer if whole numbers repeat.
[[nodiscard]] std::vector<config::Value> first_values(const PlanConfig& plan);

/// Follows the search as far as the records reach.
[[nodiscard]] PlanResult follow_plan(const PlanConfig& plan, const config::Condition& condition,
                                     std::span<const TrialRecord> records);

/// How a plan gets its networks and figures. Both functions are called from several threads at once.
struct PlanSubject {
  /// The config with this value. \throws UserError if it is invalid.
  std::function<experiment::ExperimentConfig(const config::Value&)> config;
  std::function<std::optional<double>(const experiment::RunResult&)> figure;
  /// Those of the further conditions; may be empty if there are none.
  std::function<std::vector<std::optional<double>>(const experiment::RunResult&)> further_figures{};
  /// Replaces both, for figures that need the run's config: it returns the first one, and then the further ones.
  std::function<std::vector<std::optional<double>>(const experiment::RunResult&, const experiment::ExperimentConfig&)>
      all_figures{};
};

/// Checks the first values. \param inputs receives the files that their configs name. \throws UserError
void check_plan(const PlanConfig& plan, const PlanSubject& subject, config::InputFiles& inputs);

/// Runs what the search needs and the journal lacks. Runs that have failed before are tried again. The result is
/// unfinished only if `options.stop` is requested.
[[nodiscard]] PlanResult run_plan(const PlanConfig& plan, const config::Condition& condition,
                                  const PlanSubject& subject, Journal& journal, const StudyOptions& options);

}  // namespace stakemine::study
