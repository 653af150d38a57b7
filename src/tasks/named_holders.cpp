// SPDX-License-Identifier: Apache-2.0
#include "tasks/named_holders.hpp"

#include "core/input_notes.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

constexpr std::uint32_t kNoHolder = learning::Partition::kNobody;
using MinersByName = std::map<std::string, std::vector<std::uint32_t>>;

// The key of a name without the kind of its holder: "Hospital A" and "a" are the same, as are "site2" and "2".
std::string short_holder_name(std::string_view name) {
  constexpr std::array<std::string_view, 8> kKinds{"hospital", "clinic", "site", "center",
                                                   "centre",   "ward",   "bank", "client"};
  std::string key = config::name_key(name);
  for (const std::string_view kind : kKinds) {
    if (key == fmt::format("{}s", kind)) return {};
    if (key.starts_with(kind)) return key.substr(kind.size());
    if (key.ends_with(kind)) return key.substr(0, key.size() - kind.size());
  }
  return key;
}

// Such as " mercy general ". It is empty if the name is too short to be looked for in others.
std::string spaced_holder_words(std::string_view name) {
  constexpr std::size_t kMinLetters = 3;
  if (short_holder_name(name).size() < kMinLetters) return {};
  std::string words = " ";
  for (const std::string& word : config::words_of_name(name)) words += config::name_key(word) + " ";
  return words;
}

// Finds a miner for each value. The index of a value is that of the miner that holds it so far.
class HolderMatching {
 public:
  HolderMatching(const protocol::Population& miners, const std::vector<std::string>& values)
      : miners_(miners), values_(values), value_of_(values.size(), kNoHolder), miner_of_(value_of_) {
    MinersByName by_own_name;
    for (std::uint32_t miner = 0; miner < values.size(); ++miner) {
      if (has_own_name(miner)) by_own_name[miners.names[miner]].push_back(miner);
      groups_[miners.groups[miners.group[miner]].name].push_back(miner);
    }
    for (const MinersByName* names : {&by_own_name, &groups_}) {
      match_keys(*names, [](std::string_view name) { return std::string{name}; });
      match_keys(*names, config::name_key);
      match_keys(*names, short_holder_name);
    }
    match_words();
    match_in_order();
  }

  [[nodiscard]] std::uint32_t value_of(std::uint32_t miner) const { return value_of_[miner]; }
  [[nodiscard]] std::uint32_t miner_of(std::uint32_t value) const { return miner_of_[value]; }

  void report(std::string_view file) const {
    if (!by_words_.empty()) note_input(file, "by their similar names, " + listed(by_words_));
    if (by_order_.empty() || (!has_match_ && by_order_.size() == 1)) return;
    (has_match_ ? warn_of_input : note_input)(
        file, fmt::format("by their order alone, {}; to choose, give each miner the name that its rows have",
                          listed(by_order_)));
  }

 private:
  [[nodiscard]] bool has_own_name(std::uint32_t miner) const {
    return miner < miners_.names.size() && !miners_.names[miner].empty();
  }
  [[nodiscard]] const std::string& name_of(std::uint32_t miner) const {
    return has_own_name(miner) ? miners_.names[miner] : miners_.groups[miners_.group[miner]].name;
  }
  // Whether the user has named this very miner.
  [[nodiscard]] bool is_named(std::uint32_t miner) const {
    return has_own_name(miner) || (groups_.at(name_of(miner)).size() == 1 && !name_of(miner).starts_with("group"));
  }
  [[nodiscard]] bool is_open(std::uint32_t value) const {
    return !values_[value].empty() && miner_of_[value] == kNoHolder;
  }

  void give(std::uint32_t value, std::uint32_t miner) {
    value_of_[miner] = value;
    miner_of_[value] = miner;
  }

  // If several miners have the same name, the first one gets the rows.
  void match_keys(const MinersByName& names, std::string (*key_of)(std::string_view)) {
    if (names.empty()) return;
    MinersByName values, takers;
    for (std::uint32_t value = 0; value < values_.size(); ++value)
      if (is_open(value)) values[key_of(values_[value])].push_back(value);
    for (const auto& [name, miners] : names)
      if (value_of_[miners.front()] == kNoHolder) takers[key_of(name)].push_back(miners.front());
    for (const auto& [key, miners] : takers)
      if (!key.empty() && miners.size() == 1 && values[key].size() == 1) give(values[key].front(), miners.front());
  }

  // Pairs "mercy" with "Mercy General", unless one of the two fits another name too.
  void match_words() {
    constexpr std::size_t kMaxPairs = 1'000'000;
    std::map<std::uint32_t, std::string> values, names;
    for (std::uint32_t i = 0; i < values_.size(); ++i) {
      if (is_open(i)) values[i] = spaced_holder_words(values_[i]);
      if (value_of_[i] == kNoHolder && is_named(i)) names[i] = spaced_holder_words(name_of(i));
    }
    if (values.size() * names.size() > kMaxPairs) return;
    const auto has = [](const std::string& whole, const std::string& part) {
      return !part.empty() && whole.find(part) != std::string::npos;
    };
    std::map<std::uint32_t, std::vector<std::uint32_t>> fitting;
    std::map<std::uint32_t, std::size_t> takers;
    for (const auto& [miner, name] : names) {
      for (const auto& [value, words] : values) {
        if (!has(name, words) && !has(words, name)) continue;
        fitting[miner].push_back(value);
        ++takers[value];
      }
    }
    for (const auto& [miner, found] : fitting) {
      if (found.size() > 1 || takers[found.front()] > 1) continue;
      give(found.front(), miner);
      by_words_.push_back(miner);
    }
  }

  // There are at least as many holders left as values.
  void match_in_order() {
    has_match_ = std::ranges::any_of(value_of_, [](std::uint32_t value) { return value != kNoHolder; });
    const std::vector<std::uint32_t> by_name = value_of_;
    std::uint32_t miner = 0;
    for (std::uint32_t value = 0; value < values_.size(); ++value) {
      if (!is_open(value)) continue;
      while (values_[miner].empty() || value_of_[miner] != kNoHolder) ++miner;
      give(value, miner);
      if (is_named(miner) || by_name[groups_.at(name_of(miner)).front()] != kNoHolder) by_order_.push_back(miner);
    }
  }

  [[nodiscard]] std::string listed(const std::vector<std::uint32_t>& miners) const {
    constexpr std::size_t kShown = 4;
    std::string text;
    for (std::size_t i = 0; i < std::min(kShown, miners.size()); ++i)
      text += fmt::format(R"({}miner {} ({}) gets the rows of "{}")", i == 0 ? "" : ", ", miners[i],
                          config::shown_text(name_of(miners[i])), config::shown_text(values_[value_of_[miners[i]]]));
    return miners.size() > kShown ? text + ", and so on" : text;
  }

  const protocol::Population& miners_;
  const std::vector<std::string>& values_;
  std::vector<std::uint32_t> value_of_, miner_of_;
  MinersByName groups_;
  std::vector<std::uint32_t> by_words_, by_order_;  // named miners whose rows are a guess
  bool has_match_ = false;
};

}  // namespace

void give_rows_by_name(const protocol::Population& miners, learning::Dataset& data, learning::Partition& partition) {
  if (partition.names.empty() || partition.names.size() != miners.group.size()) return;
  const HolderMatching matching{miners, partition.names};
  matching.report(data.name);
  std::vector<std::string> names(partition.names.size());
  std::vector<std::uint32_t> order, counts(names.size());
  for (std::uint32_t miner = 0; miner < names.size(); ++miner) {
    const std::uint32_t value = matching.value_of(miner);
    if (value == kNoHolder) continue;
    names[miner] = partition.names[value];
    counts[miner] = partition.held[value].size();
    for (std::uint32_t row = partition.held[value].begin; row < partition.held[value].end; ++row) order.push_back(row);
  }
  if (names == partition.names) return;
  for (std::uint32_t& holder : partition.test_holders)
    if (holder != kNoHolder) holder = matching.miner_of(holder);
  partition.held = learning::give_rows_to_miners(data, order, counts).held;
  partition.names = std::move(names);
}

}  // namespace stakemine::tasks
