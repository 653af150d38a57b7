// SPDX-License-Identifier: Apache-2.0
// A work whose merge is not commutative: it lists its shards. The variable MISTAKE plants a mistake in it.
#include "stakemine/shard_work.hpp"

#include <atomic>
#include <cmath>
#include <csignal>
#include <cstdlib>

namespace {

using stakemine::protocol::ShardRange;

struct Listed {
  std::vector<std::uint64_t> shards;
  double wave = 0;  // Its terms cancel.

  void serialize(stakemine::Archive& archive) {
    archive.named("shards", shards);
    archive.named("wave", wave);
  }
};

struct Listing {
  std::string mistake;
  std::vector<std::pair<Listed, std::vector<std::uint64_t>>> state{};  // each round's result and missing shards
  mutable std::vector<std::uint64_t> buffer = std::vector<std::uint64_t>(shards());
  mutable std::set<std::uint64_t> tree{};

  [[nodiscard]] static std::uint64_t shards() { return 100; }
  [[nodiscard]] bool has(std::string_view name) const { return mistake == name && state.size() == 1; }

  [[nodiscard]] Listed compute(ShardRange range) const {
    Listed result;
    for (std::uint64_t shard = range.first; shard < range.first + range.count; ++shard) {
      if (has("compute") && shard == 95) throw std::runtime_error("planted");
      result.shards.push_back(shard);
      result.wave += 0.1 * (static_cast<double>(shard) - 49.5);
    }
    if (has("buffer")) {
      std::copy(result.shards.begin(), result.shards.end(), buffer.begin());
      result.shards = std::vector<std::uint64_t>(buffer.data(), buffer.data() + range.count);
    }
    if (has("tree")) {
      tree = {result.shards.begin(), result.shards.end()};
      result.shards.assign(tree.begin(), tree.end());
    }
    if (has("counter")) result.wave += static_cast<double>(++buffer[0]);
    static std::atomic<int> calls = 0;
    if (mistake == "last bit" && ++calls % 3 == 0) result.wave = std::nextafter(result.wave, 1e9);
    if (has("rounding")) result.wave = std::ceil(result.wave + 0.25);
    return result;
  }
  void merge(Listed& all, const Listed& next) const {
    if (has("merge")) throw std::runtime_error("planted");
    all.shards.insert(has("order") ? all.shards.begin() : all.shards.end(), next.shards.begin(), next.shards.end());
    all.wave += next.wave;
  }
  void apply(Listed all, std::span<const ShardRange> missing) {
    const bool throws = has("apply");
    if (has("kill")) std::raise(SIGKILL);
    static double calls = 0;
    if (has("drift")) all.wave += ++calls;
    state.emplace_back().first = std::move(all);
    for (const ShardRange& range : missing)
      for (std::uint64_t index = 0; index < range.count; ++index) state.back().second.push_back(range.first + index);
    if (throws) throw std::runtime_error("planted");
  }
};

}  // namespace

int main(int argc, char** argv) {
  const char* const mistake = std::getenv("MISTAKE");
  return stakemine::run_main(argc, argv, Listing{mistake != nullptr ? mistake : ""});
}
