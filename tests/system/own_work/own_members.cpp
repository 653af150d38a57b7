// SPDX-License-Identifier: Apache-2.0
// A program with members of its own: each built-in member again as "my_NAME", a weighting with an option, and members
// with planted mistakes. members_test.py runs it.
#include "stakemine/stakemine.hpp"

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <limits>
#include <stdexcept>

namespace stakemine_test {
namespace {

using namespace stakemine;  // NOLINT(google-build-using-namespace): it has members of every module.
using In = std::span<const std::uint64_t>;
using Out = std::span<std::uint64_t>;
constexpr double kNoNumber = std::numeric_limits<double>::quiet_NaN();

template <class Base>
void add_aliases_to() {
  const config::Family<Base>& family = Base::family();
  const config::MemberInfo* const first = &family.info(0);
  for (std::size_t index = 0, built_in = family.size(); index < built_in; ++index) {
    config::Member<Base> row = family.members()[index];
    row.info.name = "my_" + row.info.name;
    family.add(std::move(row));
  }
  if (&family.info(0) != first) throw std::logic_error("a row has moved");
}

template <class... Bases>
void add_aliases() {
  (add_aliases_to<Bases>(), ...);
}

struct Root final : stake::Weighting {
  struct Options {
    double degree = 2;
    static const config::ObjectDescription& description() {
      static const auto described =
          config::Description<Options>("root", "A root of the stake.")
              .field("degree", &Options::degree, "2 is the square root.", {.range = config::at_least(1)});
      return described;
    }
  };
  explicit Root(const Options& given) : options(given) {}
  void do_weigh(In stakes, Out weights) const override {
    std::vector<double> roots;
    for (const std::uint64_t amount : stakes)
      roots.push_back(std::pow(static_cast<double>(amount), 1 / options.degree));
    stake::round_weights(roots, weights);
  }
  Options options;
};

// Pays by work. From round 4 on, it does what the environment asks for.
struct Moody final : incentive::RewardRule {
  [[nodiscard]] incentive::Evidence reads() const override { return incentive::Evidence::work; }
  [[nodiscard]] std::uint64_t do_reward(std::uint64_t emission, const incentive::Contributions& from,
                                        Out pay) const override {
    const char* const asked = std::getenv("MISTAKE");  // NOLINT(concurrency-mt-unsafe): nothing sets a variable.
    const std::string mistake = asked != nullptr && from.round >= 4 ? asked : "";
    if (mistake == "throws") throw std::out_of_range("no such miner");
    if (mistake == "kills") (void)std::raise(SIGKILL);
    return incentive::split(emission, from.work, pay) + (mistake == "invents" ? 1 : 0);
  }
};

struct Floor final : stake::Apportionment {
  void do_apportion(std::uint64_t seats, In weights, const stake::Draw& /*draw*/, Out out) const override {
    for (std::uint64_t& share : out) share = seats / weights.size();
  }
};
struct Nobody final : stake::Weighting {
  void do_weigh(In /*stakes*/, Out weights) const override { std::ranges::fill(weights, 0); }
};
struct NoNumber final : config::Distribution {
  [[nodiscard]] double do_sample(std::uint64_t /*index*/, KeyedRandom& /*random*/) const override { return kNoNumber; }
};
struct Backwards final : network::Slowdown {
  [[nodiscard]] double do_factor(KeyedRandom& /*random*/) const override { return -1; }
};
struct Short final : aggregation::Aggregator {
  void do_aggregate(const Checked& updates, aggregation::Memory& /*memory*/,
                    aggregation::Aggregate& out) const override {
    if (updates.round == 3) out.result.resize(1);
  }
};
struct Tired final : adversary::Behavior {
  [[nodiscard]] adversary::Knowledge knowledge() const override { return adversary::Knowledge::own_update; }
  void do_forge(const adversary::HonestView& /*honest*/, adversary::Sender& sender,
                std::span<double> /*update*/) const override {
    if (sender.round == 2) throw std::runtime_error("too tired");
  }
};
struct Stranger final : learning::ClientSampling {
  [[nodiscard]] std::vector<MinerIndex> draw(const learning::ClientDraw& from) const override {
    return {from.round < 3 ? MinerIndex{0} : MinerIndex{99}};
  }
};

void add_members() {
  add_aliases<adversary::Behavior, aggregation::Aggregator, aggregation::PreAggregator, config::Distribution,
              config::Schedule, consensus::ConsensusRule, consensus::Rater, incentive::Reputation,
              incentive::RewardRule, learning::ClientSampling, learning::Compression, learning::DataSource,
              learning::LocalOptimizer, learning::Model, learning::Placement, learning::Training,
              network::ExchangePattern, network::NetworkModel, network::OutageProcess, network::PairLatency,
              network::Slowdown, protocol::Staleness, protocol::Verification, stake::AllocationPolicy,
              stake::Apportionment, stake::Weighting, stress::Load, tasks::Task>();
  add_member<Root, stake::Weighting>("root", "A root of the stake.");
  add_member<Moody, incentive::RewardRule>("moody", "Pays by work, at first.");
  add_member<Floor, stake::Apportionment>("floor", "Forgets the remainder.");
  add_member<Nobody, stake::Weighting>("nobody", "Gives no weight.");
  add_member<NoNumber, config::Distribution>("no_number", "Draws no number.");
  add_member<Backwards, network::Slowdown>("backwards", "Has a negative factor.");
  add_member<Short, aggregation::Aggregator>("short", "Shortens its result in round 3.");
  add_member<Tired, adversary::Behavior>("tired", "Throws in round 2.");
  add_member<Stranger, learning::ClientSampling>("stranger", "Draws an unknown miner in round 3.");
}

// Gives the choice a member that is in no table: a copy of its row under another name.
template <class Base>
void take_out_of_table(config::Choice<Base>& choice) {
  static std::deque<config::Member<Base>> rows;
  config::Member<Base>& row = rows.emplace_back(Base::family().members()[Base::family().index_of(choice.name())]);
  row.info.name = "coded_" + row.info.name;
  choice = {row, *choice.chosen().shared_options};
}

// Sets members of the config in code, applies each edit, and prints the config and the digest of its run.
void edit_in_code(const std::string& file, std::span<char*> edits) {
  experiment::ExperimentConfig network = experiment::read_config(file);
  take_out_of_table(network.task);
  take_out_of_table(network.network);
  take_out_of_table(network.allocation->rule);
  take_out_of_table(network.allocation->weighting);
  take_out_of_table(network.incentives.reward);
  take_out_of_table(network.aggregation.rule);
  for (experiment::MinerGroup& group : network.miners) {
    take_out_of_table(group.behavior);
    if (group.stake->is_constant() || group.table != nullptr) continue;
    config::Choice<config::Distribution> stakes = group.stake->distribution();
    take_out_of_table(stakes);
    group.stake = config::Quantity{stakes};
  }
  for (const char* const edit : edits) network = experiment::edit_config(network, {config::Override::parse(edit)});
  std::cout << experiment::simulate(network).summary.digest << '\n' << experiment::resolved_text(network);
}

}  // namespace
}  // namespace stakemine_test

int main(int argc, char** argv) try {
  stakemine_test::add_members();
  const std::span<char*> words{argv, static_cast<std::size_t>(argc)};
  const std::string_view command = argc > 2 ? words[1] : "";
  if (command == "add") {
    stakemine::add_member<stakemine_test::Nobody, stakemine::stake::Weighting>(words[2], "A further weighting.");
  } else if (command == "edit") {
    stakemine_test::edit_in_code(words[2], words.subspan(3));
  } else if (command == "metric") {
    std::cout << stakemine::protocol::RoundRecord{}[words[2]].value_or(0);
  } else {
    return stakemine::run_main(argc, argv);
  }
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 2;
}
