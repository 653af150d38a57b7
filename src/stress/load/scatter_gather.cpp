// SPDX-License-Identifier: Apache-2.0
#include "stress/load/loads.hpp"
#include "stress/load_state.hpp"

#include <utility>

namespace stakemine::stress {
namespace {

// Channel 2(w − 1) leads from the coordinator, actor 0, to worker w, and channel 2(w − 1) + 1 back.
std::vector<Channel> channels_of(std::uint32_t actors) {
  std::vector<Channel> channels;
  for (std::uint32_t worker = 1; worker < actors; ++worker) {
    channels.push_back({0, worker});
    channels.push_back({worker, 0});
  }
  return channels;
}

class Coordinator final : public LoadActors {
 public:
  Coordinator(LoadState& load_state, ShardBook& shards) : LoadActors(load_state), shards_(shards) {}
  [[nodiscard]] std::uint64_t rounds() const { return round_ - 1; }

 private:
  void on_start(engine::Context& context, std::int64_t now_ns) override { begin(context, now_ns); }
  void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) override {
    const Stamp* const stamp = load_state().receive(message, now_ns);
    if (stamp == nullptr) return;
    shards_.count(round_, stamp->channel / 2);
    if (++responded_ < load_state().request().actors - 1) return;
    ++round_;
    begin(context, now_ns);
  }
  void begin(engine::Context& context, std::int64_t now_ns) {
    if (!load_state().may_begin(round_, now_ns)) return;
    responded_ = 0;
    for (std::uint32_t worker = 1; worker < load_state().request().actors; ++worker)
      load_state().post(2 * (worker - 1), kData, context, now_ns);
  }

  ShardBook& shards_;
  std::uint64_t round_ = 1, responded_ = 0;
};

class Workers final : public LoadActors {
 public:
  using LoadActors::LoadActors;

 private:
  void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) override {
    if (const Stamp* const stamp = load_state().receive(message, now_ns))
      load_state().post(stamp->channel + 1, kAcknowledged, context, now_ns);
  }
};

class ScatterGatherRun final : public BasicLoadRun {
 public:
  explicit ScatterGatherRun(const LoadRequest& request)
      : BasicLoadRun(request, channels_of(request.actors)),
        shards_(request.actors - 1, load_state().verdicts()),
        coordinator_(load_state(), shards_),
        workers_(load_state()) {}

  [[nodiscard]] engine::Program program() override {
    engine::Program program;
    program.add(1, coordinator_, engine::Placement::coordinator_thread);
    program.add(load_state().request().actors - 1, workers_, engine::Placement::arena);
    return program;
  }
  void close(std::uint64_t lost) override {
    BasicLoadRun::close(lost);
    shards_.close(coordinator_.rounds());
  }
  [[nodiscard]] std::uint64_t senders() const override { return 1; }

 private:
  ShardBook shards_;
  Coordinator coordinator_;
  Workers workers_;
};

}  // namespace

std::unique_ptr<LoadRun> ScatterGather::do_build(const LoadRequest& request) const {
  return std::make_unique<ScatterGatherRun>(request);
}

}  // namespace stakemine::stress
