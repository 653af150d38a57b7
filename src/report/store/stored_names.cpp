// SPDX-License-Identifier: Apache-2.0
#include "report/store/stored_names.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"
#include "input/table/csv.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/replacing.hpp"

#include <algorithm>
#include <optional>
#include <set>

namespace stakemine::report {
namespace {

using NameSet = std::set<std::string, std::less<>>;

// Reads a table row by row. Unlike the strict reader, it accepts the heads of all releases, and rows that were edited.
class NamedTable {
 public:
  explicit NamedTable(const std::filesystem::path& file) {
    if (std::error_code ignored; !is_regular_file(file, ignored)) return;
    reader_.emplace(std::make_shared<const ByteSource>(file.string()), ',');
    if (next()) columns_.assign(row_.begin(), row_.end());
    upgrade_columns(columns_);
  }

  bool next() {
    const bool has_row = reader_ && reader_->next_of_any_length();
    row_ = has_row ? reader_->row() : std::span<const std::string_view>{};
    return has_row;
  }
  /// Skips the rows of these measures.
  bool next_without(const NameSet& measures) {
    while (next())
      if (!measures.contains(cell(index_of("measure")))) return true;
    return false;
  }

  [[nodiscard]] const std::vector<std::string>& columns() const { return columns_; }
  /// Beyond all cells if the table lacks the column.
  [[nodiscard]] std::size_t index_of(std::string_view column) const {
    const auto found = std::ranges::find(columns_, column);
    return found == columns_.end() ? SIZE_MAX : static_cast<std::size_t>(found - columns_.begin());
  }
  [[nodiscard]] std::string_view cell(std::size_t index) const { return index < row_.size() ? row_[index] : ""; }
  /// A study writes its axes before these columns. SIZE_MAX if the table has none of them.
  [[nodiscard]] std::size_t axis_count() const { return std::min(index_of("repetition"), index_of("measure")); }
  /// The values of a study's axes in this row; empty if the table has no axes.
  [[nodiscard]] std::string axes() const {
    const std::size_t count = axis_count();
    std::string text;
    for (std::size_t axis = 0; count != SIZE_MAX && axis < count; ++axis)
      text.append(axis > 0 ? ", " : "").append(columns_[axis]).append(" = ").append(cell(axis));
    return text;
  }
  [[nodiscard]] std::uint64_t line() const { return reader_ ? reader_->line() : 0; }

 private:
  std::optional<config::CsvReader> reader_;
  std::vector<std::string> columns_;
  std::span<const std::string_view> row_;
};

NameSet measures_in_table(const std::filesystem::path& file) {
  NameSet measures;
  NamedTable table{file};
  if (const std::size_t column = table.index_of("measure"); column != SIZE_MAX)
    while (table.next()) measures.emplace(table.cell(column));
  return measures;
}

// All elements of a list have the index *.
void gather_stored_keys(const config::Value& value, const std::string& path, NameSet& keys) {
  if (value.is_array())
    for (const config::Value& element : value.array()) gather_stored_keys(element, path + "/*", keys);
  if (!value.is_object()) return;
  for (const config::Entry& entry : value.object())
    gather_stored_keys(entry.value, *keys.insert(path + "/" + entry.key).first, keys);
}

NameSet names_in_stored_file(const std::filesystem::path& file) {
  NameSet names;
  if (file.extension() == ".csv") {
    names = measures_in_table(file);
    const NamedTable table{file};
    names.insert(table.columns().begin(), table.columns().end());
  } else if (file.filename() == "summary.json") {
    gather_stored_keys(config::parse_json_file(file), "", names);
  } else if (file.filename() == kFindingsName) {
    const config::Value findings = config::parse_json_file(file);
    if (!findings.is_array()) return names;
    for (const config::Value& finding : findings.array())
      if (const config::Value* const topic = finding.is_object() ? finding.find("topic") : nullptr)
        if (topic->is_string()) names.insert(topic->string());
  }
  return names;
}

// A column's indices in two tables.
struct ComparedColumn {
  std::string name;
  std::size_t left = 0, right = 0;
};

std::vector<ComparedColumn> compared_columns(const NamedTable& first, const NamedTable& second, ComparedNames names) {
  std::vector<ComparedColumn> columns;
  for (const NamedTable* table : {&first, &second})
    for (const std::string& name : table->columns()) {
      const ComparedColumn column{name, first.index_of(name), second.index_of(name)};
      const bool is_shared = column.left != SIZE_MAX && column.right != SIZE_MAX;
      if (is_shared ? table == &first : names == ComparedNames::all) columns.push_back(column);
    }
  return columns;
}

}  // namespace

std::vector<std::vector<std::string>> lost_names(const std::filesystem::path& before,
                                                 const std::filesystem::path& after) {
  const FolderKind kind = kind_of_folder(before / "");  // The slash follows a symbolic link.
  NameSet files;
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator{before})
    if (const std::string name = entry.path().filename().string(); entry.is_regular_file() && is_file_of(kind, name))
      files.insert(name);
  std::vector<std::vector<std::string>> lost;
  for (const std::string& file : files) {
    if (!is_regular_file(after / file)) {
      lost.push_back({file, ""});
      continue;
    }
    const NameSet kept = names_in_stored_file(after / file);
    for (const std::string& name : names_in_stored_file(before / file))
      if (!kept.contains(name)) lost.push_back({file, name});
  }
  return lost;
}

TableDifference table_difference(const std::filesystem::path& left, const std::filesystem::path& right,
                                 ComparedNames names) {
  NameSet unshared_measures;
  if (names == ComparedNames::shared)
    std::ranges::set_symmetric_difference(measures_in_table(left), measures_in_table(right),
                                          std::inserter(unshared_measures, unshared_measures.end()));
  NamedTable first{left}, second{right};
  const std::vector<ComparedColumn> columns = compared_columns(first, second, names);
  const auto differs = [&](const ComparedColumn& column) {
    return first.cell(column.left) != second.cell(column.right);
  };
  TableDifference difference;
  NameSet study_cells, different_study_cells;
  while (true) {
    const bool has_left = first.next_without(unshared_measures), has_right = second.next_without(unshared_measures);
    if (!has_left && !has_right) return difference;
    const bool names_left = has_left && (!has_right || first.axis_count() <= second.axis_count());
    const std::string axes = (names_left ? first : second).axes();
    if (study_cells.insert(axes).second) ++difference.study_cells;
    if (has_left == has_right && std::ranges::none_of(columns, differs)) continue;
    if (different_study_cells.insert(axes).second) ++difference.different_study_cells;
    if (difference.lines++ > 0) continue;
    difference.axes = axes;
    difference.first = has_left ? first.line() : second.line();
    for (const ComparedColumn& column : columns)
      if (differs(column))
        difference.cells.push_back(
            {column.name, std::string{first.cell(column.left)}, std::string{second.cell(column.right)}});
  }
}

}  // namespace stakemine::report
