// SPDX-License-Identifier: Apache-2.0
/// Chooses the designs that a plan runs next: those with the largest expected improvement of the objective, times the
/// probability that they meet all conditions (Gardner et al. 2014, Bayesian Optimization with Inequality Constraints).
///
/// The *criteria* of a design are its objective, at index 0, followed by the figure of each requirement.
#pragma once

#include "study/judge/goal.hpp"
#include "study/plan/design_space.hpp"
#include "study/plan/surrogate.hpp"

#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::study {

/// Estimates the means of designs that have only their first seed, from those that have all seeds. It works on a scale
/// that is logarithmic for large figures, linear next to 0, and on which less is better.
class SeedCorrection {
 public:
  SeedCorrection(const Goal& goal, std::span<const Design> designs);

  /// Maps a figure to that scale. \param criterion an index into Criteria.
  [[nodiscard]] double scaled(std::size_t criterion, double value) const;
  /// The criteria that the design is expected to have under all seeds; absent if it has no result.
  /// \param deviations shifts the estimate towards the better side, by so many of its standard deviations.
  [[nodiscard]] std::optional<Criteria> estimate(const Design& design, double deviations = 0) const;

 private:
  struct Scale {
    double unit = 1;       // the figure at which it turns logarithmic; negative if more is better
    double offset = 0;     // the mean shift from the first seed to all seeds
    double deviation = 0;  // of that shift
  };
  using SeedPair = std::pair<Criteria, Criteria>;  // of a design's first seed, and of all its seeds

  /// Sets the offset and the deviation of a criterion.
  void fit_shift(std::size_t criterion, std::span<const SeedPair> pairs);

  Goal goal_;
  std::vector<Scale> scales_;
};

class DesignGuide {
 public:
  struct Proposal {
    DesignPoint point;
    double promise = 0;  ///< the expected gain as a share; while no design meets the goal, the probability to meet it
  };

  /// \param space must outlive this.
  DesignGuide(const Goal& goal, DesignSpace& space);

  /// Learns from all designs that were tried. \param points [designs]
  void learn(std::span<const DesignPoint> points, std::span<const Design> designs);
  /// The most promising point that was neither tried nor proposed since learn(); absent if none is found.
  /// \param goal differs from that of the constructor only in its limits.
  [[nodiscard]] std::optional<Proposal> propose(const Goal& goal);

 private:
  struct Known {
    DesignPoint point;
    std::vector<double> scaled;  // the criteria
  };
  struct Target {
    std::vector<double> limits;        // scaled, [requirements]
    std::optional<double> best;        // the scaled objective of the best design that meets them
    std::vector<DesignPoint> leaders;  // the designs that exceed the limits least, and then have the best objective
  };
  /// Scales the limits of the goal, and ranks the known designs by them.
  [[nodiscard]] Target target_of(const Goal& goal) const;
  /// The logarithm of Proposal::promise. It is exact only if it exceeds `to_beat`.
  [[nodiscard]] double log_promise(const Target& target, const DesignPoint& point, double to_beat) const;
  /// Lets the models treat their prediction at this point as an observation, so that the next proposals lie elsewhere.
  void assume(const DesignPoint& point);

  Goal goal_;
  DesignSpace* space_;
  std::optional<SeedCorrection> correction_;
  std::vector<Surrogate> models_;  // [criteria]; valid if `known_` is not empty
  Surrogate failures_;             // 1 for a design without a result, else −1
  bool has_failures_ = false;
  std::vector<Known> known_;     // the designs with a result, and the proposals that are expected to have one
  std::set<DesignPoint> taken_;  // the points that were tried or proposed
};

}  // namespace stakemine::study
