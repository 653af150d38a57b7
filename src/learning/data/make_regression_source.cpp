// SPDX-License-Identifier: Apache-2.0
#include "learning/data/make_regression_source.hpp"

#include "core/interruption.hpp"
#include "learning/data/describe_preparation.hpp"
#include "learning/data/numpy_random.hpp"
#include "learning/data/permute.hpp"

#include <limits>

#include <fmt/core.h>

namespace stakemine::learning {

const config::ObjectDescription& MakeRegressionSource::Options::description() {
  using Self = Options;
  constexpr auto kMaximum = static_cast<double>(std::numeric_limits<std::uint32_t>::max());
  static const auto described = describe_preparation(
      config::Description<Self>("make_regression", "scikit-learn's make_regression; other arguments have its defaults.")
          .field("n_samples", &Self::n_samples, "Number of rows.", {.range = config::between(1, kMaximum)})
          .field("n_features", &Self::n_features, "Number of features.", {.range = config::between(1, kMaximum)})
          .field("n_informative", &Self::n_informative,
                 "Number of features on which the target depends; at most n_features are used.")
          .field("bias", &Self::bias, "The target if all features are 0.")
          .field("noise", &Self::noise, "Standard deviation of the normal noise.", {.range = config::at_least(0)})
          .field("random_state", &Self::random_state,
                 "scikit-learn's seed. Default: the low 32 bits of the run's seed."));
  return described;
}

DataSource::Raw MakeRegressionSource::do_load(const DataRequest& request) const {
  const auto rows = static_cast<std::size_t>(options_.n_samples),
             columns = static_cast<std::size_t>(options_.n_features);
  const std::size_t informative = std::min<std::size_t>(columns, options_.n_informative);
  NumpyRandom random{options_.random_state.value_or(static_cast<std::uint32_t>(request.seed))};
  Raw raw;
  Dataset& data = raw.data;
  data.name = "make_regression";
  data.features = Matrix{rows, columns};
  for (std::size_t row = 0; row < rows; ++row) {
    interruption_point();
    for (double& number : data.features.row(row)) number = random.standard_normal();
  }
  std::vector<double> coefficients(informative);
  for (double& number : coefficients) number = 100.0 * random.random_sample();
  data.targets.assign(rows, options_.bias);
  for (std::size_t row = 0; row < rows; ++row)
    for (std::size_t j = 0; j < informative; ++j) data.targets[row] += data.features.row(row)[j] * coefficients[j];
  if (options_.noise > 0)
    for (double& number : data.targets) number += options_.noise * random.standard_normal();
  const auto order = random.permutation(static_cast<std::uint32_t>(rows));
  permute_rows(data.features.view(), order);
  permute_items(std::span{data.targets}, order);
  const auto column_order = random.permutation(static_cast<std::uint32_t>(columns));
  permute_columns(data.features.view(), column_order);
  for (std::size_t j = 0; j < columns; ++j) data.feature_names.push_back(fmt::format("x{}", j));
  return raw;
}

MemoryEstimate MakeRegressionSource::do_memory_estimate(Storage) const {
  constexpr double kBytesPerRow = 32, kBytesPerName = 64;
  const auto rows = static_cast<double>(options_.n_samples), columns = static_cast<double>(options_.n_features);
  return {.bytes = rows * (8 * columns + kBytesPerRow) + kBytesPerName * columns,
          .field = rows >= columns ? "n_samples" : "n_features",
          .rows = rows,
          .features = columns,
          .classes = 1};
}

}  // namespace stakemine::learning
