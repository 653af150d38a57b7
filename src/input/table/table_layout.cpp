// SPDX-License-Identifier: Apache-2.0
#include "input/table/table_layout.hpp"

#include "core/input_notes.hpp"
#include "input/table/layout_cache.hpp"
#include "input/table/sheet.hpp"
#include "input/table/stated_columns.hpp"
#include "input/table/table_header.hpp"
#include "input/text/encoding.hpp"
#include "input/text/file_kinds.hpp"
#include "input/text/text_in_memory.hpp"

#include <array>
#include <map>
#include <span>

namespace stakemine::config {
namespace {

// The probed records decide the separator and the header. The sampled records decide the form of numbers and dates.
constexpr std::size_t kProbedRecords = 64, kSampledRecords = 1000;

// Returns the whole lines of the first 256 KiB, or of more if these are few.
std::string head_of(const ByteSource& text) {
  constexpr std::ptrdiff_t kMinLines = 8;
  const auto ends_line = [](char byte) { return byte == '\n' || byte == '\r'; };
  for (std::size_t bytes = std::size_t{1} << 18;; bytes *= 2) {
    std::string head(std::min<std::uint64_t>(bytes, text.size().value_or(bytes)), '\0');
    head.resize(text.read(0, head));
    if (head.size() < bytes) return head;
    if (bytes < ByteSource::kHeadBytes && std::ranges::count_if(head, ends_line) < kMinLines) continue;
    const std::size_t end = head.find_last_of("\r\n");
    if (end == std::string::npos)
      throw UserError(fmt::format("{}:1: a first line of more than {} bytes; expected the names of at most {} columns",
                                  text.path(), bytes, CsvLimits::kColumns));
    head.resize(end + 1);
    return head;
  }
}

TableSample read_records(CsvReader reader, TableSeparator separator, std::size_t most_records,
                         std::uint64_t first_line) {
  constexpr std::size_t kMaxBytes = ByteSource::kHeadBytes, kMinRecords = 2;  // for a sheet, which has no head
  TableSample probe{.separator = separator};
  std::map<std::size_t, std::size_t> widths;
  std::size_t bytes = 0;
  try {
    for (std::size_t index = 0; probe.records.size() < most_records && reader.next_of_any_length(); ++index) {
      if (reader.line() < first_line) continue;
      if (bytes > kMaxBytes && probe.records.size() >= kMinRecords) break;
      HeadRecord record{.index = index, .line = reader.line(), .cells = {}};
      for (const std::string_view field : reader.row()) {
        bytes += field.size();
        if (record.cells.emplace_back(trimmed(field)).empty()) continue;
        ++record.filled;
        record.reach = record.cells.size();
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

TableSample read_head(const std::shared_ptr<const ByteSource>& head, TableSeparator separator, std::size_t most_records,
                      std::uint64_t first_line, std::size_t least_gap = 1) {
  if (separator != TableSeparator::spaces)
    return read_records({head, static_cast<char>(separator)}, separator, most_records, first_line);
  const auto with_tabs = std::make_shared<const ByteSource>(head->path(), with_tabs_for_spaces(*head, {}, least_gap));
  TableSample probe = read_records({with_tabs, '\t'}, separator, most_records, first_line);
  probe.least_gap = least_gap;
  return probe;
}

bool has_cell(const TableSample& probe, bool (*fits)(const std::string& cell)) {
  return std::ranges::any_of(probe.records,
                             [&](const HeadRecord& record) { return std::ranges::any_of(record.cells, fits); });
}

bool is_one_number(const std::string& cell) {
  double number = 0;
  return parse_number(cell, number);
}

bool begins_with_two_numbers(const std::string& cell) {
  const std::size_t space = cell.find(' ');
  return space != std::string::npos && is_one_number(cell.substr(0, space)) &&
         is_one_number(cell.substr(space + 1, cell.find(' ', space + 1) - space - 1));
}

// In aligned columns, single spaces stand within texts such as "New York", and wider gaps between the fields.
void prefer_aligned_columns(const std::shared_ptr<const ByteSource>& head, std::uint64_t first_line,
                            TableSample& probe) {
  if (probe.separator != TableSeparator::spaces || probe.agreeing == probe.records.size()) return;
  TableSample aligned = read_head(head, TableSeparator::spaces, kProbedRecords, first_line, 2);
  if (aligned.width > 1 && aligned.agreeing > probe.agreeing && !has_cell(aligned, begins_with_two_numbers))
    probe = std::move(aligned);
}

// Counts the records of the usual width. Comments do not count, because a comment may have as many words as a row has
// fields.
std::size_t agreeing_rows(const TableSample& probe) {
  return static_cast<std::size_t>(std::ranges::count_if(probe.records, [&](const HeadRecord& record) {
    return record.cells.size() == probe.width && !begins_comment(record.cells.front());
  }));
}

bool has_fitting_header(const TableSample& probe) {
  return probe.has_wanted && probe.records[probe.header].cells.size() == probe.width;
}

// A separator with a greater rank is better.
std::array<std::size_t, 3> rank_of_separator(const TableSample& probe) {
  const bool is_divided = probe.has_wanted ? has_fitting_header(probe) : probe.width > 1;
  return {probe.has_wanted ? 1U : 0U, is_divided ? 1U : 0U, is_divided ? probe.agreeing : 0};
}

// Tools such as `sinfo -l` print the date and the time above their table.
bool is_time_above_table(const HeadRecord& record) {
  const auto is_clock = [](const std::string& cell) { return std::ranges::count(cell, ':') == 2; };
  return record.index == 0 && std::ranges::any_of(record.cells, is_clock);
}

bool spaces_divide_better(const TableSample& spaced, const TableSample& best) {
  // Spaces also stand within texts, so they must divide nearly all records alike, or all but the comments.
  const auto fits = [&](const HeadRecord& record) {
    return record.cells.size() == spaced.width || begins_comment(record.cells.front()) || is_time_above_table(record);
  };
  const bool divides_rows = agreeing_rows(spaced) > 1 && std::ranges::all_of(spaced.records, fits);
  const bool is_regular = spaced.width > 1 && (divides_rows || 10 * spaced.agreeing >= 9 * spaced.records.size());
  // In "Oslo,Norway Lima,Peru 7", the commas belong to the names.
  const bool frees_numbers =
      agreeing_rows(spaced) == agreeing_rows(best) && !has_cell(best, is_one_number) &&
      std::ranges::all_of(spaced.records, [](const HeadRecord& record) { return is_one_number(record.cells.back()); });
  const bool beats_commas =
      best.separator == TableSeparator::comma && (agreeing_rows(spaced) > agreeing_rows(best) || frees_numbers);
  // In "down_from [min];up_at;node", a space sets a wanted name apart only by chance.
  const bool divides_less = spaced.width < best.width && best.agreeing == best.records.size();
  return is_regular && (best.width <= 1 || (has_fitting_header(spaced) && !divides_less) || beats_commas);
}

// The best separator gives a header with the wanted column, and then the most records of one width.
TableSample find_separator(const std::shared_ptr<const ByteSource>& head, const TableRequest& request,
                           std::optional<TableSeparator> given, std::uint64_t first_line) {
  const auto probe_with = [&](TableSeparator separator) {
    TableSample probe = read_head(head, separator, kProbedRecords, first_line);
    prefer_aligned_columns(head, first_line, probe);
    find_header(request.text, probe);
    return probe;
  };
  TableSample best = probe_with(given.value_or(request.usual_separator));
  if (given || (has_fitting_header(best) && (best.width > 1 || best.agreeing == best.records.size()))) return best;
  for (const TableSeparator separator :
       {TableSeparator::comma, TableSeparator::bar, TableSeparator::semicolon, TableSeparator::tab}) {
    TableSample probe = probe_with(separator);
    // In a tie, the commas are decimal commas.
    const bool wins_tie = best.separator == TableSeparator::comma && probe.width > 1;
    const auto rank = rank_of_separator(probe), best_rank = rank_of_separator(best);
    if (rank > best_rank || (wins_tie && rank == best_rank)) best = std::move(probe);
  }
  if (best.has_wanted) return best;
  TableSample spaced = probe_with(TableSeparator::spaces);
  if (spaces_divide_better(spaced, best)) return spaced;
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

std::string separator_in_words(TableSeparator separator, std::size_t least_gap) {
  if (separator == TableSeparator::spaces) return least_gap > 1 ? "two or more spaces" : "spaces";
  return separator == TableSeparator::tab ? "tabs" : fmt::format(R"("{}")", static_cast<char>(separator));
}

void refuse_empty_table(const std::string& path, const TableSample& probe, std::uint64_t first_line) {
  if (!probe.records.empty()) return;
  if (!probe.error.empty()) throw UserError(probe.error);
  throw UserError(first_line > 1 ? fmt::format("{}: has no table from line {} on", path, first_line)
                                 : fmt::format("{}: is empty; its first line must name the columns", path));
}

// A renamed column can still be found by its name in the file.
void apply_stated_columns(const std::string& path, const Value& columns, TableLayout& layout) {
  layout.stated_columns = columns;
  layout.names = with_stated_roles(path, layout.written_names, columns);
  for (std::size_t column = 0; column < layout.names.size(); ++column) layout.by_name[layout.names[column]] = column;
}

// \param probe has its header. \param read_sample reads the same records, and more.
template <class ReadSample>
TableLayout layout_of(const std::string& path, const TableRequest& request, TableSample probe,
                      std::shared_ptr<const Sheet> sheet, const ReadSample& read_sample) {
  TableLayout layout;
  layout.sheet = std::move(sheet);
  layout.separator = probe.separator;
  layout.least_gap = probe.least_gap;
  const std::size_t first_row = take_header(path, request, probe, layout);
  layout.has_separators_at_ends = probe.width > layout.names.size();
  if (probe.records.size() == kProbedRecords) probe = read_sample();
  for (HeadRecord& record : std::span{probe.records}.subspan(first_row)) {
    // Short records are left out, so that the sample cannot take much more memory than the head.
    if (record.reach > layout.names.size() || 2 * record.cells.size() < layout.names.size()) continue;
    if (record.cells == layout.names) continue;
    if (request.text.format.comments == true && begins_comment(record.cells.front())) continue;
    record.cells.resize(layout.names.size());
    layout.sample.push_back(std::move(record.cells));
    layout.sample_lines.push_back(record.line);
  }
  layout.has_comments = request.text.format.comments;
  index_names(path, request.text.column, layout);
  layout.written_names = layout.names;
  if (request.text.format.columns) apply_stated_columns(path, *request.text.format.columns, layout);
  find_number_styles(path, request, layout);
  return layout;
}

// Says which cells of a sheet are not read as they are stored.
void tell_of_cells(const Sheet& sheet, const TableLayout& layout) {
  constexpr std::size_t kMaxWarnings = 5;
  if (sheet.has_merged_rows()) note_input(sheet.path(), "a value in merged cells is read in each of their rows");
  const auto formulas = sheet.count_below(layout.records_above, CellType::formula_without_value);
  std::size_t warnings = 0;
  for (std::size_t column = 0; column < formulas.size() && warnings <= kMaxWarnings; ++column) {
    if (formulas[column] == 0) continue;
    const std::string location =
        ++warnings > kMaxWarnings ? "further columns" : fmt::format(R"(column "{}")", shown_text(layout.names[column]));
    warn_of_input(sheet.path(),
                  fmt::format("{}: formulas have no saved values, and count as missing; {}", location, kSaveFormulas));
  }
}

// Slurm's `sinfo -l` ends each row with a reason such as "Not responding", whose spaces separate nothing.
std::size_t most_gaps_in_line(const ByteSource& text) {
  std::string head(512, '\0');
  head.resize(text.read(0, head));
  const std::size_t begin = head.find("NODELIST "), reason = head.find(" REASON", begin);
  if (reason == std::string::npos) return std::string::npos;
  const std::size_t end = head.find_first_of("\r\n", begin);
  const bool begins_line = begin == 0 || head[begin - 1] == '\n';
  if (!begins_line || end < reason || trimmed(head.substr(reason, end - reason)) != "REASON") return std::string::npos;
  std::size_t gaps = 0;
  for (std::size_t position = begin; position <= reason; ++position)
    if (head[position] == ' ' && head[position + 1] != ' ') ++gaps;
  return gaps;
}

// Says which gaps of a line separate fields.
struct GapSeparators {
  std::size_t least_width, most_in_line, in_line = 0;

  void begin_line() { in_line = 0; }
  // Returns a tab for a gap that separates fields, and a space for any other gap.
  char next(std::size_t width) {
    ++in_line;
    return width >= least_width && in_line <= most_in_line ? '\t' : ' ';
  }
};

}  // namespace

std::string with_tabs_for_spaces(const ByteSource& text, const TextRequest& request, std::size_t least_gap) {
  TextInMemory converted{text.path(), request.memory_bytes};
  std::string piece(std::size_t{1} << 16, '\0'), out;
  bool is_in_quotes = false, is_at_line_begin = true;
  GapSeparators separators{least_gap, most_gaps_in_line(text)};
  std::size_t gap = 0;
  for (std::uint64_t offset = 0;;) {
    const std::size_t count = text.read(offset, piece);
    if (count == 0) return converted.take();
    offset += count;
    out.clear();
    for (const char byte : std::string_view{piece}.substr(0, count)) {
      if (!is_in_quotes && (byte == ' ' || byte == '\t')) {
        gap += byte == ' ' ? 1 : least_gap;
        continue;
      }
      const bool ends_line = byte == '\n' || byte == '\r';
      if (is_at_line_begin) separators.begin_line();
      if (gap > 0 && !is_at_line_begin && !ends_line) out += separators.next(gap);
      out += byte;
      is_in_quotes = !ends_line && is_in_quotes != (byte == '"');
      is_at_line_begin = ends_line;
      gap = 0;
    }
    converted.append(out);
  }
}

namespace {

TableLayout layout_of_head(const std::string& path, std::string head_text, const TableRequest& request) {
  const TableFormat& format = request.text.format;
  refuse_other_text(path, std::string_view{head_text}.substr(0, std::size_t{1} << 14));
  expect_utf8(path, head_text);
  const std::optional<TableSeparator> stated = separator_in_first_line(head_text);
  const std::uint64_t first_line = std::max<std::uint64_t>(format.header_line.value_or(0), stated ? 2 : 1);
  const auto head = std::make_shared<const ByteSource>(path, std::move(head_text));
  TableSample probe = find_separator(head, request, format.separator ? format.separator : stated, first_line);
  refuse_empty_table(path, probe, first_line);
  if (!format.separator && probe.separator != request.usual_separator && probe.width > 1)
    note_input(path,
               fmt::format("its fields are separated by {}", separator_in_words(probe.separator, probe.least_gap)));
  const TableSeparator separator = probe.separator;
  const std::size_t least_gap = probe.least_gap;
  return layout_of(path, request, std::move(probe), nullptr,
                   [&] { return read_head(head, separator, kSampledRecords, first_line, least_gap); });
}

}  // namespace

TableLayout find_layout(const ByteSource& text, const TableRequest& request) {
  return cached_layout(text.path(), head_of(text), request, layout_of_head);
}

TableLayout find_layout(const std::shared_ptr<const Sheet>& sheet, const TableRequest& request) {
  constexpr std::size_t kSampledCells = std::size_t{1} << 18;
  const std::uint64_t first_line = std::max<std::uint64_t>(request.text.format.header_line.value_or(0), 1);
  const auto read = [&](std::size_t records) {
    return read_records(CsvReader{sheet}, TableSeparator::comma, records, first_line);
  };
  TableSample probe = read(kProbedRecords);
  refuse_empty_table(sheet->path(), probe, first_line);
  find_header(request.text, probe);
  TableLayout layout = layout_of(sheet->path(), request, std::move(probe), sheet, [&] {
    return read(std::clamp(kSampledCells / sheet->width(), kProbedRecords, kSampledRecords));
  });
  tell_of_cells(*sheet, layout);
  return layout;
}

}  // namespace stakemine::config
