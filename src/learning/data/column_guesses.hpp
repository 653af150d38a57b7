// SPDX-License-Identifier: Apache-2.0
/// Guesses the purpose of columns from their names and values.
#pragma once

#include "stakemine/learning/csv_profile.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace stakemine::learning {

/// Whether the column can be the split column: it has the texts "train" and "test", or a name such as "is_test".
[[nodiscard]] bool marks_test_rows(const ColumnProfile& column);
/// The same, or another column that only says how the rows were divided for training, such as "is_train" or "fold".
[[nodiscard]] bool divides_rows(const ColumnProfile& column);

/// Such as "total_cost" and "days"; not "price_range".
[[nodiscard]] bool is_name_of_amount(std::string_view name);

/// Whether its numbers are measured, and do not stand for classes.
[[nodiscard]] bool holds_quantity(const ColumnProfile& column);

/// The column to predict, among those with few different values. A whole name such as "outcome" comes first. Columns of
/// two classes follow, and then the others: first a name that speaks of death or survival, then the last column, then a
/// name with a word such as "class". A quantity with a name such as "target" comes directly after a death.
/// Without any of these, it is a first column of two classes, a quantity such as "cost", any column of two classes, or
/// a quantity in the last column. Identifiers, dates and holders do not count as the first or last column.
[[nodiscard]] std::optional<std::size_t> guess_label(const CsvProfile& profile);

/// Whether its name has one of the words by which guess_label() finds an outcome.
[[nodiscard]] bool has_name_of_label(const ColumnProfile& column);

/// Such as "Ward" and "hospital_id".
[[nodiscard]] bool has_name_of_holder(const ColumnProfile& column);

/// The column that says who holds a row, such as "hospital" or "site_id"; not "hospital_days".
[[nodiscard]] std::optional<std::size_t> guess_holder(const CsvProfile& profile, std::size_t label);

/// Such as "patient_id" and "uniquepid"; not "uricacid".
[[nodiscard]] bool has_name_of_identifier(const ColumnProfile& column);

/// Whether the column identifies the rows, by its name or because it numbers them or has a text of its own in each.
[[nodiscard]] bool names_rows(const ColumnProfile& column, std::uint64_t rows);

/// Whether the names say that the label is an event such as a death, and the column the time until it.
[[nodiscard]] bool may_be_time_until(const ColumnProfile& column, const ColumnProfile& label);

}  // namespace stakemine::learning
