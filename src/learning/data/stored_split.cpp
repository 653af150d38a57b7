// SPDX-License-Identifier: Apache-2.0
#include "learning/data/stored_split.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/digest.hpp"

#include "core/input_notes.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <numeric>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using RowList = std::vector<std::uint32_t>;

constexpr std::string_view kSplitDigits = "0123456789abcdef";
constexpr std::uint64_t kRowsInDigit = 4;
constexpr std::string_view kMarkTestRows = R"(mark the test rows with "split_column")";

std::uint64_t digits_of_rows(std::uint64_t rows) {
  return rows / kRowsInDigit + (rows % kRowsInDigit > 0 ? 1 : 0);
}

unsigned bit_of_row(std::uint32_t row) {
  return 8U >> (row % kRowsInDigit);
}

Split restored_split(const StoredSplit& stored) {
  Split split;
  for (std::uint32_t row = 0; row < stored.rows; ++row) {
    const bool is_test = (kSplitDigits.find(stored.test_rows[row / kRowsInDigit]) & bit_of_row(row)) != 0;
    (is_test ? split.test : split.train).push_back(row);
  }
  return split;
}

// A row counts by its label and, in a table, by the sum of its fields, which does not depend on the order of the
// columns. The features of other sources are not always in memory.
std::string checksum_of_rows(const DataSource::Raw& raw, const RowList& rows) {
  const Dataset& data = raw.data;
  std::vector<std::uint64_t> of_classes;
  for (const std::string& name : data.class_names) of_classes.push_back(hash_text(name));
  std::vector<std::vector<std::uint64_t>> of_texts(data.preparation.format ? data.features.columns : 0);
  for (std::size_t column = 0; column < std::min(of_texts.size(), raw.columns.size()); ++column)
    for (const std::string& text : raw.columns[column].texts) of_texts[column].push_back(hash_text(text));
  const std::size_t targets = data.targets.size() / data.rows();
  std::vector<std::uint64_t> sums;
  sums.reserve(rows.size());
  for (const std::uint32_t row : rows) {
    std::uint64_t sum = data.labels.empty() ? hash_numbers(std::span{data.targets}.subspan(row * targets, targets))
                                            : of_classes[data.labels[row]];
    for (std::size_t column = 0; column < of_texts.size(); ++column) {
      const double field = data.features.row(row)[column];
      sum += of_texts[column].empty() ? std::bit_cast<std::uint64_t>(field)
                                      : of_texts[column][static_cast<std::size_t>(field)];
    }
    sums.push_back(sum);
  }
  return fmt::format("{:016x}", hash_bytes(std::as_bytes(std::span{sums})));
}

RowList rows_without(const RowList& rows, const RowList& others) {
  RowList rest;
  std::ranges::set_difference(rows, others, std::back_inserter(rest));
  return rest;
}

RowList rows_between(std::uint64_t begin, std::uint64_t end) {
  RowList rows(end - begin);
  std::iota(rows.begin(), rows.end(), static_cast<std::uint32_t>(begin));
  return rows;
}

// Takes the earlier test rows first, and then rows that were appended.
RowList unseen_rows(const Split& earlier, std::size_t rows, std::size_t wanted, std::uint64_t seed) {
  RowList test;
  for (const RowList& part : {earlier.test, rows_between(earlier.train.size() + earlier.test.size(), rows)}) {
    const auto count = static_cast<std::uint32_t>(std::min(part.size(), wanted - test.size()));
    const Split drawn = keyed_split(static_cast<std::uint32_t>(part.size()), count, seed);
    for (const std::uint32_t index : drawn.test) test.push_back(part[index]);
  }
  return test;
}

// Returns whether it has replaced test rows by as many others.
bool avoid_training_rows(const DataSource::Raw& raw, const Split& earlier, std::uint64_t seed, Split& split) {
  const std::size_t wanted = split.test.size();
  RowList test = rows_without(split.test, earlier.train);
  if (test.size() == wanted) return false;
  if (!raw.is_test) test = unseen_rows(earlier, raw.data.rows(), wanted, seed);
  if (test.size() < wanted)
    warn_of_input(raw.data.name, fmt::format("the run has {} test rows instead of {}, because the model of "
                                             "/task/start_from was trained on the others",
                                             test.size(), wanted));
  split.train = rows_without(rows_between(0, raw.data.rows()), test);
  split.test = std::move(test);
  return split.test.size() == wanted;
}

}  // namespace

const config::ObjectDescription& StoredSplit::description() {
  using Self = StoredSplit;
  static const auto described =
      config::Description<Self>("stored_split", "Which rows of the data were test rows.")
          .field("rows", &Self::rows, "Number of rows.", {.required = true})
          .field("test_rows", &Self::test_rows, "A hexadecimal digit for each four rows; a test row has the bit 1.",
                 {.required = true})
          .field("checksum", &Self::checksum, "Recognises the training rows.")
          .check([](const Self& split, const config::ReportError& report_error) {
            if (split.test_rows.size() != digits_of_rows(split.rows) ||
                split.test_rows.find_first_not_of(kSplitDigits) != std::string::npos)
              report_error("test_rows",
                           fmt::format(R"(expected {} hexadecimal digits; restore them, or remove "split")",
                                       digits_of_rows(split.rows)));
          });
  return described;
}

StoredSplit store_split(const DataSource::Raw& raw, const Split& split) {
  StoredSplit stored{.rows = raw.data.rows(), .checksum = checksum_of_rows(raw, split.train)};
  stored.test_rows.assign(digits_of_rows(stored.rows), '0');
  for (const std::uint32_t row : split.test) {
    char& digit = stored.test_rows[row / kRowsInDigit];
    digit = kSplitDigits[kSplitDigits.find(digit) | bit_of_row(row)];
  }
  return stored;
}

bool has_rows_of_split(const DataSource::Raw& raw, const StoredSplit& stored) {
  if (!stored.checksum) return stored.rows == raw.data.rows();
  return stored.rows <= raw.data.rows() && checksum_of_rows(raw, restored_split(stored).train) == *stored.checksum;
}

void continue_split(const DataSource& source, const DataSource::Raw& raw, const DataRequest& request, Split& split) {
  if (split.test.empty()) return;
  // Marked test rows are the user's choice, and generated rows are new under another seed.
  const bool is_doubtful = !raw.is_test && !source.draws_rows();
  const StoredSplit* const stored = request.split;
  if (stored == nullptr) {
    if (is_doubtful)
      warn_of_input(raw.data.name, fmt::format("the model of /task/start_from does not store its split, so it may have "
                                               "been trained on test rows; keep its seed, or {}",
                                               kMarkTestRows));
    return;
  }
  const bool has_same_length = stored->rows == raw.data.rows();
  bool is_known = false;
  if (stored->rows <= raw.data.rows()) {
    const Split earlier = restored_split(*stored);
    is_known = stored->checksum && has_rows_of_split(raw, *stored);
    // A file of the same length may be the same one with some corrections.
    const bool may_be_same = has_same_length && (stored->checksum ? is_doubtful : !raw.is_test);
    const bool has_replaced = (is_known || may_be_same) && avoid_training_rows(raw, earlier, request.seed, split);
    if (is_known && has_replaced)
      note_input(raw.data.name, "the test rows are rows that the model of /task/start_from was not trained on");
  }
  if (is_known || !is_doubtful) return;
  if (!stored->checksum && has_same_length) {
    note_input(raw.data.name,
               "the model of /task/start_from is private and knows its training rows only by their "
               "places; the rows are taken to be in the same order");
    return;
  }
  const char* const doubt =
      stored->checksum
          ? "has other rows than the model of /task/start_from was trained on, or another order; if some are the same"
          : "the model of /task/start_from is private and knows its training rows only by their places, and the "
            "number of rows has changed; unless rows were only appended";
  warn_of_input(raw.data.name, fmt::format("{}, the test scores are too good. To be sure, {}", doubt, kMarkTestRows));
}

}  // namespace stakemine::learning
