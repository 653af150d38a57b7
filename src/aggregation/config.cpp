// SPDX-License-Identifier: Apache-2.0
#include "stakemine/aggregation/config.hpp"

#include "stakemine/config/description.hpp"

#include "aggregation/pair_distances.hpp"
#include "aggregation/pre/pre_aggregators.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::aggregation {
namespace {

void check_order_of_steps(const AggregationConfig& config, const config::ReportError& report_error) {
  std::string mixing;
  for (const auto& choice : config.pre) {
    const auto step = choice.make();
    if (step->uses_ratings() && !mixing.empty())
      report_error("pre", fmt::format(R"("{}" needs single updates, but "{}" mixes them; put it before that step)",
                                      choice.name(), mixing));
    if (step->mixes_rows()) mixing = choice.name();
  }
}

// A hostile update spoils its bucket, so buckets of s updates raise the hostile share up to s times.
double share_tolerated_with_steps(const AggregationConfig& config, const Aggregator& rule, std::uint64_t updates) {
  constexpr double kMargin = 0.8;  // At its limit, a rule has no weight left to combine.
  double growth = 1, share = 1;
  for (const auto& step : config.pre) {
    if (step.make()->uses_hostile_weight()) share = kMargin / growth;
    if (const auto* const best = step.options_as<BestRated::Options>()) updates = std::min(updates, best->count);
    if (const auto* const buckets = step.options_as<Bucketing::Options>(); buckets != nullptr && updates > 0) {
      growth *= static_cast<double>(std::min(buckets->size, updates));
      updates = (updates + buckets->size - 1) / buckets->size;
    }
  }
  if (growth == 1 || rule.hostile_limit() >= 1) return std::min(share, rule.tolerated_share(updates));
  return std::min(kMargin * rule.hostile_limit(), rule.tolerated_share(updates)) / growth;
}

bool assumes_share(const void* section) {
  return static_cast<const AggregationConfig*>(section)->share_is_assumed;
}

bool assumes_weighting(const void* section) {
  const auto& config = *static_cast<const AggregationConfig*>(section);
  return config.weighting == config.assumed_weighting;
}

}  // namespace

std::span<const std::pair<std::string_view, WeightSource>> enum_names(WeightSource) {
  static constexpr std::array<std::pair<std::string_view, WeightSource>, 3> kNames = {{
      {"samples", WeightSource::samples},
      {"stake", WeightSource::stake},
      {"equal", WeightSource::equal},
  }};
  return kNames;
}

const config::ObjectDescription& AggregationConfig::description() {
  static const auto described =
      config::Description<AggregationConfig>("aggregation", "How the updates of a round are combined.")
          .choice(&AggregationConfig::rule)
          .field("byzantine_weight", &AggregationConfig::byzantine_weight,
                 "Total weight of updates assumed to be hostile, in the unit of the weights. Default: byzantine_share.",
                 {.range = config::at_least(0)})
          .field("byzantine_share", &AggregationConfig::byzantine_share,
                 "Share of the total weight assumed to be hostile; replaces byzantine_weight. Default in a run: 20 %, "
                 "or less where the rule tolerates less, if the rule or a step of `pre` uses it; in a request of "
                 "`calc`: 0. For `bulyan` with n updates, the lower default is (n − 3)/4n. The rule `minimum_diameter` "
                 "searches through subsets of the updates, so its default is the largest share for which this search "
                 "is still affordable. With the step `bucketing`, one attacker spoils a whole bucket. If "
                 "`trimmed_mean` follows this step, the default is therefore at most 40 % divided by `size`.",
                 {.dimension = config::Dimension::share, .range = config::half_open_range(0, 1), .is_assumed = assumes_share})
          .field("pre", &AggregationConfig::pre,
                 "Steps that change the updates before the rule combines them, in this order.")
          .field("weighting", &AggregationConfig::weighting,
                 "What determines an update's aggregation weight. samples: rows of data. Default: samples. If "
                 "miners hold the data and any of their groups has a \"stake\": stake, or equal if the clients of a "
                 "round are drawn by stake.",
                 {.is_assumed = assumes_weighting})
          .check(check_order_of_steps)
          .check([](const AggregationConfig& config, const config::ReportError& report_error) {
            if (!config.byzantine_share) return;
            const double limit = config.rule.make()->hostile_limit();
            if (config.byzantine_weight) {
              report_error("byzantine_share", "give either byzantine_weight or byzantine_share, not both");
            } else if (*config.byzantine_share >= limit) {
              report_error("byzantine_share", fmt::format("must be below {} for {}", limit, config.rule.name()));
            }
          });
  return described;
}

void AggregationConfig::assume_hostile_share(std::uint64_t updates) {
  constexpr double kAssumedShare = 0.2;
  if (byzantine_weight || byzantine_share) return;
  const auto made = rule.make();
  const PreAggregation steps = make_steps();
  const auto uses_it = [](const auto& step) { return step->uses_hostile_weight(); };
  // A user's rule may read the hostile weight without stating a limit.
  if (rule.info().is_built_in && made->hostile_limit() >= 1 && std::ranges::none_of(steps, uses_it)) return;
  byzantine_share = std::min(kAssumedShare, share_tolerated_with_steps(*this, *made, updates));
  share_is_assumed = true;
}

double AggregationConfig::pair_bytes(double updates) const {
  if (updates > PairDistances::kMaximumRows) return 0;
  double bytes = rule.make()->bytes_per_pair();
  for (const auto& step : pre) bytes = std::max(bytes, step.make()->bytes_per_pair());
  return bytes * updates * updates;
}

PreAggregation AggregationConfig::make_steps() const {
  PreAggregation steps;
  for (const auto& step : pre) steps.push_back(step.make());
  return steps;
}

std::unique_ptr<Aggregator> AggregationConfig::make() const {
  return with_steps(make_steps(), rule.make());
}

}  // namespace stakemine::aggregation
