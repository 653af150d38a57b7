// SPDX-License-Identifier: Apache-2.0
/// Wraps a stage, so that its requests to miners pass the aggregators of a tree. Responses other than updates are
/// relayed. The round counts the messages and bytes of all hops.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

#include <memory>
#include <utility>

namespace stakemine::protocol {

class ThroughTree final : public RoundStage {
 public:
  /// \param parts must have a tree, and outlive this.
  ThroughTree(std::unique_ptr<RoundStage> stage, RunParts& parts) : stage_(std::move(stage)), parts_(parts) {}

  [[nodiscard]] std::string_view name() const override { return stage_->name(); }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override {
    return route(round, stage_->begin(round, context));
  }
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override {
    return stage_->respond(round, target, now);
  }
  void serialize(Archive& archive) override { stage_->serialize(archive); }
  void report(const RoundState& round, RunOutcome& outcome) const override { stage_->report(round, outcome); }

 private:
  /// Prepares the tree for the stage's request, if that goes to miners. Returns the request to send.
  [[nodiscard]] std::optional<Request> route(const RoundState& round, std::optional<Request> request);

  std::unique_ptr<RoundStage> stage_;
  RunParts& parts_;
  bool is_in_tree_ = false;  // whether the open request passes the tree
  // These two are the round's counts before that request.
  double messages_before_ = 0;
  double bytes_before_ = 0;
};

}  // namespace stakemine::protocol
