// SPDX-License-Identifier: Apache-2.0
// Compares merged results with one call of `compute` on the same shards.
#include "stakemine/config/json.hpp"
#include "stakemine/config/json_writer.hpp"

#include "stress/own/work_checks.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace stakemine::stress {
namespace {

using Leaves = std::map<std::string, config::Value>;  // by JSON pointer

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

// Compares the results of the first shards, which these parts divide.
class DivisionComparison {
 public:
  DivisionComparison(const DividedRound& round, std::span<const protocol::MinerShards> parts)
      : round_(round), parts_(parts) {}

  std::string difference() {
    const tasks::ShardResult all = compute(parts_.front()), once = compute({parts_.back().miner, {0, shards_}});
    for (const protocol::MinerShards& part : parts_.subspan(1)) {
      const tasks::ShardResult next = compute(part);
      tasks::call_users("merge", round_.number, &part, [&] { round_.code->merge(all, next); });
    }
    if (round_.code->result_bytes(all) == round_.code->result_bytes(once)) return {};
    const Leaves merged = leaves_of(all), serial = leaves_of(once);
    for (const Leaves* side : {&serial, &merged})
      for (const auto& [pointer, value] : *side)
        if (!merged.contains(pointer) || !serial.contains(pointer) ||
            !agree(pointer, merged.at(pointer), serial.at(pointer)))
          return fmt::format("{}{}, where one `compute` of shards 0 to {} gives {}", shown_leaf(merged, pointer),
                             pointer.empty() ? "" : " at " + printable(pointer), shards_ - 1,
                             shown_leaf(serial, pointer));
    return {};
  }

 private:
  [[nodiscard]] tasks::ShardResult compute(const protocol::MinerShards& part) const {
    interruption_point();
    return tasks::call_users("compute", round_.number, &part, [&] { return round_.code->compute(part.shards); });
  }
  Leaves leaves_of(const tasks::ShardResult& result) {
    config::ValueBuilder builder;
    epsilon_ = std::max(epsilon_, round_.code->write_result(result, builder));
    Leaves leaves;
    add_leaves(builder.take(), "", leaves);
    return leaves;
  }

  // The error of a sum is at most its number of terms, times epsilon, times the sum of their magnitudes.
  // A shard may have many terms, so there is a least tolerance.
  bool agree(const std::string& pointer, const config::Value& a, const config::Value& b) {
    constexpr double kLeastForDouble = 1e-9, kLeastForFloat = 1e-3, kMost = 0.02;
    if (!a.is_number() || !b.is_number() || (a.is_integer() && b.is_integer()) ||
        !std::isfinite(a.number() - b.number()))
      return config::to_json(a) == config::to_json(b);
    const double least = epsilon_ > kLeastForDouble ? kLeastForFloat : kLeastForDouble;
    const double tolerance = std::clamp(static_cast<double>(shards_) * epsilon_, least, kMost);
    const double error = std::abs(a.number() - b.number());
    return error <= tolerance * std::abs(b.number()) || error <= tolerance * largest_term(pointer);
  }
  // Terms may cancel, so that the sum says nothing about their size. The parts and some single shards show it.
  double largest_term(const std::string& pointer) {
    constexpr std::uint64_t kSingleShards = 17;
    if (!largest_.empty()) return largest_[pointer];
    std::vector<protocol::MinerShards> terms(parts_.begin(), parts_.end());
    for (std::uint64_t index = 0; index < kSingleShards; ++index)
      terms.push_back({parts_.front().miner, {index * shards_ / kSingleShards, 1}});
    for (const protocol::MinerShards& term : terms)
      for (const auto& [place, value] : leaves_of(compute(term)))
        if (value.is_number() && std::isfinite(value.number()))
          largest_[place] = std::max(largest_[place], std::abs(value.number()));
    return largest_[pointer];
  }

  const DividedRound& round_;
  std::span<const protocol::MinerShards> parts_;
  std::uint64_t shards_ = parts_.back().shards.first + parts_.back().shards.count;
  double epsilon_ = 0;
  std::map<std::string, double> largest_;
};

// A bisection finds a part before which the merged result is right, and with which it is wrong.
std::string first_wrong_merge(const DividedRound& round, std::span<const protocol::MinerShards> parts) {
  std::string difference = DivisionComparison{round, parts}.difference();
  if (difference.empty()) return {};
  std::size_t right = 1, wrong = parts.size();
  while (wrong - right > 1) {
    const std::size_t middle = (right + wrong) / 2;
    std::string found = DivisionComparison{round, parts.first(middle)}.difference();
    (found.empty() ? right : wrong) = middle;
    if (!found.empty()) difference = std::move(found);
  }
  return fmt::format("The result depends on how the shards are divided. In {}, your `merge` gives {}",
                     tasks::place_of_work(round.number, parts[wrong - 1]), difference);
}

}  // namespace

// A single miner, or equal shares, can hide a mistake. So each share is also cut into two unequal parts.
std::string find_dependence_on_division(const DividedRound& round) {
  if (std::string found = first_wrong_merge(round, round.parts); !found.empty()) return found;
  std::vector<protocol::MinerShards> finer;
  for (const protocol::MinerShards& part : round.parts) {
    const std::uint64_t head = (part.shards.count + 2) / 3;
    finer.push_back({part.miner, {part.shards.first, head}});
    if (head < part.shards.count) finer.push_back({part.miner, {part.shards.first + head, part.shards.count - head}});
  }
  return first_wrong_merge(round, finer);
}

}  // namespace stakemine::stress
