// SPDX-License-Identifier: Apache-2.0
// Simulates the job with as little work as we know how. It needs equal links, and has no faults, pay or critical path.
// Usage: whole_job_plain MINERS TABLE. It writes a table of the miners, and prints the round's time in seconds.
#include "job.hpp"

#include <cstdio>
#include <queue>
#include <string>

#include <fmt/os.h>

namespace stakemine::bench {
namespace {

struct Chunk {
  double due = 0;
  std::uint32_t miner = 0, shards = 0;

  bool operator<(const Chunk& other) const { return due > other.due; }
};

Chunk take_first(std::priority_queue<Chunk>& chunks) {
  const Chunk first = chunks.top();
  chunks.pop();
  return first;
}

/// One direction of the hub. All its transfers have the same rate, so a count of the bytes that each has got orders
/// them.
class SharedLink {
 public:
  explicit SharedLink(double capacity) : capacity_(capacity) {}

  [[nodiscard]] double next_end_s() const {
    return open_.empty() ? HUGE_VAL : now_s_ + (open_.top().due - bytes_) / rate();
  }
  void start(double now_s, Chunk chunk, std::uint64_t bytes) {
    bytes_ += (now_s - now_s_) * rate();
    now_s_ = now_s;
    chunk.due = bytes_ + static_cast<double>(bytes);
    open_.push(chunk);
  }
  Chunk finish(double now_s) {
    bytes_ = open_.top().due;
    now_s_ = now_s;
    return take_first(open_);
  }

 private:
  [[nodiscard]] double rate() const { return std::min(kLink_Bps, capacity_ / static_cast<double>(open_.size())); }

  double capacity_, bytes_ = 0, now_s_ = 0;
  std::priority_queue<Chunk> open_;
};

double round_s(std::vector<Miner>& miners) {
  GuidedQueue queue{miners};
  SharedLink down{kHubPerMiner_Bps * static_cast<double>(miners.size())}, up = down;
  std::queue<Chunk> sent;
  std::priority_queue<Chunk> computing;
  double now_s = 0;
  const auto offer = [&](std::uint32_t miner) {
    if (const std::uint64_t shards = queue.take(miners[miner]); shards > 0)
      sent.push({now_s + kLatency_s, miner, static_cast<std::uint32_t>(shards)});
  };
  for (std::uint32_t miner = 0; miner < miners.size(); ++miner) offer(miner);
  for (;;) {
    const double joins_s = sent.empty() ? HUGE_VAL : sent.front().due, reaches_s = down.next_end_s();
    const double done_s = computing.empty() ? HUGE_VAL : computing.top().due;
    const double next_s = std::min({joins_s, reaches_s, done_s, up.next_end_s()});
    if (next_s == HUGE_VAL) return now_s;
    now_s = next_s;
    if (now_s == joins_s) {
      down.start(now_s, sent.front(), sent.front().shards * kShardBytes);
      sent.pop();
    } else if (now_s == reaches_s) {
      Chunk chunk = down.finish(now_s);
      chunk.due = now_s + chunk.shards / miners[chunk.miner].shards_per_s + kLatency_s;
      computing.push(chunk);
    } else if (now_s == done_s) {
      up.start(now_s, take_first(computing), kResultBytes);
    } else {
      offer(up.finish(now_s).miner);
    }
  }
}

}  // namespace
}  // namespace stakemine::bench

int main(int argc, char** argv) try {
  if (argc != 3) return 2;
  auto miners = stakemine::bench::draw_miners(std::stoull(argv[1]));
  fmt::print("{}\n", stakemine::bench::round_s(miners));
  auto table = fmt::output_file(argv[2]);
  for (const auto& miner : miners) table.print("{},{},{}\n", miner.stake, miner.shards_per_s, miner.shards);
  return 0;
} catch (const std::exception& error) {
  std::fputs(error.what(), stderr);
  return 2;
}
