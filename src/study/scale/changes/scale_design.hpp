// SPDX-License-Identifier: Apache-2.0
/// Names the settings among which `scale` decides, and their values. settings.hpp says what each value changes.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::study {

enum class Setting : std::uint8_t {
  shards,
  weighting,
  rounding,
  matched_steps,
  queue,
  chunk,
  factor,
  stealing,
  prefetch,
  backups,
  per_core,
  exchange,
  tree_order,
  sums,
  retransmission,
  deadline,
  heartbeats,
  probe,
  pieces,
  retries,
  longest_retry,
  wait,
  rating_deadline,
  vote_timeout,
  leader_timeout,
  rated_sample,
  epoch,
  shared_links,
  compression,
  quorum,
  levelling,
  field,  ///< any further field whose description names a relief
};

/// Identifies a row of the table of settings.
class SettingKey {
 public:
  SettingKey(Setting setting) : setting_(setting) {}
  /// Returns the key of the Setting::field that has this JSON pointer.
  [[nodiscard]] static SettingKey of_field(std::string pointer) {
    SettingKey key{Setting::field};
    key.pointer_ = std::move(pointer);
    return key;
  }

  auto operator<=>(const SettingKey&) const = default;

 private:
  Setting setting_;
  std::string pointer_;
};

/// Names a value of a setting. SettingMenu asserts that the setting has such a value.
struct NamedValue {
  SettingKey setting;
  std::string value;
};
using NamedValues = std::vector<NamedValue>;

// The rows of these values list them only for some configs, so no assertion would notice a misspelt name.
inline constexpr const char* kManyShards = "20 per miner";
inline constexpr const char* kHubExchange = "hub";
inline constexpr const char* kRingExchange = "ring";
inline constexpr const char* kAllToAll = "all to all";
inline constexpr const char* kShortestFitted = "shortest fitted";
inline constexpr const char* kUsualFitted = "usual fitted";
inline constexpr const char* kWithPieces = "on";

/// A *design* is a size with a value for some settings.
struct ScaleDesign {
  std::uint64_t nodes = 0;
  /// The names of the values, by setting. The other settings are as written. A value that does not apply, such as a
  /// prefetch without a queue, has no effect until it does.
  std::map<SettingKey, std::string> values{};

  auto operator<=>(const ScaleDesign&) const = default;
};

/// Returns the same settings at another size.
[[nodiscard]] inline ScaleDesign resized(const ScaleDesign& design, std::uint64_t nodes) {
  return {nodes, design.values};
}

}  // namespace stakemine::study
