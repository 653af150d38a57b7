// SPDX-License-Identifier: Apache-2.0
#include "stakemine/privacy/config.hpp"

#include "stakemine/config/description.hpp"

#include <array>

namespace stakemine::privacy {

std::span<const std::pair<std::string_view, Unit>> enum_names(Unit) {
  static constexpr std::array kNames{std::pair{std::string_view{"record"}, Unit::record},
                                     std::pair{std::string_view{"miner"}, Unit::miner}};
  return kNames;
}

std::span<const std::pair<std::string_view, NoiseBy>> enum_names(NoiseBy) {
  static constexpr std::array kNames{std::pair{std::string_view{"miners"}, NoiseBy::miners},
                                     std::pair{std::string_view{"coordinator"}, NoiseBy::coordinator}};
  return kNames;
}

std::optional<AggregationPlan> SecureAggregationConfig::plan(std::uint64_t miners) const {
  constexpr std::uint64_t kFewest = 3;
  if (miners < kFewest) return std::nullopt;
  return plan_aggregation(miners, miners_in_share(colluding, miners), miners_in_share(dropout, miners));
}

const config::ObjectDescription& SecureAggregationConfig::description() {
  using config::Dimension;
  using Self = SecureAggregationConfig;
  static const auto described =
      config::Description<Self>("secure_aggregation", "The coordinator learns only the sum of the updates.")
          .field("dropout", &Self::dropout,
                 "Share of a round's miners that may drop out. If more do, the round is given up and the model stays.",
                 {.dimension = Dimension::share, .range = config::between(0, 1)})
          .field("colluding", &Self::colluding, "Share of the miners that tell the coordinator all that they know.",
                 {.dimension = Dimension::share, .range = config::between(0, 1)})
          .field("key_agreement", &Self::key_agreement_s,
                 "Time of one X25519 operation. `openssl speed ecdhx25519` measures it.",
                 {.dimension = Dimension::duration,
                  .range = config::between(0, 3600),
                  .relief = config::falls("secure aggregation")})
          .field("mask_rate", &Self::mask_rate_bps,
                 "Speed at which masks are made. `openssl speed -evp chacha20` measures it.",
                 {.dimension = Dimension::bandwidth,
                  .range = config::at_least(1),
                  .relief = config::rises("secure aggregation")});
  return described;
}

const config::ObjectDescription& PrivacyConfig::description() {
  using Self = PrivacyConfig;
  static const auto described =
      config::Description<Self>("privacy",
                                "Limits what the coordinator or a reader of the model learns about the training data.")
          .field("unit", &Self::unit,
                 "What is protected. record: one row of the data, such as a patient. miner: everything that a miner "
                 "holds, such as a hospital.")
          .field("clip", &Self::clip,
                 "The longest gradient of a record, or the longest update of a miner. Longer ones are scaled down. "
                 "Required if the task has records.",
                 {.range = config::above(0)})
          .field("budget", &Self::budget,
                 "The largest epsilon that any unit may lose, together with the runs that trained the model of "
                 "start_from. With the unit record and a group_column, it holds for all rows of a group together. The "
                 "run ends before a round that would exceed it.",
                 {.range = config::above(0)})
          .field("noise_multiplier", &Self::noise_multiplier,
                 "Standard deviation of the noise, relative to the most that one unit can add. Default: as much as all "
                 "rounds need to keep to the budget; 0 without a budget.",
                 {.range = config::at_least(0)})
          .field("delta", &Self::delta, "Probability with which epsilon may fail; below 1 / number of units.",
                 {.range = {0, 1, true, true}})
          .field("noise_by", &Self::noise_by,
                 "miners: epsilon bounds what the coordinator learns. coordinator: it is trusted, and epsilon bounds "
                 "what readers of the model learn.")
          .field("secure_aggregation", &Self::secure_aggregation,
                 "The coordinator learns only the sum of the updates. Default: it sees each update.");
  return described;
}

}  // namespace stakemine::privacy
