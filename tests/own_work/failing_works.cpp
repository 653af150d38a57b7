// SPDX-License-Identifier: Apache-2.0
// A count of shards that crashes, hangs or throws. The variable MISTAKE says how, and WORK where.
#include "stakemine/shard_work.hpp"

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <thread>

namespace {

constexpr std::uint64_t kShards = 100;

struct Failing {
  std::string how, where;
  std::uint64_t state = 0;

  [[nodiscard]] static std::uint64_t shards() { return kShards; }
  [[nodiscard]] std::uint64_t compute(stakemine::protocol::ShardRange range) const {
    static std::atomic<int> running = 0;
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
  return stakemine::run_main(argc, argv, Failing{variable("MISTAKE"), variable("WORK")});
}
