// SPDX-License-Identifier: Apache-2.0
/// The recording of a run on real threads. It has all that timing has decided, so that one thread can replay the run,
/// and the hashes of all results, which the replay must get again.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace stakemine::protocol {

/// The replay has got another result than the recorded run. The text names the round and, if it can, the miner.
class ReplayDiffers final : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Counts the events of a run that can expose a race.
struct ProvokedEvents {
  std::uint64_t late = 0;         ///< requests and responses that were under way when their wait ended
  std::uint64_t duplicates = 0;   ///< second copies of messages that arrived
  std::uint64_t overlapping = 0;  ///< computations that began while another one ran
};

/// A message whose last copy has been handled.
struct DeliveredMessage {
  std::uint32_t node = 0;
  std::uint64_t tag = 0;
  Duration link_time{};  ///< without faults
  double sending_s = 0;  ///< the part of `link_time` that is not latency
  bool is_request = true;
  VirtualTime ready{};  ///< when the coordinator asked, or when the node's simulated work ended
  VirtualTime departure{}, arrival{};
  unsigned copies = 0;
  std::optional<std::uint32_t> leader{};  ///< as in LiveErrand
};

/// For the coordinator's thread, except for `between_steps`, `is_waiting` and `events`.
class Recording {
 public:
  enum class Kind : std::uint8_t {
    // Decided by timing:
    tick,      ///< a timer has expired; the value is the time
    reply,     ///< a node has finished the errand `subject`; the value is the time
    clock,     ///< the coordinator has read the clock
    served,    ///< 1: the errand `subject` had begun when its wait ended
    computed,  ///< 1: its computation ran to the end
    last,      ///< 1: the round `subject` ends the run
    // Results, whose value is a hash:
    update,  ///< of the miner `subject`
    model,   ///< after the round `subject`
    money,   ///< the ledger after the round `subject`
    busy,    ///< how long the node `subject` had decided to work when its wait ended
  };
  struct Entry {
    Kind kind = Kind::tick;
    std::uint64_t subject = 0, value = 0;
  };

  std::vector<Entry> entries;
  /// If false, the recording has only results, and a plain network sends its requests in batches.
  bool has_timing = true;
  double pace = 0;                   ///< if positive, it replaces delay_scale, and also applies to rating_deadline
  std::function<bool()> has_enough;  ///< ends the recorded run after the current round; may be null
  /// Called on a node's thread between the steps of an errand, and may hold it up; may be null.
  std::function<void(std::uint64_t errand, unsigned step)> between_steps;
  std::function<void()> on_start;  ///< called on the coordinator's thread, but not in a replay; may be null
  std::function<void(const DeliveredMessage&)> on_delivery;  ///< may be null
  ProvokedEvents provoked;
  bool has_ended = false;                ///< the coordinator has ended the run
  std::atomic<bool> is_waiting{false};   ///< the run waits for a timer, and so is not stuck
  std::atomic<std::uint64_t> events{0};  ///< that the coordinator has handled

  /// The next run is recorded.
  void clear();
  /// The next run replays the entries.
  void rewind();
  [[nodiscard]] bool replays() const { return replays_; }
  /// In a replay: the round that it has reached.
  [[nodiscard]] Round round() const { return round_; }
  /// Records a value that timing has decided, and returns it. A replay returns the recorded one instead.
  /// \throws ReplayDiffers, like all functions below.
  [[nodiscard]] std::uint64_t decide(const Entry& entry);
  /// Records a result. A replay compares it.
  void witness(const Entry& entry);
  /// In a replay: the next tick or reply; null at the end.
  [[nodiscard]] const Entry* next_event();
  /// In a replay: checks that it has used all entries.
  void expect_end() const;
  /// Throws because the replay needs other entries than the recording has.
  [[noreturn]] void differs_in_course() const;

 private:
  bool replays_ = false;
  std::size_t next_ = 0;  // the index of the entry that a replay reads next
  Round round_ = 1;
};

}  // namespace stakemine::protocol
