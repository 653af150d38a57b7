// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"
#include "stakemine/learning/client_sampling.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <set>
#include <utility>

namespace stakemine::learning {
namespace {

KeyedRandom sparse_random(std::uint64_t seed, Round round) {
  return {seed, Purpose::clients, 0, round};
}

// Appends so many of the miners, or all (Floyd's method; Bentley and Floyd 1987, doi:10.1145/30401.315746).
void add_uniformly(std::span<const MinerIndex> miners, std::uint64_t count, KeyedRandom& random,
                   std::vector<MinerIndex>& drawn) {
  std::set<std::uint64_t> indices;
  for (std::uint64_t last = miners.size() - std::min<std::uint64_t>(count, miners.size()); last < miners.size(); ++last)
    if (!indices.insert(random.below(last + 1)).second) indices.insert(last);
  for (const std::uint64_t index : indices) drawn.push_back(miners[index]);
}

class UniformDraws final : public SparseDraws {
 public:
  explicit UniformDraws(const ClientDraw& from)
      : seed_(from.seed), count_(from.count), able_(from.able.begin(), from.able.end()) {}

  std::vector<MinerIndex> draw(Round round) override {
    KeyedRandom random = sparse_random(seed_, round);
    std::vector<MinerIndex> drawn;
    add_uniformly(able_, count_, random, drawn);
    return drawn;
  }

 private:
  std::uint64_t seed_, count_;
  std::vector<MinerIndex> able_;
};

// The stakes are in a binary indexed tree (Fenwick 1994). A drawn miner leaves it until the end of the draw. Miners
// without stake are drawn last.
class StakeDraws final : public SparseDraws {
 public:
  explicit StakeDraws(const ClientDraw& from) : seed_(from.seed), count_(from.count) {
    for (const MinerIndex miner : from.able) {
      (from.stakes[miner] > 0 ? holders_ : others_).push_back(miner);
      if (from.stakes[miner] > 0) stakes_.push_back(from.stakes[miner]);
    }
    sums_.resize(holders_.size() + 1);
    for (std::size_t node = 1; node < sums_.size(); ++node) {
      total_ += stakes_[node - 1];
      sums_[node] += stakes_[node - 1];
      if (const std::size_t parent = parent_of(node); parent < sums_.size()) sums_[parent] += sums_[node];
    }
  }

  std::vector<MinerIndex> draw(Round round) override {
    KeyedRandom random = sparse_random(seed_, round);
    std::vector<std::size_t> indices;
    while (indices.size() < count_ && total_ > 0) {
      const std::size_t index = indices.emplace_back(index_at(below_total(random)));
      add(index, Sum{0} - stakes_[index]);
    }
    std::vector<MinerIndex> drawn;
    for (const std::size_t index : indices) {
      add(index, stakes_[index]);
      drawn.push_back(holders_[index]);
    }
    add_uniformly(others_, count_ - drawn.size(), random, drawn);
    std::sort(drawn.begin(), drawn.end());
    return drawn;
  }

 private:
  __extension__ typedef unsigned __int128 Sum;

  static std::size_t parent_of(std::size_t node) { return node + (node & (~node + 1)); }

  // The total is below 2^96, so the bias is below 2^-32.
  Sum below_total(KeyedRandom& random) const {
    const Sum high = random.bits();
    return ((high << 64U) | random.bits()) % total_;
  }

  // The change may have wrapped around.
  void add(std::size_t index, Sum change) {
    total_ += change;
    for (std::size_t node = index + 1; node < sums_.size(); node = parent_of(node)) sums_[node] += change;
  }

  // Returns the holder of this unit of the stakes.
  [[nodiscard]] std::size_t index_at(Sum unit) const {
    std::size_t index = 0;
    for (std::size_t step = std::bit_floor(holders_.size()); step > 0; step /= 2) {
      if (index + step >= sums_.size() || sums_[index + step] > unit) continue;
      index += step;
      unit -= sums_[index];
    }
    return index;
  }

  std::uint64_t seed_, count_;
  std::vector<MinerIndex> holders_, others_;
  std::vector<std::uint64_t> stakes_;  // [holders]
  std::vector<Sum> sums_;              // [holders + 1]
  Sum total_ = 0;
};

// The miners are sorted by falling rate, so the rate of one bounds those of all later ones. A geometric gap skips the
// miners that this bound would not draw, and the next one is taken with the ratio of its own rate to the bound.
class IndependentDraws final : public SparseDraws {
 public:
  IndependentDraws(const ClientDraw& from, std::span<const double> rates) : seed_(from.seed) {
    for (std::size_t i = 0; i < rates.size(); ++i)
      if (rates[i] > 0) by_rate_.emplace_back(rates[i], from.able[i]);
    std::sort(by_rate_.rbegin(), by_rate_.rend());
  }

  std::vector<MinerIndex> draw(Round round) override {
    KeyedRandom random = sparse_random(seed_, round);
    std::vector<MinerIndex> drawn;
    for (std::size_t next = 0; next < by_rate_.size(); ++next) {
      const double bound = by_rate_[next].first;
      const double gap = bound < 1 ? random.exponential() / -std::log1p(-bound) : 0;
      if (gap >= static_cast<double>(by_rate_.size() - next)) break;
      next += static_cast<std::size_t>(gap);
      if (random.uniform() * bound < by_rate_[next].first) drawn.push_back(by_rate_[next].second);
    }
    std::sort(drawn.begin(), drawn.end());
    return drawn;
  }

 private:
  std::uint64_t seed_;
  std::vector<std::pair<double, MinerIndex>> by_rate_;
};

}  // namespace

std::unique_ptr<SparseDraws> UniformSampling::prepare(const ClientDraw& from) const {
  return std::make_unique<UniformDraws>(from);
}

std::unique_ptr<SparseDraws> StakeSampling::prepare(const ClientDraw& from) const {
  return std::make_unique<StakeDraws>(from);
}

std::unique_ptr<SparseDraws> PoissonSampling::prepare(const ClientDraw& from) const {
  return std::make_unique<IndependentDraws>(from, independent_rates(from).value());
}

}  // namespace stakemine::learning
