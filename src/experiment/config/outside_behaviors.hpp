// SPDX-License-Identifier: Apache-2.0
/// Behaviours that are in no family, such as functions in Python. A config that contains one cannot be read again.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <cstddef>
#include <map>
#include <vector>

namespace stakemine::experiment {

/// Takes such behaviours out of a config while it is read again with edits.
class OutsideBehaviors {
 public:
  /// Replaces them by honest ones.
  explicit OutsideBehaviors(std::vector<MinerGroup>& groups);
  /// Puts back those that no edit has replaced.
  void put_back(const std::vector<config::Override>& edits, std::vector<MinerGroup>& groups) const;

 private:
  std::map<std::size_t, config::Choice<adversary::Behavior>> of_group_;
};

}  // namespace stakemine::experiment
