// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/learning/data_source.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace stakemine::learning {

/// A LIBSVM text file (Chang and Lin 2011): one row per line, `label index:value index:value …`, with ascending
/// indices. Numbers that are not listed are 0; `#` starts a comment; empty lines are skipped. Labels may be any text
/// ("+1" is "1") and are compared as numbers if all are numbers; if the model predicts numbers, they must be numbers.
/// Dense rows take rows × features × 8 bytes, sparse rows 12 bytes per listed number and 16 per row. Without `storage`,
/// rows are sparse if the caller reads sparse rows, `standardize` is off and the file lists at most one in kSparseFrom
/// numbers. memory_estimate() knows this before anything is allocated.
class LibsvmSource final : public DataSource {
 public:
  static constexpr std::uint64_t kMostFeatures = std::uint64_t{1} << 24;
  static constexpr std::size_t kMostClasses = 65536;
  static constexpr double kSparseFrom = 4;

  struct Options : Preparation {
    config::InputFile path;
    std::optional<std::uint64_t> features;  ///< in [1, kMostFeatures]; default: as the largest index says
    std::uint64_t first_index = 1;          ///< 0 or 1
    std::optional<Storage> storage;         ///< sparse excludes `standardize`
    static const config::ObjectDescription& description();
  };
  explicit LibsvmSource(const Options& options) : options_(options) {}

  [[nodiscard]] bool has_target(Target) const override { return true; }
  [[nodiscard]] std::optional<Storage> storage() const override { return options_.storage; }

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage most) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

}  // namespace stakemine::learning
