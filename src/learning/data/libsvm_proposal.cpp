// SPDX-License-Identifier: Apache-2.0
#include "learning/data/libsvm_proposal.hpp"

#include "stakemine/input/text_file.hpp"

#include "core/interruption.hpp"
#include "input/table/csv.hpp"
#include "input/table/json_table.hpp"
#include "input/text/file_kinds.hpp"
#include "learning/data/libsvm_rows.hpp"
#include "learning/data/proposal_trial.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <string_view>

namespace stakemine::learning {
namespace {

// Finds the size of the file, its first index, and whether its labels are classes.
void survey_libsvm_file(LibsvmProposal& proposal) {
  const config::TextFile text = config::open_text_file(proposal.data.path.path);
  config::LineReader lines{*text.bytes, 0, text.whole_bytes};
  LibsvmExtent extent;
  std::set<double> labels;
  for (std::string_view line; lines.next(line);) {
    interruption_point();
    if (line.find(" 0:") < line.find('#')) proposal.data.first_index = 0;
    double label = 0;
    if (!config::parse_number(scan_line(line, extent), label) || !std::isfinite(label)) continue;
    if (labels.size() <= CsvProposal::kMostClasses) labels.insert(label);
  }
  proposal.rows = extent.rows;
  proposal.features = extent.largest_index + 1 - proposal.data.first_index;
  proposal.training.predicts_number =
      labels.size() > CsvProposal::kMostClasses ||
      std::ranges::any_of(labels, [](double label) { return label != std::floor(label); });
}

// The power of two that is nearest to the root of the mean squared length of the sparse training rows.
double usual_length_of_rows(const Dataset& data) {
  double squares = 0;
  for (const RowExtent& row : std::span{data.pattern.rows}.first(data.train_count))
    for (std::uint64_t i = row.begin; i < row.end; ++i) squares += data.features.data[i] * data.features.data[i];
  const double length = std::sqrt(squares / static_cast<double>(data.train_count));
  return std::isnormal(length) ? std::exp2(std::round(std::log2(length))) : 1;
}

}  // namespace

std::optional<LibsvmProposal> propose_for_libsvm(const std::string& file, const config::TableFormat& format,
                                                 std::optional<Target> target) {
  constexpr std::uint64_t kMaxDenseFeatures = 1024, kMaxDenseNumbers = std::uint64_t{1} << 25;
  // Scaled rows have a mean squared length of at most 2. With the bias, the curvature is at most 3, so this is stable.
  constexpr double kRateOfScaledRows = 0.5;
  const auto head = config::open_text_file(file, {.format = format, .extent = config::TextRequest::Extent::head});
  const std::string text = config::document_head(*head.bytes);
  if (!config::begins_like_libsvm(text) && !config::begins_like_libsvm_with_names(text)) return std::nullopt;
  LibsvmProposal proposal;
  proposal.data.path = config::InputFile{file, file};
  survey_libsvm_file(proposal);
  const bool is_small = proposal.features <= kMaxDenseFeatures && proposal.rows * proposal.features <= kMaxDenseNumbers;
  proposal.data.standardize = is_small;
  proposal.data.storage = is_small ? Storage::dense : Storage::sparse;
  CsvProposal& training = proposal.training;
  if (target) training.predicts_number = target == Target::numbers;
  const Dataset data =
      LibsvmSource{proposal.data}.load({.seed = CsvProposal::kSeed,
                                        .target = training.predicts_number ? Target::numbers : Target::classes,
                                        .most = Storage::sparse});
  training.miners = std::min<std::uint64_t>(training.miners, data.train_count);
  if (is_small) {
    try_proposal(data, training);
  } else {
    proposal.data.divide_by = usual_length_of_rows(data);
    training.learning_rate = kRateOfScaledRows;
  }
  return proposal;
}

}  // namespace stakemine::learning
