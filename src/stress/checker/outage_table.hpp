// SPDX-License-Identifier: Apache-2.0
/// The periods in which each miner was down during a run.
#pragma once

#include "experiment/run/population.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::stress::checker {

/// A set of times.
class Periods {
 public:
  struct Period {
    double from_s = 0, until_s = 0;
  };
  /// The periods may overlap, and have any order.
  explicit Periods(std::vector<Period> periods);

  /// The first time of the set at or after `from_s`, or kNoTime.
  [[nodiscard]] double first_s(double from_s) const;
  /// The first time at or after `from_s` that is not in the set.
  [[nodiscard]] double end_s(double from_s) const;
  /// The length of the set between two finite times.
  [[nodiscard]] double length_s(double from_s, double until_s) const;

 private:
  std::vector<Period> periods_;  // ascending and disjoint
};

struct MinerOutages {
  Periods failed;  ///< crashed or away
  Periods away;
  Periods paused;
};

/// An outage of the hub, a partition, or a window in which all messages are lost.
struct Cut {
  enum class Kind : std::uint8_t { hub, partition, window };
  Kind kind;
  Periods periods;
  /// [miners + validators] whether the entry names the node. The reverse for a partition that has the hub inside.
  std::vector<bool> inside;
};

/// The cuts until `end_s`, each with at most five million periods.
[[nodiscard]] std::vector<Cut> list_cuts(const experiment::ExperimentConfig& config,
                                         const protocol::Population& population, double end_s);

/// \return [miners + validators] the outages until `end_s`. It is empty if more than five million are to be expected.
[[nodiscard]] std::vector<MinerOutages> list_outages(const experiment::ExperimentConfig& config, double end_s);

}  // namespace stakemine::stress::checker
