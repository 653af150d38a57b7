// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/calc.hpp"

#include "stakemine/core/error.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"

#include <array>
#include <limits>

#include <fmt/core.h>

namespace stakemine {
namespace tools {

std::span<const Topic> topics() {
  static constexpr std::array kTopics{
      Topic{"aggregate", "combine updates with an aggregation rule", calc_aggregate},
      Topic{"apportion", "divide shards in proportion to weights", calc_apportion},
      Topic{"attack", "compute the update that a dishonest miner sends", calc_attack},
      Topic{"compress", "compress the successive updates of a miner, and count the bytes of a message", calc_compress},
      Topic{"dataset", "generate data with make_classification and split them", calc_dataset},
      Topic{"fairness", "measure how evenly values are distributed", calc_fairness},
      Topic{"game", "analyse a game: equilibria, best responses and their dynamics, gains in paired runs", calc_game},
      Topic{"value", "compute the value of each player of a coalition game, such as the Shapley value", calc_value},
      Topic{"flows", "compute when transfers and executions end that share links and hosts", calc_flows},
      Topic{"optimizer", "compute the steps of a miner's or the coordinator's optimiser", calc_optimizer},
      Topic{"preaggregate", "apply the steps before an aggregation rule to updates", calc_preaggregate},
      Topic{"privacy", "compute epsilon, the noise that it takes, and what secure aggregation costs", calc_privacy},
      Topic{"weighted_median", "compute the weighted median by which Yuma consensus clips ratings",
            calc_weighted_median},
      Topic{"yuma", "compute epochs of Yuma consensus", calc_yuma},
      Topic{"exchange", "compute when miners have the result of an exchange, and how many bytes it takes",
            calc_exchange},
      Topic{"rating", "compute the skills and ratings of miners after matches of a ranking validator", calc_rating},
  };
  return kTopics;
}

const Topic& topic_named(std::string_view name) {
  std::vector<std::string_view> names;
  for (const Topic& topic : topics()) {
    if (topic.name == name) return topic;
    names.push_back(topic.name);
  }
  const auto near = nearest_name(name, names);
  throw UserError(fmt::format("calc: no topic \"{}\"; expected {}{}", name, quoted_list(names),
                              did_you_mean(near, " (", ")")));
}

Matrix matrix_of(const std::vector<std::vector<Real>>& rows, std::string_view field) {
  Matrix matrix{rows.size(), rows.empty() ? 0 : rows.front().size()};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].size() != matrix.columns)
      throw UserError(
          fmt::format("request: /{}/{}: {} numbers, but the first row has {}; expected rows of equal length", field, i,
                      rows[i].size(), matrix.columns));
    for (std::size_t j = 0; j < matrix.columns; ++j) matrix.row(i)[j] = rows[i][j].value;
  }
  return matrix;
}

std::vector<double> numbers_of(const std::vector<Real>& values) {
  std::vector<double> numbers;
  for (const Real& value : values) numbers.push_back(value.value);
  return numbers;
}

config::Value to_value(std::span<const double> numbers) {
  config::Value::Array items;
  for (const double number : numbers) items.emplace_back(number);
  return items;
}

config::Value to_value(ConstMatrix rows) {
  config::Value::Array items;
  for (std::size_t i = 0; i < rows.rows; ++i) items.push_back(to_value(rows.row(i)));
  return items;
}

}  // namespace tools

void config::Codec<tools::Real>::read(tools::Real& out, const Value& value, const FieldOptions& options,
                                      Reader& reader) {
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  if (value.is_string() && value.string() == "inf") {
    out.value = kInfinity;
  } else if (value.is_string() && value.string() == "-inf") {
    out.value = -kInfinity;
  } else if (value.is_string() && value.string() == "nan") {
    out.value = std::numeric_limits<double>::quiet_NaN();
  } else {
    read_number(out.value, value, options, reader);
  }
}

}  // namespace stakemine
