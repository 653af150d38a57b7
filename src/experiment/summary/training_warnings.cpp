// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/training_warnings.hpp"

#include "stakemine/learning/client_sampling.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "core/tree_sum.hpp"
#include "learning/model/softmax_regression.hpp"
#include "learning/training/distributed_gradient.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The shares that the largest miners have together.
struct WeightGap {
  std::size_t miners = 0;
  double measured = 0, promised = 0;

  [[nodiscard]] double width() const { return std::abs(measured - promised); }
  [[nodiscard]] bool is_wide(double by_chance) const {
    constexpr double kWide = 0.1;
    const auto [low, high] = std::minmax(measured, promised);
    const bool doubles_a_share = high > 2 * low || 1 - low > 2 * (1 - high);
    return width() - by_chance > (doubles_a_share ? kWide / 2 : kWide);
  }
  [[nodiscard]] std::string text() const {
    return fmt::format("the {} {:.1f} % of the aggregation weight instead of {:.1f} %",
                       miners == 1 ? "largest miner has" : fmt::format("{} largest miners have", miners),
                       100 * measured, 100 * promised);
  }
};

// The Kolmogorov–Smirnov distance over the miners' sizes, in which the luck of single miners cancels.
WeightGap widest_gap(std::span<const double> measured, std::span<const double> promised,
                     std::span<const double> sizes) {
  std::vector<MinerIndex> order;
  for (MinerIndex miner = 0; miner < sizes.size(); ++miner)
    if (sizes[miner] > 0) order.push_back(miner);
  std::ranges::stable_sort(order, std::ranges::greater{}, [&](MinerIndex miner) { return sizes[miner]; });
  const double all_measured = tree_sum(measured), all_promised = tree_sum(promised);
  WeightGap gap, widest;
  for (const MinerIndex miner : order) {
    gap = {gap.miners + 1, gap.measured + measured[miner] / all_measured,
           gap.promised + promised[miner] / all_promised};
    if (gap.miners < order.size() && sizes[order[gap.miners]] < sizes[miner] && gap.width() > widest.width())
      widest = gap;
  }
  return widest;
}

bool favours_large_stakes(const learning::ClientsPerRound& clients, const protocol::Population& population) {
  const std::uint64_t count = clients.among(population.size());
  if (count >= population.size()) return false;
  if (dynamic_cast<const learning::StakeSampling*>(clients.by.get()) != nullptr) return true;
  std::vector<MinerIndex> able;
  for (MinerIndex miner = 0; miner < population.size(); ++miner)
    if (population.stake.units[miner] > 0) able.push_back(miner);
  const auto rates =
      clients.by->independent_rates({.round = 1, .able = able, .stakes = population.stake.units, .count = count});
  return rates && std::ranges::adjacent_find(*rates, std::ranges::not_equal_to{}) != rates->end();
}

std::string weights_against_stakes(const Network& network, const NetworkRun& run, std::span<const double> measured) {
  constexpr double kOnceInTwenty = 1.36;  // the critical value of that distance, times the root of the draws
  if (run.weighting != aggregation::WeightSource::equal) return {};  // The config asks for a second weighting.
  const auto gap_to = [&](std::span<const std::uint64_t> units) {
    std::vector<double> stakes(measured.size());
    for (MinerIndex miner = 0; miner < stakes.size(); ++miner)
      if (network.population.refused.empty() || network.population.refused[miner] == 0)
        stakes[miner] = static_cast<double>(units[miner]);
    return widest_gap(measured, stakes, stakes);
  };
  const double by_chance = kOnceInTwenty / std::sqrt(static_cast<double>(run.totals["results"].count()));
  const WeightGap gap = gap_to(network.population.stake.units);
  if (!gap.is_wide(by_chance) || (!run.stakes_at_end.empty() && !gap_to(run.stakes_at_end).is_wide(by_chance)))
    return {};
  return fmt::format(
      "{} by stake, because `client_sampling` draws by stake, but a miner counts at most once a round "
      "(`clients_per_round`)",
      gap.text());
}

// The shares of all miners that have less than was promised. The width is the total variation distance.
WeightGap shortfall_of(std::span<const double> measured, std::span<const double> promised) {
  const double all_measured = tree_sum(measured), all_promised = tree_sum(promised);
  WeightGap gap;
  for (MinerIndex miner = 0; miner < measured.size(); ++miner)
    if (const double has = measured[miner] / all_measured, due = promised[miner] / all_promised; has < due)
      gap = {gap.miners + 1, gap.measured + has, gap.promised + due};
  return gap;
}

// The shortfall that equally fast miners may have: a run ends between their turns, and drawn clients vary in luck.
double shortfall_by_chance(const NetworkRun& run, const protocol::Workload& workload) {
  const auto miners = std::ranges::count_if(run.weights.given, [](double weight) { return weight > 0; });
  const double turns = static_cast<double>(run.totals["results"].count()) / static_cast<double>(miners);
  return workload.clients() ? 0.5 / std::sqrt(turns) : 0.25 / turns;
}

// The weights in a synchronous round of the miners that hold data and have sent updates. Empty if they are not known.
std::vector<double> synchronous_weights(const Network& network, const NetworkRun& run,
                                        const protocol::Workload& workload, std::vector<double> of_an_update) {
  using aggregation::WeightSource;
  constexpr double kLittleChange = 0.02;
  if (run.weighting == WeightSource::samples && !run.privacy) return of_an_update;
  // Here the updates of a miner in one buffer share one weight, so the mean weight of an update is too low.
  if (network.config.protocol.reputation) return {};
  const auto weights_with = [&](std::span<const std::uint64_t> stakes) {
    std::vector<double> weights(of_an_update.size());
    for (MinerIndex miner = 0; miner < weights.size(); ++miner) {
      if (of_an_update[miner] == 0) continue;
      weights[miner] = run.weighting == WeightSource::stake ? static_cast<double>(stakes[miner]) : 1;
      if (run.weighting == WeightSource::samples) weights[miner] = workload.samples(workload.shards_of_miners()[miner]);
    }
    return weights;
  };
  std::vector<double> first = weights_with(network.population.stake.units);
  if (!run.stakes_at_end.empty() && shortfall_of(weights_with(run.stakes_at_end), first).width() > kLittleChange)
    return {};
  return first;
}

std::string seldom_updates_text(const WeightGap& gap) {
  return fmt::format(
      "the data of {} miner{} have {:.1f} % of the aggregation weight instead of {:.1f} %, because others send updates "
      R"(more often in the /protocol/mode "asynchronous")",
      gap.miners, gap.miners == 1 ? "" : "s", 100 * gap.measured, 100 * gap.promised);
}

}  // namespace

std::string shifted_weights(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  const protocol::WeightTotals& weights = run.weights;
  if (weights.given.empty() || !network.task->sends_model_updates()) return {};
  const protocol::ProtocolConfig& rules = network.config.protocol;
  const auto clients = workload.clients();
  // A private sum of independently drawn miners is divided by its expected weight, and not by its own.
  const bool has_one_divisor = run.privacy && clients && !rules.is_asynchronous() &&
                               dynamic_cast<const learning::PoissonSampling*>(clients->by.get()) != nullptr;
  const std::vector<double>& measured = has_one_divisor ? weights.given : weights.shares;
  if (clients && favours_large_stakes(*clients, network.population))
    return weights_against_stakes(network, run, measured);
  std::vector<double> of_an_update = weights.given;
  for (MinerIndex miner = 0; miner < of_an_update.size(); ++miner)
    of_an_update[miner] /= std::max(1.0, static_cast<double>(run.results[miner]));
  const WeightGap gap = widest_gap(measured, weights.given, of_an_update);
  std::vector<double> promised;
  if (rules.is_asynchronous() && !workload.shards_of_miners().empty())
    promised = synchronous_weights(network, run, workload, of_an_update);
  if (!promised.empty()) {
    // A larger buffer is advised only if the updates that arrived have the right weights.
    const double by_chance = shortfall_by_chance(run, workload);
    const bool buffer_helps = gap.is_wide(0) && !shortfall_of(weights.given, promised).is_wide(by_chance);
    if (const WeightGap shortfall = shortfall_of(measured, promised); !buffer_helps)
      return shortfall.is_wide(by_chance) ? seldom_updates_text(shortfall) : "";
  }
  if (!gap.is_wide(0)) return {};
  return fmt::format("{} by the updates that arrived, because weights count only among those {}", gap.text(),
                     rules.is_asynchronous() ? "of one buffer (/protocol/asynchronous/buffer)"
                                             : "that `client_sampling` draws for one round (`clients_per_round`)");
}

// The gradients of two classes are opposite, so their standard deviations are equal.
std::string cancelled_attack(const Network& network) {
  const auto* const task = network.config.task.options_as<learning::LearningTaskConfig>();
  if (task == nullptr || !task->model.is<learning::SoftmaxRegression>() ||
      dynamic_cast<const tasks::LearningTask&>(*network.task).data()->class_names.size() != 2)
    return {};
  for (const MinerGroup& group : network.config.miners) {
    const auto* const pausing = group.behavior.options_as<adversary::Intermittent::Options>();
    const auto& attack = pausing != nullptr ? pausing->behavior : group.behavior;
    if (group.nodes() > 0 && (attack.is<adversary::SmallDeviation>() || attack.is<adversary::OptimalSmallDeviation>()))
      return fmt::format(
          "`{}` cannot move this model, because it adds the same number to both classes, which softmax ignores; to "
          "test the rule, try `inner_product`",
          attack.name());
  }
  return {};
}

}  // namespace stakemine::experiment
