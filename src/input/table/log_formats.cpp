// SPDX-License-Identifier: Apache-2.0
#include "input/table/log_formats.hpp"

#include "input/table/column_roles.hpp"
#include "input/table/nextflow_records.hpp"
#include "input/table/slurm_rows.hpp"
#include "input/text/text_in_memory.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <vector>

namespace stakemine::config {
namespace {

// The sources are print_joblog of GNU parallel 20221122, sacct(1) of Slurm 22.05, TraceRecord.groovy of Nextflow, and
// benchmark.py of Snakemake.
constexpr std::array kLogFormats{
    LogFormat{.writer = LogWriter::parallel,
              .name = "a job log of GNU parallel",
              .separator = '\t',
              .marks = "Starttime JobRuntime Exitval",
              .common = "Seq Host Command",
              .durations = "JobRuntime",
              .order = "Starttime Seq",
              .texts = "Command"},
    LogFormat{.writer = LogWriter::slurm,
              .name = "output of Slurm's sacct",
              .separator = '|',
              .marks = "JobID JobIDRaw JobName Elapsed ElapsedRaw ExitCode AllocCPUS NCPUS NNodes NodeList CPUTime "
                       "CPUTimeRAW TotalCPU Timelimit MaxRSS ReqMem",
              .common = "Start End Submit State User Account Partition Eligible Suspended Planned Group UID GID "
                        "Cluster QOS Priority Reason Comment WorkDir Constraints SubmitLine DerivedExitCode "
                        "TimelimitRaw ReqCPUS ReqNodes ReqTRES AllocNodes AllocTRES NTasks UserCPU SystemCPU AveCPU "
                        "AveRSS MaxVMSize",
              .durations = "ElapsedRaw Elapsed",
              .order = "Start Submit",
              .texts = "Constraints SubmitLine",
              .remedy = "export them with: sacct -X -P -o JobID,Elapsed,State,Start,AllocCPUS"},
    LogFormat{
        .writer = LogWriter::nextflow,
        .name = "a trace of Nextflow",
        .separator = '\t',
        .marks = "hash native_id realtime %cpu peak_vmem rchar",
        .common =
            "task_id process tag name status exit submit start complete duration attempt cpus memory time peak_rss "
            "module container queue disk env script scratch workdir hostname error_action cpu_model %mem rss vmem "
            "wchar syscr syscw read_bytes write_bytes vol_ctxt inv_ctxt",
        .durations = "realtime duration",
        .unit = "ms",
        .order = "start submit task_id",
        .remedy = R"(add "realtime" to trace.fields)"},
    LogFormat{.writer = LogWriter::snakemake,
              .name = "a benchmark of Snakemake",
              .separator = '\t',
              .marks = "s h:m:s",
              .durations = "s"}};

bool is_log_column(std::string_view list, std::string_view name) {
  return std::ranges::count(listed_keys(list), name) > 0;
}

std::string_view take_log_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(line.size());
  if (text.starts_with('\r')) text.remove_prefix(1);
  if (text.starts_with('\n')) text.remove_prefix(1);
  return line;
}

// Divides a line at its separators. A run of spaces counts as one separator.
std::vector<std::string> split_log_line(std::string_view line, char separator) {
  std::vector<std::string> fields(1);
  for (const char byte : line) {
    if (byte == separator) {
      fields.emplace_back();
    } else {
      fields.back() += byte;
    }
  }
  if (separator == ' ') std::erase(fields, "");
  return fields;
}

// Divides the text of a log into records and fields.
struct LogSyntax {
  char separator = ' ';
  std::size_t columns = 0;
  std::optional<std::size_t> free_text{};   // the only column of LogFormat::texts
  std::vector<std::string> trace_header{};  // only of Nextflow
  std::string underline{};                  // Its runs of dashes mark columns of fixed widths.

  [[nodiscard]] std::vector<std::string> take_record(std::string_view& text) const {
    const std::string_view line = take_log_line(text);
    if (!underline.empty()) return line == underline ? std::vector<std::string>{} : cut(line);
    std::vector<std::string> fields = split_log_line(line, separator);
    if (!trace_header.empty()) return take_rest_of_trace_record(std::move(fields), text);
    if (!free_text || fields.size() <= *free_text) return fields;
    // A line with too few fields for a record continues the free text, unless it begins like a record that was cut off.
    for (std::string_view rest = text; !rest.empty(); text = rest) {
      const std::vector<std::string> more = split_log_line(take_log_line(rest), separator);
      double number = 0;
      if (more.size() >= columns ||
          (fields.size() >= columns &&
           (*free_text + 1 < columns || more.size() > *free_text || parse_number(more.front(), number))))
        break;
      fields.back() += '\n' + more.front();
      fields.insert(fields.end(), more.begin() + 1, more.end());
    }
    if (fields.size() <= columns) return fields;
    const auto first = fields.begin() + static_cast<std::ptrdiff_t>(*free_text + 1);
    const auto last = first + static_cast<std::ptrdiff_t>(fields.size() - columns);
    for (auto part = first; part != last; ++part) fields[*free_text] += separator + *part;
    fields.erase(first, last);
    return fields;
  }

  [[nodiscard]] TraceFields take_rest_of_trace_record(TraceFields fields, std::string_view& text) const {
    // Empty lines at the end of the file belong to no record.
    for (std::string_view rest = text; rest.find_first_not_of("\r\n") != std::string_view::npos; text = rest) {
      const TraceFields more = split_log_line(take_log_line(rest), separator);
      if (!continues_trace_record(trace_header, fields, more)) break;
      fields.back() += '\n' + more.front();
      fields.insert(fields.end(), more.begin() + 1, more.end());
    }
    return with_whole_texts(trace_header, fields);
  }

  // A line that has lost its alignment is divided at its spaces.
  [[nodiscard]] std::vector<std::string> cut(std::string_view line) const {
    std::vector<std::string> fields;
    for (std::size_t begin = 0; fields.size() < columns;) {
      const std::size_t end = std::min(underline.find(' ', underline.find('-', begin)), underline.size());
      if (end < line.size() && line[end] != ' ') return split_log_line(line, ' ');
      fields.emplace_back(trimmed(line.substr(std::min(begin, line.size()), end - begin)));
      begin = end;
    }
    return fields;
  }
};

std::optional<LogSyntax> find_log_syntax(std::string_view head) {
  constexpr int kMaxTitleLines = 8;
  for (int above = 0; above <= kMaxTitleLines; ++above) {
    const std::string_view line = trimmed(take_log_line(head));
    for (const char separator : {'\t', '|', ' '}) {
      const std::vector<std::string> names = split_log_line(line, separator);
      const LogFormat* const format = log_format_of(names);
      if (format == nullptr) continue;
      LogSyntax syntax{.separator = separator, .columns = names.size()};
      const auto is_text = [&](const std::string& name) { return is_log_column(format->texts, name); };
      if (std::ranges::count_if(names, is_text) == 1)
        syntax.free_text = static_cast<std::size_t>(std::ranges::find_if(names, is_text) - names.begin());
      if (format->writer == LogWriter::nextflow) syntax.trace_header = names;
      if (separator == format->separator) return syntax;
      syntax.underline = take_log_line(head);
      const bool is_underlined = syntax.underline.find_first_not_of("- ") == std::string::npos &&
                                 split_log_line(syntax.underline, ' ').size() == names.size();
      return is_underlined ? std::optional{syntax} : std::nullopt;
    }
  }
  return std::nullopt;
}

// `sacct -n` writes lines of one length without a header. They can be divided at their spaces, unless cells are empty.
bool is_ragged_sacct(std::string_view head) {
  head = head.substr(0, head.rfind('\n') + 1);
  std::set<std::size_t> lengths, cells;
  bool has_steps = false;
  while (!head.empty()) {
    const std::string_view line = take_log_line(head);
    const std::vector<std::string> words = split_log_line(line, ' ');
    if (std::ranges::none_of(words, is_time_of_slurm) || !is_job_id(words.front())) return false;
    has_steps = has_steps || is_job_step(words.front());
    lengths.insert(line.size());
    cells.insert(words.size());
  }
  return has_steps && lengths.size() == 1 && cells.size() > 1;
}

// Finds the columns, which lie between the positions at which all lines have a space.
LogSyntax syntax_of_aligned_lines(std::string_view text) {
  LogSyntax syntax;
  while (!text.empty()) {
    const std::string_view line = take_log_line(text);
    syntax.underline.resize(std::max(syntax.underline.size(), line.size()), ' ');
    for (std::size_t position = 0; position < line.size(); ++position)
      if (line[position] != ' ') syntax.underline[position] = '-';
  }
  syntax.columns = split_log_line(syntax.underline, ' ').size();
  return syntax;
}

}  // namespace

const LogFormat* log_format_of(std::span<const std::string> header) {
  for (const LogFormat& format : kLogFormats) {
    const auto count = [&](std::string_view list) {
      return std::ranges::count_if(listed_keys(list),
                                   [&](std::string_view name) { return std::ranges::count(header, name) > 0; });
    };
    const auto marks = count(format.marks), named = std::ssize(header) - std::ranges::count(header, std::string{});
    // A later version of the program may write further fields.
    const auto common = count(format.common), unknown = named - marks - common;
    const bool may_have_unknown = common >= 3 && count(listed_keys(format.durations).front()) > 0;
    if (marks > 1 || (marks == 1 && common > 0 && unknown <= (may_have_unknown ? common / 3 : 0))) return &format;
  }
  return nullptr;
}

std::optional<std::string> unit_in_log(const TableReader& table, std::size_t column) {
  const LogFormat* const format = log_format_of(table.header());
  const std::string& name = table.header()[column];
  if (format == nullptr || !is_log_column(format->durations, name)) return std::nullopt;
  // Slurm writes "Elapsed" like a clock, and Nextflow writes whole milliseconds.
  for (const std::vector<std::string>& row : table.sample())
    if (double number = 0;
        parse_number(row[column], number) &&
        (name == "Elapsed" || (format->writer == LogWriter::nextflow && number > std::floor(number))))
      return std::nullopt;
  return std::string{format->unit};
}

std::optional<std::string> csv_of_log(const ByteSource& bytes, const TextRequest& request) {
  std::string piece(4096, '\0');
  const std::string_view head{piece.data(), bytes.read(0, piece)};
  std::optional<LogSyntax> syntax = find_log_syntax(head);
  // A longer text is read in pieces, like any other table.
  if ((!syntax && !is_ragged_sacct(head)) || bytes.size() > kMostUnpackedBytes / 2) return std::nullopt;
  TextInMemory log{bytes.path(), request.memory_bytes}, csv{bytes.path(), request.memory_bytes};
  while (const std::size_t count = bytes.read(log.view().size(), piece)) log.append({piece.data(), count});
  std::string_view text = log.view();
  if (text.starts_with("\uFEFF")) text.remove_prefix(3);
  if (!syntax) syntax = syntax_of_aligned_lines(text);
  while (!text.empty()) {
    std::string record;
    for (const std::string& field : syntax->take_record(text)) {
      record += record.empty() ? "\"" : ",\"";
      for (const char byte : field) record.append(byte == '"' ? 2 : 1, byte);
      record += '"';
    }
    csv.append(record + '\n');
  }
  return csv.take();
}

}  // namespace stakemine::config
