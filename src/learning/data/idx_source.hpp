// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/learning/data_source.hpp"

#include <optional>

namespace stakemine::learning {

/// Images and labels in IDX files such as MNIST's (LeCun, Cortes and Burges), plain or compressed with gzip. Image
/// files have at least two dimensions: the first counts the images, and each number of an image is a feature. Label
/// files have one dimension and hold integers. `test_images` and `test_labels`, if given, are the test rows.
class IdxSource final : public DataSource {
 public:
  struct Options : Preparation {
    config::InputFile images, labels;
    std::optional<config::InputFile> test_images, test_labels;
    static const config::ObjectDescription& description();
  };
  explicit IdxSource(const Options& options) : options_(options) {}

  [[nodiscard]] bool can_read_rows() const override { return options_.standardize != true && !options_.log1p; }
  void read_rows(std::span<const std::uint32_t> source_rows, const TakeRow& take) const override;

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

}  // namespace stakemine::learning
