// SPDX-License-Identifier: Apache-2.0
#include "stress/load/loads.hpp"
#include "stress/load_state.hpp"

namespace stakemine::stress {
namespace {

// The channel from a sender to a receiver has the index sender · N + receiver. Channels from an actor to itself are
// unused.
std::vector<Channel> channels_between_all(std::uint32_t actors) {
  std::vector<Channel> channels;
  for (std::uint32_t sender = 0; sender < actors; ++sender)
    for (std::uint32_t receiver = 0; receiver < actors; ++receiver) channels.push_back({sender, receiver});
  return channels;
}

// An actor starts the next phase when it has received N − 1 messages for each phase that it has started, no matter from
// whom. An actor that is a phase behind still receives the messages that it waits for, so that no actor waits forever.
class Everybody final : public LoadActors {
 public:
  explicit Everybody(LoadState& load_state)
      : LoadActors(load_state), actors_(load_state.request().actors), state_(actors_) {}

 private:
  struct State {
    std::uint64_t phase = 0, received = 0;
  };

  // Only the first actor of a group is started; its messages start all others.
  void on_start(engine::Context& context, std::int64_t now_ns) override { begin(context, now_ns); }

  void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) override {
    if (load_state().receive(message, now_ns) == nullptr) return;
    State& state = state_[message.target];
    ++state.received;
    if (state.phase == 0 || state.received >= state.phase * (actors_ - 1)) begin(context, now_ns);
  }

  void begin(engine::Context& context, std::int64_t now_ns) {
    State& state = state_[context.self()];
    if (!load_state().may_begin(state.phase + 1, now_ns) || load_state().cuts_round(now_ns)) return;
    ++state.phase;
    for (std::uint32_t step = 1; step < actors_; ++step)
      load_state().post(context.self() * actors_ + (context.self() + step) % actors_, kData, context, now_ns);
  }

  std::uint32_t actors_;
  std::vector<State> state_;
};

class AllToAllRun final : public BasicLoadRun {
 public:
  explicit AllToAllRun(const LoadRequest& request)
      : BasicLoadRun(request, channels_between_all(request.actors)), everybody_(load_state()) {
    load_state().waiting().expect(1, Waiting::Excess::cycle);
  }

  [[nodiscard]] engine::Program program() override {
    engine::Program program;
    program.add(load_state().request().actors, everybody_, engine::Placement::arena);
    return program;
  }

 private:
  Everybody everybody_;
};

}  // namespace

std::unique_ptr<LoadRun> AllToAll::do_build(const LoadRequest& request) const {
  return std::make_unique<AllToAllRun>(request);
}

}  // namespace stakemine::stress
