// SPDX-License-Identifier: Apache-2.0
#include "stress/own/tolerance.hpp"

#include "stakemine/input/json_writer.hpp"

#include "input/json/json.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::stress {
namespace {

using Leaves = std::map<std::string, config::Value>;  // by JSON pointer

// A shard may have many terms, so there is a least tolerance.
constexpr double kMinForDouble = 1e-9, kMinForFloat = 1e-3;

void add_leaves(const config::Value& value, const std::string& pointer, Leaves& leaves) {
  if (value.is_array() && !value.array().empty()) {
    for (std::size_t index = 0; index < value.array().size(); ++index)
      add_leaves(value.array()[index], fmt::format("{}/{}", pointer, index), leaves);
  } else if (value.is_object() && !value.object().empty()) {
    for (const config::Entry& entry : value.object())
      add_leaves(entry.value, fmt::format("{}/{}", pointer, entry.key), leaves);
  } else {
    leaves.emplace(pointer, value);
  }
}

std::string shown_leaf(const Leaves& leaves, const std::string& pointer) {
  constexpr std::size_t kLongest = 40;
  const auto found = leaves.find(pointer);
  if (found == leaves.end()) return "nothing";
  const std::string text = config::to_json(found->second);
  return text.size() <= kLongest ? text : fmt::format("a text of {} bytes", found->second.string().size());
}

// \param is_rounding gets a pointer and two finite numbers that differ.
ValueDifference::Kind difference_at(const std::string& pointer, const Leaves& found, const Leaves& expected,
                                    const auto& is_rounding) {
  using Kind = ValueDifference::Kind;
  if (!found.contains(pointer) || !expected.contains(pointer)) return Kind::real;
  const config::Value &a = found.at(pointer), &b = expected.at(pointer);
  if (!a.is_number() || !b.is_number() || (a.is_integer() && b.is_integer()) || !std::isfinite(a.number() - b.number()))
    return config::to_json(a) == config::to_json(b) ? Kind::none : Kind::real;
  if (a.number() == b.number()) return Kind::none;
  return is_rounding(pointer, a.number(), b.number()) ? Kind::rounding : Kind::real;
}

ValueDifference first_difference(const Leaves& found, const Leaves& expected, const auto& is_rounding) {
  ValueDifference worst;
  for (const Leaves* side : {&expected, &found})
    for (const auto& [pointer, value] : *side) {
      if (const ValueDifference::Kind kind = difference_at(pointer, found, expected, is_rounding); kind > worst.kind)
        worst = {kind, shown_leaf(found, pointer), shown_leaf(expected, pointer),
                 pointer.empty() ? "" : " at " + printable(pointer)};
      if (worst.is_real()) return worst;
    }
  return worst;
}

}  // namespace

tasks::ShardResult compute_part(const tasks::ShardCode& code, Round round, const protocol::MinerShards& part) {
  interruption_point();
  return tasks::call_users("compute", round, &part, [&] { return code.compute(part.shards); });
}

ResultComparison::ResultComparison(const tasks::ShardCode& code, Round round, std::vector<protocol::MinerShards> parts)
    : code_(code),
      round_(round),
      parts_(std::move(parts)),
      shards_{parts_.front().shards.first,
              parts_.back().shards.first + parts_.back().shards.count - parts_.front().shards.first} {}

// The error of a sum is at most its number of terms, times epsilon, times the sum of their magnitudes.
ValueDifference ResultComparison::compare(const tasks::ShardResult& found, const tasks::ShardResult& expected) {
  constexpr double kMax = 0.02;
  if (code_.result_bytes(found) == code_.result_bytes(expected)) return {};
  const Leaves of_found = leaves_of(found), of_expected = leaves_of(expected);
  const double least = epsilon_ > kMinForDouble ? kMinForFloat : kMinForDouble;
  const double tolerance = std::clamp(static_cast<double>(shards_.count) * epsilon_, least, kMax);
  return first_difference(of_found, of_expected, [&](const std::string& pointer, double a, double b) {
    return std::abs(a - b) <= tolerance * std::abs(b) || std::abs(a - b) <= tolerance * largest_term(pointer);
  });
}

Leaves ResultComparison::leaves_of(const tasks::ShardResult& result) {
  config::ValueBuilder builder;
  epsilon_ = std::max(epsilon_, code_.write_result(result, builder));
  Leaves leaves;
  add_leaves(builder.take(), "", leaves);
  return leaves;
}

// Terms may cancel, so that the sum says nothing about their size. The parts and some single shards show it.
double ResultComparison::largest_term(const std::string& pointer) {
  constexpr std::uint64_t kSingleShards = 17;
  if (!largest_.empty()) return largest_[pointer];
  const MinerIndex miner = parts_.front().miner;
  std::vector<protocol::MinerShards> terms = parts_;
  if (terms.size() == 1) terms.front().shards.count = (shards_.count + 2) / 3;
  for (std::uint64_t index = 0; index < std::min(kSingleShards, shards_.count); ++index)
    terms.push_back({miner, {shards_.first + index * shards_.count / std::min(kSingleShards, shards_.count), 1}});
  for (const protocol::MinerShards& term : terms)
    for (const auto& [leaf, value] : leaves_of(compute_part(code_, round_, term)))
      if (value.is_number() && std::isfinite(value.number()))
        largest_[leaf] = std::max(largest_[leaf], std::abs(value.number()));
  return largest_[pointer];
}

// The terms of a sum in `apply` are not known. The largest number of the state stands for them.
ValueDifference compare_states(const tasks::ShardCode& found, const tasks::ShardCode& expected) {
  if (found.state_bytes() == expected.state_bytes()) return {};
  const auto leaves_of_state = [](const tasks::ShardCode& code) {
    config::ValueBuilder builder;
    code.write_state(builder);
    Leaves leaves;
    add_leaves(builder.take(), "", leaves);
    return leaves;
  };
  const Leaves of_expected = leaves_of_state(expected);
  double largest = 0;
  for (const auto& [pointer, value] : of_expected)
    if (value.is_number() && !value.is_integer() && std::isfinite(value.number()))
      largest = std::max(largest, std::abs(value.number()));
  const auto is_float = [](double number) {
    return std::abs(number) <= std::numeric_limits<float>::max() && double{static_cast<float>(number)} == number;
  };
  return first_difference(leaves_of_state(found), of_expected, [&](const std::string& /*pointer*/, double a, double b) {
    return std::abs(a - b) <= kMinForDouble * largest ||
           (is_float(a) && is_float(b) && std::abs(a - b) <= kMinForFloat * std::abs(b));
  });
}

}  // namespace stakemine::stress
