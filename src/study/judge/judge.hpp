// SPDX-License-Identifier: Apache-2.0
/// The best of many candidates looks better than it is, because the search has also selected its luck. The judge
/// therefore tests the answers of `scale`, of plans and of a sweep's goal on seeds that the search has not used.
/// docs/internals/searches.md explains its rules. Studies reach it through confirm().
#pragma once

#include "stakemine/config/condition.hpp"

#include "study/judge/doubts.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/run_share.hpp"
#include "study/judge/time_limits.hpp"

#include <algorithm>

namespace stakemine::study {

/// A candidate gets more new seeds than this only if a rare fault is in question.
inline constexpr std::uint64_t kMaxNewSeeds = 20;
/// The budget for the test of one candidate. It counts work instead of real time, which must not decide a result.
inline constexpr double kMaxAssignments = 3.2e6;

/// Consecutive repetitions. The study's first seed is repetition 0.
struct SeedRange {
  std::uint64_t first = 0;
  std::uint64_t count = 1;

  [[nodiscard]] std::uint64_t end() const { return first + count; }
};

/// Judges only by the mean and its 95 % interval. One seed has no interval, so its value decides.
/// \param margins [seeds] by how much a constraint holds. A margin is negative if the run violates the constraint, and
/// not finite if the run has no result.
[[nodiscard]] Ruling ruling_on(std::span<const double> margins);

/// Says how well the runs of a candidate meet one condition.
struct Constraint {
  bool holds = false;             ///< in the mean
  double slack = 0;               ///< the mean margin; without `margins`, any number that grows with the safety
  std::vector<double> margins{};  ///< as for ruling_on(); empty if only the mean counts
  bool is_inconclusive = false;   ///< a test without margins cannot tell whether it holds for other seeds

  /// Measures how well these runs meet a condition. \param runs at least one.
  [[nodiscard]] static Constraint of(const config::Condition& condition, std::span<const Observation> runs);
  [[nodiscard]] Ruling ruling() const;
  /// Whether the margin differs between the seeds.
  [[nodiscard]] bool varies() const;
  /// Whether it holds in the mean, or somewhere in the 95 % interval.
  [[nodiscard]] bool may_hold() const;
};

/// Stands for a condition whose figure is missing in a run.
inline const Constraint kConstraintWithoutResult{.slack = -std::numeric_limits<double>::infinity()};

/// The results of one candidate under some seeds. All samples of a study have the same number of constraints.
struct Sample {
  std::vector<Constraint> constraints{};
  std::vector<RunFacts> runs{};
  std::uint64_t min_seeds = 0;  ///< lets a study demand more seeds than the judge would
  std::uint64_t misses = 0;     ///< the runs in which a condition does not hold; only for JudgeRules::in_runs

  [[nodiscard]] bool may_hold() const { return std::ranges::all_of(constraints, &Constraint::may_hold); }
};

/// Returns the worst ruling on its constraints.
[[nodiscard]] Ruling ruling_on(const Sample& sample);

/// The properties of a candidate that decide how it is tested.
struct JudgeRules {
  bool is_stochastic = true;     ///< whether results depend on the seed; if not, no confidence interval is needed
  bool has_rare_faults = false;  ///< whether faults or stragglers strike by chance
  bool has_own_rule = false;     ///< whether it runs a rule of the user's, whose random draws may ignore the seed
  bool tests_margin = false;     ///< whether it sets a time limit that is to be tested on slower hardware
  std::uint64_t max_seeds = kMaxNewSeeds;
  bool is_at_boundary = true;  ///< whether a search has pushed it to a limit, so that one more bad run may refute it
  std::optional<double> in_runs{};  ///< the share of the runs in which the conditions must hold; absent: for the means

  /// \param changes turn the base config into the candidate. \param shards assigned in a run.
  [[nodiscard]] static JudgeRules of(const experiment::ExperimentConfig& config,
                                     std::span<const config::Override> changes, double shards,
                                     std::optional<double> in_runs);
};

/// Holds the evidence from the runs so far.
struct SeedEvidence {
  bool has_unobserved_fault = false;  ///< a fault has struck none of the new seeds, and no known miss shows its cost
  bool has_varied = false;            ///< the figure of a condition has differed between seeds
};

/// The number of new seeds that a confirmation needs; searches.md has the same table. It exceeds the budget only for an
/// unobserved fault.
[[nodiscard]] std::uint64_t fewest_new_seeds(const JudgeRules& rules, SeedEvidence evidence);

/// Gives the judge one candidate at a time: first the answer of a study, and then ever safer ones.
class CandidateSource {
 public:
  virtual ~CandidateSource() = default;

  [[nodiscard]] virtual JudgeRules rules() = 0;
  /// Runs the present candidate. Absent if a run is missing.
  [[nodiscard]] virtual std::optional<Sample> measure(SeedRange seeds, Hardware hardware) = 0;
  /// Receives the ruling on the present candidate. A later call with more seeds may revise it.
  virtual void record(Ruling ruling) = 0;
  /// Replaces the candidate by a safer one. Returns false, and keeps it, if there is none.
  virtual bool fall_back() = 0;
  /// The same for a bolder candidate, which lies between the best confirmed one and one that has failed.
  virtual bool refine() { return false; }
};

/// A *miss* is a run that violates a constraint, although another seed of the same candidate meets it. The judge
/// remembers the worst miss of each constraint, because it shows how much one unlucky run can cost.
class Judge {
 public:
  /// Notes which figures vary by seed.
  void learn_spread(const Sample& sample);
  /// Does the same, and notes the worst miss of each constraint. The sample must be about as safe as the candidates.
  void learn_misses(const Sample& sample);
  /// As learn_misses(), but the misses of this sample replace the known ones.
  void prefer_misses(const Sample& sample);

  /// Tests the candidate on `seeds`, and doubles them while the result is inconclusive. If the candidate fails, a safer
  /// one gets the next seeds. \return false if a run is missing.
  [[nodiscard]] bool decide(CandidateSource& source, SeedRange seeds);

 private:
  /// Holds what is known about the margins of one constraint.
  struct Spread {
    bool varies = false;
    std::optional<double> worst_miss;  ///< a negative margin
  };

  /// These two are decide() for conditions on the means, and on a share of the runs.
  [[nodiscard]] bool decide_by_means(CandidateSource& source, SeedRange seeds);
  [[nodiscard]] bool decide_by_share(CandidateSource& source, SeedRange seeds);
  /// As test(), for a share of the runs. \param seeds gets the number that the test has used.
  [[nodiscard]] Ruling test_share(CandidateSource& source, SeedRange& seeds);
  /// Runs the present candidate under these seeds, and rules on it. Returns `untested` if a run is missing.
  [[nodiscard]] Ruling test(CandidateSource& source, SeedRange seeds);
  /// Decides whether the latest sample, whose means hold, has enough seeds to confirm the candidate.
  [[nodiscard]] Ruling ruling_on_evidence() const;
  /// Decides whether a constraint leaves room for a rare bad run that its seeds have not shown.
  [[nodiscard]] Ruling ruling_with_bad_run(const Constraint& constraint, const Spread& spread) const;
  /// Whether this ruling on the latest sample is inconclusive, and further seeds may change it.
  [[nodiscard]] bool may_gain_from_more_seeds(Ruling ruling) const;
  /// Whether further seeds would be wasted on an inconclusive constraint.
  [[nodiscard]] bool is_hopeless(const Constraint& constraint) const;

  JudgeRules rules_;
  Sample sample_;                   // of the latest test
  std::vector<Spread> spreads_;     // [constraints]
  bool has_miss_by_fault_ = false;  // whether every random fault had struck a miss, which thus shows their cost
};

}  // namespace stakemine::study
