// SPDX-License-Identifier: Apache-2.0
/// Checks and explains the three kinds of config: `stakemine validate`, `explain` and `schema`.
#pragma once

#include "stakemine/config/document.hpp"
#include "stakemine/config/schema.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace stakemine::report {

enum class ConfigKind : std::uint8_t { network, sweep, stress };

/// A config that has not been read yet.
struct ConfigInput {
  std::string file{};  ///< of any kind
  /// If it is not empty, it is the JSON of a network, and `file` only names it in errors. Paths in it are relative to
  /// `folder`.
  std::string text{};
  std::vector<config::Override> overrides{};
  /// A network that was read already, and may have your own members. If it is not null, it takes the place of the text.
  std::shared_ptr<const experiment::ExperimentConfig> network{};
  std::string folder = ".";

  /// A file that cannot be read counts as a network, so that reading it says why.
  [[nodiscard]] ConfigKind kind() const;
  /// \throws UserError with all mistakes.
  [[nodiscard]] experiment::ExperimentConfig read_network() const;
};

/// Checks the config and its data without simulating. \param notify receives warnings, without the name of the file;
/// may be empty. \throws UserError with all mistakes.
void validate(const ConfigInput& input, const std::function<void(const std::string& line)>& notify = {});

/// Every field with its value and meaning, also those that have their default. \throws UserError with all mistakes.
[[nodiscard]] std::vector<config::Explanation> explain(const ConfigInput& input);

/// The JSON Schema (draft 2020-12) of a kind of config.
[[nodiscard]] std::string schema_text(ConfigKind kind);
/// Its reference page, in Markdown.
[[nodiscard]] std::string reference_text(ConfigKind kind);

}  // namespace stakemine::report
