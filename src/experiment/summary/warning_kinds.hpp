// SPDX-License-Identifier: Apache-2.0
/// Every warning has a kind, which is a row of the table in warning_kinds.cpp. Code that needs a particular warning
/// asks for its kind, so its words may change.
///
/// A warning states a fact, its cause and the keys that are involved. It orders a setting only if that cannot make the
/// network worse, as when a key is missing or has no effect. All other advice comes from simulations.
#pragma once

#include "stakemine/experiment/run_notes.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

struct Summary;

/// How a result shows the notes of one kind from all its runs.
enum class NoteUse : std::uint8_t {
  warning,      ///< a warning for each text, where texts that differ only in their numbers count as one
  one_warning,  ///< a single warning, because its words vary with the run
  row,          ///< as `warning`, but as a row with its topic as the label
  one_row,      ///< as `one_warning`, but as such a row
  listed,       ///< one row that lists all texts
  standing,     ///< a row for each text, which only `--verbose` and the page show
};

enum class Remedies : std::uint8_t {
  unknown,
  by_scale,  ///< the search of `scale` simulates changes against it
};

struct WarningKind {
  std::string_view name;
  std::string_view topic = "warning";  ///< in findings.json
  NoteUse use = NoteUse::warning;
  Remedies remedies = Remedies::unknown;

  [[nodiscard]] bool is_warning() const { return use <= NoteUse::one_warning; }
};

using Warnings = std::vector<RunNote>;

/// A name that the table lacks, such as one of a later release, gives the kind "other".
[[nodiscard]] const WarningKind& warning_kind(std::string_view name);
/// Requires a kind of the table.
[[nodiscard]] RunNote note_of_kind(std::string_view kind, std::string text);
/// An empty text adds nothing.
void add_warning(Warnings& warnings, std::string_view kind, std::string text);
void add_warning(Summary& summary, std::string_view kind, std::string text);
void prepend_warnings(Summary& summary, const Warnings& warnings);
/// Pairs the texts of a summary with their kinds.
[[nodiscard]] Warnings warnings_of(const std::vector<std::string>& texts, const std::vector<std::string>& kinds);

}  // namespace stakemine::experiment
