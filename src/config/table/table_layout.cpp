// SPDX-License-Identifier: Apache-2.0
#include "config/table/table_layout.hpp"

#include "stakemine/core/input_notes.hpp"

#include "config/quoted.hpp"
#include "config/table/file_kinds.hpp"
#include "config/table/text_in_memory.hpp"
#include "config/table/written_number.hpp"

#include <array>
#include <cmath>
#include <map>
#include <span>

namespace stakemine::config {
namespace {

// So many records decide the separator and the header, and so many the form of numbers and dates.
constexpr std::size_t kProbedRecords = 64, kSampledRecords = 1000;

// A record that is not empty.
struct HeadRecord {
  std::size_t index = 0;  // among all records
  std::uint64_t line = 0;
  std::vector<std::string> cells;  // clean
  std::size_t filled = 0;          // cells with a text
  std::size_t reach = 0;           // cells up to the last with a text
  bool is_converted = false;       // from Windows-1252
};

// The whole lines of the first 256 KiB, or of more if these are few.
std::string head_of(const ByteSource& text) {
  constexpr std::ptrdiff_t kLeastLines = 8;
  const auto ends_line = [](char byte) { return byte == '\n' || byte == '\r'; };
  for (std::size_t bytes = std::size_t{1} << 18;; bytes *= 2) {
    std::string head(std::min<std::uint64_t>(bytes, text.size().value_or(bytes)), '\0');
    head.resize(text.read(0, head));
    if (head.size() < bytes) return head;
    if (bytes < ByteSource::kHeadBytes && std::ranges::count_if(head, ends_line) < kLeastLines) continue;
    const std::size_t end = head.find_last_of("\r\n");
    if (end == std::string::npos)
      throw UserError(fmt::format("{}:1: a first line of more than {} bytes; expected the names of at most {} columns",
                                  text.path(), bytes, CsvLimits::kColumns));
    head.resize(end + 1);
    return head;
  }
}

// The head of the text, read with one separator.
struct Probe {
  TableSeparator separator = TableSeparator::comma;
  std::vector<HeadRecord> records{};
  std::size_t width = 0, agreeing = 0;  // the most frequent number of fields, and how many records have it
  std::size_t header = 0;               // in `records`; or the first row, if the table has no header
  bool has_wanted = false;              // the header has the wanted column
  std::string error{};                  // that ended the reading
};

Probe read_head(const std::shared_ptr<const ByteSource>& head, TableSeparator separator, std::size_t most_records,
                std::uint64_t first_line) {
  const bool has_spaces = separator == TableSeparator::spaces;
  CsvReader reader{
      has_spaces ? std::make_shared<const ByteSource>(head->path(), with_tabs_for_spaces(*head, {})) : head,
      has_spaces ? '\t' : static_cast<char>(separator)};
  Probe probe{.separator = separator};
  std::map<std::size_t, std::size_t> widths;
  try {
    for (std::size_t index = 0; probe.records.size() < most_records && reader.next_of_any_length(); ++index) {
      if (reader.line() < first_line) continue;
      HeadRecord record{.index = index, .line = reader.line(), .cells = {}};
      for (const std::string_view field : reader.row()) {
        if (record.cells.emplace_back(clean_text(field)).empty()) continue;
        ++record.filled;
        record.reach = record.cells.size();
        record.is_converted = record.is_converted || (probe.records.size() < kProbedRecords && !is_utf8(field));
      }
      if (record.filled == 0) continue;
      if (!begins_comment(record.cells.front()) || record.cells.size() > 1) ++widths[record.cells.size()];
      probe.records.push_back(std::move(record));
    }
  } catch (const UserError& error) {  // The reader of the rows meets it again.
    probe.error = error.what();
  }
  for (const auto& [width, count] : widths)
    if (count >= probe.agreeing) std::tie(probe.width, probe.agreeing) = std::pair{width, count};
  return probe;
}

// A number, a date or a time.
bool is_value(const std::string& cell) {
  if (cell.find_first_of("0123456789") == std::string::npos) return false;
  if (cell.front() != 'T' && cell.front() != 'Z' && cell.find_first_not_of("0123456789-+./:TZ ") == std::string::npos)
    return true;
  const WrittenNumber number = read_written_number(cell);
  return number.exists() && (number.unit.empty() || number.is_unit_apart);
}

bool is_word(const std::string& cell) {
  return !cell.empty() && !is_value(cell) && !is_usual_missing_text(cell);
}

// Whether most texts of a column below a record are values.
bool has_values_below(std::span<const HeadRecord> records, std::size_t above, std::size_t column) {
  constexpr std::size_t kLookedAt = 16;
  std::size_t values = 0, words = 0;
  for (std::size_t row = above + 1; row < std::min(records.size(), above + 1 + kLookedAt); ++row) {
    if (column >= records[row].cells.size()) continue;
    values += is_value(records[row].cells[column]) ? 1 : 0;
    words += is_word(records[row].cells[column]) ? 1 : 0;
  }
  return values > words;
}

// A repeated header does not count.
bool is_repeated_below(std::span<const HeadRecord> records, std::size_t row, std::size_t column) {
  const std::vector<std::string>& cells = records[row].cells;
  return std::ranges::any_of(records.subspan(row + 1), [&](const HeadRecord& other) {
    return column < other.cells.size() && other.cells[column] == cells[column] && other.cells != cells;
  });
}

bool has_word_above_values(std::span<const HeadRecord> records, std::size_t row) {
  const std::vector<std::string>& cells = records[row].cells;
  for (std::size_t column = 0; column < cells.size(); ++column)
    if (is_word(cells[column]) && has_values_below(records, row, column)) return true;
  return false;
}

// Years, the numbers 0, 1, 2 that pandas writes, and a long scale such as wavelengths are names of columns.
bool are_numbers_names(const std::vector<double>& numbers) {
  constexpr std::size_t kLongScale = 8;
  const auto is_year = [](double number) { return number >= 1800 && number <= 2200 && number == std::floor(number); };
  const bool ascends = std::ranges::adjacent_find(numbers, std::greater_equal<>{}) == numbers.end();
  const bool descends = std::ranges::adjacent_find(numbers, std::less_equal<>{}) == numbers.end();
  if (numbers.empty() || (!ascends && !descends)) return false;
  const bool counts = numbers.size() > 2 && (numbers.front() == 0 || numbers.front() == 1) &&
                      numbers.back() - numbers.front() == static_cast<double>(numbers.size() - 1);
  return counts || numbers.size() >= kLongScale || std::ranges::all_of(numbers, is_year);
}

// Whether the record is like the rows below it, and so no header.
bool looks_like_row(std::span<const HeadRecord> records, std::size_t row) {
  const std::vector<std::string>& cells = records[row].cells;
  if (has_word_above_values(records, row)) return false;
  std::vector<double> numbers;
  std::size_t values = 0, words = 0, repeated = 0;
  for (std::size_t column = 0; column < cells.size(); ++column) {
    if (double number = 0; is_value(cells[column])) {
      ++values;
      if (parse_number(cells[column], number)) numbers.push_back(number);
    } else if (!cells[column].empty()) {
      ++words;
      repeated += is_repeated_below(records, row, column) ? 1 : 0;
    }
  }
  if (words > 0 && 2 * repeated > words) return true;
  return values > 0 && (numbers.size() < values || !are_numbers_names(numbers));
}

// The first record that is neither a title nor a row of names for groups of columns.
std::size_t first_full_record(const Probe& probe) {
  const std::vector<HeadRecord>& records = probe.records;
  std::size_t most_filled = 0, reach = 0;
  for (const HeadRecord& record : records) {
    if (record.cells.size() != probe.width) continue;
    most_filled = std::max(most_filled, record.filled);
    reach = std::max(reach, record.reach);
  }
  // R and pandas give the column of row names no name.
  const auto filled = [](const HeadRecord& record) { return record.filled + (record.cells.front().empty() ? 1 : 0); };
  const auto is_full = [&](const HeadRecord& record) {
    const bool fits =
        record.cells.size() == probe.width || (record.cells.size() >= reach && !begins_comment(record.cells.front()));
    return fits && 2 * filled(record) > most_filled;
  };
  const auto first = static_cast<std::size_t>(std::ranges::find_if(records, is_full) - records.begin());
  if (first >= records.size()) return 0;
  if (first + 1 < records.size() && records[first].filled < records[first + 1].filled &&
      records[first + 1].filled == most_filled && has_word_above_values(records, first + 1) &&
      !looks_like_row(records, first + 1))
    return first + 1;
  // A header with too few names is still the header.
  if (first > 0 && records[first - 1].filled > 1 && 2 * records[first - 1].filled > most_filled &&
      !begins_comment(records[first - 1].cells.front()) && looks_like_row(records, first))
    return first - 1;
  return first;
}

void find_header(const TextRequest& request, Probe& probe) {
  if (probe.records.empty()) return;
  const bool is_given = request.format.header_line.has_value();
  probe.header = is_given ? 0 : first_full_record(probe);
  const std::string wanted = name_key(request.column);
  const auto has_wanted = [&](const HeadRecord& record) {
    return !wanted.empty() &&
           std::ranges::any_of(record.cells, [&](const std::string& cell) { return name_key(cell) == wanted; });
  };
  probe.has_wanted = has_wanted(probe.records[probe.header]);
  for (std::size_t row = 0; !is_given && !probe.has_wanted && row < std::min(probe.records.size(), probe.header + 3);
       ++row) {
    probe.has_wanted = has_wanted(probe.records[row]);
    if (probe.has_wanted) probe.header = row;
  }
}

// The best separator gives a header with the wanted column, and then the most records of one width.
Probe find_separator(const std::shared_ptr<const ByteSource>& head, const TableRequest& request,
                     std::optional<TableSeparator> given, std::uint64_t first_line) {
  const auto probe_with = [&](TableSeparator separator) {
    Probe probe = read_head(head, separator, kProbedRecords, first_line);
    find_header(request.text, probe);
    return probe;
  };
  const auto fits = [](const Probe& probe) {
    return probe.has_wanted && probe.records[probe.header].cells.size() == probe.width;
  };
  const auto rank = [&](const Probe& probe) {
    const bool is_divided = probe.has_wanted ? fits(probe) : probe.width > 1;
    return std::array<std::size_t, 3>{probe.has_wanted ? 1U : 0U, is_divided ? 1U : 0U,
                                      is_divided ? probe.agreeing : 0};
  };
  Probe best = probe_with(given.value_or(request.usual_separator));
  if (given || (fits(best) && (best.width > 1 || best.agreeing == best.records.size()))) return best;
  for (const TableSeparator separator :
       {TableSeparator::comma, TableSeparator::bar, TableSeparator::semicolon, TableSeparator::tab}) {
    Probe probe = probe_with(separator);
    // In a tie, the commas are decimal commas.
    const bool wins_tie = best.separator == TableSeparator::comma && probe.width > 1;
    if (rank(probe) > rank(best) || (wins_tie && rank(probe) == rank(best))) best = std::move(probe);
  }
  if (best.has_wanted) return best;
  // Spaces also stand within texts, so they must divide nearly all records alike.
  Probe spaced = probe_with(TableSeparator::spaces);
  const bool is_regular = spaced.width > 1 && 10 * spaced.agreeing >= 9 * spaced.records.size();
  const bool is_better =
      best.width <= 1 || fits(spaced) || (best.separator == TableSeparator::comma && spaced.agreeing > best.agreeing);
  if (is_regular && is_better) return spaced;
  return best;
}

// Excel writes and reads a first line such as "sep=;".
std::optional<TableSeparator> separator_in_first_line(std::string_view head) {
  std::string_view line = head.substr(0, head.find_first_of("\r\n"));
  if (line.starts_with("\uFEFF")) line.remove_prefix(3);
  if (line.starts_with('"')) line.remove_prefix(1);
  if (line.size() < 5 || !line.starts_with("sep=")) return std::nullopt;
  for (const auto& [name, separator] : enum_names(TableSeparator{}))
    if (line[4] == static_cast<char>(separator)) return separator;
  return std::nullopt;
}

// A row such as ",kg,cm,-": no value above the columns of values, and nothing above the others.
bool is_row_of_units(std::span<const HeadRecord> records, std::size_t row) {
  constexpr std::size_t kLeastRowsBelow = 2;
  if (row + kLeastRowsBelow >= records.size()) return false;
  const std::vector<std::string>& cells = records[row].cells;
  const auto is_unit = [](const std::string& cell) { return cell == "-" || is_word(cell); };
  if (cells.size() < 2 || std::ranges::any_of(cells, is_value) || std::ranges::none_of(cells, is_unit)) return false;
  for (std::size_t column = 0; column < cells.size(); ++column)
    if (!cells[column].empty() && (!has_values_below(records, row, column) || is_repeated_below(records, row, column)))
      return false;
  return true;
}

// Gives names to the columns that have none, except the first, and indexes all of them.
void index_names(const std::string& path, TableLayout& layout) {
  bool has_unnamed = false;
  for (std::size_t column = 0; column < layout.names.size(); ++column) {
    std::string& name = layout.names[column];
    layout.is_empty.push_back(name.empty() &&
                              std::ranges::all_of(layout.sample, [&](const auto& row) { return row[column].empty(); }));
    if (name.empty() && std::exchange(has_unnamed, true)) name = fmt::format("column_{}", column + 1);
    if (!layout.by_name.emplace(name, column).second)
      throw UserError(fmt::format(R"({}:{}: two columns are named "{}"; rename one of them)", path, layout.header_line,
                                  shown_text(name)));
    layout.by_key.emplace(name_key(name), column);
  }
}

// Sets the names, and returns the place of the first row among the records.
std::size_t take_header(const std::string& path, const TableRequest& request, const Probe& probe, TableLayout& layout) {
  const std::optional<std::uint64_t> given = request.text.format.header_line;
  const HeadRecord& first = probe.records[probe.header];
  const bool is_like_row = !given && looks_like_row(probe.records, probe.header);
  layout.header_line = first.line;
  if (probe.header > 0)
    note_input(path, fmt::format(R"(the table begins on line {}, and the lines above it are skipped; "header_line" in )"
                                 R"("format" names another line)",
                                 first.line));
  if (given == 0U || (is_like_row && !probe.has_wanted)) {
    for (std::size_t column = 1; column <= first.cells.size(); ++column)
      layout.names.push_back(fmt::format("column_{}", column));
    if (!given)
      warn_of_input(path,
                    fmt::format(R"(line {} looks like a row, not like a header, so the columns are named column_1 )"
                                R"(to column_{}; if it is the header, set "header_line" in "format")",
                                first.line, first.cells.size()));
    layout.records_above = first.index;
    return probe.header;
  }
  if (is_like_row)
    warn_of_input(path, fmt::format(R"(line {} is taken for the header, but looks like a row; if it is one, set )"
                                    R"("header_line" in "format" to 0)",
                                    first.line));
  layout.names = first.cells;
  // R's write.table gives the row names no field in the header. Between commas, a decimal comma could look the same.
  const bool has_row_names = probe.separator != TableSeparator::comma && first.cells.size() + 1 == probe.width &&
                             probe.agreeing + 1 == probe.records.size() && probe.records.back().reach == probe.width;
  if (has_row_names) {
    layout.names.insert(layout.names.begin(), "");
    note_input(path, "the header has one name too few, so the first column is taken for the names of the rows");
  }
  std::size_t last = probe.header;
  if (is_row_of_units(probe.records, last + 1))
    warn_of_input(path, fmt::format("line {} is skipped, because it looks like a row of units and has no number",
                                    probe.records[++last].line));
  layout.records_above = probe.records[last].index + 1;
  return last + 1;
}

std::string separator_in_words(TableSeparator separator) {
  if (separator == TableSeparator::spaces) return "spaces";
  return separator == TableSeparator::tab ? "tabs" : fmt::format(R"("{}")", static_cast<char>(separator));
}

}  // namespace

std::string with_tabs_for_spaces(const ByteSource& text, const TextRequest& request) {
  TextInMemory converted{text.path(), request.memory_bytes};
  std::string piece(std::size_t{1} << 16, '\0'), out;
  bool is_in_quotes = false, has_gap = false, is_at_line_begin = true;
  for (std::uint64_t offset = 0;;) {
    const std::size_t count = text.read(offset, piece);
    if (count == 0) return converted.take();
    offset += count;
    out.clear();
    for (const char byte : std::string_view{piece}.substr(0, count)) {
      if (!is_in_quotes && (byte == ' ' || byte == '\t')) {
        has_gap = true;
        continue;
      }
      const bool ends_line = byte == '\n' || byte == '\r';
      if (has_gap && !is_at_line_begin && !ends_line) out += '\t';
      out += byte;
      is_in_quotes = !ends_line && is_in_quotes != (byte == '"');
      is_at_line_begin = ends_line;
      has_gap = false;
    }
    converted.append(out);
  }
}

TableLayout find_layout(const ByteSource& text, const TableRequest& request) {
  const std::string& path = text.path();
  const TableFormat& format = request.text.format;
  std::string head_text = head_of(text);
  refuse_other_text(path, std::string_view{head_text}.substr(0, std::size_t{1} << 14));
  const std::optional<TableSeparator> stated = separator_in_first_line(head_text);
  const std::uint64_t first_line = std::max<std::uint64_t>(format.header_line.value_or(0), stated ? 2 : 1);
  const auto head = std::make_shared<const ByteSource>(path, std::move(head_text));
  Probe probe = find_separator(head, request, format.separator ? format.separator : stated, first_line);
  if (probe.records.empty() && !probe.error.empty()) throw UserError(probe.error);
  if (probe.records.empty())
    throw UserError(first_line > 1 ? fmt::format("{}: has no table from line {} on", path, first_line)
                                   : fmt::format("{}: is empty; its first line must name the columns", path));
  if (!format.separator && probe.separator != request.usual_separator && probe.width > 1)
    note_input(path, fmt::format("its fields are separated by {}", separator_in_words(probe.separator)));
  if (std::ranges::any_of(probe.records, &HeadRecord::is_converted)) note_windows_1252(path);

  TableLayout layout;
  layout.separator = probe.separator;
  const std::size_t first_row = take_header(path, request, probe, layout);
  layout.has_separators_at_ends = probe.width > layout.names.size();
  if (probe.records.size() == kProbedRecords) probe = read_head(head, probe.separator, kSampledRecords, first_line);
  for (HeadRecord& record : std::span{probe.records}.subspan(first_row)) {
    // Short records are left out, so that the sample cannot take much more memory than the head.
    if (record.reach > layout.names.size() || 2 * record.cells.size() < layout.names.size()) continue;
    if (record.cells == layout.names) continue;
    record.cells.resize(layout.names.size());
    layout.sample.push_back(std::move(record.cells));
  }
  index_names(path, layout);
  find_number_styles(path, request, layout);
  return layout;
}

void note_windows_1252(const std::string& path) {
  note_input(path, R"(its text is not UTF-8, and is read as Windows-1252; if letters look wrong, set "encoding" in )"
                   R"("format")");
}

}  // namespace stakemine::config
