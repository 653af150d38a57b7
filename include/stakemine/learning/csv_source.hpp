// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/input/table_format.hpp"
#include "stakemine/learning/data_source.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::learning {

/// A table (input/table/table_reader.hpp) of labelled rows. Every column is a feature, in the file's order, except
/// those named by `label`, `split_column`, `ignore` and the placement. Its fields must be finite numbers, unless it is
/// a column of texts or dates. Labels may be any text; if all are numbers, they are compared as numbers. If the model
/// predicts numbers, the label must be one.
class CsvSource final : public DataSource {
 public:
  static constexpr std::size_t kMostClasses = 65536;
  static constexpr std::size_t kMostTexts = 1000;  ///< different texts in a column of texts

  struct Options : Preparation, FieldFormat {
    config::InputFile path;
    std::string label;
    std::optional<std::string> split_column;  ///< 1, true or test marks a test row; 0, false or train a training row
    std::vector<std::string> ignore, text_columns, date_columns;
    MissingValues missing = MissingValues::refuse;
    std::optional<config::TableFormat> format{};
    std::optional<std::vector<MissingInColumn>> missing_in_columns{};
    std::optional<std::string> group_column{};  ///< rows with the same value fall on one side of the split
    std::optional<std::vector<ColumnCategories>> categories{};
    std::optional<bool> public_statistics{};  ///< true: a private run prepares the rows like any other run
    static const config::ObjectDescription& description();
  };
  explicit CsvSource(const Options& options) : options_(options) {}

  [[nodiscard]] bool has_target(Target) const override { return true; }

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

}  // namespace stakemine::learning
