// SPDX-License-Identifier: Apache-2.0
#include "learning/data/libsvm_source.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/byte_source.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/text_file.hpp"

#include "core/out_of_memory.hpp"
#include "core/platform/free_memory.hpp"
#include "input/text/line_blocks.hpp"
#include "learning/data/describe_preparation.hpp"
#include "learning/data/libsvm_rows.hpp"
#include "learning/data/text_classes.hpp"

#include <filesystem>
#include <limits>
#include <new>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

constexpr double kBytesOfNumber = sizeof(double) + sizeof(std::uint32_t);  // a stored number and its column

std::uint64_t features_of(const LibsvmSource::Options& options, const LibsvmExtent& extent) {
  return options.features.value_or(extent.largest_index + 1 - options.first_index);
}

// At one number in four, sparse rows take three eighths of the memory and half the time (learning_bench).
bool is_sparse(const LibsvmExtent& extent, std::uint64_t features) {
  return static_cast<double>(extent.numbers) * LibsvmSource::kSparseFrom <=
         static_cast<double>(extent.rows) * static_cast<double>(features);
}

Storage storage_of(const LibsvmSource::Options& options, Storage most, const LibsvmExtent& extent,
                   std::uint64_t features) {
  if (options.storage) return *options.storage;
  return most == Storage::sparse && options.standardize != true && is_sparse(extent, features) ? Storage::sparse
                                                                                        : Storage::dense;
}

// Allocates memory for all rows. \return false if there is not enough.
bool allocate(Storage storage, const LibsvmExtent& extent, Dataset& data) {
  const auto rows = static_cast<std::size_t>(extent.rows);
  try {
    if (storage == Storage::dense) {
      data.features = Matrix{rows, data.features.columns};
      return true;
    }
    data.features.rows = rows;
    data.features.data.resize(static_cast<std::size_t>(extent.numbers));
    data.pattern.columns.resize(static_cast<std::size_t>(extent.numbers));
    data.pattern.rows.resize(rows);
    return true;
  } catch (const std::bad_alloc&) {
    return false;
  }
}

double bytes_of(Storage storage, const LibsvmExtent& extent, std::uint64_t features) {
  const auto rows = static_cast<double>(extent.rows);
  return storage == Storage::dense ? rows * static_cast<double>(features) * sizeof(double)
                                   : static_cast<double>(extent.numbers) * kBytesOfNumber + rows * sizeof(RowExtent);
}

// Refuses a file that is no text or has no line ends, before a run spends time on its hash.
void check_first_lines(const LibsvmSource::Options& options, const config::ReportError& report_error) {
  constexpr std::uint64_t kCheckedBytes = std::uint64_t{1} << 20;
  if (!config::FileStamp::of(options.path.path).is_regular) return;  // A pipe is read only once.
  try {
    const auto text = config::open_text_file(options.path.path, {.extent = config::TextRequest::Extent::head});
    (void)scan_lines({*text.bytes, 0, std::min(kCheckedBytes, *text.bytes->size())});
  } catch (const UserError& error) {
    report_error("path", error.lines().front());
  }
}

}  // namespace

const config::ObjectDescription& LibsvmSource::Options::description() {
  using Self = Options;
  static const auto described =
      describe_preparation(
          config::Description<Self>("libsvm_data",
                                    "A LIBSVM text file with lines of the form: label index:value index:value …")
              .field("path", &Self::path, "The file.", {.required = true})
              .field("features", &Self::features, "Number of features. Default: as the largest index in the file says.",
                     {.range = config::between(1, static_cast<double>(kMostFeatures))})
              .field("first_index", &Self::first_index, "The index of the first feature.",
                     {.range = config::between(0, 1)})
              .field("storage", &Self::storage,
                     "How rows are stored: all numbers, or only those that the file lists. Default: sparse if the file "
                     "lists at most one number in four, the model reads sparse rows and standardize is off. The "
                     "trained model is the same, up to rounding. Sparse storage needs a linear model. `standardize` "
                     "must be off, because subtracting the mean would make nearly all zeros non-zero; `divide_by` and "
                     "`log1p` keep the zeros. Parameters and updates stay dense. With c classes, a sparse row with v "
                     "values costs 4 · c · (v + 1) flop of simulated work; the 1 stands for the bias."))
          .check(check_first_lines)
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.storage == Storage::sparse && options.standardize == true)
              report_error("standardize", "would make sparse rows dense; set it to false, or the storage to dense");
          });
  return described;
}

DataSource::Raw LibsvmSource::do_load(const DataRequest& request) const {
  const std::string file = options_.path.path;
  if (!request.placement_column.empty())
    throw UserError(fmt::format("{}: has no column that assigns rows to miners; choose another placement", file));
  if (std::error_code ignored; std::filesystem::is_character_file(file, ignored))
    throw UserError(fmt::format("{}: is a device, whose data may never end; expected a file or a pipe", file));
  const double memory_bytes = request.memory_limit_bytes.value_or(usable_memory_bytes());
  const auto text = config::open_text_file(file, {.memory_bytes = memory_bytes, .pipes = ByteSource::Pipes::buffer});
  const config::LineBlocks blocks{*text.bytes, request.block_bytes};
  std::vector<LibsvmExtent> extents(blocks.count());
  run_blocks(request.runner, blocks.count(),
             [&](std::size_t block) { extents[block] = scan_lines(blocks.lines(block)); });
  std::vector<LibsvmExtent> before{{}};  // sums over the blocks before each block, then over all
  for (const LibsvmExtent& own : extents) before.push_back(before.back() + own);
  const LibsvmExtent& extent = before.back();
  const std::uint64_t features = features_of(options_, extent);
  if (features == 0)
    throw UserError(fmt::format(
        "{}: 0 features; expected lines such as \"1 3:0.5 7:2\", whose indices count from \"first_index\"", file));
  if (features > kMostFeatures)
    throw UserError(fmt::format("{}: {} features; expected 1 to {}", file, features, kMostFeatures));
  if (extent.rows == 0 || extent.rows >= std::numeric_limits<std::uint32_t>::max())
    throw UserError(
        fmt::format("{}: {} rows; expected 1 to {}", file, extent.rows, std::numeric_limits<std::uint32_t>::max() - 1));
  const Storage storage = storage_of(options_, request.most, extent, features);
  STAKEMINE_ASSERT(storage == Storage::dense || request.most == Storage::sparse, "the caller reads dense rows only");
  Raw raw;
  Dataset& data = raw.data;
  data.name = std::filesystem::path{options_.path.path}.filename().string();
  data.features.columns = static_cast<std::size_t>(features);
  // Possible for a pipe, whose size is unknown beforehand.
  if (bytes_of(storage, extent, features) > memory_bytes || !allocate(storage, extent, data))
    throw OutOfMemory<UserError>(
        fmt::format("{}: {} rows of {} features in {} storage need {:.3g} GB, more than is available", file,
                    extent.rows, features, storage == Storage::dense ? "dense" : "sparse",
                    bytes_of(storage, extent, features) / 1e9));
  if (storage == Storage::dense)
    for (std::uint64_t j = 0; j < features; ++j) data.feature_names.push_back(fmt::format("x{}", j));
  const LibsvmReader reader{options_, request.target, static_cast<std::size_t>(features)};
  std::vector<LibsvmLabels> parts(blocks.count());
  run_blocks(request.runner, blocks.count(), [&](std::size_t block) {
    const auto first_row = static_cast<std::size_t>(before[block].rows);
    const auto rows = static_cast<std::size_t>(extents[block].rows);
    if (storage == Storage::dense) {
      const DenseSink sink{{data.features.row(first_row).data(), rows, data.features.columns}};
      reader.read(blocks.lines(block), before[block].lines + 1, sink, parts[block]);
      return;
    }
    const auto first = static_cast<std::size_t>(before[block].numbers);
    const auto numbers = static_cast<std::size_t>(extents[block].numbers);
    const SparseSink sink{std::span{data.pattern.rows}.subspan(first_row, rows), first,
                          std::span{data.pattern.columns}.subspan(first, numbers),
                          std::span{data.features.data}.subspan(first, numbers)};
    reader.read(blocks.lines(block), before[block].lines + 1, sink, parts[block]);
  });
  LabelIndex classes;
  for (LibsvmLabels& part : parts) {
    append_labels(part.classes, classes, data.labels);
    data.targets.insert(data.targets.end(), part.targets.begin(), part.targets.end());
    if (classes.names().size() > kMostClasses)
      throw UserError(
          fmt::format("{}: more than {} different labels; choose a model that predicts numbers", file, kMostClasses));
  }
  if (request.target == Target::numbers) return raw;
  name_classes(classes.names(), data);
  if (data.class_names.size() < 2) throw UserError(fmt::format("{}: has only one label; expected at least two", file));
  return raw;
}

MemoryEstimate LibsvmSource::do_memory_estimate(Storage most) const {
  constexpr double kBytesPerRow = 32, kBytesPerName = 64;
  std::error_code failure;
  if (!std::filesystem::is_regular_file(options_.path.path, failure)) return {};
  const auto text = config::open_text_file(options_.path.path);
  config::LineReader lines{*text.bytes, 0, text.whole_bytes};
  LibsvmExtent extent;
  std::set<std::string, std::less<>> labels;
  for (std::string_view line; lines.next(line);) {
    const std::string_view label = scan_line(line, extent);
    if (!label.empty() && labels.size() <= kMostClasses && !labels.contains(label)) labels.emplace(label);
  }
  const std::uint64_t features = features_of(options_, extent);
  const Storage storage = storage_of(options_, most, extent, features);
  MemoryEstimate estimate{
      .bytes = bytes_of(storage, extent, features) + static_cast<double>(extent.rows) * kBytesPerRow,
      .field = options_.features ? "features" : "path",
      .rows = static_cast<double>(extent.rows),
      .features = static_cast<double>(features),
      .classes = static_cast<double>(labels.size())};
  if (storage == Storage::sparse) {
    estimate.numbers = static_cast<double>(extent.numbers);
    return estimate;
  }
  estimate.bytes += kBytesPerName * estimate.features;
  if (most == Storage::sparse && is_sparse(extent, features))
    estimate.field = options_.storage ? "storage" : "standardize";
  return estimate;
}

}  // namespace stakemine::learning
