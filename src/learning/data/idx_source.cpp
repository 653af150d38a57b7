// SPDX-License-Identifier: Apache-2.0
#include "learning/data/idx_source.hpp"

#include "stakemine/core/error.hpp"

#include "input/text/idx_file.hpp"
#include "learning/data/describe_preparation.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <string>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// An image file and its label file; checks that they match.
struct Part {
  Part(const config::InputFile& image_file, const config::InputFile& label_file)
      : images(image_file.path), labels(label_file.path) {
    if (images.dimensions().size() < 2 || images.numbers_per_item() == 0)
      throw UserError(fmt::format("{}: is not an image file; expected at least two dimensions", image_file.path));
    if (labels.dimensions().size() != 1)
      throw UserError(fmt::format("{}: is not a label file; expected one dimension", label_file.path));
    if (labels.items() != images.items())
      throw UserError(fmt::format("{}: has {} labels for {} images", label_file.path, labels.items(), images.items()));
  }
  config::IdxFile images, labels;
};

void append(Part& part, const config::InputFile& label_file, std::size_t first, Dataset& data,
            std::vector<double>& labels) {
  if (!data.features.data.empty()) {
    for (std::size_t row = first; row < first + part.images.items(); ++row) part.images.read(data.features.row(row));
    part.images.expect_end();
  }
  const std::span<double> own = std::span{labels}.subspan(first, part.labels.items());
  part.labels.read(own);
  part.labels.expect_end();
  if (std::ranges::any_of(own, [](double label) { return label != std::floor(label); }))
    throw UserError(fmt::format("{}: has a label that is not an integer", label_file.path));
}

// Replaces the labels by sorted classes.
void name_labels(const std::vector<double>& labels, Dataset& data) {
  constexpr std::size_t kMostClasses = 65536;
  std::vector<double> classes = labels;
  std::ranges::sort(classes);
  classes.erase(std::ranges::unique(classes).begin(), classes.end());
  if (classes.size() < 2 || classes.size() > kMostClasses)
    throw UserError(
        fmt::format("{}: {} different label(s); expected 2 to {}", data.name, classes.size(), kMostClasses));
  for (const double label : classes) data.class_names.push_back(fmt::format("{}", label));
  for (const double label : labels)
    data.labels.push_back(static_cast<std::uint32_t>(std::ranges::lower_bound(classes, label) - classes.begin()));
}

}  // namespace

const config::ObjectDescription& IdxSource::Options::description() {
  using Self = Options;
  static const auto described =
      describe_preparation(config::Description<Self>(
                               "idx_data", "Images and labels in IDX files, as MNIST's, plain or compressed with gzip.")
                               .field("images", &Self::images, "The image file.", {.required = true})
                               .field("labels", &Self::labels, "The label file.", {.required = true})
                               .field("test_images", &Self::test_images,
                                      "The image file of the test rows. Default: test rows are drawn from `images`.")
                               .field("test_labels", &Self::test_labels, "The label file of the test rows."))
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.test_images.has_value() != options.test_labels.has_value())
              report_error(options.test_images ? "test_labels" : "test_images",
                           "is missing; expected both test_images and test_labels, or neither");
            if (!options.test_images) return;
            constexpr std::string_view kWhy =
                "has no effect with test_images, which are the test rows; remove one of the two";
            if (options.test_share) report_error("test_share", kWhy);
            if (options.split_random_state) report_error("split_random_state", kWhy);
            if (options.stratify) report_error("stratify", kWhy);
          });
  return described;
}

DataSource::Raw IdxSource::do_load(const DataRequest& request) const {
  if (!request.placement_column.empty())
    throw UserError(
        fmt::format("{}: has no column that assigns rows to miners; choose another placement", options_.images.path));
  Part train{options_.images, options_.labels};
  std::optional<Part> test;
  if (options_.test_images) test.emplace(*options_.test_images, *options_.test_labels);
  const std::size_t features = train.images.numbers_per_item();
  if (test && test->images.numbers_per_item() != features)
    throw UserError(fmt::format("{}: its images have {} numbers; expected {} as in the training images",
                                options_.test_images->path, test->images.numbers_per_item(), features));
  const std::size_t rows = train.images.items() + (test ? test->images.items() : 0);
  if (rows == 0 || rows >= std::numeric_limits<std::uint32_t>::max())
    throw UserError(fmt::format("{}: {} images; expected 1 to 4294967294", options_.images.path, rows));
  Raw raw;
  Dataset& data = raw.data;
  data.name = std::filesystem::path{options_.images.path}.filename().string();
  data.features = Matrix{request.without_features ? 0 : rows, features};
  data.features.rows = rows;
  for (std::size_t j = 0; j < features; ++j) data.feature_names.push_back(fmt::format("x{}", j));
  std::vector<double> labels(rows);
  append(train, options_.labels, 0, data, labels);
  if (test) {
    append(*test, *options_.test_labels, train.images.items(), data, labels);
    raw.is_test.emplace(rows);
    std::fill(raw.is_test->begin() + static_cast<std::ptrdiff_t>(train.images.items()), raw.is_test->end(), true);
  }
  name_labels(labels, data);
  return raw;
}

void IdxSource::read_rows(std::span<const std::uint32_t> source_rows, const TakeRow& take) const {
  auto wanted = source_rows.begin();
  std::uint32_t row = 0;
  const auto read_file = [&](const config::InputFile& file) {
    config::IdxFile images{file.path};
    std::vector<double> features(images.numbers_per_item());
    for (std::size_t image = 0; image < images.items(); ++image, ++row) {
      if (wanted == source_rows.end() || *wanted != row) {
        images.skip(features.size());
        continue;
      }
      images.read(features);
      for (double& feature : features) feature /= options_.divide_by;
      take(*wanted++, features);
    }
    images.expect_end();
  };
  read_file(options_.images);
  if (options_.test_images) read_file(*options_.test_images);
}

MemoryEstimate IdxSource::do_memory_estimate(Storage) const {
  constexpr double kBytesPerRow = 32, kUsualClasses = 10;
  const config::IdxFile images{options_.images.path};
  auto rows = static_cast<double>(images.items());
  if (options_.test_images) rows += static_cast<double>(config::IdxFile{options_.test_images->path}.items());
  const auto features = static_cast<double>(images.numbers_per_item());
  return {.bytes = rows * (8 * features + kBytesPerRow),
          .field = "images",
          .rows = rows,
          .features = features,
          .classes = kUsualClasses};
}

}  // namespace stakemine::learning
