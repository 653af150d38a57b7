// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/learning/csv_source.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::learning {

/// Several tables, read like one CsvSource that has their rows one after another. Each file may have a form and an
/// order of columns of its own; the features are in the order of the first. Only ignored columns may be missing in some
/// files. For a placement by the column kFileColumn, each row has the name of its file.
class CsvFilesSource final : public DataSource {
 public:
  static constexpr std::string_view kFileColumn = "file";

  /// The inherited `path` is not used.
  struct Options : CsvSource::Options {
    std::vector<config::InputFile> paths;
    static const config::ObjectDescription& description();
  };
  explicit CsvFilesSource(const Options& options) : options_(options) {}

  [[nodiscard]] bool has_target(Target /*target*/) const override { return true; }

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage most) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

/// The name of each file without its extensions, and with as many folders as make all names differ: "north" for
/// data/north.csv.gz. \throws UserError if two files differ in their extensions at most.
[[nodiscard]] std::vector<std::string> names_of_files(std::span<const std::string> paths);

}  // namespace stakemine::learning
