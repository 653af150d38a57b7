// SPDX-License-Identifier: Apache-2.0
/// Sends large messages to validators, and waits until they have worked on them. No timeout limits such a transfer,
/// because its receiver sees it progress. Nobody waits for a validator that is down, or whose message is lost. A
/// transfer *breaks* at a *cut*, a period in which no message passes. It is given up after the leader's timeout.
#pragma once

#include "protocol/run_parts.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class ValidatorTransfer final : private engine::WaitCondition {
 public:
  struct Delivery {
    std::uint32_t validator = 0;
    std::uint64_t bytes = 0;
    Duration work{};                ///< after the message has arrived
    bool brings_state = false;      ///< `bytes` include state_bytes()
    std::uint64_t check_bytes = 0;  ///< the last of `bytes`: the updates of a check
    bool is_check = false;
    bool is_down = false;           ///< the validator had crashed or left when the message was sent
    bool is_lost = false;           ///< the message does not reach the validator in time
    bool is_done = false;           ///< the validator has got the message and done the work; final after end()
    double carried_bytes = 0;       ///< the part that has arrived, if the wait has ended first; set by end()
    VirtualTime breaks = kNever;    ///< when the validator is first cut off; kNever unless is_awaited()
    VirtualTime responds = kNever;  ///< when the delivery ends, if its message has arrived
    bool has_responded = false;

    [[nodiscard]] bool is_awaited() const { return !is_down && !is_lost; }
  };

  /// \param parts must outlive this.
  explicit ValidatorTransfer(RunParts& parts) : parts_(parts), leadership_(parts.leadership.value()) {}

  /// Is asked about each delivery that is done, in the order of time. If it returns true, the others are cancelled.
  using IsEnough = std::function<bool(const Delivery&)>;

  /// \param deliveries at least one, ascending by validator.
  [[nodiscard]] Request begin(std::vector<Delivery> deliveries, VirtualTime now, IsEnough is_enough = {});
  /// The validator's side: its message arrives `now`. Returns the time until the delivery has ended.
  [[nodiscard]] Duration respond(std::size_t target, VirtualTime now);
  /// Call it when the request has ended. Counts the bytes that were sent, and returns the deliveries with their
  /// outcomes.
  [[nodiscard]] std::span<const Delivery> end(const engine::Responses& responses, VirtualTime now);

  /// Whether the validator is neither down nor cut off.
  [[nodiscard]] bool is_up(std::uint32_t validator, VirtualTime now) const;
  /// What a validator must fetch if it has missed a commit.
  [[nodiscard]] std::uint64_t state_bytes() const;

 private:
  /// Resets the delivery's outcome, and looks up the faults that it will meet if it is sent `now`.
  void look_up_faults(Delivery& delivery, std::uint64_t tag, VirtualTime now);
  /// Notes the response of delivery `index`. Returns whether the request is complete with it.
  [[nodiscard]] bool is_met_by(std::uint64_t index) override;
  /// Returns the request's timeout, or nothing if no fault can keep it from ending.
  [[nodiscard]] std::optional<Duration> time_limit() const;
  /// The time after which only transfers can be left that have been cut; kNever if none can be cut.
  [[nodiscard]] VirtualTime last_break() const;
  /// Returns how long the delivery's message takes without other traffic. \param links may be null.
  [[nodiscard]] Duration time_alone(const Delivery& delivery, const network::Network* links) const;

  // Among the nodes, the validators follow the miners: validator v is the node `population.size() + v`.
  RunParts& parts_;
  Leadership& leadership_;
  std::vector<Delivery> deliveries_;
  std::vector<engine::ActorId> targets_;
  std::vector<std::uint64_t> bytes_;
  std::size_t awaited_ = 0;  // the awaited deliveries that have not responded yet
  IsEnough is_enough_;
  VirtualTime sent_{};
  VirtualTime first_break_ = kNever;    // the earliest `breaks` of the awaited deliveries
  VirtualTime leader_is_cut_ = kNever;  // when the leader is cut off from the hub; later arrivals do not count
};

}  // namespace stakemine::protocol
