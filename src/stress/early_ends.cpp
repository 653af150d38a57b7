// SPDX-License-Identifier: Apache-2.0
#include "stress/early_ends.hpp"

#include "stakemine/engine/runtime.hpp"

#include <array>
#include <atomic>
#include <numeric>
#include <thread>

namespace stakemine::stress {
namespace {

// Actor 0 asks, and the others respond. The first request goes to two neighbours, of which the second works until the
// response of the first has ended it.
class HalfQuorums final : public engine::ActorGroup {
 public:
  static constexpr std::uint32_t kNodes = 8, kRequests = 10;

  HalfQuorums(const std::stop_token& stop, Verdicts& verdicts) : stop_(stop), verdicts_(verdicts) {
    std::iota(targets_.begin(), targets_.end(), 1U);
  }
  void start(engine::Context& context) override {
    if (context.self() != 0) return;
    coordinator_ = std::this_thread::get_id();
    ask(2, context);
  }
  void receive(const engine::Message& message, engine::Context& context) override {
    if (message.target == 0) {
      ++responses_;
      return;
    }
    const auto item = message.body.as<engine::ScatterItem>();
    expect(std::this_thread::get_id() != coordinator_, "a node has worked on the coordinator's thread");
    if (item.tag == 0 && item.index == 1 && verdicts_.clean()) outlast_request();
    finished_.at(item.tag).at(item.index) = context.now();
    context.send(0, kResponseKind, message.body, 0);
  }
  void on_gathered(const engine::Responses& responses, engine::Context& context) override {
    responses_ += responses.count;
    expect(responses.count == responses.arrivals.size() / 2, "the wait has not ended at the quorum");
    for (std::size_t i = 0; i < responses.arrivals.size(); ++i)
      expect(responses.arrivals[i] == kNever || responses.arrivals[i] >= finished_.at(responses.tag).at(i),
             "a response has arrived before its work was done");
    if (++ended_ < kRequests && verdicts_.clean()) ask(kNodes, context);
  }
  void check_end() { expect(responses_ == asked_, "not every node has responded once"); }

 private:
  static constexpr std::uint32_t kResponseKind = 2;

  void ask(std::size_t nodes, engine::Context& context) {
    asked_ += nodes;
    context.scatter({.kind = 1,
                     .response_kind = kResponseKind,
                     .tag = ended_,
                     .targets = std::span{targets_}.first(nodes),
                     .bytes = std::span{bytes_}.first(nodes),
                     .deadline = {},
                     .quorum = nodes / 2});
  }
  // It counts its steps instead of reading the clock, since the whole process may be suspended.
  void outlast_request() {
    constexpr Duration kStep = std::chrono::milliseconds{1}, kPatience = std::chrono::seconds{5};
    for (Duration waited{}; ended_ == 0 && !stop_.stop_requested(); waited += kStep) {
      if (waited > kPatience) {
        expect(false, "a response has waited for the work of another node");
        return;
      }
      std::this_thread::sleep_for(kStep);
    }
  }
  void expect(bool holds, const char* otherwise) {
    if (!holds)
      verdicts_.broken(Invariant::round_laws, std::string{"in the engine's requests with a quorum, "} + otherwise);
  }

  const std::stop_token& stop_;
  Verdicts& verdicts_;
  std::array<engine::ActorId, kNodes> targets_{};
  std::array<std::uint64_t, kNodes> bytes_{};
  std::array<std::array<VirtualTime, kNodes>, kRequests> finished_{};
  std::thread::id coordinator_;
  std::atomic<std::uint64_t> ended_{0};
  std::uint64_t asked_ = 0, responses_ = 0;
};

}  // namespace

void check_early_ends(unsigned threads, const std::stop_token& stop, Verdicts& verdicts) {
  HalfQuorums actors{stop, verdicts};
  engine::Program program;
  program.add(1, actors, engine::Placement::coordinator_thread);
  program.add(HalfQuorums::kNodes, actors, engine::Placement::arena);
  engine::RuntimeOptions runtime;
  runtime.threads = threads;
  runtime.lp_size = 2;
  runtime.stop = stop;
  runtime.sequential_below = std::chrono::seconds{1};  // All work then seems cheap enough for the coordinator's thread.
  if (!engine::make_wall_runtime(runtime)->run(program).interrupted()) actors.check_end();
}

}  // namespace stakemine::stress
