// SPDX-License-Identifier: Apache-2.0
/// Checkers that record events and compare the records ("books"), like double-entry bookkeeping: every message sent
/// must match a message received.
#pragma once

#include "stakemine/stress/verdicts.hpp"

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace stakemine::stress {

/// The messages from one sender to one receiver.
struct Channel {
  std::uint32_t sender = 0, receiver = 0;
};

/// The 24 bytes of a message that the checker needs.
struct Stamp {
  std::int64_t sent_ns = 0;
  std::uint32_t channel = 0;
  std::uint32_t number = 0;    ///< number of the message in its channel, from 1
  std::uint32_t amount = 0;    ///< stake that is transferred with the message
  std::uint32_t checksum = 0;  ///< keyed hash of the other fields; wrong in a damaged or invented message
};

/// Whether losses are allowed: `counted` if a full mailbox may drop messages and reports how many.
enum class Losses { none, counted };

/// Checks that messages are neither lost, duplicated, invented, damaged nor reordered. Calls for the same sender must
/// not overlap, nor calls for the same receiver (TurnBook checks that); otherwise thread-safe.
class MessageBook {
 public:
  MessageBook(std::vector<Channel> channels, std::uint64_t seed, Losses losses, Verdicts& verdicts);

  /// Records the next message of a channel as sent.
  [[nodiscard]] Stamp send(std::uint32_t channel, std::int64_t sent_ns, std::uint32_t amount = 0) noexcept;
  /// Removes the last record of send(), for a message that the engine refused.
  void cancel_send(std::uint32_t channel) noexcept;
  /// Records a received message. \return whether its stamp is valid.
  bool receive(std::uint32_t receiver, const Stamp& stamp);

  /// Checks at the end that all messages arrived, except for `lost` ones if losses are counted.
  void close(std::uint64_t lost);

  [[nodiscard]] const Channel& channel(std::uint32_t index) const noexcept { return channels_[index]; }
  [[nodiscard]] std::uint64_t sent() const noexcept;
  [[nodiscard]] std::uint64_t received() const noexcept;

 private:
  /// `highest` is the largest message number received; `received` counts all received messages.
  struct Account {
    std::atomic<std::uint32_t> sent{0}, highest{0}, received{0};
  };
  [[nodiscard]] std::uint32_t checksum_of(const Stamp& stamp) const noexcept;
  void record_out_of_order(std::uint32_t channel, std::uint32_t number, std::uint32_t highest);

  std::vector<Channel> channels_;
  std::unique_ptr<Account[]> accounts_;
  std::uint64_t seed_;
  Losses losses_;
  Verdicts& verdicts_;
  std::mutex mutex_;
  std::map<std::uint64_t, bool> missing_;  ///< messages (channel, number) that were skipped and have not arrived yet
};

/// Checks that no actor handles two messages at the same time. Thread-safe.
class TurnBook {
 public:
  TurnBook(std::uint32_t actors, Verdicts& verdicts);
  void begin(std::uint32_t actor);
  void end(std::uint32_t actor) noexcept { busy_[actor].store(0, std::memory_order_release); }

 private:
  std::unique_ptr<std::atomic<std::uint8_t>[]> busy_;
  Verdicts& verdicts_;
};

/// Checks that every shard is counted exactly once in every round. Calls for one shard must not overlap.
class ShardBook {
 public:
  ShardBook(std::uint64_t shards, Verdicts& verdicts) : rounds_(shards), verdicts_(verdicts) {}
  void count(std::uint64_t round, std::uint64_t shard);
  /// Makes the final check after `rounds` rounds.
  void close(std::uint64_t rounds);

 private:
  std::vector<std::uint32_t> rounds_;  ///< for each shard, the last round in which it was counted
  Verdicts& verdicts_;
};

/// Checks that every timer either fires or is cancelled, exactly once and not too early. A slot has one timer at a
/// time. Calls for one slot must not overlap.
class TimerBook {
 public:
  TimerBook(std::uint64_t slots, Verdicts& verdicts) : slots_(slots), verdicts_(verdicts) {}
  void set(std::uint64_t slot, std::uint32_t number, std::int64_t due_ns);
  void fired(std::uint64_t slot, std::uint32_t number, std::int64_t now_ns);
  void cancelled(std::uint64_t slot, std::uint32_t number);
  /// Checks at the end that no timer is pending.
  void close();

 private:
  struct Slot {
    std::int64_t due_ns = 0;
    std::uint32_t number = 0;
    bool pending = false;
  };
  void settle(std::uint64_t slot, std::uint32_t number, const char* what);

  std::vector<Slot> slots_;
  Verdicts& verdicts_;
};

}  // namespace stakemine::stress
