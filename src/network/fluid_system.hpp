// SPDX-License-Identifier: Apache-2.0
/// The general solver: activities that share resources max-min fairly, as fluids. An activity is a transfer over links
/// or an execution on a host.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <vector>

namespace stakemine::network {

/// An activity with rate x uses load · x of the resource's capacity. load > 0.
struct ResourceUse {
  std::uint32_t resource = 0;
  double load = 1;
};

/// One activity. Work may have any unit; rates and capacities are in that unit per second.
struct Activity {
  double work = 0;                                         ///< finite, ≥ 0
  double bound = std::numeric_limits<double>::infinity();  ///< upper bound on its rate, > 0, may be infinite
  double penalty = 1;                                      ///< finite, > 0
  std::span<const ResourceUse> uses;                       ///< each resource at most once; copied
};

/// Weighted max-min fairness by progressive filling (Bertsekas and Gallager 1992, "Data Networks", 6.5.2). The levels
/// x_i · penalty_i of all activities rise from 0 together. An activity stops when a resource that it uses is full, Σ
/// load · x = capacity, or when it reaches its bound; the others continue. Rates are constant between two events
/// (starts and finishes).
///
/// An event changes nothing below the lowest level that it affects, so only the activities whose rates change are
/// filled again, in order of level. An activity is included if a resource that limited it is no longer full at its
/// level, or if a resource becomes full below its level. The result equals progressive filling from 0, up to 1e-14 of a
/// level.
///
/// Rounding errors do not accumulate over events: an activity's work is updated only when its rate changes, and the
/// free capacity of a resource is a double-double, in which adding and later subtracting the same value leaves no
/// error. tests/network/fluid_system_test.cpp checks the finish times of a thousand activities to 1e-11 against a
/// long-double oracle, and rates after 20,000 activities to 2e-14 against a new system.
///
/// One thread at a time; the results are a function of the calls. Cost of an event: O(u log u), where u counts the uses
/// of the activities whose rates change and the activities on the resources that they use. Memory: about 100 B per
/// activity and 32 B per use.
class FluidSystem {
 public:
  /// Ids of finished activities are reused after advance() has returned them.
  using Id = std::uint32_t;

  /// Resource i has the capacity capacities[i], > 0 and finite. Time starts at 0.
  explicit FluidSystem(std::span<const double> capacities);
  ~FluidSystem();
  FluidSystem(FluidSystem&&) noexcept;
  FluidSystem& operator=(FluidSystem&&) noexcept;

  /// Starts an activity now.
  Id start(const Activity& activity);
  /// Ends a running activity now, before its work is done.
  void cancel(Id activity);
  /// Drops the remaining work of a running activity, and returns it. The next advance() ends the activity. Unlike with
  /// cancel(), the rates are computed only once for many calls.
  double drop_rest(Id activity);
  /// Time at which the next activity ends if none starts before; infinity if none is running. Computes the rates first.
  [[nodiscard]] double next_finish_s();
  /// Advances to `time_s`, in [now, next_finish_s()], and appends the activities that end then, ordered by id.
  void advance(double time_s, std::vector<Id>& finished);

  [[nodiscard]] double now_s() const;
  [[nodiscard]] std::size_t running() const;
  /// Current rate of a running activity. Computes the rates first.
  [[nodiscard]] double rate(Id activity);

  /// Saves or restores the time and the running activities.
  void serialize(Archive& archive);

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::network
