// SPDX-License-Identifier: Apache-2.0
#include "input/table/quantity_column.hpp"

#include "core/input_notes.hpp"
#include "input/table/column_dates.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/split_time.hpp"
#include "input/table/table_reader.hpp"
#include "input/table/table_units.hpp"
#include "input/table/task_times.hpp"
#include "input/table/unanswered_pings.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <unordered_map>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

// Recognises names such as "gpu01" and "node-7".
bool is_numbered_name(std::string_view name) {
  const std::size_t last_of_stem = name.find_last_not_of("0123456789");
  const bool ends_with_number = last_of_stem != std::string_view::npos && last_of_stem + 1 < name.size();
  return ends_with_number && name.front() >= 'a' && name.front() <= 'z' && name.find(' ') == std::string_view::npos;
}

// Reads the starts and the ends of tasks.
class TaskPeriods {
 public:
  TaskPeriods(const TableReader& table, std::size_t start, std::size_t end, const ColumnOptions& options)
      : table_(table), starts_(table, start, Dimension::duration, options.unit), dates_(table, start, end) {
    const TableFormat format = options.format.value_or(TableFormat{});
    split_ = SplitPeriod::open(table, start, end, format);
    if (!split_) dates_.settle(format);
  }

  // Returns the time between the start and the end in the current row.
  [[nodiscard]] double length_s(QuantityCells& ends) {
    if (!split_) return dates_.read(ends) - dates_.read(starts_);
    const double start_s = split_->start.read(table_);
    return split_->read_end(table_, start_s) - start_s;
  }

 private:
  const TableReader& table_;
  QuantityCells starts_;
  ColumnDates dates_;
  std::optional<SplitPeriod> split_;
};

class QuantityReader {
 public:
  QuantityReader(TableReader& table, std::size_t column, const ColumnOptions& options, const CellRule& cell,
                 std::string_view field)
      : options_(options),
        cell_(cell),
        field_(field),
        table_(table),
        column_(column),
        name_(shown_text(table.header()[column])),
        cells_(table, column, cell.dimension, options.unit),
        is_round_trip_(options.round_trip.value_or(field == "latency" && is_name_of_round_trip(name_))) {
    if (options.start_column) periods_.emplace(table, table.column_index(*options.start_column), column, options);
    if (field == "latency") unanswered_.emplace(table, column);
    if (field == "stake" && options.sum_by && !options.count_column) stakers_ = table.column_index(*options.sum_by);
  }

  std::vector<double> read(const std::function<bool()>& is_left_out) {
    check_round_trip();
    RowChoice choice = RowChoice::of(options_);
    if (stakers_) choice.sum_by.reset();  // The sums need all rows.
    for (RowFilter rows{table_, choice}; rows.next();)
      if (!is_left_out()) read_row(rows.copies());
    if (unanswered_) unanswered_->warn(R"(add "missing" beside "column", or leave them out with "where")");
    if (options_.missing) fill_gaps();
    if (!options_.count_column) check_last_row();
    if (lacks_unit_) check_unit_of_bare_numbers();
    return stakers_ ? sums_of_stakers() : std::move(values_);
  }

 private:
  void check_round_trip() const {
    if (options_.round_trip == true && cell_.dimension != Dimension::duration)
      throw UserError(R"("round_trip" is only for times; remove it)");
    if (is_round_trip_ && !options_.round_trip)
      note_input(table_.path(), fmt::format(R"(column "{}" is halved, unless "round_trip" is false)", name_));
  }

  void read_row(std::uint64_t copies) {
    const bool is_empty = table_.text(column_).empty(), is_total = table_.is_named_total();
    if (!is_total && table_.type(column_) == CellType::formula_without_value)
      throw table_.error(column_, "the value is missing");
    if (is_empty && table_.header().size() == 1) {
      empty_line_ = table_.line();
      return;
    }
    if (empty_line_ != 0 && !values_.empty())
      warn_of_input(table_.path(), fmt::format(R"(column "{}": its empty lines are skipped)", name_));
    if (total_line_ != 0) warn_of_total(total_line_);
    empty_line_ = total_line_ = 0;
    if (is_empty && is_total) {
      note_total(table_.line());
      return;
    }
    values_.insert(values_.end(), copies, value());
    if (stakers_) staker_of_value_.emplace_back(table_.text(*stakers_));
    last_line_ = table_.line();
    if (is_total) total_line_ = last_line_;
    last_name_.clear();
    for (std::size_t column = 0; column < column_ && last_name_.empty(); ++column) last_name_ = table_.text(column);
    if (values_.size() == 1) has_names_ = !last_name_.empty();
    has_numbered_names_ = has_numbered_names_ && is_numbered_name(last_name_);
  }

  // Returns the value in the current row, or NaN for a gap.
  double value() {
    constexpr double kStakeLimit = 0x1p62;
    const bool is_unanswered = unanswered_ && unanswered_->is_in_row();
    if (stakers_ && cells_.value().value_or(0) < 0)
      throw table_.error(column_, "is negative, and only deposits are added up; subtract withdrawals in the file");
    if (options_.missing && (is_unanswered || cells_.is_missing(cell_.range))) {
      gaps_.add(table_.line());
      return std::nan("");
    }
    if (is_unanswered) unanswered_->keep_row();
    const double cell = periods_ ? periods_->length_s(cells_) : cells_.value().value_or(std::nan(""));
    if (periods_ && cell < 0) throw table_.error(column_, "the task ends before it starts; correct or remove the row");
    const double value = cell / options_.divide_by.value_or(1);
    lacks_unit_ = lacks_unit_ || cells_.lacks_unit();
    if (value > 0) (cells_.lacks_unit() ? bare_ : stated_).add(table_.line());
    if (!std::isfinite(value) || !cell_.range.contains(value))
      throw table_.error(column_,
                         fmt::format(R"("{}" is not legal; expected {} {}{})", shown_text(table_.text(column_)),
                                     quantity_hint(cell_.dimension), cell_.range.text(cell_.dimension),
                                     is_gap(table_.text(column_)) ? R"(, or "missing" beside "column")" : ""));
    if (field_ == "stake" && value >= kStakeLimit)
      throw table_.error(column_, fmt::format(R"(a stake of {:.3g} is above the limit of 2^62 (4.6e18); if the stakes )"
                                              R"(have 18 decimals, add "divide_by": 1e18 beside "column")",
                                              value));
    return is_round_trip_ ? value / 2 : value;
  }

  // Stakers stand in the order of their first rows. Each row without a name is a staker of its own.
  [[nodiscard]] std::vector<double> sums_of_stakers() const {
    std::vector<double> sums;
    std::unordered_map<std::string_view, std::size_t> places;
    for (std::size_t row = 0; row < values_.size(); ++row) {
      const std::string& staker = staker_of_value_[row];
      const auto [place, is_new] = places.try_emplace(staker, sums.size());
      if (is_new || staker.empty()) {
        sums.push_back(values_[row]);
      } else {
        sums[place->second] += values_[row];
      }
    }
    return sums;
  }

  // Stakes such as 1, 2, 4 and 7 may add up by chance, so only a row that is also named like a total is left out.
  void check_last_row() {
    constexpr std::size_t kMinUnnamed = 4;
    if (values_.size() < 2) return;
    const double sum = std::accumulate(values_.begin(), values_.end() - 1, 0.0);
    const bool is_sum = sum > 0 && std::abs(values_.back() - sum) <= 1e-3 * sum;  // The cells may be rounded.
    const std::string key = name_key(last_name_);
    const bool is_named = total_line_ != 0 || key.starts_with("total") || key.ends_with("total") ||
                          (has_names_ && last_name_.empty() && values_.size() >= kMinUnnamed);
    if (has_numbered_names_ && !is_named) return;  // The last row names a machine, as all others do.
    if (is_sum && is_named && (values_.size() > 2 || total_line_ != 0)) {
      values_.pop_back();
      note_total(last_line_);
    } else if (total_line_ != 0 ||
               (values_.size() >= kMinUnnamed && sum > 0 && std::abs(values_.back() - sum) <= 1e-6 * sum)) {
      warn_of_total(last_line_);
    }
  }

  void note_total(std::uint64_t line) const {
    note_input(table_.path(), fmt::format("line {} holds the total of the other rows, and is left out", line));
  }
  void warn_of_total(std::uint64_t line) const {
    warn_of_input(table_.path(), fmt::format(R"(column "{}": line {} looks like a total of other rows, but counts )"
                                             "like them; if it is a total, remove it",
                                             name_, line));
  }

  void check_unit_of_bare_numbers() const {
    if (bare_.size() > 0 && stated_.size() > 0 && cell_.dimension != Dimension::none &&
        cell_.dimension != Dimension::share) {
      warn_of_input(table_.path(),
                    fmt::format(R"(column "{}" has no unit in {}, unlike its other lines, so {} is assumed; )"
                                R"(write the unit into the file, or add "unit" beside "column")",
                                name_, bare_.text(), base_unit(cell_.dimension)));
      return;
    }
    const double median = median_of(values_);
    const std::string_view likely = values_.empty() ? "" : likely_unit(median, cell_.dimension, field_);
    if (likely.empty()) return;
    warn_of_input(table_.path(),
                  fmt::format(R"(column "{}" has no unit, so its median is read as {} {}, which is unlikely for a {}; )"
                              R"(add the unit beside "column", such as "unit": "{}")",
                              name_, median, base_unit(cell_.dimension),
                              field_.ends_with("load") ? "bandwidth" : field_, likely));
  }

  void fill_gaps() {
    const std::optional<double> given = stand_in_of(*options_.missing, cell_);
    if (gaps_.size() == 0) return;
    std::vector<double> known = values_;
    std::erase_if(known, [](double value) { return std::isnan(value); });
    if (!given && known.empty())
      throw UserError(fmt::format(R"({}: column "{}" has no value, and so no median; give "missing" a value)",
                                  table_.path(), name_));
    const double value = given.value_or(median_of(std::move(known)));
    std::ranges::replace_if(
        values_, [](double number) { return std::isnan(number); }, value);
    warn_of_input(table_.path(),
                  fmt::format(R"(column "{}" has no value in {}; {}{}{} stands in, as "missing" says)", name_,
                              gaps_.text(), given ? "" : "the median of ",
                              format_rounded_quantity(value, cell_.dimension), is_round_trip_ ? " one way" : ""));
  }

  const ColumnOptions& options_;
  const CellRule& cell_;
  std::string_view field_;
  TableReader& table_;
  std::size_t column_;
  std::string name_;
  QuantityCells cells_;
  bool is_round_trip_;
  std::optional<TaskPeriods> periods_;
  std::optional<UnansweredPings> unanswered_;
  LineList gaps_, bare_, stated_;  // The last two have numbers without and with a unit.
  std::vector<double> values_;
  std::optional<std::size_t> stakers_;  // the column by which the values are added up
  std::vector<std::string> staker_of_value_;
  std::string last_name_;  // the first text before the last value
  // These are the lines of the last value, of that value if its row is named like a total, and of an empty line after
  // it. Each is 0 if there is no such line.
  std::uint64_t last_line_ = 0, total_line_ = 0, empty_line_ = 0;
  bool lacks_unit_ = false, has_names_ = false;
  bool has_numbered_names_ = true;  // of all rows so far
};

}  // namespace

std::vector<double> read_quantity_rows(TableReader& table, std::size_t column, const ColumnOptions& options,
                                       const CellRule& cell, std::string_view field,
                                       const std::function<bool()>& is_left_out) {
  return QuantityReader{table, column, options, cell, field}.read(is_left_out);
}

std::shared_ptr<const std::vector<double>> read_quantity_column(const ColumnOptions& options, const CellRule& cell,
                                                                std::string_view field) {
  if (field == "shard_time" && options.count_column)
    throw UserError(R"("count_column" is only for nodes; remove it, and give each task a row)");
  if (field == "shard_time" && options.sum_by) throw UserError(R"("sum_by" is only for nodes; remove it)");
  if (field == "shard_time") return std::make_shared<const std::vector<double>>(read_task_times(options));
  if (options.start_column || options.order_by || options.more_paths)
    throw UserError(R"("start_column", "order_by" and "more_paths" are only for "shard_time"; remove them)");
  TableReader table{options.path.path,
                    {.text = {.format = options.format.value_or(TableFormat{}), .column = options.column}}};
  return std::make_shared<const std::vector<double>>(
      read_quantity_rows(table, table.column_index(options.column), options, cell, field, [] { return false; }));
}

}  // namespace stakemine::config
