// SPDX-License-Identifier: Apache-2.0
/// Stands between a conversation and its post, and *holds* the errands of each miner that lacks its set-up:
///
///     the first such errand:      the set-up is sent, as one more errand
///     the miner reports it done:  the held errands are *released*, and their deadlines begin
///     it fails, or is lost:       they are overdue one deadline after it would have ended
///     the conversation ends:      the miner keeps what it has received, and goes on with its next errand
///
/// A conversation may also await a set-up without an errand, and is then told when it has ended.
///
/// The conversation takes the gate for its post, and the post takes it for the conversation.
#pragma once

#include "protocol/books/miner_setups.hpp"
#include "protocol/transport/post.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace stakemine::protocol {

class SetupGate final : public Conversation, private Post {
 public:
  /// \param setups must outlive this.
  SetupGate(MinerSetups& setups, std::optional<Duration> deadline) : setups_(setups), deadline_(deadline) {}

  /// Prepares to carry this conversation.
  [[nodiscard]] Conversation& around(Conversation& inner);
  /// Call it when that has ended. \param message_ends as in Traffic.
  void keep_downloads(std::span<const VirtualTime> message_ends);

  void begin(Post& post, VirtualTime now) override;
  void on_response(const Errand& errand, Post& post, VirtualTime now) override;
  void on_overdue(const Errand& errand, Post& post, VirtualTime now) override;
  void on_reminder(std::uint64_t key, Post& post, VirtualTime now) override;
  [[nodiscard]] bool is_complete() const override { return inner_->is_complete(); }
  void end(Post& post, VirtualTime now) override;
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override;
  void on_stopped(const Errand& errand, std::uint64_t bytes, VirtualTime arrival) override;
  [[nodiscard]] std::uint64_t response_bytes(const Errand& errand) const override {
    return is_setup(errand) ? 0 : inner_->response_bytes(to_inner(errand));
  }
  [[nodiscard]] std::uint64_t tie_seed() const override { return inner_->tie_seed(); }
  [[nodiscard]] std::optional<network::TcpConnections> connection(const Errand& errand) const override {
    return is_setup(errand) ? std::nullopt : inner_->connection(to_inner(errand));
  }
  [[nodiscard]] bool keeps_order() const override { return inner_->keeps_order(); }
  [[nodiscard]] bool stops_transfers() const override { return true; }
  [[nodiscard]] std::size_t slots() const override { return setups_.miners() + inner_->slots(); }
  [[nodiscard]] Computation computation(const Errand& errand) override {
    return is_setup(errand) ? nullptr : inner_->computation(to_inner(errand));
  }
  void take_values(const Errand& errand, std::vector<double>& values) override {
    inner_->take_values(to_inner(errand), values);
  }

 private:
  /// Says where the latest errand of an inner slot is.
  enum class Place : std::uint8_t { nowhere, held, posted };
  struct InnerSlot {
    Place place = Place::nowhere;
    MinerIndex held_miner = 0;  // the target of a held errand
  };
  struct OpenSetup {
    MinerSetups::Download download{};
    std::uint64_t errand = 0;  // its id
    bool has_arrived = false;
    VirtualTime ends = kNever;  // or would have ended; is known once the download has arrived or failed
    VirtualTime next_check = kNever;
    std::vector<Errand> held{};
    std::set<std::uint32_t> waiting_keys{};  // of await_setup()
  };

  void send(Conversation& conversation, std::span<const Errand> errands) override;
  std::optional<VirtualTime> cancel(Conversation& conversation, std::uint32_t slot) override;
  [[nodiscard]] std::optional<VirtualTime> really_done(const Conversation& conversation,
                                                       std::uint32_t slot) const override;
  [[nodiscard]] bool holds(std::uint32_t slot) const override { return place_of(slot) == Place::held; }
  [[nodiscard]] bool is_behind_with_setup(engine::ActorId node) const override {
    return has_ready_miner_ && lacks_setup(miner_of(node));
  }
  void await_setup(engine::ActorId node, std::uint32_t key) override;
  void remind(const Reminder& reminder) override { post_->remind(reminder); }
  [[nodiscard]] engine::Context& context() override { return post_->context(); }

  /// The slot of a set-up is the index of its miner. The slots of the inner conversation follow.
  [[nodiscard]] bool is_setup(const Errand& errand) const { return errand.slot < setups_.miners(); }
  [[nodiscard]] std::uint32_t outer_slot(std::uint32_t inner_slot) const {
    return static_cast<std::uint32_t>(setups_.miners()) + inner_slot;
  }
  [[nodiscard]] Errand to_inner(Errand errand) const {
    errand.slot -= static_cast<std::uint32_t>(setups_.miners());
    return errand;
  }
  [[nodiscard]] Place place_of(std::uint32_t inner_slot) const {
    return inner_slot < inner_slots_.size() ? inner_slots_[inner_slot].place : Place::nowhere;
  }
  /// Passes an errand of the inner conversation on.
  void let_pass(Errand errand);
  /// Gives the errand its id among all errands, and adds it to `outgoing_`.
  void enqueue(Errand errand);
  void post_outgoing();
  void hold(const Errand& errand);
  [[nodiscard]] bool lacks_setup(MinerIndex miner) const {
    return open_.contains(miner) || setups_.is_needed(miner, now_);
  }
  /// Returns the miner's open set-up, and begins it if there is none or the miner has restarted.
  [[nodiscard]] OpenSetup& open_setup(MinerIndex miner, std::uint64_t rank);
  void begin_setup(OpenSetup& setup, MinerIndex miner, std::uint64_t rank);
  void report_end(const OpenSetup& setup, bool is_ready);
  void release(MinerIndex miner);
  void plan_check(OpenSetup& setup, VirtualTime due);
  /// Finds out whether the set-up has failed, and gives it up if it is overdue.
  void check(OpenSetup& setup);
  void give_up(MinerIndex miner);
  /// Cancels the set-up's errand, and records its hold.
  void abandon(const OpenSetup& setup, MinerSetups::Hold::End end);

  MinerSetups& setups_;
  std::optional<Duration> deadline_;

  // These members describe the current conversation.
  Conversation* inner_ = nullptr;
  Post* post_ = nullptr;
  VirtualTime now_{};
  bool has_ready_miner_ = false;
  std::vector<InnerSlot> inner_slots_;
  std::map<MinerIndex, OpenSetup> open_;
  std::vector<Errand> outgoing_;
  std::uint64_t errands_ = 0;
};

}  // namespace stakemine::protocol
