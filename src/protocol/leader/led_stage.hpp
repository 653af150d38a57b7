// SPDX-License-Identifier: Apache-2.0
/// Wraps a stage that is the leader's job. Without a leader, the stage is left out. Once the leader has failed, it
/// sends and receives nothing, and the nodes stop their work when they give it up, one timeout later.
#pragma once

#include "protocol/leader/leadership.hpp"
#include "protocol/round_state.hpp"

#include <memory>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class LedStage final : public RoundStage {
 public:
  /// \param leadership must outlive this.
  LedStage(std::unique_ptr<RoundStage> stage, const Leadership& leadership)
      : stage_(std::move(stage)), leadership_(leadership) {}
  [[nodiscard]] std::string_view name() const override { return stage_->name(); }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override;
  void serialize(Archive& archive) override { stage_->serialize(archive); }
  void report(const RoundState& round, RunOutcome& outcome) const override { stage_->report(round, outcome); }

 private:
  /// Returns the wrapped stage's request, with a timeout that ends at the latest when the nodes give the leader up.
  std::optional<Request> pass_on(std::optional<Request> request, RoundState& round, engine::Context& context);
  /// Ends the wrapped stage's requests without any response, because the leader has failed. Returns a request that
  /// must still be waited for, or nothing if the stage is complete.
  std::optional<Request> end_without_leader(std::optional<Request> request, RoundState& round,
                                            engine::Context& context);

  std::unique_ptr<RoundStage> stage_;
  const Leadership& leadership_;
  std::vector<VirtualTime> arrivals_;  // [targets] as the leader has seen them
};

}  // namespace stakemine::protocol
