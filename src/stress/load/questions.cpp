// SPDX-License-Identifier: Apache-2.0
#include "stress/load/loads.hpp"
#include "stress/load_state.hpp"

#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

class Requester final : public LoadActors {
 public:
  explicit Requester(LoadState& load_state)
      : LoadActors(load_state),
        targets_(load_state.request().actors - 1),
        bytes_(load_state.request().actors - 1, sizeof(Stamp)) {
    std::iota(targets_.begin(), targets_.end(), 1);
  }
  [[nodiscard]] std::uint64_t rounds() const { return round_ - 1; }

 private:
  void on_start(engine::Context& context, std::int64_t now_ns) override { begin(context, now_ns); }
  void on_message(const engine::Message& message, engine::Context&, std::int64_t) override {
    load_state().verdicts().broken(Invariant::not_duplicated,
                                   fmt::format("a response of actor {} arrived outside its request", message.source));
  }
  void on_responses(const engine::Responses& responses, engine::Context& context, std::int64_t now_ns) override {
    const bool is_complete = responses.count == targets_.size() && responses.tag == round_;
    load_state().verdicts().expect(Invariant::not_lost, is_complete, [&] {
      return fmt::format("request {} ended with {} of {} responses", responses.tag, responses.count, targets_.size());
    });
    load_state().latencies().record(0, now_ns - began_ns_);
    load_state().fold(0, responses.count * round_);
    ++round_;
    begin(context, now_ns);
  }
  void begin(engine::Context& context, std::int64_t now_ns) {
    if (!load_state().may_begin(round_, now_ns)) return;
    began_ns_ = now_ns;
    for (const engine::ActorId target : targets_) load_state().waiting().sent(target);
    context.scatter({.kind = kData,
                     .response_kind = kAcknowledged,
                     .tag = round_,
                     .targets = targets_,
                     .bytes = bytes_,
                     .deadline = {}});
  }

  std::vector<engine::ActorId> targets_;
  std::vector<std::uint64_t> bytes_;
  std::uint64_t round_ = 1;
  std::int64_t began_ns_ = 0;
};

class Responders final : public LoadActors {
 public:
  Responders(LoadState& load_state, ShardBook& shards) : LoadActors(load_state), shards_(shards) {}
  [[nodiscard]] engine::Guarantee guarantee() const override { return engine::Guarantee::responds_only; }

 private:
  void on_message(const engine::Message& message, engine::Context& context, std::int64_t) override {
    const auto item = message.body.as<engine::ScatterItem>();
    load_state().verdicts().expect(Invariant::not_invented, item.index + 1 == message.target, [&] {
      return fmt::format("actor {} received the request for actor {}", message.target, item.index + 1);
    });
    load_state().waiting().received(message.target);
    shards_.count(item.tag, message.target - 1);
    load_state().fold(message.target, item.tag * item.tag);
    context.send(0, kAcknowledged, message.body, sizeof(Stamp));
  }

  ShardBook& shards_;
};

class QuestionsRun final : public BasicLoadRun {
 public:
  explicit QuestionsRun(const LoadRequest& request)
      : BasicLoadRun(request, {}),
        shards_(request.actors - 1, load_state().verdicts()),
        requester_(load_state()),
        responders_(load_state(), shards_) {}

  [[nodiscard]] engine::Program program() override {
    engine::Program program;
    program.add(1, requester_, engine::Placement::coordinator_thread);
    program.add(load_state().request().actors - 1, responders_, engine::Placement::arena);
    return program;
  }
  void close(std::uint64_t lost) override {
    BasicLoadRun::close(lost);
    load_state().verdicts().checked(Invariant::one_at_a_time, requester_.rounds() * load_state().request().actors);
    shards_.close(requester_.rounds());
  }
  [[nodiscard]] std::uint64_t senders() const override { return 1; }
  // A latency is that of a whole round.
  [[nodiscard]] std::uint64_t progress() const override {
    return latencies().count() * 2 * (load_state().request().actors - 1);
  }

 private:
  ShardBook shards_;
  Requester requester_;
  Responders responders_;
};

}  // namespace

std::unique_ptr<LoadRun> Questions::do_build(const LoadRequest& request) const {
  return std::make_unique<QuestionsRun>(request);
}

}  // namespace stakemine::stress
