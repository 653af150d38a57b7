// SPDX-License-Identifier: Apache-2.0
/// The config of a request, as the user has typed it. The same reader as that of `stakemine validate` checks it.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/input/value.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::tools::hub {

struct ConfigText {
  /// Stands for the file in errors.
  static constexpr const char* kName = "config";

  std::string text;
  std::string folder;  ///< in which relative paths begin; absolute

  /// Takes "text" or "config", and "folder", from a request. Without a folder, paths begin in the working directory.
  /// The copy of a shipped network gets the folder of that network, if it cannot be read otherwise. \throws BadRequest
  [[nodiscard]] static ConfigText of_request(const config::Value& body);

  /// The other functions throw UserError with all mistakes.
  [[nodiscard]] config::Value document() const;
  [[nodiscard]] experiment::ExperimentConfig read(const std::vector<config::Override>& changes = {}) const;
  /// \param later is added to the seed.
  [[nodiscard]] experiment::ExperimentConfig read_with_seed(std::uint64_t later) const;
  /// The request may have the "baseline" {"name", "text", "folder"} from which the config was made. If both have the
  /// same description, it may state old values, so the network gets one that names the changes.
  [[nodiscard]] experiment::ExperimentConfig read_as_kept(const config::Value& body) const;
  /// Whether `stakemine validate` would find no mistake.
  [[nodiscard]] bool is_valid_with(const config::Override& change) const;
};

/// All fields of a network, as its run stores them.
[[nodiscard]] config::Value resolved_value(const experiment::ExperimentConfig& network);

/// The value at a JSON pointer; null if there is none.
[[nodiscard]] const config::Value* value_at(const config::Value& document, const std::string& pointer);

}  // namespace stakemine::tools::hub
