// SPDX-License-Identifier: Apache-2.0
// A count of shards that crashes, hangs or throws. The variable MISTAKE says how, and WORK where.
// With WORK=hidden, it depends on something that is not serialised.
#include "stakemine/shard_work.hpp"

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <mutex>
#include <stdexcept>
#include <thread>

namespace {

constexpr std::uint64_t kShards = 100;

// This is no mistake: the first call of a process computes for longer than a later call may take.
// Like the guard of the calls, it counts ticks, so a stall of the machine delays both.
void prepare_slowly() {
  static std::once_flag is_prepared;
  std::call_once(is_prepared, [] {
    for (int tick = 0; tick < 500; ++tick) {
      const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds{50};
      while (std::chrono::steady_clock::now() < end) continue;
    }
  });
}

struct PartlySaved {
  std::uint64_t saved = 0, omitted = 0;

  void serialize(stakemine::Archive& archive) { archive(saved); }
};

struct Hiding {
  std::string how;
  PartlySaved state{};
  std::uint64_t member = 0;

  [[nodiscard]] static std::uint64_t shards() { return kShards; }
  [[nodiscard]] PartlySaved compute(stakemine::protocol::ShardRange range) const {
    thread_local std::uint64_t calls = 0;
    if (how == "calls") ++calls;
    return {range.count * (1 + calls + member + state.omitted), range.count};
  }
  static void merge(PartlySaved& all, const PartlySaved& next) {
    all.saved += next.saved;
    all.omitted += next.omitted;
  }
  void apply(PartlySaved all) {
    state.saved += how == "result" ? all.omitted : all.saved;
    if (how == "state") ++state.omitted;
    if (how == "member") ++member;
  }
};

struct Failing {
  std::string how, where;
  std::uint64_t state = 0;

  [[nodiscard]] static std::uint64_t shards() { return kShards; }
  [[nodiscard]] std::uint64_t compute(stakemine::protocol::ShardRange range) const {
    static std::atomic<int> running = 0;
    if (where == "slow") prepare_slowly();
    if (where == "first" || (where == "later" && state == 1)) fail();
    if (where == "overlap") {
      const bool is_alone = ++running == 1;
      std::this_thread::sleep_for(std::chrono::milliseconds{1});
      --running;
      if (!is_alone) fail();
    }
    return range.count;
  }
  void merge(std::uint64_t& all, std::uint64_t next) const {
    if (where == "merge") fail();
    all += next;
  }
  void apply(std::uint64_t all) {
    if (where == "missing" && all < kShards) fail();
    ++state;
  }

  void fail() const {
    if (how == "throw") throw std::runtime_error("planted");
    if (how == "memory") throw std::bad_alloc{};
    if (how == "abort") std::abort();
    if (how == "crash") std::raise(SIGSEGV);
    std::this_thread::sleep_for(std::chrono::hours{1});
  }
};

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

}  // namespace

int main(int argc, char** argv) {
  if (variable("WORK") == "hidden") return stakemine::run_main(argc, argv, Hiding{variable("MISTAKE")});
  return stakemine::run_main(argc, argv, Failing{variable("MISTAKE"), variable("WORK")});
}
