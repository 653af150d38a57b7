// SPDX-License-Identifier: Apache-2.0
/// Weighted max-min sharing of links by many streams. link_tree.hpp and route_filling.hpp have the methods.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstdint>

namespace stakemine::network {

/// Gives the times of FluidSystem, apart from rounding. An event costs what it changes: streams that one link limits
/// have a common clock, so they need no new ends when their rates change.
///
/// Streams are numbered, and their routes are fixed (shared_routes.hpp). Time starts at 0. One thread at a time.
class SharedLinks {
 public:
  using Id = std::uint32_t;
  /// A stream has the rate weight · min(level, λ), where λ is the level of its bottleneck.
  struct Stream {
    double weight = 1;
    double level = 1;  ///< finite; it reaches its own bound there
    double need = 0;   ///< bytes / weight
  };

  virtual ~SharedLinks() = default;

  /// Starts an idle stream now.
  virtual void start(Id id, const Stream& stream) = 0;
  /// Stops a stream now, and returns the rest of its need. Rounding may make that a little less than 0.
  virtual double stop(Id id) = 0;
  /// When the next stream ends if nothing else happens; not before now. Infinity if all are idle.
  [[nodiscard]] virtual double next_end_s() = 0;
  /// The stream that ends then. It runs until it is stopped. \pre next_end_s() is finite, and nothing has changed
  /// since.
  [[nodiscard]] virtual Id first_to_end() const = 0;
  /// \param time_s from now to next_end_s().
  virtual void advance(double time_s) = 0;
  /// Returns to the state at time 0. All streams must be idle.
  virtual void rewind() = 0;
  virtual void serialize(Archive& archive) = 0;
};

}  // namespace stakemine::network
