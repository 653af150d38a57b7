// SPDX-License-Identifier: Apache-2.0
// A rule of each family, with an option and memory. With its defaults, each equals a built-in rule. twin_rules.py has
// the same rules, and twins_test.py compares them. The variable MISTAKE plants a mistake.
#include "stakemine/adversary/behavior.hpp"
#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/incentive/reward.hpp"
#include "stakemine/members.hpp"
#include "stakemine/stake/allocation_policy.hpp"

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <stdexcept>

namespace {

using namespace stakemine;  // NOLINT(google-build-using-namespace): it has members of four modules.

bool has_mistake(std::string_view name) {
  const char* const planted = std::getenv("MISTAKE");
  return planted != nullptr && planted == name;
}

struct Tuned {
  struct Options {
    double rate = 0;
    int sign = -1;
    static const config::ObjectDescription& description() {
      static const auto described = config::Description<Options>("twin", "A rule with memory.")
                                        .field("rate", &Options::rate, "How much the memory counts.")
                                        .field("sign", &Options::sign, "The factor of an attack.");
      return described;
    }
  };
  explicit Tuned(const Options& given) : options(given) {}
  Options options;
};

// "none", but the first miner's weight grows.
struct Policy final : stake::AllocationPolicy, Tuned {
  using Tuned::Tuned;
  void weigh(const stake::AllocationRound& /*round*/, std::span<double> weights) override {
    weights[0] *= 1 + options.rate * ++calls;
  }
  void serialize(Archive& archive) override { archive(calls); }
  double calls = 0;
};

// "work", but a miner's earlier shards lower its pay.
struct Reward final : incentive::RewardRule, Tuned {
  using Tuned::Tuned;
  incentive::Evidence reads() const override { return incentive::Evidence::work; }
  std::uint64_t do_reward(std::uint64_t emission, const incentive::Contributions& from,
                          std::span<std::uint64_t> pay) const override {
    if (from.round == 4 && has_mistake("throws")) throw std::runtime_error("planted");
    std::vector<double> weights(pay.size());
    done.resize(pay.size());
    for (std::size_t i = 0; i < pay.size(); ++i) {
      done[i] += from.shards[i];
      weights[i] = from.shards[i] / (1 + options.rate * done[i]);
    }
    return incentive::split(emission, weights, pay);
  }
  void serialize_memory(Archive& archive) const override {
    if (!has_mistake("reward")) archive(done);
  }
  mutable std::vector<double> done;
};

// "centered_clipping" with one iteration.
struct Aggregation final : aggregation::Aggregator, Tuned {
  using Tuned::Tuned;
  void do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const override {
    if (updates.round == 4 && has_mistake("killed")) (void)std::raise(SIGKILL);
    std::vector<double>& last = has_mistake("aggregation") ? unsaved : memory.numbers;
    last.resize(out.result.size());
    out.result = last;
    updates.rows.visit([&](auto rows) {
      for (const std::size_t i : updates.live) {
        double square = 0;
        for (std::size_t j = 0; j < last.size(); ++j) square += std::pow(rows.row(i)[j] - last[j], 2);
        const double kept = std::min(1.0, 0.02 * (1 + options.rate) / std::sqrt(square));
        for (std::size_t j = 0; j < last.size(); ++j)
          out.result[j] += kept * updates.weights[i] / updates.total_weight * (rows.row(i)[j] - last[j]);
      }
    });
    last = out.result;
  }
  mutable std::vector<double> unsaved;
};

// "sign_flip", but it grows.
struct Behavior final : adversary::Behavior, Tuned {
  using Tuned::Tuned;
  adversary::Knowledge knowledge() const override { return adversary::Knowledge::honest_updates; }
  bool all_send_the_same() const override { return false; }
  void do_forge(const adversary::HonestView& honest, adversary::Sender& /*sender*/,
                std::span<double> update) const override {
    const double factor = options.sign * (1 + options.rate * ++calls);
    for (std::size_t j = 0; j < update.size(); ++j) update[j] = honest.empty() ? 0 : factor * honest.mean()[j];
  }
  void serialize_memory(Archive& archive) const override {
    if (!has_mistake("behavior")) archive(calls);
  }
  mutable double calls = 0;
};

}  // namespace

int main(int argc, char** argv) {
  add_member<Policy, stake::AllocationPolicy>("twin", "A twin.");
  add_member<Reward, incentive::RewardRule>("twin", "A twin.");
  add_member<Aggregation, aggregation::Aggregator>("twin", "A twin.");
  add_member<Behavior, adversary::Behavior>("twin", "A twin.");
  return run_main(argc, argv);
}
