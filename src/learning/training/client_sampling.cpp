// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/client_sampling.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "learning/training/participation_rates.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::learning {

std::span<const std::pair<std::string_view, RateBy>> enum_names(RateBy) {
  static constexpr std::array kNames{std::pair{std::string_view{"stake"}, RateBy::stake},
                                     std::pair{std::string_view{"equal"}, RateBy::equal}};
  return kNames;
}

std::uint64_t ClientsPerRound::among(std::uint64_t present) const {
  if (!percent) return count;
  constexpr double kBelowRounding = 1 - 1e-14;  // 1.1 % of 1,000 are 11, although the product is a little more.
  return static_cast<std::uint64_t>(std::ceil(*percent * static_cast<double>(present) / 100 * kBelowRounding));
}

const config::Family<ClientSampling>& ClientSampling::family() {
  static const config::Family<ClientSampling> all{
      "client_sampling",
      "How the participants of a round are drawn from the miners that hold rows.",
      {config::member<UniformSampling, ClientSampling>("uniform", "A fixed number, each miner with equal probability.",
                                                       "McMahan et al. 2017, arXiv:1602.05629"),
       config::member<StakeSampling, ClientSampling>(
           "stake", "A fixed number, one after another with probability proportional to stake.",
           "Efraimidis and Spirakis 2006, Weighted random sampling with a reservoir"),
       config::member<PoissonSampling, ClientSampling>(
           "poisson", "Each miner independently, as the accounting of differential privacy requires.",
           "McMahan et al. 2018, arXiv:1710.06963")}};
  return all;
}

std::vector<MinerIndex> UniformSampling::draw(const ClientDraw& from) const {
  return prepare(from)->draw(from.round);
}

std::vector<MinerIndex> StakeSampling::draw(const ClientDraw& from) const {
  return prepare(from)->draw(from.round);
}

const config::ObjectDescription& PoissonSampling::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("poisson_sampling", "Each miner is drawn independently; their number varies.")
          .field("by", &Self::by, "Whether the probability is proportional to stake, or equal for all miners.")
          .field("maximum_rate", &Self::maximum_rate, "No miner is drawn with a higher probability.",
                 {.dimension = config::Dimension::share, .range = {0, 1, true, false}});
  return described;
}

std::optional<std::vector<double>> PoissonSampling::independent_rates(const ClientDraw& from) const {
  std::vector<double> weights;
  for (const MinerIndex miner : from.able)
    weights.push_back(options_.by == RateBy::equal ? 1 : static_cast<double>(from.stakes[miner]));
  auto rates = participation_rates(weights, static_cast<double>(from.count), options_.maximum_rate);
  if (rates) return rates;
  if (from.round > 0) {
    for (double& weight : weights) weight = weight > 0 ? options_.maximum_rate : 0;
    return weights;
  }
  const auto drawable = std::ranges::count_if(weights, [](double weight) { return weight > 0; });
  throw UserError(
      fmt::format("/task/training/clients_per_round: {} is more than the {} miners that can be drawn reach with a "
                  "maximum_rate of {}; expected at most {}",
                  from.count, drawable, options_.maximum_rate,
                  static_cast<std::uint64_t>(options_.maximum_rate * static_cast<double>(drawable))));
}

std::vector<MinerIndex> PoissonSampling::draw(const ClientDraw& from) const {
  return prepare(from)->draw(from.round);
}

}  // namespace stakemine::learning
