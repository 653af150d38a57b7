// SPDX-License-Identifier: Apache-2.0
#include "input/table/table_reader.hpp"

#include "core/did_you_mean.hpp"
#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/graph/graph_file.hpp"
#include "input/opening_old_study.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/json_table.hpp"
#include "input/table/log_formats.hpp"
#include "input/table/sheet.hpp"
#include "input/table/table_file.hpp"
#include "input/table/table_layout.hpp"
#include "input/table/written_number.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

bool is_blank(std::string_view field) {
  return trimmed(field).empty();
}

// Nearly all fields of a clean file are decided by this test.
bool begins_like_number(std::string_view field) {
  return !field.empty() && field.front() >= '+' && field.front() <= '9';
}

// Reads the usual form, such as "27,4", without the cost of read_written_number().
bool parse_with_decimal_comma(std::string_view text, double& number) {
  std::array<char, 64> with_point{};
  if (text.size() > with_point.size() || text.find('.') != std::string_view::npos) return false;
  std::ranges::replace_copy(text, with_point.begin(), ',', '.');
  return parse_number({with_point.data(), text.size()}, number);
}

std::string refusal_of_ambiguous_number(std::string_view text) {
  const WrittenNumber number = read_written_number(text);
  return fmt::format(
      R"("{}" is ambiguous; beside "path", write "format": {{"decimal_comma": false}} if it is {}, or true if it is {} )"
      "(`inspect` and `predict` take --format decimal_comma=false)",
      shown_text(text), number.with_point.value_or(0), number.with_comma.value_or(0));
}

CsvReader records_of(const TextFile& file, const TableLayout& layout) {
  if (layout.sheet != nullptr) return CsvReader{layout.sheet};
  return {file.bytes, layout.separator == TableSeparator::spaces ? '\t' : static_cast<char>(layout.separator)};
}

}  // namespace

struct TableReader::Opened {
  TextFile file;
  TableLayout layout;
};

TableReader::Opened TableReader::open(const std::string& path, TableRequest request) {
  // The file does not have the new name of a column, so its own name must lead to the sheet and the header.
  const std::optional<Value>& stated = request.text.format.columns;
  if (stated && !stated->object().empty()) request.text.column = stated->object().front().value.string();
  auto [file, sheet] = open_table_file(path, request.text);
  if (sheet != nullptr) return {std::move(file), find_layout(sheet, request)};
  const bool has_graph_nodes = request.text.format.list == "nodes" && begins_like_graph_markup(*file.bytes);
  if (has_graph_nodes || begins_like_json_table(*file.bytes)) {
    TableRequest whole{.text = request.text};
    whole.text.extent = TextRequest::Extent::whole;
    if (request.text.extent != whole.text.extent && file.bytes->size()) file = open_text_file(path, whole.text);
    whole.text.format.columns.reset();
    file = has_graph_nodes ? csv_of_nodes(read_graph_file(path, whole.text.format))
                           : csv_of_json(*file.bytes, request.text.format.list);
    whole.text.format = {
        .separator = TableSeparator::comma, .decimal_comma = false, .header_line = 1, .columns = stated};
    return {file, find_layout(*file.bytes, whole)};
  }
  if (std::optional<std::string> csv =
          request.text.format.separator ? std::nullopt : csv_of_log(*file.bytes, request.text)) {
    TableRequest converted = request;
    converted.text.format.separator = TableSeparator::comma;
    file.bytes = std::make_shared<const ByteSource>(path, std::move(*csv));
    return {file, find_layout(*file.bytes, converted)};
  }
  TableLayout layout = find_layout(*file.bytes, request);
  if (layout.separator == TableSeparator::spaces)
    file.bytes =
        std::make_shared<const ByteSource>(path, with_tabs_for_spaces(*file.bytes, request.text, layout.least_gap));
  return {std::move(file), std::move(layout)};
}

TableReader::TableReader(const std::string& path, const TableRequest& request) : TableReader(open(path, request)) {}

TableReader::TableReader(Opened opened)
    : layout_(std::make_shared<const TableLayout>(std::move(opened.layout))),
      records_(records_of(opened.file, *layout_)),
      whole_bytes_(opened.file.whole_bytes),
      is_plain_(std::ranges::all_of(layout_->styles, &NumberStyle::is_plain)) {
  for (std::size_t record = 0; record < layout_->records_above; ++record) (void)records_.next_of_any_length();
  records_.set_header(layout_->names);
}

TableReader::TableReader(const TableReader& whole, const CsvPart& part)
    : layout_(whole.layout_), records_(whole.records_, part), is_plain_(whole.is_plain_) {}

const std::vector<std::string>& TableReader::written_header() const {
  return layout_->written_names;
}

TableSeparator TableReader::separator() const {
  return layout_->separator;
}

bool TableReader::has_decimal_comma() const {
  return layout_->has_decimal_comma;
}

std::optional<bool> TableReader::has_comments() const {
  return layout_->has_comments;
}

bool TableReader::has_stated_role(std::string_view role) const {
  return layout_->stated_columns.find(role) != nullptr;
}

bool TableReader::is_empty_column(std::size_t column) const {
  return layout_->is_empty[column];
}

const std::string& TableReader::unit(std::size_t column) const {
  return layout_->styles[column].unit;
}

const std::vector<std::vector<std::string>>& TableReader::sample() const {
  return layout_->sample;
}

std::optional<std::size_t> TableReader::find_column(std::string_view name) const {
  const std::string clean{trimmed(name)};
  if (const auto found = layout_->by_name.find(clean); found != layout_->by_name.end()) return found->second;
  const std::string key = name_key(clean);
  if (key.empty() || layout_->by_key.count(key) != 1) return std::nullopt;
  const std::size_t column = layout_->by_key.find(key)->second;
  note_input(path(), fmt::format(R"(column "{}" is taken for "{}")", shown_text(header()[column]), shown_text(clean)));
  return column;
}

std::size_t TableReader::column_index(std::string_view name) const {
  if (const auto column = find_column(name)) return *column;
  const std::vector<std::string_view> legal(header().begin(), header().end());
  std::string hint = fmt::format("its columns are {}", quoted_list(legal));
  if (const auto nearest = nearest_name(name, legal)) hint = did_you_mean(shown_text(*nearest));
  if (legal.size() == 1 && legal.front().find_first_of(",;\t|") != std::string_view::npos)
    hint = fmt::format(R"(its only column is "{}"; is the separator right?)", shown_text(legal.front()));
  throw UserError(
      fmt::format(R"({}:{}: there is no column "{}"; {})", path(), layout_->header_line, shown_text(name), hint));
}

bool TableReader::next() {
  do {
    if (!records_.next_of_any_length()) return false;
  } while (is_skipped());
  if (records_.row().size() != header().size()) check_width();
  return true;
}

// For nearly all rows, the first field alone shows that the row is not skipped.
bool TableReader::is_skipped() const {
  const std::span<const std::string_view> row = records_.row();
  if (begins_like_number(row.front()) && row.front().front() != layout_->written_names.front().c_str()[0]) return false;
  const std::string_view first = trimmed(row.front());
  if (first.empty() && header().size() > 1 && std::ranges::all_of(row, is_blank))
    return layout_->sheet == nullptr || !layout_->sheet->row_has(line(), CellType::formula_without_value);
  if (has_comments() == true && begins_with_comment_mark(records_)) return true;
  if (row.size() != header().size()) {
    if (row.size() == 1 && first == "*") {  // Some lists of servers end with this mark.
      note_input(path(), R"(lines that have only "*" are skipped)");
      return true;
    }
    if (!begins_comment(first)) return false;
    note_input(path(), fmt::format(R"(lines that begin with "{}" are skipped)", first.front()));
    return true;
  }
  for (std::size_t column = 0; column < row.size(); ++column)
    if (!is_empty_column(column) && text(column) != layout_->written_names[column]) return false;
  note_input(path(), "lines that repeat the header are skipped");
  return true;
}

// Separators at the end of a line may be absent or too many.
void TableReader::check_width() const {
  const std::span<const std::string_view> row = records_.row();
  const std::size_t columns = header().size();
  bool fits = row.size() < columns || std::ranges::all_of(row.subspan(columns), is_blank);
  for (std::size_t column = row.size(); fits && column < columns; ++column) fits = is_empty_column(column);
  // An unquoted separator in a row whose last field is empty also gives one empty field too many.
  if (fits && (row.size() < columns || layout_->has_separators_at_ends)) return;
  throw UserError(fmt::format("{}:{}: {} fields, but the header has {}", path(), line(), row.size(), columns));
}

std::string_view TableReader::field(std::size_t column) const {
  return column < records_.row().size() ? records_.row()[column] : std::string_view{};
}

CellType TableReader::type(std::size_t column) const {
  return layout_->sheet == nullptr ? CellType::text : layout_->sheet->type_at(line(), column);
}

UserError TableReader::error(std::size_t column, std::string_view what) const {
  if (type(column) == CellType::formula_without_value)
    return records_.error(column, fmt::format("its formula has no saved value; {}", kSaveFormulas));
  if (const std::string_view cell = trimmed(field(column)); is_spreadsheet_error(cell))
    return records_.error(column, fmt::format(R"(the value is missing, because a formula failed with "{}")", cell));
  if (can_continue() && may_be_comment(*this))
    return records_.error(column, fmt::format("{}; if this line is a comment, remove it", what));
  return records_.error(column, what);
}

bool TableReader::is_named_total() const {
  constexpr std::array<std::string_view, 15> kWords{"total",   "totals", "grandtotal", "subtotal", "sum",
                                                    "summe",   "gesamt", "totale",     "totaal",   "somme",
                                                    "average", "mean",   "итого",      "合计",     "合計"};
  constexpr std::size_t kLongest = 16;
  if (begins_like_number(records_.row().front())) return false;
  const auto first = std::ranges::find_if_not(records_.row(), is_blank);
  if (first == records_.row().end() || first->size() > kLongest) return false;
  const std::string_view word = trimmed(*first);
  return static_cast<unsigned char>(word.front()) >= 'A' && std::ranges::find(kWords, name_key(word)) != kWords.end();
}

std::string_view TableReader::text(std::size_t column) const {
  return trimmed(field(column));
}

std::optional<NumberWithUnit> TableReader::read_number(std::size_t column, std::string_view text,
                                                       Remark& remark) const {
  const NumberStyle& style = layout_->styles[column];
  double value = 0;
  const bool is_sure = style.basis != NumberStyle::Basis::assumed;
  const auto if_finite = [&] { return std::isfinite(value) ? std::optional{NumberWithUnit{value}} : std::nullopt; };
  if (style.is_plain && parse_number(text, value)) return if_finite();
  if (layout_->sheet != nullptr && type(column) != CellType::text && text == field(column)) return stored_number(text);
  if (!style.is_plain && style.has_decimal_comma && is_sure && parse_with_decimal_comma(text, value))
    return if_finite();
  WrittenNumber number = read_written_number(text);
  const std::optional<double>& with_expected_mark = style.has_decimal_comma ? number.with_comma : number.with_point;
  const std::optional<double>& other = style.has_decimal_comma ? number.with_point : number.with_comma;
  if (with_expected_mark) {
    if (!is_sure && number.is_ambiguous() && !OpeningOldStudy::is_active()) remark = Remark::assumed_mark;
    return NumberWithUnit{*with_expected_mark, std::move(number.unit)};
  }
  if (!other || style.basis == NumberStyle::Basis::given) return std::nullopt;
  remark = Remark::other_mark;
  return NumberWithUnit{*other, std::move(number.unit)};
}

std::optional<NumberWithUnit> TableReader::number_with_unit(std::size_t column) const {
  Remark remark = Remark::none;
  std::optional<NumberWithUnit> number = read_number(column, text(column), remark);
  if (remark == Remark::assumed_mark) throw records_.error(column, refusal_of_ambiguous_number(text(column)));
  tell(column, remark);
  return number;
}

std::optional<double> TableReader::parse(std::size_t column, std::string_view text) const {
  Remark remark = Remark::none;
  const std::optional<NumberWithUnit> number = read_number(column, text, remark);
  if (!number || (!number->unit.empty() && number->unit != layout_->styles[column].unit)) return std::nullopt;
  return number->number;
}

double TableReader::number(std::size_t column) const {
  double value = 0;
  if (is_plain_ && parse_number(field(column), value) && std::isfinite(value)) return value;
  return unusual_number(column);
}

double TableReader::unusual_number(std::size_t column) const {
  const std::optional<NumberWithUnit> number = number_with_unit(column);
  if (number && number->unit.empty()) return number->number;
  if (number && number->unit == layout_->styles[column].unit) {
    tell(column, Remark::dropped_unit);
    return number->number;
  }
  const std::string_view written = text(column);
  if (written.empty()) throw error(column, "the value is missing");
  double value = 0;
  const bool is_infinite = parse_number(written, value) && !std::isfinite(value);
  throw error(column, fmt::format(R"("{}" is not a {}number)", shown_text(written), is_infinite ? "finite " : ""));
}

// The notes name no line and no value, so that all parts of a table write the same ones.
void TableReader::tell(std::size_t column, Remark remark) const {
  if (remark == Remark::none) return;
  told_.resize(header().size());
  const auto bit = static_cast<std::uint8_t>(remark);
  if ((told_[column] & bit) != 0) return;
  told_[column] |= bit;
  const NumberStyle& style = layout_->styles[column];
  const std::string name = shown_text(header()[column]);
  const std::string reading =
      fmt::format(R"({}; "decimal_comma" in "format" says which mark is the decimal one)",
                  style.has_decimal_comma ? "1,234 is read as a little more than one, and 1.234 as 1234"
                                          : "1.234 is read as a little more than one, and 1,234 as 1234");
  if (remark == Remark::dropped_unit) {
    note_input(path(),
               fmt::format(R"(column "{}": its numbers are read without the "{}")", name, shown_text(style.unit)));
  } else {
    warn_of_input(path(), fmt::format(R"(column "{}" has numbers with a decimal {}, unlike the first rows: {})", name,
                                      style.has_decimal_comma ? "point" : "comma", reading));
  }
}

}  // namespace stakemine::config
