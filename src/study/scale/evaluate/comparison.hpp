// SPDX-License-Identifier: Apache-2.0
/// Compares a network of one size with the same network after a change.
#pragma once

#include "study/judge/advice_check.hpp"
#include "study/scale/changes/change.hpp"
#include "study/scale/evaluate/probes.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

/// A time limit may lose this share of the work on slower hardware.
inline constexpr double kLossOnSlowerHardware = 0.01;

/// Says how far a change is tested.
enum class Evidence : std::uint8_t { new_seeds, longer_runs };

[[nodiscard]] bool is_time_limit(const FieldChange& field);
/// Returns the first seed that has not helped to choose a change. A time limit may be tuned to all seeds of the curve.
[[nodiscard]] std::uint64_t first_unused_seed(const Change& change, std::uint64_t seeds_of_curve);
/// Whether the first rounds of a run can stand for all of them.
[[nodiscard]] bool is_like_whole_run(const std::optional<Probe>& start, const Probe& whole);

class Comparison {
 public:
  /// \param base the unchanged network under the first seed. \param seeds number of seeds for factors and time limits.
  Comparison(Probes& probes, std::uint64_t nodes, const Probe& base, std::uint64_t seeds);

  /// A judge that simulates only the first few rounds under the first seed, and does not look at what is learned. It
  /// leaves factors and time limits to this judge, which must outlive it. Absent if whole runs are cheap, or if the
  /// first rounds are unlike the others.
  [[nodiscard]] std::optional<Comparison> screening(const experiment::ExperimentConfig& config);
  [[nodiscard]] bool screens() const { return whole_ != nullptr; }

  /// Whether the unchanged network does no useful work. Gains then only compare changes with each other.
  [[nodiscard]] bool is_stalled() const { return base_.work <= 0; }

  /// Returns the factor that the change gains under the first seed; 0 if it must not be advised.
  [[nodiscard]] double gain(const Change& change);
  /// The mean gain over the study's seeds; absent if no run has a result, or if the network is stalled.
  [[nodiscard]] std::optional<SpeedFactor> factor(const Change& change);
  /// The same under the first seed alone.
  [[nodiscard]] std::optional<SpeedFactor> first_factor(const Change& change);
  [[nodiscard]] const Probe& base() const { return base_; }
  /// The share of the time that the better of the two changes saves.
  [[nodiscard]] double saved_share(const Change& change, const Change& complete);
  /// A time limit with the shortest round value that loses nothing under any seed, or a longer one if the present
  /// one loses everything; absent if it does not matter.
  [[nodiscard]] std::optional<FieldChange> tuned(FieldChange time_limit);
  /// Returns the figures of a change, or nothing if new seeds reject it. It lengthens the time limits that are too
  /// tight, except those that are given as FieldChange::set. \param config of the unchanged network.
  [[nodiscard]] std::optional<Remedy> confirmed(Change& change, const experiment::ExperimentConfig& config,
                                                Evidence evidence);

 private:
  class ChangeSource;

  /// Leaves out the seeds under which the unchanged network has no result. A changed one without a result does no work.
  [[nodiscard]] std::vector<ProbePair> pairs(const Change& change, SeedRange seeds,
                                             Hardware hardware = Hardware::as_described);
  [[nodiscard]] ProbeRequest request(const Change& change, std::uint64_t seed,
                                     Hardware hardware = Hardware::as_described) const;
  [[nodiscard]] std::optional<Probe> run(const Change& change, std::uint64_t seed);
  /// Whether the gain of a change is more than an effect of the warm-up. `remedy` gets the figures that differ in
  /// longer runs.
  [[nodiscard]] bool keeps_gain(const Change& change, Remedy& remedy);
  [[nodiscard]] bool loses_nothing(const FieldChange& time_limit, std::uint64_t seed);
  [[nodiscard]] std::optional<FieldChange> lengthened(FieldChange time_limit);

  Probes& probes_;
  std::uint64_t nodes_, seeds_;
  Probe base_;
  Comparison* whole_ = nullptr;  ///< null unless this one screens
  std::uint64_t rounds_ = 0;     ///< if it screens
};

}  // namespace stakemine::study
