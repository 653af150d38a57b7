// SPDX-License-Identifier: Apache-2.0
/// The strategies of a group that differ only in one number, such as the number of identities. An equilibrium may lie
/// between two of them.
#pragma once

#include "game/game_study.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <span>

namespace stakemine::game {

/// A strategy of a group, and the config in which the whole group plays it.
struct Played {
  StrategyReport strategy;
  std::shared_ptr<const experiment::ExperimentConfig> alternative;
  std::vector<StrategyPart> parts{};
};

/// The group's own description is on the line if it has a value for the number, and the strategy changes nothing else.
class StrategyLine {
 public:
  /// Returns the line on which all of these strategies of one group lie, if there is one. \param study must outlive it.
  [[nodiscard]] static std::optional<StrategyLine> through(const Study& study, std::span<const Candidate> strategies);

  /// Returns nothing if the strategy is not on the line.
  [[nodiscard]] std::optional<config::Value> value_of(const StrategyReport& strategy) const;
  /// Returns a value between two others that members may choose, if there is one. \pre low < high
  [[nodiscard]] std::optional<config::Value> between(const config::Value& low, const config::Value& high) const;
  /// \throws UserError if the value is not legal.
  [[nodiscard]] Played at(const config::Value& value) const;

 private:
  StrategyLine(const Study& study, const Candidate& example, std::size_t parameter, config::AxisConfig axis);

  const experiment::ExperimentConfig* rules_;
  Candidate example_;
  std::size_t parameter_;  // index of the number among the parameters
  config::AxisConfig axis_;
  std::optional<config::Value> configured_value_;
};

}  // namespace stakemine::game
