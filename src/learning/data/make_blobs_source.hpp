// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/learning/data_source.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::learning {

/// scikit-learn's make_blobs: `centers` points, one per class, uniform in [−10, 10] in each coordinate. Rows are
/// normally distributed around them with standard deviation cluster_std; classes have equally many rows, up to one more
/// in the first ones. Equal to sklearn.datasets.make_blobs (1.2) for the same arguments and random_state.
class MakeBlobsSource final : public DataSource {
 public:
  struct Options : Preparation {
    std::uint64_t n_samples = 100, n_features = 2, centers = 3;
    double cluster_std = 1;
    std::optional<std::uint32_t> random_state;  ///< default: the low 32 bits of the run's seed
    static const config::ObjectDescription& description();
  };
  explicit MakeBlobsSource(const Options& options) : options_(options) {}
  [[nodiscard]] bool draws_rows() const override { return !options_.random_state; }

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

}  // namespace stakemine::learning
