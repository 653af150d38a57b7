// SPDX-License-Identifier: Apache-2.0
/// Hands out the shards of a round in chunks, and gives a miner the next one when its response arrives
/// (/protocol/dispatch). It takes the place of collect_updates, and fills the columns of that stage.
#pragma once

#include "stakemine/protocol/round_stage.hpp"

#include "protocol/chunk_book.hpp"
#include "protocol/chunk_queues.hpp"
#include "protocol/conversation.hpp"
#include "protocol/run_parts.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class DispatchChunks final : public RoundStage, private Conversation {
 public:
  static constexpr bool kReadsUpdates = true;  // The chunks of a miner are merged.

  /// \param parts must outlive this.
  explicit DispatchChunks(RunParts& parts) : parts_(parts) {}

  [[nodiscard]] std::string_view name() const override { return "dispatch_chunks"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  void serialize(Archive& archive) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  void begin(Post& post, VirtualTime now) override;
  void on_response(const Errand& errand, Post& post, VirtualTime now) override;
  void on_overdue(const Errand& errand, Post& post, VirtualTime now) override;
  void on_reminder(engine::ActorId target, Post& post, VirtualTime now) override;
  void prefetch(engine::ActorId target) const override;
  void correct_end(const Errand& errand, VirtualTime done) override { book_->correct_end(errand, done); }
  [[nodiscard]] bool is_complete() const override { return awaited_ == 0 || queues_->is_settled(); }
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override {
    return book_->serve(errand, arrival);
  }

  /// Gives a queue to each miner that may work or may join, also if the allocation leaves it empty.
  void fill_queues(const RoundState& round, VirtualTime now);
  void send_chunk(MinerIndex miner, Post& post, VirtualTime now);
  /// Asks an overdue miner whether it is there.
  void send_probe(MinerIndex miner, Post& post, VirtualTime now);
  void end_errand(const Errand& errand);
  void await_return(MinerIndex miner, Post& post, VirtualTime now);
  void make_free(MinerIndex miner, Post& post, VirtualTime now);
  /// A round that begins without any miner ends at its first deadline, as it does without chunks.
  [[nodiscard]] bool is_deserted() const { return parts_.presence.attendance().all_have_left; }
  /// Returns how many chunks or probes in a row a miner may miss.
  [[nodiscard]] std::uint32_t patience() const { return parts_.setup.protocol.reassign + 2; }
  /// Returns false if there is no work for the miner yet.
  bool offer_work(MinerIndex miner, Post& post, VirtualTime now);
  void employ_idle_miners(Post& post, VirtualTime now);
  void compute_finished(RoundState& round, std::vector<std::size_t> updates, engine::Context& context) const;

  struct Place {
    std::size_t queue = 0;
    std::size_t chunk = 0;                              // its latest
    std::uint8_t missed_chunks = 0, missed_probes = 0;  // in a row
    bool is_overdue = false;                            // and has not been heard of since
  };

  RunParts& parts_;
  DispatchTotals totals_;

  // These members describe the current round.
  std::optional<ChunkQueues> queues_;
  std::optional<ChunkBook> book_;
  std::vector<MinerIndex> owners_;  // [queues] in a drawn order, which decides all ties
  std::vector<Place> places_;       // [miners]
  std::deque<MinerIndex> idle_;     // the one that has waited longest first
  std::uint64_t awaited_ = 0;       // errands for which the round waits
  std::uint64_t most_errands_ = 0, returned_shards_ = 0;
};

}  // namespace stakemine::protocol
