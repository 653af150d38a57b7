// SPDX-License-Identifier: Apache-2.0
#include "protocol/protocol_run.hpp"

#include "stakemine/protocol/model_workload.hpp"

#include "protocol/asynchronous_coordinator.hpp"
#include "protocol/build_pipeline.hpp"
#include "protocol/coordinator.hpp"
#include "protocol/live/live_run.hpp"
#include "protocol/nodes.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/transport/engine_post.hpp"
#include "protocol/transport/request_conversation.hpp"

#include <memory>
#include <optional>

namespace stakemine::protocol {
namespace {

// Streaming computes updates in the order of the plan. That is the order of the miners if all of them work on their own
// data, and if all updates reach the same sum. Workers compute many updates at once, which need a place.
UpdateStorage storage_of(const ProtocolSetup& setup, const Workload& workload) {
  const bool streams_in_order = !workload.shards_of_miners().empty() && !workload.clients() &&
                                !setup.protocol.may_end_early() && !setup.exchange.may_end_early() &&
                                setup.privacy == nullptr && !worker_runner_of(workload);
  return workload.computes_in_order() && !streams_in_order ? UpdateStorage::stored : setup.storage;
}

std::unique_ptr<SetupGate> make_setup_gate(RunParts& parts) {
  if (!parts.miner_setups) return nullptr;
  return std::make_unique<SetupGate>(*parts.miner_setups, parts.setup.protocol.deadline());
}

}  // namespace

struct ProtocolRun::State {
  State(const ProtocolSetup& setup, Workload& workload)
      : parts(setup, workload),
        round(workload, storage_of(setup, workload)),
        stages(build_pipeline(parts)),
        coordinator(stages, round, setup.rounds),
        // Smallest number of miners worth another thread: 64 without training, because each has so little work then.
        miners(stages, round, workload.update_size() == 0 ? 64 : 1),
        validators(stages, round, 1),
        setup_gate(make_setup_gate(parts)),
        single_messages(stages, round, workload, setup_gate.get()) {
    round.single_messages = &single_messages;
    round.path = &parts.path;
    if (setup.protocol.is_asynchronous()) asynchronous.emplace(parts, stages, round);
    if (setup.real_time != nullptr) {
      parts.post = &live.emplace(parts, round, asynchronous ? asynchronous->miners() : coordinator).post();
    } else if (asynchronous) {
      parts.post = &engine_post.emplace(
          *asynchronous, [this](std::uint64_t tag) -> Conversation& { return asynchronous->conversation_of(tag); });
    } else {
      round.carrier = setup.carrier;
    }
  }

  RunParts parts;
  RoundState round;
  RoundPipeline stages;
  Coordinator coordinator;
  Nodes miners, validators;
  std::unique_ptr<SetupGate> setup_gate;  // null if miners need no set-up
  RequestConversation single_messages;
  std::optional<AsynchronousCoordinator> asynchronous;
  std::optional<EnginePost> engine_post;
  std::optional<LiveRun> live;
};

ProtocolRun::ProtocolRun(const ProtocolSetup& setup, Workload& workload)
    : state_(std::make_unique<State>(setup, workload)) {}

ProtocolRun::~ProtocolRun() = default;

void ProtocolRun::add_actors(engine::Program& program) {
  State& run = *state_;
  const ProtocolSetup& setup = run.parts.setup;
  if (run.live) return run.live->add_actors(program);
  if (run.asynchronous) {
    const std::uint32_t validators = setup.consensus != nullptr && setup.validators != nullptr ? setup.validators->size() : 0;
    program.add(1 + setup.population->size() + validators, *run.engine_post, engine::Placement::coordinator_thread);
    return;
  }
  program.add(1, run.coordinator, engine::Placement::coordinator_thread);
  program.add(setup.population->size(), run.miners, engine::Placement::arena);
  if (setup.validators != nullptr && setup.validators->size() > 0)
    program.add(setup.validators->size(), run.validators, engine::Placement::arena);
}

bool ProtocolRun::replay() {
  return state_->live.value().replay();
}

void ProtocolRun::serialize(Archive& archive) {
  State& run = *state_;
  archive.section("round");
  archive(run.round, run.coordinator, run.parts.exchange, run.parts.book, run.parts.path);
  if (run.parts.reputations) archive(*run.parts.reputations);
  if (run.parts.clocks) archive(*run.parts.clocks);
  if (run.parts.miner_setups) archive(*run.parts.miner_setups);
  for (const auto& stage : run.stages) {
    archive.section(stage->name());
    stage->serialize(archive);
  }
  if (run.asynchronous) archive(*run.asynchronous);
  run.parts.setup.payroll.rule->serialize_memory(archive);
  for (const PopulationGroup& group : run.parts.population.groups) group.behavior->serialize_memory(archive);
  for (const ValidatorGroup& group : run.parts.population.validators.groups)
    if (group.as_leader && group.as_leader->forges != nullptr) group.as_leader->forges->serialize_memory(archive);
}

RunOutcome ProtocolRun::outcome() const {
  const State& run = *state_;
  RunOutcome outcome;
  outcome.failure = run.round.failure;
  run.parts.tally.report(outcome);
  run.parts.book.report(outcome);
  for (std::size_t stage = 0; stage < run.stages.size(); ++stage) {
    run.stages[stage]->report(run.round, outcome);
    outcome.stage_times.push_back({run.stages[stage]->name(), run.round.stage_s[stage]});
  }
  if (run.parts.reputations) {
    const auto scores = run.parts.reputations->scores();
    outcome.reputations.assign(scores.begin(), scores.end());
    outcome.newcomers = run.parts.reputations->newcomers();
  }
  if (run.asynchronous) run.asynchronous->report(outcome);
  return outcome;
}

}  // namespace stakemine::protocol
