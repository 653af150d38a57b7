// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/data_source.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/learning/csv_source.hpp"

#include "config/member_calls.hpp"
#include "core/input_notes.hpp"
#include "learning/data/copied_rows.hpp"
#include "learning/data/csv_files_source.hpp"
#include "learning/data/encode_columns.hpp"
#include "learning/data/hidden_statistics.hpp"
#include "learning/data/idx_source.hpp"
#include "learning/data/libsvm_source.hpp"
#include "learning/data/make_blobs_source.hpp"
#include "learning/data/make_classification_source.hpp"
#include "learning/data/make_regression_source.hpp"
#include "learning/data/repeat_preparation.hpp"
#include "learning/data/row_groups.hpp"
#include "learning/data/stored_split.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::learning {

std::span<const std::pair<std::string_view, Storage>> enum_names(Storage) {
  static constexpr std::array kNames{std::pair{std::string_view{"dense"}, Storage::dense},
                                     std::pair{std::string_view{"sparse"}, Storage::sparse}};
  return kNames;
}

namespace {

Split split_by_mark(const std::vector<bool>& is_test) {
  Split split;
  for (std::uint32_t row = 0; row < is_test.size(); ++row) (is_test[row] ? split.test : split.train).push_back(row);
  return split;
}

Split split_by_share(const Dataset& data, const Preparation& preparation, std::uint64_t seed) {
  if (!data.groups.empty()) return split_of_rows(data, split_by_share(one_row_for_each_group(data), preparation, seed));
  const auto rows = static_cast<std::uint32_t>(data.rows());
  const auto classes = static_cast<std::uint32_t>(data.class_names.size());
  const std::uint32_t test_rows = test_row_count(rows, preparation.test_share.value_or(Preparation::kDefaultTestShare));
  if (preparation.split_random_state && test_rows > 0) {
    const std::uint32_t state = *preparation.split_random_state;
    Split split = preparation.stratify ? numpy_stratified_split(data.labels, classes, test_rows, state)
                                       : numpy_split(rows, test_rows, state);
    std::ranges::sort(split.train);  // Both parts keep the source's order.
    std::ranges::sort(split.test);
    return split;
  }
  return preparation.stratify ? keyed_stratified_split(data.labels, classes, test_rows, seed)
                              : keyed_split(rows, test_rows, seed);
}

// Draws the split again, as if equal rows were the rows of one patient.
void keep_copies_together(Dataset& data, const Preparation& preparation, std::uint64_t seed, Split& split) {
  std::vector<std::uint32_t> groups = groups_of_equal_rows(data);
  if (std::ranges::max(groups) == 0) return;  // One group cannot be divided.
  std::swap(data.groups, groups);
  split = split_by_share(data, preparation, seed);
  std::swap(data.groups, groups);
  note_input(data.name, "some rows are copies of others; equal rows stay on one side of the split");
}

// A split column, or the split of an earlier model, may separate copies.
void warn_of_divided_copies(const Dataset& data, const Split& split) {
  if (data.copied_test_rows == 0) return;
  warn_of_input(data.name, fmt::format("{} of {} test rows equal a training row, so the scores may be too good; remove "
                                       R"(the copies, or mark equal rows alike in "split_column")",
                                       data.copied_test_rows, split.test.size()));
}

}  // namespace

const config::Family<DataSource>& DataSource::family() {
  static const config::Family<DataSource> all{
      "data",
      "The source of the rows. The sources whose names begin with `make_` generate the same data as scikit-learn 1.2 "
      "does for the same arguments and `random_state`. Features may differ in the last bits, because BLAS has its own "
      "order of summation. Other arguments, such as `weights` and `flip_y`, keep their defaults.",
      {config::member<CsvSource, DataSource>(
           "csv",
           "A CSV file with a header, one labelled row per record. Every column is a feature, except the label, the "
           "`split_column`, the `group_column`, the column that assigns rows to miners, and the columns in `ignore`.",
           "RFC 4180 (Shafranovich 2005)"),
       config::member<MakeClassificationSource, DataSource>(
           "make_classification", "Gaussian clusters around the corners of a hypercube; equal to scikit-learn's.",
           "Guyon 2003, Design of experiments for the NIPS 2003 variable selection benchmark; scikit-learn 1.2"),
       config::member<LibsvmSource, DataSource>(
           "libsvm",
           "A LIBSVM file: a label, then index:value for the numbers that are not 0. The file may be compressed with "
           "gzip. Indices must ascend, and `qid:` is skipped.",
           "Chang and Lin 2011, LIBSVM: a library for support vector machines"),
       config::member<IdxSource, DataSource>("idx", "IDX files with images and labels, as MNIST's; also compressed.",
                                             "LeCun, Cortes and Burges, The MNIST database; RFC 1952"),
       config::member<MakeRegressionSource, DataSource>(
           "make_regression", "Normal features and a target that is linear in some of them; equal to scikit-learn's.",
           "scikit-learn 1.2"),
       config::member<MakeBlobsSource, DataSource>(
           "make_blobs", "Gaussian blobs, one per class; equal to scikit-learn's.", "scikit-learn 1.2"),
       config::member<CsvFilesSource, DataSource>(
           "csv_files",
           "Several CSV files, such as one for each hospital. The order of the columns may differ from file to file.",
           "RFC 4180 (Shafranovich 2005)")}};
  return all;
}

DataSource::Raw DataSource::read(const DataRequest& request) const {
  const Preparation& wanted = preparation();
  if (!has_target(request.target))
    throw UserError(request.target == Target::numbers
                        ? "the data have classes, but the model predicts numbers"
                        : "the data have numbers to predict, but the model predicts classes");
  if (wanted.stratify && request.target == Target::numbers)
    throw UserError("stratify needs classes, but the model predicts numbers");
  return config::call_member(*this, [&] { return do_load(request); });
}

Dataset DataSource::prepare(Raw raw, const DataRequest& request) const {
  const Preparation& wanted = preparation();
  Dataset& data = raw.data;
  if (request.relabel) request.relabel(data);
  Split split = raw.is_test ? split_by_mark(*raw.is_test) : split_by_share(data, wanted, request.seed);
  const bool has_copies = raw.may_have_copies && count_copied_test_rows(data, split) > 0;
  if (has_copies && !raw.is_test) keep_copies_together(data, wanted, request.seed, split);
  if (request.preparation != nullptr) continue_split(*this, raw, request, split);
  if (split.train.empty())
    throw UserError(
        fmt::format("{}: all {} rows are test rows, none is left for training", data.name, split.test.size()));
  warn_of_divided_groups(data, split);
  if (has_copies || (raw.may_have_copies && request.preparation != nullptr))
    data.copied_test_rows = count_copied_test_rows(data, split);
  warn_of_divided_copies(data, split);
  data.has_earlier_rows = request.split != nullptr && has_rows_of_split(raw, *request.split);
  data.split = store_split(raw, split);
  apply_split(data, split);
  const RareValues rare = request.is_private && !raw.has_public_statistics ? RareValues::hidden : RareValues::shown;
  if (request.preparation != nullptr) {
    repeat_preparation(data, std::move(raw.columns), *request.preparation, request.runner);
    if (rare == RareValues::hidden) forget_counts(data.preparation);
    return std::move(data);
  }
  if (!raw.columns.empty()) encode_columns(data, raw.columns, raw.missing, rare, request.runner);
  if (data.preparation.features.empty())
    for (const std::string& name : data.feature_names)
      data.preparation.features.push_back({.column = name, .text = {}, .if_missing = {}});
  data.preparation.divide_by = wanted.divide_by;
  data.preparation.log1p = wanted.log1p;
  if (wanted.divide_by != 1.0) divide(data, wanted.divide_by, request.runner);
  if (wanted.log1p) log1p(data, request.runner);
  if (wanted.standardize.value_or(request.standardizes_by_default))
    standardize(data, request.runner, fixed_scales(data, raw.columns, rare));
  if (rare == RareValues::hidden) forget_counts(data.preparation);
  return std::move(data);
}

}  // namespace stakemine::learning
