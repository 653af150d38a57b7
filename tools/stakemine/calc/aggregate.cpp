// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/aggregate.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "aggregation/rule/rules.hpp"
#include "core/tree_sum.hpp"

#include <fmt/core.h>

namespace stakemine::tools {

const config::ObjectDescription& AggregateRequest::description() {
  static const auto described =
      config::Description<AggregateRequest>("aggregate", "Updates to combine with an aggregation rule.")
          .field("aggregation", &AggregateRequest::aggregation, "The aggregation rule, as in a config.",
                 {.required = true})
          .field("updates", &AggregateRequest::updates, "One row per miner.", {.required = true})
          .field("weights", &AggregateRequest::weights, "One weight per row. Default: 1 for every row.")
          .field("ratings", &AggregateRequest::ratings, "For best_rated: the incentive of each row's miner.",
                 {.range = config::at_least(0)});
  return described;
}

std::vector<double> weights_of(const std::optional<std::vector<double>>& given, std::size_t rows) {
  if (!given) return std::vector<double>(rows, 1.0);
  if (given->size() != rows)
    throw UserError(
        fmt::format("request: /weights: {} weights for {} rows; expected one per row", given->size(), rows));
  return *given;
}

std::span<const double> ratings_of(const AggregateRequest& request) {
  if (!request.aggregation.make()->uses_ratings()) return {};
  if (!request.ratings || request.ratings->size() != request.updates.size())
    throw UserError("request: /ratings: best_rated needs the incentives of Yuma; expected one number per row");
  return *request.ratings;
}

Matrix updates_of(const AggregateRequest& request) {
  if (request.updates.empty()) throw UserError("request: /updates: no rows; expected at least one");
  return matrix_of(request.updates, "updates");
}

config::Value rows_value(const std::vector<std::size_t>& rows) {
  config::Value::Array items;
  for (const std::size_t row : rows) items.emplace_back(std::uint64_t{row});
  return items;
}

config::Value calc_aggregate(const config::Value& value) {
  const auto request = read_request<AggregateRequest>(value);
  const Matrix updates = updates_of(request);
  const auto weights = weights_of(request.weights, updates.rows);
  const aggregation::Aggregate combined =
      request.aggregation.make()->aggregate({.rows = updates.view(),
                                             .weights = weights,
                                             .hostile = request.aggregation.hostile(),
                                             .ratings = ratings_of(request)});
  auto response =
      config::Value::make_object({{"result", to_value(combined.result)}, {"rejected", rows_value(combined.rejected)}});
  if (!combined.alpha.empty()) response.set("alpha", to_value(combined.alpha));
  return response;
}

}  // namespace stakemine::tools
