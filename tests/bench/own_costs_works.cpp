// SPDX-License-Identifier: Apache-2.0
// Nine ordinary computations, for own_costs_bench.py. The variable WORK chooses one.
//   own_costs_works COMMAND …    as stakemine
//   own_costs_works loop         reads the lengths of ranges, and prints the CPU times of a plain loop over them: of
//                                each range, and last that of merging and applying
#include "stakemine/shard_work.hpp"

#include "core/platform/single_heap.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <complex>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <iterator>
#include <numeric>
#include <random>
#include <unordered_map>

namespace {

using stakemine::protocol::ShardRange;
using Numbers = std::vector<double>;

template <class T>
std::shared_ptr<const std::vector<T>> drawn(std::size_t count, std::uint64_t below) {
  std::mt19937_64 random{1};
  auto values = std::make_shared<std::vector<T>>(count);
  for (T& value : *values) value = static_cast<T>(random() % below);
  return values;
}

std::uint64_t end_of(ShardRange range) {
  return range.first + range.count;
}

template <class T>
struct Summed {
  T state{};
  static void merge(T& all, T next) { all += next; }
  void apply(T all) { state = all; }
};

template <class T>
struct Joined {
  std::vector<T> state{};
  static void merge(std::vector<T>& all, const std::vector<T>& next) {
    all.insert(all.end(), next.begin(), next.end());
  }
  void apply(std::vector<T> all) { state = std::move(all); }
};

struct Added {
  static void merge(Numbers& all, const Numbers& next) {
    std::ranges::transform(all, next, all.begin(), std::plus<>{});
  }
};

struct MonteCarlo : Summed<std::uint64_t> {
  static std::uint64_t shards() { return 2048; }
  static std::uint64_t compute(ShardRange range) {
    std::uint64_t hits = 0;
    for (auto shard = range.first; shard < end_of(range); ++shard) {
      std::mt19937 random{static_cast<std::uint32_t>(shard)};
      for (int draw = 0; draw < 2000; ++draw)
        hits += std::hypot(static_cast<double>(random()), static_cast<double>(random())) < 0x1p32 ? 1 : 0;
    }
    return hits;
  }
};

// A shard is a page, which passes its rank on to 16 others.
struct PageRank : Added {
  static constexpr std::size_t kPages = 200'000, kLinks = 16;
  std::shared_ptr<const std::vector<std::uint32_t>> links = drawn<std::uint32_t>(kPages * kLinks, kPages);
  Numbers state = Numbers(kPages, 1.0 / kPages);

  static std::uint64_t shards() { return kPages; }
  [[nodiscard]] Numbers compute(ShardRange range) const {
    Numbers gains(kPages);
    for (auto link = range.first * kLinks; link < end_of(range) * kLinks; ++link)
      gains[(*links)[link]] += state[link / kLinks] / kLinks;
    return gains;
  }
  void apply(const Numbers& all) {
    std::ranges::transform(all, state.begin(), [](double gain) { return 0.15 / kPages + 0.85 * gain; });
  }
};

struct Mandelbrot : Joined<std::uint16_t> {
  static std::uint64_t shards() { return 512; }
  static std::vector<std::uint16_t> compute(ShardRange range) {
    std::vector<std::uint16_t> image;
    for (auto pixel = 512 * range.first; pixel < 512 * end_of(range); ++pixel) {
      const std::uint64_t row = pixel / 512;
      const std::complex<double> point{static_cast<double>(pixel % 512) / 170 - 2, static_cast<double>(row) / 170 - 1};
      std::uint16_t steps = 0;
      for (std::complex<double> z; steps < 400 && std::norm(z) < 4; ++steps) z = z * z + point;
      image.push_back(steps);
    }
    return image;
  }
};

// A shard is a line of 80 letters.
struct Grep : Joined<std::uint64_t> {
  std::shared_ptr<const std::vector<char>> text = drawn<char>(std::size_t{80} * 200'000, 6);

  static std::uint64_t shards() { return 200'000; }
  [[nodiscard]] std::vector<std::uint64_t> compute(ShardRange range) const {
    std::vector<std::uint64_t> lines;
    for (auto line = range.first; line < end_of(range); ++line)
      if (std::string_view{&(*text)[80 * line], 80}.find("\1\2\3\4\5") != std::string_view::npos) lines.push_back(line);
    return lines;
  }
};

struct Sort {
  std::shared_ptr<const Numbers> numbers = drawn<double>(1'000'000, std::uint64_t{1} << 40);
  double state = 0;  // the median

  [[nodiscard]] std::uint64_t shards() const { return numbers->size(); }
  [[nodiscard]] Numbers compute(ShardRange range) const {
    Numbers sorted(numbers->data() + range.first, numbers->data() + end_of(range));
    std::ranges::sort(sorted);
    return sorted;
  }
  static void merge(Numbers& all, const Numbers& next) {
    std::inplace_merge(all.begin(), all.insert(all.end(), next.begin(), next.end()), all.end());
  }
  void apply(const Numbers& all) { state = all[all.size() / 2]; }
};

// Larger numbers take longer.
struct Primes : Summed<std::uint64_t> {
  static std::uint64_t shards() { return 600'000; }
  static std::uint64_t compute(ShardRange range) {
    std::uint64_t primes = 0;
    for (auto number = std::max<std::uint64_t>(2, range.first); number < end_of(range); ++number) {
      std::uint64_t divisor = 2;
      while (divisor * divisor <= number && number % divisor != 0) ++divisor;
      primes += divisor * divisor > number ? 1 : 0;
    }
    return primes;
  }
};

struct GradientDescent : Added {
  static constexpr std::size_t kRows = 100'000, kColumns = 64;
  std::shared_ptr<const std::vector<float>> rows = drawn<float>(kRows * kColumns, 3);
  Numbers state = Numbers(kColumns);

  static std::uint64_t shards() { return kRows; }
  [[nodiscard]] Numbers compute(ShardRange range) const {
    Numbers gradient(kColumns);
    for (auto index = range.first; index < end_of(range); ++index) {
      const float* const row = &(*rows)[index * kColumns];
      const double error = std::tanh(std::inner_product(state.begin(), state.end(), row, 0.0)) - 0.5;
      for (std::size_t column = 0; column < kColumns; ++column) gradient[column] += error * row[column];
    }
    return gradient;
  }
  void apply(const Numbers& all) {
    for (std::size_t column = 0; column < kColumns; ++column) state[column] -= 1e-3 * all[column] / kRows;
  }
};

template <class Counts, std::uint64_t kKeys>
struct Histogram {
  std::shared_ptr<const std::vector<std::uint32_t>> keys = drawn<std::uint32_t>(500'000, kKeys);
  Counts state{};

  [[nodiscard]] std::uint64_t shards() const { return keys->size(); }
  [[nodiscard]] Counts compute(ShardRange range) const {
    Counts counts;
    for (auto index = range.first; index < end_of(range); ++index) ++counts[(*keys)[index]];
    return counts;
  }
  static void merge(Counts& all, const Counts& next) {
    for (const auto& [key, count] : next) all[key] += count;
  }
  void apply(Counts all) { state = std::move(all); }
};

double cpu_time_s() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) + 1e-9 * static_cast<double>(time.tv_nsec);
}

// Prints one line for each of seven rounds.
template <class Work>
int plain_loop(Work work) {
  // A miner uses the memory of its last result again. This loop frees the results of all miners at once, so glibc would
  // return their pages, and each call would pay for new ones.
  stakemine::platform::keep_freed_memory();
  const std::vector<std::uint64_t> lengths{std::istream_iterator<std::uint64_t>{std::cin}, {}};
  for (int round = 0; round < 7; ++round) {
    std::vector<decltype(work.compute({}))> results;
    results.reserve(4096);  // A large allocation makes glibc finish freeing the results of the last round.
    ShardRange range;
    for (const std::uint64_t length : lengths) {
      range = {end_of(range), length};
      const double began_s = cpu_time_s();
      results.push_back(work.compute(range));
      std::cout << cpu_time_s() - began_s << ' ';
    }
    const double began_s = cpu_time_s();
    for (const auto& next : std::span{results}.subspan(1)) Work::merge(results.front(), next);
    work.apply(std::move(results.front()));
    std::cout << cpu_time_s() - began_s << '\n';
  }
  return 0;
}

// The loop and stakemine run the same machine code.
template <class Work>
struct NotInlined : Work {
  [[nodiscard, gnu::noinline]] auto compute(ShardRange range) const { return Work::compute(range); }
};

template <class Work>
int start(int argc, char** argv) {
  if (argc == 2 && std::string_view{argv[1]} == "loop") return plain_loop(NotInlined<Work>{});
  return stakemine::run_main(argc, argv, NotInlined<Work>{});
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, int (*)(int, char**)> works{
      {"monte-carlo", start<MonteCarlo>},
      {"pagerank", start<PageRank>},
      {"mandelbrot", start<Mandelbrot>},
      {"grep", start<Grep>},
      {"sort", start<Sort>},
      {"primes", start<Primes>},
      {"descent", start<GradientDescent>},
      {"histogram", start<Histogram<std::map<std::uint32_t, std::uint64_t>, 2000>>},
      {"hash-map", start<Histogram<std::unordered_map<std::uint32_t, std::uint64_t>, 20'000>>}};
  const char* const name = std::getenv("WORK");
  return works.at(name != nullptr ? name : "primes")(argc, argv);
}
