// SPDX-License-Identifier: Apache-2.0
// A program with figures and scheduling policies. Most policies make a planted mistake in round 3.
#include "stakemine/members.hpp"
#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/study/own_figure.hpp"

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <string_view>

namespace {

using stakemine::stake::AllocationPolicy;
using stakemine::stake::AllocationRound;
using stakemine::stake::ChunkPolicy;
using stakemine::stake::FreeMiner;

class Same final : public AllocationPolicy {
  void weigh(const AllocationRound& /*round*/, std::span<double> /*weights*/) override {}
};

// It uses everything that could differ between two runs: state, outcomes, times and random numbers.
class Restless final : public ChunkPolicy {
  void weigh(const AllocationRound& round, std::span<double> weights) override {
    const char* const mistake = std::getenv("MISTAKE");
    if (round.round == 4 && mistake != nullptr && mistake == std::string_view{"kills"}) (void)std::raise(SIGKILL);
    for (const auto& work : round.ended) seen_s_ += work.time_s;
    for (double& weight : weights) weight *= 0.5 + round.random.uniform() + std::fmod(seen_s_, 1);
  }
  std::int64_t chunk(const AllocationRound& round, const FreeMiner& free) override {
    calls_ += 1 + round.ended.size();
    if (free.under_way > 0 && round.random.below(8) == 0) return 0;
    return static_cast<std::int64_t>(1 + calls_ % 3 + round.random.below(3));
  }
  void serialize(stakemine::Archive& archive) override { archive(seen_s_, calls_); }

  double seen_s_ = 0;
  std::uint64_t calls_ = 0;
};

// It has no `serialize`.
template <class Base>
class Forgetful : public Base {
  void weigh(const AllocationRound& /*round*/, std::span<double> weights) override { weights.front() *= ++calls_; }

  double calls_ = 0;
};

class ForgetfulChunks final : public Forgetful<ChunkPolicy> {
  std::int64_t chunk(const AllocationRound& /*round*/, const FreeMiner& /*free*/) override {
    return 1 + chunks_++ / 50;
  }

  std::int64_t chunks_ = 0;
};

template <int Weight>
class Weighs final : public AllocationPolicy {
  void weigh(const AllocationRound& round, std::span<double> weights) override {
    if (round.round == 3) std::ranges::fill(weights, Weight);
  }
};

template <int Shards>
class Gives final : public ChunkPolicy {
  std::int64_t chunk(const AllocationRound& round, const FreeMiner& /*free*/) override {
    return round.round == 3 ? Shards : 2;
  }
};

class Throws final : public AllocationPolicy {
  void weigh(const AllocationRound& round, std::span<double> /*weights*/) override {
    if (round.round == 3) throw std::out_of_range("no such miner");
  }
};

// It knows only networks of 4 and 16 miners.
class KnowsTwoSizes final : public AllocationPolicy {
  void weigh(const AllocationRound& /*round*/, std::span<double> weights) override {
    if (weights.size() != 4 && weights.size() != 16) throw std::out_of_range("no table for this size");
  }
};

}  // namespace

int main(int argc, char** argv) {
  stakemine::add_member<Same, AllocationPolicy>("same", "Changes nothing.");
  stakemine::add_member<Restless, AllocationPolicy>("restless", "Draws weights and chunks.");
  stakemine::add_member<Forgetful<AllocationPolicy>, AllocationPolicy>("forgetful", "Does not save its state.");
  stakemine::add_member<ForgetfulChunks, AllocationPolicy>("forgetful_chunks", "Does not save its state.");
  stakemine::add_member<Weighs<-1>, AllocationPolicy>("negative", "Gives negative weights.");
  stakemine::add_member<Weighs<0>, AllocationPolicy>("nobody", "Gives no weight.");
  stakemine::add_member<Gives<-1>, AllocationPolicy>("negative_chunk", "Gives negative chunks.");
  stakemine::add_member<Gives<0>, AllocationPolicy>("no_chunk", "Hands out nothing.");
  stakemine::add_member<Throws, AllocationPolicy>("throws", "Throws an exception.");
  stakemine::add_member<KnowsTwoSizes, AllocationPolicy>("two_sizes", "Throws for other sizes.");
  stakemine::add_figure({"most_shards", [](const stakemine::experiment::RunResult& run) {
                           return static_cast<double>(std::ranges::max(run.miners.shards));
                         }});
  stakemine::add_figure({"broken", [](const stakemine::experiment::RunResult& /*run*/) -> double {
                           throw std::out_of_range("no such miner");
                         }});
  return stakemine::run_main(argc, argv);
}
