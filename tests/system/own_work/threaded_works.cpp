// SPDX-License-Identifier: Apache-2.0
// Sums of square roots that share something between their calls. The variable WORK chooses one.
//   with a data race:  static, member, pointer
//   correct:           once, tbb, openmp, pool (which starts before run_main)
//   scratch, lock      correct: they hold a thread_local buffer or a mutex while they wait for oneTBB
//   poll, late poll    correct, but they do not expect EINTR; the second one calls poll from round 2 on
//   several cores      computes on five threads at once
//   large              has results of 1 MB; with the option "slow", serialising sleeps longer than apply
//   meeting            returns only when all its shards are being computed at once
//   waiting            sleeps 50 ms for each shard
#include "stakemine/shard_work.hpp"

#include <atomic>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstdlib>
#include <ctime>
#include <future>
#include <mutex>
#include <numeric>
#include <thread>

#include <oneapi/tbb/blocked_range.h>
#include <oneapi/tbb/parallel_for.h>
#include <oneapi/tbb/parallel_reduce.h>
#include <poll.h>

namespace {

using stakemine::protocol::ShardRange;
using Table = std::vector<double>;

constexpr std::uint64_t kShards = 4000, kEntriesPerShard = 10, kLongRange = 1000;

double entry(std::uint64_t index) {
  return std::sqrt(static_cast<double>(index));
}

void fill(Table& table) {
  for (std::uint64_t index = 0; index < kShards * kEntriesPerShard; ++index) table.push_back(entry(index));
}

double sum_in(const Table& table, ShardRange range) {
  double sum = 0;
  for (auto shard = range.first; shard < range.first + range.count; ++shard) sum += table[shard * kEntriesPerShard];
  return sum;
}

double sum_of(std::uint64_t first, std::uint64_t end) {
  double sum = 0;
  for (std::uint64_t index = first * kEntriesPerShard; index < end * kEntriesPerShard; ++index) sum += entry(index);
  return sum;
}

double sum_in_scratch(ShardRange range) {
  thread_local Table scratch(kShards);
  double* const values = scratch.data();
  oneapi::tbb::parallel_for(std::uint64_t{0}, range.count, [=](std::uint64_t index) {
    values[index] = static_cast<double>(range.first + index);
    std::this_thread::sleep_for(std::chrono::microseconds{index % 7 == 6 ? 1000 : 1});
  });
  return std::accumulate(values, values + range.count, 0.0);
}

double sum_under_lock(ShardRange range) {
  static std::mutex mutex;
  const std::scoped_lock lock{mutex};
  return sum_in_scratch(range);
}

// The caller does not sleep while the others work, and they outweigh it even if they get less of their cores.
double spin_on_threads() {
  const std::clock_t end = std::clock() + CLOCKS_PER_SEC / 10;
  std::atomic<std::size_t> done = 0;
  std::vector<std::jthread> others(4);
  for (std::jthread& other : others)
    other = std::jthread{[&] {
      while (std::clock() < end) continue;
      ++done;
    }};
  while (done < others.size()) continue;
  return 1;
}

struct Large {
  struct Result {
    std::string letters;
    bool is_slow = false;

    void serialize(stakemine::Archive& archive) {
      if (is_slow) std::this_thread::sleep_for(std::chrono::milliseconds{50});
      archive(letters);
    }
  };
  std::uint64_t count = 0, state = 0;
  bool is_slow = false;

  void on_work_start(stakemine::WorkStart& run) {
    count = run.option("shards", kShards);
    is_slow = run.option("slow", false);
  }
  [[nodiscard]] std::uint64_t shards() const { return count; }
  [[nodiscard]] Result compute(ShardRange /*range*/) const { return {std::string(1'000'000, 'x'), is_slow}; }
  static void merge(Result& all, const Result& next) { all.letters += next.letters.front(); }
  void apply(const Result& all) {
    if (is_slow) std::this_thread::sleep_for(std::chrono::milliseconds{25});
    state = all.letters.size();
  }
};

class OneWorker {
 public:
  std::future<double> start(std::function<double()> work) {
    const std::scoped_lock lock{mutex_};
    std::future<double> result = jobs_.emplace_back(std::move(work)).get_future();
    has_job_.notify_one();
    return result;
  }

 private:
  void serve(const std::stop_token& stop) {
    for (std::unique_lock lock{mutex_}; has_job_.wait(lock, stop, [this] { return !jobs_.empty(); }); jobs_.pop_front())
      jobs_.front()();
  }

  std::mutex mutex_;
  std::condition_variable_any has_job_;
  std::deque<std::packaged_task<double()>> jobs_;
  std::jthread thread_{[this](const std::stop_token& stop) { serve(stop); }};
};

struct Roots {
  std::string kind;
  std::shared_ptr<OneWorker> pool{};
  std::uint64_t count = kShards;
  mutable Table member{};
  std::shared_ptr<Table> pointed = std::make_shared<Table>();
  std::shared_ptr<std::atomic<std::uint64_t>> begun = std::make_shared<std::atomic<std::uint64_t>>(0);
  double state = 0;

  void on_work_start(stakemine::WorkStart& run) { count = run.option("shards", kShards); }
  [[nodiscard]] std::uint64_t shards() const { return count; }
  [[nodiscard]] double compute(ShardRange range) const {
    static Table of_process;
    static std::once_flag is_filled;
    if (kind == "once") std::call_once(is_filled, fill, of_process);
    if (kind == "scratch") return sum_in_scratch(range);
    if (kind == "lock") return sum_under_lock(range);
    if (kind == "several cores") return spin_on_threads();
    if (kind.ends_with("poll")) {
      if ((kind == "poll" || state > 0) && ::poll(nullptr, 0, 1) != 0) throw std::runtime_error("poll failed");
      return static_cast<double>(range.count);
    }
    if (kind == "meeting" || kind == "waiting") return wait(range);
    if (kind == "tbb" || kind == "openmp" || kind == "pool") return on_threads(range.first, range.first + range.count);
    Table& of_object = kind == "pointer" ? *pointed : member;
    Table& table = kind == "static" || kind == "once" ? of_process : of_object;
    if (table.empty()) fill(table);
    return sum_in(table, range);
  }
  static void merge(double& all, double next) { all += next; }
  void apply(double all) { state += all; }

  // As in libraries of linear algebra, only a long range gets threads.
  [[nodiscard]] double on_threads(std::uint64_t first, std::uint64_t end) const {
    if (end - first <= kLongRange) return sum_of(first, end);
    if (kind == "pool") return pool->start([=] { return sum_of(first, end); }).get();
    if (kind == "tbb")
      return oneapi::tbb::parallel_reduce(
          oneapi::tbb::blocked_range{first, end}, 0.0,
          [](const auto& part, double sum) { return sum + sum_of(part.begin(), part.end()); }, std::plus<>{});
    double sum = 0;
#ifdef _OPENMP
#pragma omp parallel for num_threads(3) schedule(dynamic, 50) reduction(+ : sum)
#endif
    for (std::uint64_t shard = first; shard < end; ++shard) sum += sum_of(shard, shard + 1);
    return sum;
  }

  [[nodiscard]] double wait(ShardRange range) const {
    constexpr int kMaxPauses = 2000;
    *begun += range.count;
    if (kind == "waiting") std::this_thread::sleep_for(range.count * std::chrono::milliseconds{50});
    for (int pause = 0; kind == "meeting" && *begun != count; ++pause) {
      if (pause == kMaxPauses) throw std::runtime_error(std::to_string(*begun) + " shards have begun");
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
    return 1;
  }
};

}  // namespace

int main(int argc, char** argv) {
  const char* const kind = std::getenv("WORK");
  Roots work{kind != nullptr ? kind : "once"};
  if (work.kind == "large") return stakemine::run_main(argc, argv, Large{});
  if (work.kind == "pool") work.pool = std::make_shared<OneWorker>();
  return stakemine::run_main(argc, argv, work);
}
