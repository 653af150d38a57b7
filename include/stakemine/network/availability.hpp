// SPDX-License-Identifier: Apache-2.0
/// Computes when nodes are down, and how that affects their work (config section "faults/churn").
#pragma once

#include "stakemine/network/faults_config.hpp"
#include "stakemine/network/message_faults.hpp"

#include <cstdint>
#include <memory>
#include <vector>

namespace stakemine::network {

/// Stores the current or next outage for each node and churn entry, 40 bytes each. Calls are fast if their times for
/// one node do not decrease. Different threads may ask about different nodes at the same time.
class Availability {
 public:
  /// \throws UserError for an unknown group, an invalid trace, or a trace that names a node that does not exist.
  Availability(const std::vector<ChurnConfig>& churn, const FaultyNodes& nodes);
  /// The same for the aggregators of a tree, from the entries that list some. Numbers from `count` on have no effect.
  [[nodiscard]] static Availability of_aggregators(const std::vector<ChurnConfig>& churn, std::uint32_t count,
                                                   std::uint64_t seed);
  /// Replaces FaultyNodes::strikes.
  void report_strikes_to(FaultStrikes* strikes) { strikes_ = strikes; }

  /// Time at which a node finishes a task that starts at `begins` and takes `takes`. kNever if the work is lost,
  /// because the node is down or fails before it finishes.
  [[nodiscard]] VirtualTime done(std::uint32_t node, VirtualTime begins, Duration takes);
  /// Whether the node is down and the coordinator knows it (WhenDown::leave).
  [[nodiscard]] bool has_left(std::uint32_t node, VirtualTime time);
  /// The end of the node's current or next absence (WhenDown::leave), after `time`; kNever if there is no such end.
  [[nodiscard]] VirtualTime next_return(std::uint32_t node, VirtualTime time);
  /// The first time at or after `from` at which the node is down; kNever if there is none. \param now ≤ from; it is
  /// the time of this call.
  [[nodiscard]] VirtualTime next_down(std::uint32_t node, VirtualTime now, VirtualTime from);
  /// The outages of a node that overlap [begins, ends), for charts; ordered within a churn entry.
  [[nodiscard]] std::vector<Outage> outages(std::uint32_t node, VirtualTime begins, VirtualTime ends);

  /// Only for speed: the functions below search the node's outages from this time on.
  void forget_before(std::uint32_t node, VirtualTime time);
  /// The first time at or after `from` at which the node has crashed or left; kNever if there is none.
  [[nodiscard]] VirtualTime fails_at(std::uint32_t node, VirtualTime from) const;
  /// The same for one effect.
  [[nodiscard]] VirtualTime down_at(std::uint32_t node, WhenDown effect, VirtualTime from) const;
  /// The node's crashes and leaves in a second of uptime, from the churn entries that state a mean uptime.
  [[nodiscard]] double failure_rate(std::uint32_t node) const;
  /// When a task ends that only pauses interrupt; kNever if a pause never ends.
  [[nodiscard]] VirtualTime after_pauses(std::uint32_t node, VirtualTime begins, Duration takes) const;
  /// The first pause that lasts at least so long from `from` on. Of each churn entry, it looks at kOutagesAhead pauses.
  [[nodiscard]] Outage first_pause(std::uint32_t node, VirtualTime from, Duration least) const;
  /// How long the node is down with this effect within a period.
  [[nodiscard]] Duration time_down(std::uint32_t node, WhenDown effect, const Outage& period) const;
  /// The first time at or after `time` at which the node is up. kNever if 10,000 outages follow without a gap.
  [[nodiscard]] VirtualTime next_up(std::uint32_t node, VirtualTime time) const;
  /// The latest end of the outages that contain `time`, or `time` if there is none.
  [[nodiscard]] VirtualTime down_until(std::uint32_t node, VirtualTime time) const;
  /// Tells FaultyNodes::strikes which churn entries with this effect have the node down at some time of the period.
  void note_strikes(std::uint32_t node, WhenDown effect, const Outage& period) const;

 private:
  /// Position in a node's sequence of outages; earlier ones are no longer needed.
  struct Cursor {
    Outage outage;
    std::uint64_t index = 0;
    bool begun = false;
    VirtualTime since{};  ///< no earlier outage ends after this time
  };
  struct Part {
    std::shared_ptr<const OutageProcess> process;
    WhenDown effect;
    std::uint64_t seed, stream;
    std::vector<bool> concerns;  // [nodes] whether the entry affects the node
    std::vector<Cursor> cursors;

    /// Advances the cursor to the next outage.
    void step(std::uint32_t node, Cursor& cursor) const;
    /// The node's outage at `time`, or the next one after it.
    const Outage& at(std::uint32_t node, VirtualTime time);
    /// The same, without changing the stored cursor.
    [[nodiscard]] Cursor find(std::uint32_t node, VirtualTime time) const;
    [[nodiscard]] Cursor find_from(Cursor cursor, std::uint32_t node, VirtualTime time) const;
  };

  Availability() = default;
  /// Calls `visit` for the node's outages with this effect from `from` on, without overlaps, while it returns true.
  template <class Visit>
  void walk(std::uint32_t node, WhenDown effect, VirtualTime from, Visit visit) const;

  std::vector<Part> parts_;
  FaultStrikes* strikes_ = nullptr;
};

}  // namespace stakemine::network
