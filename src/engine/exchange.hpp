// SPDX-License-Identifier: Apache-2.0
/// The exchange between logical processes in virtual time. It accepts what they send during a window, and puts each
/// message into its target's mailbox before the window in which it arrives. The window loop does not know where other
/// LPs are: here all of them are in one process, but an exchange over several machines could implement the same
/// interface.
#pragma once

#include "stakemine/engine/transport.hpp"

#include "engine/chunk_depot.hpp"
#include "engine/earliest_time.hpp"
#include "engine/lp_table.hpp"
#include "engine/mailbox.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace stakemine::engine {

class Exchange {
 public:
  virtual ~Exchange() = default;

  /// Accepts messages for one LP (lane: the LP); `time` is the arrival, and the chunk's `earliest` is the first of
  /// them. If there is a transport, accepts departing messages (lane: transport_lane()); `time` is the departure. Any
  /// thread.
  virtual void post(std::size_t lane, Chunk* chunk) = 0;
  /// Arrival time of the earliest message in an LP's mailbox, or a lower bound.
  [[nodiscard]] virtual VirtualTime earliest_mail(std::size_t lp) const = 0;

  // To be called between windows, after everything has been posted, on one thread:
  /// Start of the next window, given the earliest event of the LPs on this side, including their mail; kNever: the run
  /// is over.
  [[nodiscard]] virtual VirtualTime next_window(VirtualTime earliest_local) = 0;
  /// Puts everything that arrives before `until` into the mailboxes.
  virtual void deliver(VirtualTime until) = 0;
  /// Resets earliest_mail(lp), because the LP is about to empty its mailbox.
  virtual void forget_earliest(std::size_t lp) = 0;
};

/// An exchange whose LPs are all in this process.
class LocalExchange final : public Exchange {
 public:
  /// \param transport null if a Delay determines arrivals. \param table, \param mailboxes (by LP), \param cache (of the
  /// coordinator's thread) must outlive this object.
  LocalExchange(Transport* transport, const LpTable& table, std::vector<Mailbox*> mailboxes, ChunkCache& cache);
  ~LocalExchange() override;

  [[nodiscard]] std::size_t transport_lane() const noexcept { return mailboxes_.size(); }

  void post(std::size_t lane, Chunk* chunk) override;
  [[nodiscard]] VirtualTime earliest_mail(std::size_t lp) const override { return earliest_[lp].value(); }
  [[nodiscard]] VirtualTime next_window(VirtualTime earliest_local) override;
  void deliver(VirtualTime until) override;
  void forget_earliest(std::size_t lp) override { earliest_[lp].reset(); }

 private:
  void hand_departures_over();

  Transport* transport_;
  const LpTable& table_;
  std::vector<Mailbox*> mailboxes_;
  ChunkCache& cache_;
  std::vector<EarliestTime<>> earliest_;  ///< by LP
  Mailbox departing_;
  std::vector<Message> departures_, arrivals_;
  std::vector<Chunk*> filling_;  ///< by LP; used while arrivals are distributed
  std::vector<std::size_t> filled_;
};

}  // namespace stakemine::engine
