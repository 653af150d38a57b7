// SPDX-License-Identifier: Apache-2.0
/// Defines the numbers by which `scale` compares sizes and settings. None of them is money.
///
/// - The *effective time* of a design is its time for a unit of useful work, made longer for the work that it loses.
/// - Its *required gain* is the factor that it must gain to be worth its changes and its nodes.
/// - Its *penalised time* is the product of the two. The design with the shortest penalised time wins.
///
/// A Probe holds the figures of one run. Its `rated_share` is the share of the work that validators rated in time, and
/// its `rated_work` is that share of a round's useful work. A *target* is a quality that the model must reach.
#pragma once

#include "study/judge/advice_check.hpp"

#include <span>

namespace stakemine::study {

/// Each changed setting must gain this factor, and so must ten times the nodes.
inline constexpr double kGainPerChange = 1.04;
/// A design with fewer nodes takes the place of the winner if it needs at most so many times as long.
inline constexpr double kNearlyAsFast = 1.05;
/// A further line of the answer must gain this factor over the decision.
inline constexpr double kGainOfFurtherLine = 1.25;

class Scorer {
 public:
  explicit Scorer(const ScaleStudy& study);

  /// Returns the time per assigned work, divided by the tenth power of the useful share. Losing 1 % of the work thus
  /// adds about 10 %, unless the user's quorum drops it. Missed ratings are lost work. With a target, the result is
  /// time_s(), and only missed ratings add to it. It is infinite without runs, useful work or a success.
  [[nodiscard]] double effective_time(std::span<const Probe> runs) const;
  /// Returns the mean time of a round. With a target, it returns the total time over the successes.
  [[nodiscard]] double time_s(std::span<const Probe> runs) const;
  /// Returns the largest factor by which the same machines could shorten the effective time. It is infinite if it is
  /// unknown.
  [[nodiscard]] double max_gain(std::span<const Probe> runs) const;
  /// Returns the round time that has the same effective time if nothing is lost. It is infinite if it is unknown.
  [[nodiscard]] double time_without_loss(std::span<const Probe> runs) const;

  /// Whether a change gives a worse model. A target measures the quality itself. The runs are paired by their indices.
  [[nodiscard]] bool learns_less(std::span<const Probe> before, std::span<const Probe> after) const;

  [[nodiscard]] bool has_target() const { return has_target_; }
  [[nodiscard]] bool has_quorum() const { return quorum_ != 1; }

 private:
  [[nodiscard]] double wanted_share(const Probe& run) const;
  [[nodiscard]] double weight_of_loss(std::span<const Probe> runs) const;

  bool has_target_;
  double quorum_;         // a share, or a count if it is above 1; exactly 1 without a quorum
  bool loses_otherwise_;  // whether anything but the quorum can drop work
};

/// Returns the share of the delivered work that is of no use.
[[nodiscard]] double wrong_share_of(const Probe& run);

/// A change may add this much to that share.
inline constexpr double kToleratedWrongShare = 0.002;
/// The seeds under which has_more_wrong_work() tests a change.
inline constexpr std::uint64_t kSeedsOfVeto = 24;
/// Returns for each seed how much the change adds to the wrong share.
[[nodiscard]] std::vector<double> added_wrong_shares(std::span<const ProbePair> pairs);
/// Whether a one-sided paired t-test shows at 95 % that the change adds more than kToleratedWrongShare.
/// \param pairs under kSeedsOfVeto seeds, less those without a result.
[[nodiscard]] bool has_more_wrong_work(std::span<const ProbePair> pairs);

/// Returns the mean of a figure over some runs; 0 without any.
[[nodiscard]] double mean_of_runs(std::span<const Probe> runs,
                                  const std::function<std::optional<double>(const Probe&)>& figure);
/// Pairs two lists of runs by their indices, as far as both reach.
[[nodiscard]] std::vector<ProbePair> paired_runs(std::span<const Probe> before, std::span<const Probe> after);

}  // namespace stakemine::study
