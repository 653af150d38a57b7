// SPDX-License-Identifier: Apache-2.0
/// Finds the changes of a config that make the networks of a scaling study faster, by simulating them (as the causal
/// profiler Coz does: Curtsinger and Berger 2015). For each size, under the first seed:
///
/// 1. All fields of one limit are relieved together (config/relief.hpp).
/// 2. If that gains at least 10 %, halving finds the few fields that bring 90 % of the gain. Then their values go only
///    as far as that gain needs.
/// 3. If no limit alone doubles the speed, all are relieved together, and halving finds those that hide each other.
/// 4. If nothing helps, or nothing doubles the speed of the largest size, the miners get faster computers.
///
/// A change counts only if its run did not fail, did the same useful work, and did not begin to lose too many
/// shards (experiment::judge_loss()). Of two changes that gain alike, the
/// smaller one wins. Every run goes into the study's journal, so the search can be resumed, and repeated from there.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/scale.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::study {

/// A change that makes a network this many times as fast is worth an advice.
inline constexpr double kLeastGain = 1.1;

/// The factor by which a change speeds up a network: the geometric mean over the seeds, with its 95 % interval.
struct SpeedFactor {
  double value = 1;
  std::optional<statistics::Interval> interval = std::nullopt;
};

/// A change of a config that was simulated.
struct Remedy {
  std::vector<std::string> limits;  ///< the names of the limits that it relieves
  std::vector<config::Override> set;
  std::string caution;  ///< what it costs; may be empty
  /// "virtual_time_s", or "speed_up" if the change lets a round do more work; and its values under the first seed.
  std::string metric;
  double before = 0, after = 0;
  /// Only the largest size has several seeds. Absent if no work was done before the change.
  std::optional<SpeedFactor> factor;
  /// The share of the time that vanishes if these fields are relieved completely; absent for the metric "speed_up".
  std::optional<double> time_share;
  double lost_share = 0;  ///< after the change, under the first seed
};

/// The gain of a network if all fields of one limit are relieved.
struct LimitGain {
  std::string limit;
  SpeedFactor factor;
};

struct SizeLimits {
  std::uint64_t nodes = 0;
  std::optional<experiment::Outcome> outcome;  ///< of the unchanged network; absent if it has no result
  bool is_complete = false;                    ///< whether no run of the search is missing
  std::vector<LimitGain> gains;                ///< only of the largest size: the limits beyond those of limits.hpp
  std::vector<Remedy> remedies;                ///< the best first
  bool only_faster_miners_help = false;
  double lost_share = 0;  ///< of the unchanged network, under the first seed
};

struct LimitSearch {
  std::vector<SizeLimits> sizes;  ///< the largest first; empty for a stored study without this search
  [[nodiscard]] bool is_complete() const;
  /// That of the unchanged network of this size; 0 if it is unknown.
  [[nodiscard]] double lost_share_with(std::uint64_t nodes) const;
};

/// Is called before each run of the search. \param share an estimate of the finished part, in [0, 1).
using SearchObserver = std::function<void(double share, std::uint64_t nodes)>;

/// Simulates what the search needs and the journal lacks, and appends the records. Call it after run_study(), with the
/// same options. If these ask for a stop, the result is incomplete.
LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer = {});
/// The result of the search as far as the records tell it. Simulates nothing.
[[nodiscard]] LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records);
/// Whether the records are those of a finished study that consists only of its grid, without limits and search.
[[nodiscard]] bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records);

/// Whether a record with this number is a run of the search. These numbers are hashes of size, seed and change.
[[nodiscard]] constexpr bool is_search_trial(std::uint64_t trial) {
  return trial >> 62 == 1;
}

/// The config to which the remedies of a size apply.
[[nodiscard]] experiment::ExperimentConfig base_of_size(const ScaleStudy& study, std::uint64_t nodes);

}  // namespace stakemine::study
