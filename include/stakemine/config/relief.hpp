// SPDX-License-Identifier: Apache-2.0
/// Says whether a field can hold a run back, and which change relieves it. `stakemine scale` takes its candidates from
/// these attributes and simulates them. Every field of a time, a rate or a speed must have one.
#pragma once

#include <cstdint>
#include <string_view>

namespace stakemine::config {

struct Relief {
  enum class Kind : std::uint8_t {
    unstated,
    none,           ///< the field describes the useful work, or another field removes its effect
    rises,          ///< a larger value never does harm, such as a bandwidth
    falls,          ///< a smaller value never does harm, such as a latency
    shortens,       ///< a time limit: a shorter one saves time, but one that is too short loses work
    catches_up,     ///< rises to the value of the median miner, such as a speed
    one_per_miner,  ///< rises to the number of miners
    becomes,        ///< takes `value`, which switches an option off
    loses_element,  ///< a list: each element can be removed, and the fields inside it need no relief
    multiplies,     ///< a number of equal parts, 1 if absent: more of them are another way to lift its limit
    balances,       ///< a whole number that can be too small and too large; only simulations find a good value
  };
  Kind kind = Kind::unstated;
  /// The limit to which the field belongs, as tables name it: "latency". Fields with the same name are tried together.
  std::string_view limit = {};
  std::string_view value = {};    ///< for Kind::becomes, as in `--set`
  std::string_view caution = {};  ///< a sentence about what the change costs, if a run's time does not show it
};

inline constexpr Relief kNoRelief{.kind = Relief::Kind::none};

[[nodiscard]] constexpr Relief rises(std::string_view limit) {
  return {.kind = Relief::Kind::rises, .limit = limit};
}
[[nodiscard]] constexpr Relief falls(std::string_view limit) {
  return {.kind = Relief::Kind::falls, .limit = limit};
}
[[nodiscard]] constexpr Relief shortens(std::string_view limit) {
  return {.kind = Relief::Kind::shortens, .limit = limit};
}
[[nodiscard]] constexpr Relief catches_up(std::string_view limit) {
  return {.kind = Relief::Kind::catches_up, .limit = limit};
}
[[nodiscard]] constexpr Relief one_per_miner(std::string_view limit) {
  return {.kind = Relief::Kind::one_per_miner, .limit = limit};
}
[[nodiscard]] constexpr Relief becomes(std::string_view value, std::string_view limit, std::string_view caution = {}) {
  return {.kind = Relief::Kind::becomes, .limit = limit, .value = value, .caution = caution};
}
[[nodiscard]] constexpr Relief multiplies(std::string_view limit) {
  return {.kind = Relief::Kind::multiplies, .limit = limit};
}
[[nodiscard]] constexpr Relief balances(std::string_view limit) {
  return {.kind = Relief::Kind::balances, .limit = limit};
}
[[nodiscard]] constexpr Relief loses_element(std::string_view limit) {
  return {.kind = Relief::Kind::loses_element, .limit = limit};
}

}  // namespace stakemine::config
