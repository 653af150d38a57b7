// SPDX-License-Identifier: Apache-2.0
/// Decides which scatter requests can use the batched path (scatter_round.hpp), and runs them.
#pragma once

#include "engine/crew.hpp"
#include "engine/phase_clock.hpp"
#include "engine/scatter_round.hpp"
#include "engine/virtual_lp.hpp"

#include <memory>
#include <span>
#include <vector>

namespace stakemine::engine {

/// Ends a run whose next event lies beyond the end of virtual time.
struct EndOfTime {};

class ScatterRunner {
 public:
  /// \param transport null if run.delay is set. All arguments must outlive this object.
  ScatterRunner(const VirtualRun& run, const Program& program, Transport* transport,
                std::span<const std::unique_ptr<VirtualLp>> lps, std::vector<Outbox*> outboxes, Crew& crew);

  /// Runs a request between windows, when run.totals covers everything done so far. True: everything is done except the
  /// end of the request, which waits in the requester's mailbox; active_lps() lists the LPs that were active. False:
  /// nothing was done, and the request must take the general path. \param limit the earliest event of any LP on the
  /// coordinator's thread.
  [[nodiscard]] bool run(OpenRequest& open, VirtualTime limit, PhaseClock& clock);
  /// Checks a request that run() refused. \throws EndOfTime if the reason was a time beyond the end of virtual time:
  /// the request starts too close to it, or a message never arrives although it is not lost.
  void require_time(const OpenRequest& open, VirtualTime limit) const;
  [[nodiscard]] std::span<const std::size_t> active_lps() const noexcept { return target_lps_; }
  /// Number of messages and responses cancelled so far (LateResponses).
  [[nodiscard]] std::uint64_t cancelled() const noexcept { return cancelled_; }

 private:
  /// Number of messages that were sent and have neither arrived nor been lost.
  [[nodiscard]] std::uint64_t in_transit() const;
  [[nodiscard]] bool find_target_lps(const OpenRequest& open);
  [[nodiscard]] bool delays_below(const OpenRequest& open, VirtualTime limit) const;
  void push_slices(const OpenRequest& open);
  void run_message_by_message();
  /// Hands a message to its target, and appends the response if that has to travel. \return false if the target failed.
  [[nodiscard]] bool deliver(const Message& message, std::vector<Message>& departing);
  void gather(VirtualTime limit);
  void conclude(VirtualTime limit);
  [[nodiscard]] bool arrivals_known(VirtualTime limit);
  void cancel_late_messages(VirtualTime end);
  void cancel_late_responses(VirtualTime deadline);
  void cancel(Batch::Way way, VirtualTime at, std::uint64_t count, std::uint64_t bytes);
  void end(std::uint64_t arrived);

  const VirtualRun& run_;
  Transport* transport_;
  std::span<const std::unique_ptr<VirtualLp>> lps_;
  std::vector<Outbox*> outboxes_;  ///< by slot of the crew
  Crew& crew_;
  bool responds_only_;
  ScatterRound round_;
  std::vector<std::size_t> target_lps_;
  std::uint64_t cancelled_ = 0;
  bool exceeds_virtual_time_ = false;  // why run() last refused a request
  Crew::Cost request_cost_, commit_cost_;
};

}  // namespace stakemine::engine
