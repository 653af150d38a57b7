// SPDX-License-Identifier: Apache-2.0
// Measures a user's own work.
//   own_work_bench k-means [POINTS]    beside tbb::parallel_deterministic_reduce, with the same function
//   own_work_bench memory [MINERS]     the peak memory with results of 80 kB
#include "stakemine/experiment/simulate.hpp"

#include "../../docs/examples/k_means.hpp"
#include "core/platform/now_ns.hpp"

#include <algorithm>
#include <cmath>
#include <random>

#include <fmt/core.h>
#include <oneapi/tbb/blocked_range.h>
#include <oneapi/tbb/parallel_reduce.h>
#include <oneapi/tbb/task_arena.h>
#include <sys/resource.h>

namespace {

constexpr int kRounds = 30, kMiners = 64, kCentres = 16, kRepetitions = 5;

template <class Work>
auto simulated(const Work& work, std::uint64_t miners, int rounds, const std::string& clock, int threads) {
  const stakemine::OwnWork own_work{work};
  const std::string text = fmt::format(
      R"({{"seed": 1, "rounds": {}, "miners": [{{"count": {}}}], "runtime": {{"clock": "{}", "threads": {}}}}})",
      rounds, miners, clock, threads);
  return own_work.state_of(stakemine::experiment::simulate(stakemine::experiment::read_config_text(text, "bench")));
}

// Both sides run the same machine code.
struct OneKMeans : KMeans {
  [[nodiscard, gnu::noinline]] std::vector<Cluster> compute(stakemine::protocol::ShardRange range) const {
    return KMeans::compute(range);
  }
};

std::vector<Point> by_tbb(OneKMeans work, int threads) {
  using Clusters = std::vector<Cluster>;
  using Range = tbb::blocked_range<std::uint64_t>;
  const auto join = [](Clusters all, const Clusters& next) {
    KMeans::merge(all, next);
    return all;
  };
  const auto add = [&](const Range& range, const Clusters& all) {
    return join(all, work.compute({range.begin(), range.size()}));
  };
  tbb::task_arena{threads}.execute([&] {
    for (int round = 0; round < kRounds; ++round)
      work.apply(tbb::parallel_deterministic_reduce(Range{0, work.shards(), work.shards() / kMiners + 1},
                                                    Clusters(kCentres), add, join));
  });
  return work.state;
}

bool compare_k_means(std::uint64_t count) {
  std::mt19937_64 random{1};
  std::normal_distribution<double> normal;
  const auto points = std::make_shared<std::vector<Point>>(std::max<std::uint64_t>(count, kCentres));
  for (Point& point : *points) point = {normal(random), normal(random)};
  const OneKMeans work{{points, {points->begin(), points->begin() + kCentres}}};
  const std::vector<Point> expected = by_tbb(work, 2);
  const auto is_near = [](const Point& a, const Point& b) { return std::hypot(a[0] - b[0], a[1] - b[1]) < 1e-9; };
  const std::vector<std::string> ways{"oneTBB", "virtual", "wall"};
  std::map<std::pair<std::string, int>, std::set<double>> times_s;
  for (int repetition = 0; repetition < kRepetitions; ++repetition)
    for (const std::string& way : ways)
      for (const int threads : {1, 2}) {
        const std::int64_t began_ns = stakemine::now_ns();
        const auto centres = way == "oneTBB" ? by_tbb(work, threads) : simulated(work, kMiners, kRounds, way, threads);
        times_s[{way, threads}].insert(1e-9 * static_cast<double>(stakemine::now_ns() - began_ns));
        if (!std::ranges::equal(centres, expected, is_near)) return false;
      }
  const auto best_s = [&](const std::string& way, int threads) { return *times_s[{way, threads}].begin(); };
  for (const std::string& way : ways)
    fmt::print("{:8} one thread {:.3f} s, two {:.3f} s: {:.2f} times as fast, {:.2f} of oneTBB's time\n", way,
               best_s(way, 1), best_s(way, 2), best_s(way, 1) / best_s(way, 2), best_s(way, 2) / best_s("oneTBB", 2));
  return true;
}

struct WideSum {
  std::uint64_t count = 0;
  double state = 0;

  [[nodiscard]] std::uint64_t shards() const { return count; }
  [[nodiscard]] static std::vector<double> compute(stakemine::protocol::ShardRange range) {
    std::vector<double> result(10'000, static_cast<double>(range.count));
    return result;
  }
  static void merge(std::vector<double>& all, const std::vector<double>& next) {
    std::ranges::transform(all, next, all.begin(), std::plus{});
  }
  void apply(const std::vector<double>& all) { state = all.back(); }
};

bool measure_memory(std::uint64_t miners) {
  bool is_right = true;
  for (const char* clock : {"virtual", "wall"}) {
    const std::int64_t began_ns = stakemine::now_ns();
    is_right = simulated(WideSum{miners}, miners, 1, clock, 2) == static_cast<double>(miners) && is_right;
    rusage usage{};
    getrusage(RUSAGE_SELF, &usage);
    fmt::print("{:8} {:.1f} s, peak memory so far {:.2f} GB\n", clock,
               1e-9 * static_cast<double>(stakemine::now_ns() - began_ns),
               1024e-9 * static_cast<double>(usage.ru_maxrss));
  }
  return is_right;
}

}  // namespace

int main(int argc, char** argv) try {
  const bool is_memory = argc > 1 && std::string_view{argv[1]} == "memory";
  std::uint64_t size = is_memory ? 100'000 : 1'000'000;
  if (argc > 2) size = std::stoull(argv[2]);
  if (is_memory ? measure_memory(size) : compare_k_means(size)) return 0;
  std::puts("a result is wrong");
  return 1;
} catch (const std::exception& error) {
  std::puts(error.what());
  return 1;
}
