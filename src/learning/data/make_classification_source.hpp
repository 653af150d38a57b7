// SPDX-License-Identifier: Apache-2.0
/// Member of the family DataSource.
#pragma once

#include "stakemine/learning/data_source.hpp"

#include "learning/data/make_classification.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::learning {

/// scikit-learn's make_classification (make_classification.hpp).
class MakeClassificationSource final : public DataSource {
 public:
  struct Options : Preparation, ClassificationShape {
    std::optional<std::uint32_t> random_state;  ///< default: the low 32 bits of the run's seed
    static const config::ObjectDescription& description();
  };
  explicit MakeClassificationSource(const Options& options) : options_(options) {}
  [[nodiscard]] bool draws_rows() const override { return !options_.random_state; }

 private:
  [[nodiscard]] Raw do_load(const DataRequest& request) const override;
  [[nodiscard]] MemoryEstimate do_memory_estimate(Storage) const override;
  [[nodiscard]] const Preparation& preparation() const override { return options_; }

  Options options_;
};

}  // namespace stakemine::learning
