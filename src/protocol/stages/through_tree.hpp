// SPDX-License-Identifier: Apache-2.0
/// Wraps a stage, so that its requests to miners pass the aggregators of a tree. Responses other than updates are
/// relayed. The round counts the messages and bytes of all hops.
#pragma once

#include "stakemine/protocol/round_stage.hpp"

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
  [[nodiscard]] std::optional<Request> route(const RoundState& round, std::optional<Request> request);

  std::unique_ptr<RoundStage> stage_;
  RunParts& parts_;
  bool is_in_tree_ = false;          // the open request
  double messages_ = 0, bytes_ = 0;  // of the round before that request
};

}  // namespace stakemine::protocol
