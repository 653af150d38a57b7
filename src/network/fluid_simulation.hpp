// SPDX-License-Identifier: Apache-2.0
/// Simulates transfers and executions on a platform over time.
#pragma once

#include "network/fluid_system.hpp"
#include "network/platform.hpp"

#include <cstdint>
#include <limits>
#include <vector>

namespace stakemine::network {

/// One thread at a time; the results are a function of the calls. Exact except for rounding, see FluidSystem. Cost:
/// O(log n) per start, plus FluidSystem's cost for its two events.
class FluidSimulation {
 public:
  using Tag = std::uint64_t;
  struct Completion {
    double time_s;
    Tag tag;  ///< chosen by the caller
  };

  /// \param platform must outlive the simulation.
  explicit FluidSimulation(const Platform& platform) : platform_(platform), system_(platform.capacities()) {}

  /// Adds a transfer over an existing route. start_s ≥ the time of the last completion; bytes ≥ 0; finite.
  void transfer(double start_s, Platform::Host src, Platform::Host dst, double bytes, Tag tag,
                double rate_cap_Bps = std::numeric_limits<double>::infinity());
  /// Adds an execution, with the same conditions.
  void execute(double start_s, Platform::Host host, double flops, Tag tag);

  /// Advances to the next time at which something ends, and appends what ends, in the order in which it was added.
  /// Returns false if nothing is left that ever ends.
  bool advance(std::vector<Completion>& completions);

 private:
  /// An activity that waits for its start or its latency.
  struct Waiting {
    double time_s;
    std::uint64_t number;  ///< in the order of the calls
    Tag tag;
    double work, bound, penalty;
    std::vector<ResourceUse> uses;

    bool operator>(const Waiting& other) const {
      return time_s != other.time_s ? time_s > other.time_s : number > other.number;
    }
  };
  struct Running {
    std::uint64_t number = 0;
    Tag tag = 0;
  };
  void wait(Waiting&& activity);
  void begin_due();

  const Platform& platform_;
  FluidSystem system_;
  std::vector<Waiting> waiting_;  ///< a heap
  std::vector<Running> running_;  ///< by FluidSystem::Id
  std::vector<Running> ended_;
  std::vector<FluidSystem::Id> finished_;
  std::uint64_t begun_ = 0;
};

}  // namespace stakemine::network
