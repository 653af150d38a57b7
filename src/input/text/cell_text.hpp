// SPDX-License-Identifier: Apache-2.0
/// The texts in the cells of tables, as people type them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Removes spaces and tabs at both ends, also no-break and invisible spaces, byte order marks and bytes of value 0.
[[nodiscard]] std::string_view trimmed(std::string_view text) noexcept;

/// A key that is equal for texts that differ only in case, in accents or their encoding, in the width of letters, or in
/// a final full stop.
[[nodiscard]] std::string spelling_key(std::string_view text);

/// The spelling key without spaces and punctuation: "Down From" and "down_from" name the same column.
[[nodiscard]] std::string name_key(std::string_view name);

/// The words of a name, in their case: "SubjectId" and "Subject (Id)" both give "Subject" and "Id".
[[nodiscard]] std::vector<std::string> words_of_name(std::string_view name);

/// Texts that commonly stand for a missing value, such as "NA" and "?". The errors of spreadsheets do, too.
[[nodiscard]] std::span<const std::string_view> usual_missing_texts();
[[nodiscard]] bool is_usual_missing_text(std::string_view text);

/// Whether the text is what a spreadsheet shows for a formula that failed, such as "#DIV/0!". It is never a value.
[[nodiscard]] bool is_spreadsheet_error(std::string_view text);

/// The meaning of "true" and "false", also with a capital letter as pandas writes them, or in capitals as workbooks do.
[[nodiscard]] std::optional<bool> truth_of(std::string_view text);

/// The beginning of a text, on one line, for a message.
[[nodiscard]] std::string shown_text(std::string_view text);

}  // namespace stakemine::config
