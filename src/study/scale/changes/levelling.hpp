// SPDX-License-Identifier: Apache-2.0
/// The changes that bring the worst groups, links or regions to the level of the others.
#pragma once

#include "study/scale/changes/change.hpp"

namespace stakemine::study {

/// Each has a change for every field that is worse than the same field in other elements of its list. An element
/// that leaves a field out has the value of the network's link. If it has no limit instead, it does not count.
struct Levellings {
  Change to_typical;  ///< the targets are the medians, in which a group counts by its miners
  /// The targets are the best values. If over two thirds are worse than that, they change by at most `max_factor`.
  /// Speeds and cores rise only to the median here too, since faster machines for most of a fleet are no advice.
  Change to_best;
};
[[nodiscard]] Levellings levellings_of(const experiment::ExperimentConfig& config, double max_factor);

}  // namespace stakemine::study
