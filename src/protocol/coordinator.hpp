// SPDX-License-Identifier: Apache-2.0
/// The coordinator actor runs the stages of each round one after another: it sends their requests and passes the
/// responses back to them. It does not know what a stage does. src/protocol/build_pipeline.cpp has the list of stages.
#pragma once

#include "stakemine/engine/actor.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"

#include <cstdint>

namespace stakemine::protocol {

class Coordinator final : public engine::ActorGroup {
 public:
  static constexpr Metric kMetrics[] = {
      {"virtual_time_s", "s", Combine::last, MetricGroup::time, Shown::always},
      {"duration_s", "s", Combine::sum, MetricGroup::duration, Shown::always},
      {"messages", "messages", Combine::sum, MetricGroup::traffic, Shown::always},
      {"bytes", "bytes", Combine::sum, MetricGroup::traffic, Shown::always},
  };

  /// \param stages, \param round must outlive the run. \param rounds number of rounds of the run.
  Coordinator(RoundPipeline& stages, RoundState& round, Round rounds)
      : stages_(stages), round_(round), rounds_(rounds) {
    round.stage_s.resize(stages.size());
  }

  void start(engine::Context& context) override;
  void receive(const engine::Message& message, engine::Context& context) override;
  void on_gathered(const engine::Responses& responses, engine::Context& context) override;

  void serialize(Archive& archive) { archive(requests_); }

 private:
  /// Runs further rounds until a stage has a request, and sends that.
  void begin_rounds(engine::Context& context);
  void send(engine::Context& context);

  RoundPipeline& stages_;
  RoundState& round_;
  Round rounds_;
  std::uint64_t requests_ = 0;  // number of requests whose tag the coordinator has chosen
};

}  // namespace stakemine::protocol
