// SPDX-License-Identifier: Apache-2.0
/// Reads what the hub's table shows of a run.
#pragma once

#include "stakemine/input/value.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::tools::hub {

/// Later items of a list in a config are no fields of the table. A comparison of runs has all of them.
inline constexpr std::size_t kMaxListItems = 100;

struct FieldValue {
  config::Value value;
  std::string json;
};

struct RunRow {
  config::Value run;             ///< an object, as in GET /api/runs
  std::int64_t modified_ns = 0;  ///< of its summary
  /// The pointers and values of its config, with the defaults that a stored config leaves out.
  std::vector<std::pair<std::string, FieldValue>> fields{};
  std::string texts_of_fields{};  ///< one on each line, in searched_form()

  /// A text of `run`; empty if there is none.
  [[nodiscard]] std::string text(std::string_view key) const;
};

/// A text as the filter compares it: without letter case, and with a space for each _, as the table shows outcomes.
[[nodiscard]] std::string searched_form(std::string_view text);

/// Reads the folder ROOT/ID, which has a summary. \throws UserError with the reason if it is damaged.
[[nodiscard]] RunRow stored_row(const std::filesystem::path& root, const std::string& id);

/// The row of the run ID from its partial folder: "running" or "killed". Returns nothing while the folder has no news,
/// as in the moments in which the run begins and ends.
[[nodiscard]] std::optional<RunRow> unfinished_row(const std::filesystem::path& root, const std::string& id,
                                                   const std::string& partial);

}  // namespace stakemine::tools::hub
