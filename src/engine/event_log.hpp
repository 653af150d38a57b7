// SPDX-License-Identifier: Apache-2.0
/// A log of committed events, for traces and for finding where two runs differ that should be equal. A digest only
/// shows that they differ.
#pragma once

#include "stakemine/engine/message.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::engine {

/// Receives every committed event of a run in virtual time.
class EventObserver {
 public:
  virtual ~EventObserver() = default;
  /// Called with the events of one window, in commit order; windows come in order too. Runs on the coordinator's
  /// thread, and the simulation waits for it.
  virtual void committed(std::span<const Message> events) = 0;
};

/// Stores every event; 72 bytes each.
class EventLog final : public EventObserver {
 public:
  void committed(std::span<const Message> events) override {
    events_.insert(events_.end(), events.begin(), events.end());
  }
  [[nodiscard]] std::span<const Message> events() const noexcept { return events_; }

 private:
  std::vector<Message> events_;
};

/// Hash of all fields of an event, as added to the run's digest.
[[nodiscard]] std::uint64_t event_hash(const Message& event) noexcept;

/// Describes an event in one line: time, origin, source, target, sequence, kind, bytes and body (hexadecimal, without
/// trailing zero bytes).
[[nodiscard]] std::string describe(const Message& event);

struct EventDifference {
  std::size_t index = 0;         ///< number of equal events before the difference
  std::optional<Message> left;   ///< empty if the left log has ended
  std::optional<Message> right;  ///< empty if the right log has ended

  /// Three lines: the position of the difference, and the event on either side.
  [[nodiscard]] std::string text() const;
};

/// First difference between two logs; empty if they are equal.
[[nodiscard]] std::optional<EventDifference> first_difference(std::span<const Message> left,
                                                              std::span<const Message> right);

}  // namespace stakemine::engine
