// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/calc.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/privacy/secure_sum.hpp"

#include "learning/training/participation_rates.hpp"
#include "privacy/accounting.hpp"

#include <algorithm>
#include <array>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

using config::Value;

constexpr config::Range kOpenShare{0, 1, true, true};
constexpr double kMostMiners = 1e7;
// The time for a divergence grows with its order.
constexpr double kLargestOrder = 1e6;
constexpr std::size_t kMostOrders = 10'000;

struct EpsilonRequest {
  std::string query;
  double rate = 0, noise_multiplier = 0, rounds = 0, delta = 0;
  std::optional<std::vector<double>> orders;

  static const config::ObjectDescription& description() {
    using Self = EpsilonRequest;
    static const auto described =
        config::Description<Self>("epsilon", "The privacy that a record loses over some rounds.")
            .field("query", &Self::query, "\"epsilon\".", {.required = true})
            .field("rate", &Self::rate, "Probability with which the record takes part in a round.",
                   {.range = config::between(0, 1), .required = true})
            .field("noise_multiplier", &Self::noise_multiplier,
                   "Standard deviation of the noise, relative to the most that the record can add.",
                   {.range = config::at_least(0), .required = true})
            .field("rounds", &Self::rounds, "Number of rounds.", {.range = config::at_least(0), .required = true})
            .field("delta", &Self::delta, "Probability with which epsilon may fail.",
                   {.range = kOpenShare, .required = true})
            .field("orders", &Self::orders, "Orders of the Rényi divergence.",
                   {.range = {.minimum = 1, .maximum = kLargestOrder, .open_minimum = true}})
            .check([](const Self& request, const config::ReportError& report_error) {
              if (request.orders && request.orders->empty())
                report_error("orders", "is empty; expected at least one number above 1");
              if (request.orders && request.orders->size() > kMostOrders)
                report_error("orders",
                             fmt::format("has {} numbers; expected at most {}", request.orders->size(), kMostOrders));
            });
    return described;
  }
};

Value calc_epsilon(const Value& value) {
  const auto request = read_request<EpsilonRequest>(value);
  const privacy::PrivacyLoss loss =
      privacy::measure_loss({request.rate, request.noise_multiplier, request.rounds}, request.delta,
                            request.orders ? std::span<const double>{*request.orders} : privacy::default_orders());
  return Value::make_object(
      {{"epsilon", loss.epsilon}, {"best_guess", loss.best_guess}, {"rdp", to_value(loss.divergences)}});
}

struct NoiseRequest {
  std::string query;
  double rate = 0, rounds = 0, epsilon = 0, delta = 0;

  static const config::ObjectDescription& description() {
    using Self = NoiseRequest;
    static const auto described =
        config::Description<Self>("noise_multiplier", "The least noise that keeps to an epsilon.")
            .field("query", &Self::query, "\"noise_multiplier\".", {.required = true})
            .field("rate", &Self::rate, "Probability with which the record takes part in a round.",
                   {.range = config::between(0, 1), .required = true})
            .field("rounds", &Self::rounds, "Number of rounds.", {.range = config::at_least(0), .required = true})
            .field("epsilon", &Self::epsilon, "The largest legal epsilon.",
                   {.range = config::above(0), .required = true})
            .field("delta", &Self::delta, "Probability with which epsilon may fail.",
                   {.range = kOpenShare, .required = true})
            .check([](const Self& request, const config::ReportError& report_error) {
              if (const double least = privacy::least_epsilon(request.delta); request.epsilon <= least)
                report_error(
                    "epsilon",
                    fmt::format("no noise proves so little with this delta; expected more than {:.4g}", least));
            });
    return described;
  }
};

Value calc_noise_multiplier(const Value& value) {
  const auto request = read_request<NoiseRequest>(value);
  return Value::make_object(
      {{"noise_multiplier", privacy::required_noise(request.rate, request.rounds, request.epsilon, request.delta)}});
}

struct MinersRequest {
  std::string query;
  std::vector<double> stake;
  double clients_per_round = 0, noise_multiplier = 0, rounds = 0, delta = 0, maximum_rate = 1;
  std::optional<std::vector<double>> weights;

  static const config::ObjectDescription& description() {
    using Self = MinersRequest;
    static const auto described =
        config::Description<Self>("miners", "The privacy that each miner loses if miners are drawn by stake.")
            .field("query", &Self::query, "\"miners\".", {.required = true})
            .field("stake", &Self::stake, "Stake of each miner.", {.range = config::at_least(0), .required = true})
            .field("clients_per_round", &Self::clients_per_round, "Mean number of miners in a round.",
                   {.range = config::above(0), .required = true})
            .field("noise_multiplier", &Self::noise_multiplier,
                   "Standard deviation of the noise, relative to the most that any miner can add.",
                   {.range = config::at_least(0), .required = true})
            .field("rounds", &Self::rounds, "Number of rounds.", {.range = config::at_least(0), .required = true})
            .field("delta", &Self::delta, "Probability with which epsilon may fail.",
                   {.range = kOpenShare, .required = true})
            .field("maximum_rate", &Self::maximum_rate, "No miner is drawn more often than this.",
                   {.range = {0, 1, true, false}})
            .field("weights", &Self::weights, "Weight of each miner in the sum. Default: 1 each.",
                   {.range = config::at_least(0)})
            .check([](const Self& request, const config::ReportError& report_error) {
              if (request.weights && request.weights->size() != request.stake.size())
                report_error("weights", fmt::format("has {} numbers for {} miners; expected one each",
                                                    request.weights->size(), request.stake.size()));
            });
    return described;
  }
};

Value calc_miners(const Value& value) {
  const auto request = read_request<MinersRequest>(value);
  const auto rates = learning::participation_rates(request.stake, request.clients_per_round, request.maximum_rate);
  if (!rates)
    throw UserError(
        fmt::format("request: /clients_per_round: {} is more than the miners with stake can reach; expected at most {}",
                    request.clients_per_round,
                    request.maximum_rate *
                        static_cast<double>(std::ranges::count_if(request.stake, [](double s) { return s > 0; }))));
  const std::vector<double> weights = request.weights.value_or(std::vector<double>(request.stake.size(), 1.0));
  const double largest = std::ranges::max(weights);
  std::vector<double> epsilons;
  for (std::size_t miner = 0; miner < weights.size(); ++miner)
    epsilons.push_back(
        weights[miner] > 0
            ? privacy::epsilon_of(
                  {(*rates)[miner], request.noise_multiplier * largest / weights[miner], request.rounds}, request.delta)
            : 0);
  const double mean_rate = std::reduce(rates->begin(), rates->end()) / static_cast<double>(rates->size());
  return Value::make_object(
      {{"rate", to_value(*rates)},
       {"epsilon", to_value(epsilons)},
       {"epsilon_at_mean_rate",
        privacy::epsilon_of({mean_rate, request.noise_multiplier, request.rounds}, request.delta)}});
}

struct SecureAggregationRequest {
  std::string query;
  std::uint64_t miners = 0, vector_bytes = 0;
  double colluding = 0.1, dropout = 0.2;
  double key_agreement_s = privacy::CryptographySpeed{}.key_agreement_s;
  double mask_rate_bps = privacy::CryptographySpeed{}.mask_rate_bps;

  static const config::ObjectDescription& description() {
    using Self = SecureAggregationRequest;
    static const auto described =
        config::Description<Self>("secure_aggregation", "Sizes and costs of a round with secure aggregation.")
            .field("query", &Self::query, "\"secure_aggregation\".", {.required = true})
            .field("miners", &Self::miners, "Number of miners in the round.",
                   {.range = config::between(3, kMostMiners), .required = true})
            .field("colluding", &Self::colluding, "Share of the miners that tell the coordinator all that they know.",
                   {.range = config::between(0, 1)})
            .field("dropout", &Self::dropout, "Share of the miners that may drop out.",
                   {.range = config::between(0, 1)})
            .field("vector_bytes", &Self::vector_bytes, "Size of an update.", {.required = true})
            .field("key_agreement_s", &Self::key_agreement_s, "Time of a key agreement.",
                   {.range = config::at_least(0)})
            .field("mask_rate_bps", &Self::mask_rate_bps, "Speed at which masks are made, in bit/s.",
                   {.range = config::above(0)});
    return described;
  }
};

Value calc_secure_aggregation(const Value& value) {
  const auto request = read_request<SecureAggregationRequest>(value);
  const std::uint64_t colluding = privacy::miners_in_share(request.colluding, request.miners),
                      dropouts = privacy::miners_in_share(request.dropout, request.miners);
  const auto plan = privacy::plan_aggregation(request.miners, colluding, dropouts);
  if (!plan)
    throw UserError(
        fmt::format("request: /dropout: no threshold is left if {} of {} miners may drop out and {} may collude; "
                    "expected a smaller dropout or colluding",
                    dropouts, request.miners, colluding));
  const privacy::CryptographySpeed speed{request.key_agreement_s, request.mask_rate_bps};
  privacy::PhaseBytes bytes;
  double miner_s = 0;
  for (std::size_t phase = 1; phase <= privacy::kAggregationPhases; ++phase) {
    const privacy::PhaseBytes one = privacy::phase_bytes(phase, plan->neighbors, request.vector_bytes);
    bytes.to_miner += one.to_miner;
    bytes.to_coordinator += one.to_coordinator;
    miner_s += speed.miner_s(phase, plan->neighbors, request.vector_bytes);
  }
  return Value::make_object(
      {{"neighbors", plan->neighbors},
       {"threshold", plan->threshold},
       {"at_least", plan->at_least},
       {"noise_shares", plan->noise_shares},
       {"bytes_to_coordinator", bytes.to_coordinator},
       {"bytes_to_miner", bytes.to_miner},
       {"miner_s", miner_s},
       {"coordinator_s", static_cast<double>(request.miners) * speed.mask_s(request.vector_bytes)}});
}

struct SecureSumRequest {
  std::string query;
  std::uint64_t bits = 64, threshold = 0, at_least = 2;
  std::vector<std::vector<Value>> updates;
  std::vector<std::uint32_t> answers;
  std::optional<std::uint64_t> neighbors;

  static const config::ObjectDescription& description() {
    using Self = SecureSumRequest;
    static const auto described =
        config::Description<Self>("secure_sum", "The sum that secure aggregation reveals.")
            .field("query", &Self::query, "\"secure_sum\".", {.required = true})
            .field("bits", &Self::bits, "Size of the integers: 32 or 64.",
                   {.range = config::between(32, 64), .required = true})
            .field("updates", &Self::updates, "The integers of each miner.", {.required = true})
            .field("answers", &Self::answers, "How many of the four phases each miner answered.",
                   {.range = config::between(0, privacy::kAggregationPhases), .required = true})
            .field("threshold", &Self::threshold, "Number of shares that reveal a secret.",
                   {.range = config::at_least(1), .required = true})
            .field("neighbors", &Self::neighbors, "Number of neighbours of each miner. Default: all others.",
                   {.range = config::at_least(1)})
            .field("at_least", &Self::at_least, "Number of updates that make a round.", {.range = config::at_least(0)})
            .check([](const Self& request, const config::ReportError& report_error) {
              const std::size_t miners = request.updates.size();
              if (request.bits != 32 && request.bits != 64) report_error("bits", "must be 32 or 64");
              if (miners == 0) report_error("updates", "is empty; expected at least one miner");
              if (request.answers.size() != miners)
                report_error("answers", fmt::format("has {} numbers for {} miners; expected one each",
                                                    request.answers.size(), miners));
              if (request.neighbors && *request.neighbors % 2 != 0 && *request.neighbors + 1 < miners)
                report_error("neighbors", "must be even, half on either side, or all others");
            });
    return described;
  }
};

// Adds integers modulo 2^64.
void add_integers(const std::vector<Value>& update, std::size_t miner, std::vector<std::uint64_t>& sum) {
  const auto refuse = [&](const std::string& place, std::string_view message) {
    throw UserError(fmt::format("request: /updates/{}{}: {}", miner, place, message));
  };
  if (update.size() != sum.size())
    refuse("", fmt::format("has {} numbers, but the first has {}; expected as many", update.size(), sum.size()));
  for (std::size_t i = 0; i < sum.size(); ++i) {
    if (!update[i].is_integer()) refuse(fmt::format("/{}", i), "is not an integer from -2^63 to 2^64 - 1");
    sum[i] += update[i].is_unsigned_integer() ? update[i].unsigned_integer()
                                              : static_cast<std::uint64_t>(update[i].signed_integer());
  }
}

Value calc_secure_sum(const Value& value) {
  const auto request = read_request<SecureSumRequest>(value);
  std::vector<std::uint8_t> ring;
  Value::Array included;
  std::vector<std::uint64_t> sum(request.updates.front().size()), unused(sum.size());
  for (std::size_t miner = 0; miner < request.updates.size(); ++miner) {
    const auto answered = static_cast<std::uint8_t>(request.answers[miner]);
    if (answered > 0) ring.push_back(answered);
    const bool is_included = answered >= privacy::kUpdatePhase;
    if (is_included) included.emplace_back(std::uint64_t{miner});
    add_integers(request.updates[miner], miner, is_included ? sum : unused);
  }
  const privacy::AggregationPlan plan{.neighbors = request.neighbors.value_or(request.updates.size()),
                                      .threshold = request.threshold,
                                      .at_least = request.at_least};
  if (!privacy::can_unmask(ring, plan)) return Value::make_object({{"given_up", true}});
  Value::Array numbers;
  for (const std::uint64_t number : sum)
    numbers.emplace_back(privacy::signed_sum(number, static_cast<unsigned>(request.bits)));
  return Value::make_object({{"sum", std::move(numbers)}, {"included", std::move(included)}});
}

}  // namespace

config::Value calc_privacy(const config::Value& value) {
  constexpr std::array<std::pair<std::string_view, Value (*)(const Value&)>, 5> kQuestions{
      {{"epsilon", calc_epsilon},
       {"noise_multiplier", calc_noise_multiplier},
       {"miners", calc_miners},
       {"secure_aggregation", calc_secure_aggregation},
       {"secure_sum", calc_secure_sum}}};
  const Value* const wanted = value.find("query");
  std::string names;
  for (const auto& [name, answer] : kQuestions) {
    if (wanted != nullptr && wanted->is_string() && wanted->string() == name) return answer(value);
    names += fmt::format("{}\"{}\"", names.empty() ? "" : ", ", name);
  }
  throw UserError(fmt::format("request: /query: expected one of {}", names));
}

}  // namespace stakemine::tools
