// SPDX-License-Identifier: Apache-2.0
#include "array_source.hpp"

#include "stakemine/config/description.hpp"

#include "arrays.hpp"
#include "config/python_name.hpp"
#include "strategies.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include <pybind11/stl.h>

namespace stakemine::python {

namespace py = pybind11;

namespace {

// The numbers of a contiguous array. Reading them does not need the interpreter's lock.
template <class T>
std::span<const T> numbers_in(const py::handle& array) {
  if (!py::isinstance<py::array_t<T>>(array)) return {};
  const auto typed = py::reinterpret_borrow<py::array_t<T>>(array);
  return {typed.data(), static_cast<std::size_t>(typed.size())};
}

class ArraySource final : public learning::DataSource {
 public:
  /// The training rows or the test rows.
  struct Part {
    std::span<const double> wide;  ///< [n, d] the features, unless they are `narrow`
    std::span<const float> narrow;
    std::span<const double> targets;  ///< [n] classes, or [n, k] numbers
  };
  struct Options {
    std::uint64_t rows = 0, test_rows = 0, features = 0, classes = 0;
    std::string checksum;
    std::vector<Part> parts;
    std::vector<std::string> holders;  ///< [rows], or empty

    static const config::ObjectDescription& description() {
      static const auto described =
          config::Description<Options>("python_arrays", "Arrays in Python.")
              .field("rows", &Options::rows, "Number of training rows.")
              .field("test_rows", &Options::test_rows, "Number of test rows.")
              .field("features", &Options::features, "Numbers in a row.")
              .field("checksum", &Options::checksum, "Tells these arrays from others when a run is resumed.");
      return described;
    }
  };
  explicit ArraySource(const Options& options) : options_(&options) {}

  [[nodiscard]] bool has_target(learning::Target target) const override {
    return (target == learning::Target::classes) == (options_->classes > 0);
  }

 private:
  [[nodiscard]] Raw do_load(const learning::DataRequest& request) const override {
    const std::size_t rows = options_->rows + options_->test_rows;
    Raw raw;
    learning::Dataset& data = raw.data;
    data.name = "arrays";
    data.features = Matrix{rows, options_->features};
    auto next = data.features.data.begin();
    for (const Part& part : options_->parts) {
      next = std::ranges::copy(part.narrow, std::ranges::copy(part.wide, next).out).out;
      if (options_->classes == 0) {
        data.targets.insert(data.targets.end(), part.targets.begin(), part.targets.end());
      } else {
        for (const double label : part.targets) data.labels.push_back(static_cast<std::uint32_t>(label));
      }
    }
    for (std::uint64_t label = 0; label < options_->classes; ++label) data.class_names.push_back(std::to_string(label));
    if (!options_->holders.empty() && !request.placement_column.empty()) {
      data.placement_values = options_->holders;
      data.placement_values.resize(rows);  // No miner holds the test rows.
    }
    raw.is_test.emplace(options_->rows, false).resize(rows, true);
    return raw;
  }

  [[nodiscard]] learning::MemoryEstimate do_memory_estimate(learning::Storage /*most*/) const override {
    constexpr double kBytesPerRow = 64;
    const auto rows = static_cast<double>(options_->rows + options_->test_rows);
    const auto features = static_cast<double>(options_->features);
    double targets = 0;
    for (const Part& part : options_->parts) targets += static_cast<double>(part.targets.size());
    return {.bytes = sizeof(double) * (rows * features + targets) + kBytesPerRow * rows,
            .field = "rows",
            .rows = rows,
            .features = features,
            .classes = static_cast<double>(options_->classes)};
  }

  [[nodiscard]] const learning::Preparation& preparation() const override { return preparation_; }

  const Options* options_;  // The config owns them, and outlives each use of its source.
  learning::Preparation preparation_;
};

}  // namespace

config::Choice<learning::DataSource> make_array_source(py::handle arrays) {
  ArraySource::Options options;
  options.rows = arrays.attr("rows").cast<std::uint64_t>();
  options.test_rows = arrays.attr("test_rows").cast<std::uint64_t>();
  options.features = arrays.attr("features").cast<std::uint64_t>();
  options.classes = arrays.attr("classes").cast<std::uint64_t>();
  options.checksum = arrays.attr("checksum").cast<std::string>();
  options.holders = arrays.attr("holders").cast<std::vector<std::string>>();
  for (const py::handle part : arrays.attr("parts")) {
    const auto pair = py::reinterpret_borrow<py::tuple>(part);
    options.parts.push_back({numbers_in<double>(pair[0]), numbers_in<float>(pair[0]), numbers_in<double>(pair[1])});
  }
  return choose_outsider<ArraySource, learning::DataSource>("Arrays" + std::string{config::kPythonMark},
                                                            std::move(options));
}

}  // namespace stakemine::python
