// SPDX-License-Identifier: Apache-2.0
/// Finds the fields that hold a network of one size back, by relieving them (config/relief.hpp). A field's
/// *relief* is the change that removes its effect, such as a latency of almost 0. A *limit* names the fields with one
/// kind of effect, such as the links. A *purchase* is a change that makes hardware faster.
#pragma once

#include "study/judge/decision.hpp"
#include "study/scale/evaluate/comparison.hpp"

#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::study {

/// A change with this gain is so good that no larger change is sought.
inline constexpr double kClearGain = 2;
/// Changes gain alike if the weaker one has this share of the gain of the other.
inline constexpr double kAlikeGain = 0.75;

/// Returns a share of a gain. A gain of 1 is no gain, so half of a gain of 3 is 2.
[[nodiscard]] inline double part_of_gain(double gain, double share) {
  return 1 + share * (gain - 1);
}
[[nodiscard]] Change joined_changes(std::span<const Change> changes);

/// Holds a change that may become an advice.
struct ProposedChange {
  Change complete;  ///< the limit, relieved as far as possible
  Change moderate;  ///< what is advised
  double gain = 0;  ///< of `moderate`
  AdviceKind kind = AdviceKind::purchase;
  std::string_view limit{};                  ///< if the fields of `moderate` do not tell it
  std::vector<std::string_view> relieves{};  ///< as in SettingValue
  bool adds_hardware = false;
};

struct NamedLimit {
  std::string_view name;
  Change relief;
};

class ReliefSearch {
 public:
  ReliefSearch(const experiment::ExperimentConfig& config, const Comparison& comparison);

  /// Lists the limits that the study's own trials do not lift.
  [[nodiscard]] std::vector<NamedLimit> further_limits();

  /// Finds changes for the largest limits, or for limits that hide each other.
  [[nodiscard]] std::vector<ProposedChange> search();

  /// Makes a change as small as its gain allows: first fewer fields, then values nearer to the present ones.
  /// \param max_factor by which a purchase may change a number; may be infinite.
  [[nodiscard]] ProposedChange smallest(const Change& all, double max_factor);

 private:
  [[nodiscard]] ProposedChange best_part(const Change& change, int depth);

  const experiment::ExperimentConfig& config_;
  const Comparison& comparison_;
  std::vector<Change> limits_;  // one entry for each limit, with the reliefs of all its fields
};

}  // namespace stakemine::study
