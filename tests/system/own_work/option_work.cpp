// SPDX-License-Identifier: Apache-2.0
// A work with the three optional members. Each round multiplies its value by the option "factor". It writes the number
// of shards that it has computed to computed.txt.
#include "stakemine/shard_work.hpp"

#include <atomic>
#include <chrono>
#include <fstream>
#include <thread>

namespace {

struct Shrinking {
  std::atomic<std::uint64_t>* computed = nullptr;
  double factor = 0;
  std::uint32_t size = 0;
  int slow_ms = 0;  // of each shard in the first eighth; the others take a hundredth of it
  bool grows = false;
  std::string label{};
  std::uint64_t seed = 0;
  std::pair<double, std::string> state{1, ""};

  void on_work_start(stakemine::WorkStart& run) {
    factor = run.option("factor", 0.5);
    size = run.option("size", 64U);
    slow_ms = run.option("slow_ms", 0);
    grows = run.option("grows", false);
    label = run.option("label", "value");
    seed = run.seed();
  }
  [[nodiscard]] std::uint64_t shards() const { return size; }
  [[nodiscard]] std::string compute(stakemine::protocol::ShardRange range) const {
    *computed += range.count;
    for (std::uint64_t shard = range.first; shard < range.first + range.count && slow_ms > 0; ++shard) {
      // Without a time of their own, the quick shards would show only the noise of the clock.
      const auto end = std::chrono::steady_clock::now() + slow_ms * std::chrono::microseconds{10};
      if (shard < size / 8) std::this_thread::sleep_for(std::chrono::milliseconds{slow_ms});
      while (std::chrono::steady_clock::now() < end) continue;
    }
    std::string letters(range.count, 'x');
    return letters;
  }
  static void merge(std::string& all, const std::string& next) { all += next; }
  void apply(const std::string& all) {
    state.first *= factor;
    if (grows) state.second += std::string(100 * all.size(), 'x');
  }
  void on_work_round(stakemine::WorkRound& round) const { round.set(label, state.first); }
  void on_work_finish(const stakemine::WorkFinish& run) const {
    std::ofstream{run.folder() + "/finish.txt", std::ios::app} << state.first << ' ' << seed << '\n';
  }
};

}  // namespace

int main(int argc, char** argv) {
  std::atomic<std::uint64_t> computed = 0;
  const int status = stakemine::run_main(argc, argv, Shrinking{&computed});
  std::ofstream{"computed.txt"} << computed;
  return status;
}
