// SPDX-License-Identifier: Apache-2.0
/// The best of many candidates looks better than it is. This judge decides for `scale`, both kinds of plan and a
/// sweep's goal whether a candidate holds. docs/internals/searches.md explains its rules.
#pragma once

#include "stakemine/study/plan.hpp"

#include "study/judge/figure_estimate.hpp"
#include "study/judge/time_limits.hpp"

#include <algorithm>

namespace stakemine::study {

inline constexpr std::uint64_t kMostNewSeeds = 20;

/// Consecutive repetitions. The study's first seed is repetition 0.
struct SeedRange {
  std::uint64_t first = 0, count = 1;

  [[nodiscard]] std::uint64_t end() const { return first + count; }
};

/// Judges the mean and its 95 % interval alone. A single seed decides alone.
/// \param margins [seeds] by how much a claim holds; negative where it fails, and not finite for a run without a
/// result.
[[nodiscard]] Ruling ruling_on(std::span<const double> margins);

/// One condition under some seeds.
struct Claim {
  bool holds = false;             ///< in the mean
  double room = 0;                ///< the mean margin; only its order matters if there are no `margins`
  std::vector<double> margins{};  ///< as for ruling_on(); empty if only the mean counts

  /// \param runs at least one.
  [[nodiscard]] static Claim of(const config::Condition& condition, std::span<const Observation> runs);
  [[nodiscard]] Ruling ruling() const;
  [[nodiscard]] bool varies() const;
  /// Whether it holds in the mean, or somewhere in the 95 % interval.
  [[nodiscard]] bool may_hold() const;
};
/// Stands for a condition whose figure a run lacks.
inline const Claim kClaimWithoutResult{.room = -std::numeric_limits<double>::infinity()};

/// A candidate under some seeds. All samples of a study have the same number of claims.
struct Sample {
  std::vector<Claim> claims{};
  std::vector<RunFacts> runs{};
  std::uint64_t fewest_seeds = 0;  ///< if the study has a doubt of its own

  [[nodiscard]] bool may_hold() const { return std::ranges::all_of(claims, &Claim::may_hold); }
};
/// The worst ruling on its claims.
[[nodiscard]] Ruling ruling_on(const Sample& sample);

struct JudgeRules {
  bool has_draws = true;  ///< if not, the means decide
  bool has_rare_faults = false, has_own_rule = false;
  bool tests_margin = false;  ///< whether the candidate sets a time limit, and its network can be slowed down
  std::uint64_t most_seeds = kMostNewSeeds;
  bool is_at_boundary = true;  ///< whether a search has pushed it to a limit, so that one more bad run may refute it
  bool is_current = true;      ///< false for a journal from before 0.10.0 (old_formats.hpp)

  /// \param changes those that make the candidate. \param shards assigned in a run.
  [[nodiscard]] static JudgeRules of(const experiment::ExperimentConfig& config,
                                     std::span<const config::Override> changes, double shards);
};

/// A study's present candidate.
class Candidacy {
 public:
  virtual ~Candidacy() = default;
  [[nodiscard]] virtual JudgeRules rules() = 0;
  /// Absent if a run is missing.
  [[nodiscard]] virtual std::optional<Sample> measure(SeedRange seeds, Hardware hardware) = 0;
  /// Gets the ruling on the latest samples. More seeds may revise it.
  virtual void record(Ruling ruling) = 0;
  /// Replaces the candidate by a safer one. Returns false, and keeps it, if there is none.
  virtual bool retreat() = 0;
};

/// The candidate to use: the last one whose means held, because each is safer than the one before. May be null.
template <class Tested>
[[nodiscard]] const Tested* best_tested(const std::vector<Tested>& candidates) {
  const Tested* best = nullptr;
  for (const Tested& one : candidates)
    if (one.ruling >= Ruling::by_chance) best = &one;
  return best;
}

class Judge {
 public:
  /// Notes which figures vary by seed.
  void learn_spread(const Sample& sample);
  /// Also notes the misses that chance has caused. The sample must be about as safe as the candidates.
  void learn_misses(const Sample& sample);
  /// As learn_misses(), but its misses replace the known ones.
  void prefer_misses(const Sample& sample);

  /// Tests the candidate on `seeds`, and doubles them while it is in doubt. If it fails, a safer one gets the next
  /// seeds. \return false if a run is missing.
  [[nodiscard]] bool decide(Candidacy& candidacy, SeedRange seeds);

 private:
  struct Spread {
    bool varies = false;
    std::optional<double> worst_miss;
  };

  [[nodiscard]] Ruling test(Candidacy& candidacy, SeedRange seeds);
  [[nodiscard]] Ruling weigh() const;
  [[nodiscard]] Ruling with_bad_run(const Claim& claim, const Spread& spread) const;
  [[nodiscard]] bool is_hopeless(const Claim& claim) const;

  JudgeRules rules_;
  Sample sample_;                // the latest
  std::vector<Spread> spreads_;  // [claims]
  bool has_miss_by_fault_ = false;
};

}  // namespace stakemine::study
