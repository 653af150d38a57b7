// SPDX-License-Identifier: Apache-2.0
/// A config is edited in its resolved form, which spells out all defaults. Those that depend on an edited key must
/// change with it, as they do if the user's file is edited.
#pragma once

#include "stakemine/config/changes.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// Returns the edits of these defaults, followed by the given edits.
[[nodiscard]] inline std::vector<config::Override> with_dependent_edits(const ExperimentConfig& config,
                                                                        const std::vector<config::Override>& edits) {
  const protocol::ProtocolConfig& rules = config.protocol;
  std::vector<config::Override> all;
  const auto set_default = [&](const std::string& pointer, const char* value) {
    if (std::ranges::count(config.written, pointer) == 0) all.push_back(config::Override::parse(pointer + "=" + value));
  };
  for (const auto& [path, value] : edits) {
    const std::string pointer = config::pointer_of(path);
    if (pointer == "/protocol/pieces" && value.is_bool() && rules.verification &&
        rules.verification.info().is_built_in && rules.verification.info().options->find("checkers") != nullptr &&
        rules.pieces == (rules.verification.make()->checkers() == protocol::Checkers::stake))
      set_default("/protocol/verification/checkers", value.boolean() ? "stake" : "identity");
  }
  all.insert(all.end(), edits.begin(), edits.end());
  return all;
}

}  // namespace stakemine::experiment
