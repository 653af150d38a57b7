// SPDX-License-Identifier: Apache-2.0
/// The ratings of an asynchronous run. The round that ends an epoch pays at once, so it must know in advance which
/// ratings will meet their deadline, and judges that by each validator's own link. The messages then really travel, and
/// slow the others down. Shortfalls::late_ratings counts where that judgement was wrong.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/transport/post.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class RatingTraffic final : public Conversation {
 public:
  /// Both must outlive this.
  RatingTraffic(RunParts& parts, RoundState& round) : parts_(parts), round_(round) {}

  /// Lets the validators answer the round's request, and sends its messages. The result is valid until the next call.
  [[nodiscard]] engine::Responses ask(RoundStage& stage);

  void on_response(const Errand& /*errand*/, Post& /*post*/, VirtualTime /*now*/) override {}
  /// Handles a request that has really reached its validator. Returns the time until the response departs, if any.
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override;
  [[nodiscard]] std::uint64_t response_bytes(const Errand& errand) const override;

 private:
  /// Lets one validator answer, and enters the predicted arrival in `arrivals_` if it is before `due`. Returns the body
  /// of the request to that validator.
  [[nodiscard]] engine::Body predict_rating(RoundStage& stage, std::size_t target, VirtualTime due);
  /// Returns when a message arrives if it has the validator's link to itself, or kNever if it is lost.
  [[nodiscard]] VirtualTime predict_arrival(std::uint32_t node, network::Direction direction, VirtualTime departure,
                                            const Population::LinkBytes& bytes) const;

  RunParts& parts_;
  RoundState& round_;
  std::vector<VirtualTime> arrivals_;  // [validators] the predicted arrival of each rating; kNever if not in time
};

}  // namespace stakemine::protocol
