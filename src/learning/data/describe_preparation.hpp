// SPDX-License-Identifier: Apache-2.0
/// Describes the options that every data source has.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/learning/data_source.hpp"

#include <cstdint>
#include <optional>
#include <utility>

namespace stakemine::learning {

/// Describes the fields of Preparation as T's own.
template <class T>
config::Description<T>&& describe_preparation(config::Description<T>&& description) {
  return std::move(description)
      .template field<double>("divide_by", &T::divide_by, "Divisor of every feature.", {.range = config::above(0)})
      .template field<bool>("log1p", &T::log1p, "Transform every feature x to ln(1 + x).")
      .template field<std::optional<bool>>(
          "standardize", &T::standardize,
          "Scale every feature to mean 0 and standard deviation 1 over the training rows. Default: true for training "
          R"(on CSV files without "divide_by" and "log1p". With /privacy, it must then be written.)")
      .template field<std::optional<double>>(
          "test_share", &T::test_share, "Share of the rows used for testing, rounded up to a whole row. Default: 0.25.",
          {.dimension = config::Dimension::share, .range = config::half_open_range(0, 1)})
      .template field<bool>("stratify", &T::stratify, "Keep the proportions of the classes in the test rows.")
      .template field<std::optional<std::uint32_t>>(
          "split_random_state", &T::split_random_state,
          "Split as scikit-learn's train_test_split does for this random_state. Default: drawn by the run's seed.");
}

}  // namespace stakemine::learning
