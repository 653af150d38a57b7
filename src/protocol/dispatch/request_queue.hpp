// SPDX-License-Identifier: Apache-2.0
/// The work queue of a service, whose shards are requests that arrive over time. It keeps each request until it is
/// first sent. From then on the request is a chunk of ChunkQueues, which decides on its retries and backups.
///
///     queue "shared"       All requests wait in the *common* line, from which any free worker takes the oldest.
///     "by_stake"           Each request waits in the line of a miner that is drawn by weight. A worker whose own line
///                          is empty takes the oldest request of all.
///     without "steal"      The same, but nothing is stolen, and requests are *pushed* (push_window.hpp). Those of a
///                          miner that fails get another draw. While no miner is available, they join the common line,
///                          which comes before the miners' own lines.
#pragma once

#include "protocol/books/service_tally.hpp"
#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/request_lines.hpp"
#include "protocol/dispatch/request_router.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class RequestQueue final : public WorkQueue {
 public:
  struct Traffic {
    VirtualTime begin{};
    std::vector<VirtualTime> arrivals;  ///< ascending, and not before `begin`
    RequestRouter router;
  };
  /// \param allocation has the allocated shards for each place. Only their numbers count. \param workers must outlive
  /// this.
  RequestQueue(const ProtocolConfig& protocol, Traffic traffic, std::span<const ShardRange> allocation,
               const WorkerPool& workers);

  /// Returns kNever after the last request.
  [[nodiscard]] VirtualTime next_arrival() const {
    return arrived_ < traffic_.arrivals.size() ? traffic_.arrivals[arrived_] : kNever;
  }
  /// Lets the next request arrive.
  void admit_next();
  /// Whether a miner's own line is offered only with Reach::allocated, so that the Dispatcher can choose the core.
  [[nodiscard]] bool pushes() const { return !steals_; }

  /// Moves the requests of all lines to the common line, in the order of their arrival. Requires pushes().
  void share_waiting_requests();

  /// Records the first result of the lease's request. \param alone_s is the time that it needs without waiting.
  void note_answer(const Lease& lease, VirtualTime now, double alone_s);
  void note_backlog(VirtualTime now) { window_.backlog.note(now - traffic_.begin, backlog()); }
  /// Ends the window. The requests without an answer are lost.
  [[nodiscard]] ServiceWindow finish(VirtualTime now);

  [[nodiscard]] bool has_work_for(const Requester& requester) override;
  [[nodiscard]] bool has_spare_work(const Requester& like) override;
  [[nodiscard]] Lease take(const Requester& requester, std::uint64_t most) override;
  [[nodiscard]] WorkOutcome deliver(const Lease& lease, std::uint32_t place) override {
    return chunks_.deliver(lease, place);
  }
  void give_up(const Lease& lease, std::uint32_t place, Retry retry) override { chunks_.give_up(lease, place, retry); }
  [[nodiscard]] bool is_open(const Lease& lease) const override { return chunks_.is_open(lease); }
  void on_unavailable(std::uint32_t place) override;
  void on_restart(std::uint32_t place) override { chunks_.on_restart(place); }
  void on_alive(std::uint32_t place) override;
  [[nodiscard]] std::optional<std::uint32_t> next_called() override;
  [[nodiscard]] bool is_settled() const override { return arrived_ == traffic_.arrivals.size() && backlog() == 0; }
  [[nodiscard]] std::uint64_t waiting_shards() const override { return lines_.size() + chunks_.waiting_shards(); }

 private:
  [[nodiscard]] std::uint64_t backlog() const { return waiting_shards() + chunks_.open_chunks(); }
  /// Appends the request to the line of this miner, or without one to the common line.
  void line_up(std::uint32_t request, std::optional<std::uint32_t> place);
  /// Returns the line from which the requester would take a new request.
  [[nodiscard]] std::optional<std::uint32_t> line_for(const Requester& requester);

  Traffic traffic_;
  bool is_shared_;
  bool steals_;
  std::uint32_t common_line_;                   // It follows those of the places.
  std::vector<std::uint64_t> allocation_left_;  // [places] with a shared queue; further requests count as stolen
  ChunkQueues chunks_;
  RequestLines lines_;
  std::deque<std::uint32_t> called_;  // places whose own lines may have become ready to send
  std::size_t arrived_ = 0;
  ServiceWindow window_;
};

}  // namespace stakemine::protocol
