// SPDX-License-Identifier: Apache-2.0
#include "report/store/results_file.hpp"

#include "stakemine/core/error.hpp"

#include "core/platform/free_memory.hpp"
#include "input/json/quoted.hpp"
#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"

#include <fstream>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Holds one field at a time, so a row may have any length.
class FieldStream {
 public:
  explicit FieldStream(const std::filesystem::path& file) : name_(file.string()) {
    if (!is_regular_file(file) || bytes_.open(file, std::ios::in | std::ios::binary) == nullptr) fail("can't be read");
  }

  // Skips empty lines. Requires that the fields of the previous row were read.
  bool next_row() {
    while (bytes_.sgetc() == '\n' || bytes_.sgetc() == '\r')
      if (bytes_.sbumpc() == '\n') ++line_;
    has_field_ = bytes_.sgetc() != kEnd;
    return has_field_;
  }

  bool next_field() {
    if (!has_field_) return false;
    field_.clear();
    int byte = bytes_.sgetc();
    for (; byte != ',' && byte != '\n' && byte != '\r' && byte != kEnd; byte = bytes_.sgetc()) {
      if (bytes_.sbumpc() == '"') {
        read_quoted();
      } else {
        append(byte);
      }
    }
    has_field_ = byte == ',';
    if (has_field_) bytes_.sbumpc();
    return true;
  }

  [[nodiscard]] const std::string& field() const { return field_; }
  [[noreturn]] void fail(std::string_view what) const { throw UserError(fmt::format("{}:{}: {}", name_, line_, what)); }

 private:
  static constexpr int kEnd = std::filebuf::traits_type::eof();

  void append(int byte) {
    if (field_.size() == config::CsvLimits::kFieldBytes)
      fail(fmt::format("a field of more than {} bytes", field_.size()));
    field_ += static_cast<char>(byte);
  }

  void read_quoted() {
    for (int byte = bytes_.sbumpc(); byte != '"' || bytes_.sgetc() == '"'; byte = bytes_.sbumpc()) {
      if (byte == kEnd) fail("a quote is never closed");
      if (byte == '"') bytes_.sbumpc();
      if (byte == '\n') ++line_;
      append(byte);
    }
  }

  std::string name_, field_;
  std::filebuf bytes_;
  std::uint64_t line_ = 1;
  bool has_field_ = false;
};

std::vector<std::string> read_column_names(FieldStream& fields) {
  constexpr std::size_t kBytesOfEntries = 160;  // of a name in both containers
  if (!fields.next_row()) fields.fail("there is no header; the first line must name the columns");
  std::vector<std::string> names;
  std::unordered_set<std::string> known;
  double free_bytes = usable_memory_bytes();
  while (fields.next_field()) {
    const std::string& name = names.emplace_back(fields.field());
    if (!config::is_utf8(name)) fields.fail("its text is not UTF-8");
    if (!known.insert(name).second) fields.fail(fmt::format(R"(two columns are named "{}")", config::shown_text(name)));
    free_bytes -= static_cast<double>(kBytesOfEntries + 2 * name.size());
    if (free_bytes < 0) fields.fail("the names of its columns do not fit in memory");
  }
  return names;
}

}  // namespace

void read_results_csv(const std::filesystem::path& file, experiment::RunResult& result) {
  if (std::error_code ignored; !exists(file, ignored)) return;
  protocol::ResultTable& table = result.results;
  FieldStream fields{file};
  table.columns = read_column_names(fields);
  const std::size_t columns = table.rows.columns = table.columns.size();
  for (table.rows.rows = 0; fields.next_row(); ++table.rows.rows) {
    std::size_t column = 0;
    for (; fields.next_field(); ++column) {
      if (column == columns) fields.fail(fmt::format("more fields than the {} of the header", columns));
      if (result.summary.own_work && !config::parse_number(fields.field(), table.rows.data.emplace_back()))
        fields.fail(fmt::format(R"(column "{}": expected a number)", config::shown_text(table.columns[column])));
    }
    if (column < columns) fields.fail(fmt::format("{} fields, but the header has {}", column, columns));
  }
}

}  // namespace stakemine::report
