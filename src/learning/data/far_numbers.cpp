// SPDX-License-Identifier: Apache-2.0
#include "learning/data/far_numbers.hpp"

#include "core/input_notes.hpp"
#include "learning/data/column_doubts.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

class FarNumberSearch {
 public:
  /// Finds the usual numbers of the column in some of its rows.
  FarNumberSearch(ConstMatrix numbers, std::size_t column) : column_(column) {
    constexpr std::size_t kSampledRows = 128, kMinRows = 20;
    constexpr double kUsualSpreads = 3;
    std::vector<double> sample;
    for (const std::size_t row : spaced_rows(numbers.rows, kSampledRows))
      if (const double number = numbers.row(row)[column]; !std::isnan(number)) sample.push_back(number);
    if (sample.size() < kMinRows) return;
    std::ranges::sort(sample);
    middle_ = sample[sample.size() / 2];
    near_ = kUsualSpreads * (sample[sample.size() * 9 / 10] - sample[sample.size() / 10]);
  }

  [[nodiscard]] std::size_t column() const { return column_; }
  /// In a column that has nearly always the same number, every other one would seem far.
  [[nodiscard]] bool has_spread() const { return near_ > 0; }

  void add(double number) {
    const double distance = std::abs(number - middle_);
    if (distance <= near_) {
      farthest_near_ = std::max(farthest_near_, distance);
      squares_near_ += distance * distance;
    } else if (distance > near_) {  // A missing number is neither.
      others_.push_back(number);
    }
  }

  /// The numbers beyond a wide gap, the farthest first.
  [[nodiscard]] std::vector<double> take_found(std::size_t rows) {
    constexpr double kGap = 8;
    constexpr std::size_t kRowsForEach = 50;
    const auto distance = [&](double number) { return std::abs(number - middle_); };
    std::ranges::sort(others_, std::greater<>{}, distance);
    std::size_t count = 0;
    double squares = 0;
    for (std::size_t i = 0; i < std::min(others_.size(), 1 + rows / kRowsForEach); ++i) {
      const double current = distance(others_[i]);
      squares += current * current;
      const double next = i + 1 < others_.size() ? distance(others_[i + 1]) : farthest_near_;
      if (current > kGap * next && squares > squares_near_) count = i + 1;
    }
    others_.resize(count);
    return std::move(others_);
  }

 private:
  std::size_t column_;
  double middle_ = 0, near_ = 0, farthest_near_ = 0, squares_near_ = 0;
  std::vector<double> others_;
};

struct FarNumbers {
  std::size_t column = 0;  // of the file
  double farthest = 0;
  std::size_t count = 0;
  std::uint64_t line = 0;  // 0: unknown
};

void find_far_numbers(ConstMatrix numbers, const std::vector<FieldColumn>& columns, std::vector<FarNumbers>& found) {
  std::vector<FarNumberSearch> searches;
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (columns[i].kind == FieldKind::number && !searches.emplace_back(numbers, i).has_spread()) searches.pop_back();
  for (std::size_t row = 0; row < numbers.rows; ++row) {
    const auto fields = numbers.row(row);
    for (FarNumberSearch& search : searches) search.add(fields[search.column()]);
  }
  for (FarNumberSearch& search : searches) {
    const std::vector<double> far = search.take_found(numbers.rows);
    // A placeholder has a warning of its own.
    if (!far.empty() && find_placeholder(numbers, search.column()) != far.front())
      found.push_back({.column = columns[search.column()].index, .farthest = far.front(), .count = far.size()});
  }
}

void find_lines(config::TableReader reader, std::vector<FarNumbers>& found) {
  while (std::ranges::count(found, 0U, &FarNumbers::line) > 0 && reader.next())
    for (FarNumbers& far : found)
      if (far.line == 0 && reader.parse(far.column, reader.text(far.column)) == far.farthest) far.line = reader.line();
}

}  // namespace

void warn_of_far_numbers(const CsvTable& table, const CsvSource::Options& options) {
  constexpr std::size_t kMaxShown = 5;
  std::vector<FarNumbers> found;
  find_far_numbers({table.rows.targets.data(), table.rows.targets.size(), 1}, {{table.load.columns.label}}, found);
  find_far_numbers(table.fields.view(), table.load.columns.features, found);
  const std::size_t columns = found.size();
  found.resize(std::min(columns, kMaxShown));
  if (columns > 0 && config::FileStamp::of(options.path.path).is_regular)
    find_lines(open_table(options, {.memory_bytes = table.load.memory_bytes}), found);
  for (const FarNumbers& far : found)
    warn_of_input(
        far.line == 0 ? table.place : fmt::format("{}:{}", table.place, far.line),
        fmt::format(R"(column "{}": {} {} so far from the other numbers that these hardly count in training; )"
                    "if that is a typing error, correct it",
                    config::shown_text(table.header[far.column]), far.farthest,
                    far.count == 1 ? "is" : fmt::format("and {} more are", far.count - 1)));
  if (columns > kMaxShown)
    warn_of_input(table.place, fmt::format("{} more column(s) have such numbers", columns - kMaxShown));
}

}  // namespace stakemine::learning
