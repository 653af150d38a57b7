// SPDX-License-Identifier: Apache-2.0
/// The config section "allocation": `{"type": "systematic", "weighting": "stake"}`, or the bare name of a rule.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/stake/apportionment.hpp"
#include "stakemine/stake/weighting.hpp"

#include <span>
#include <string_view>
#include <utility>

namespace stakemine::stake {

[[nodiscard]] std::span<const std::pair<std::string_view, SpeedSource>> enum_names(SpeedSource);

struct AllocationConfig {
  config::Choice<Apportionment> rule = Apportionment::family().choose("systematic");
  config::Choice<Weighting> weighting = Weighting::family().choose("stake");
  SpeedSource speed = SpeedSource::none;
  config::Choice<AllocationPolicy> policy{};  ///< absent: none

  static const config::ObjectDescription& description();
  /// The speed that multiplies the weights, from `speed` or from the weighting.
  [[nodiscard]] SpeedSource speed_source() const;
  /// Whether `policy` is another one than "none".
  [[nodiscard]] bool has_policy() const;
};

}  // namespace stakemine::stake
