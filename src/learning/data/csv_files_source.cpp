// SPDX-License-Identifier: Apache-2.0
#include "learning/data/csv_files_source.hpp"

#include "stakemine/core/error.hpp"

#include "core/normal_path.hpp"
#include "core/platform/free_memory.hpp"
#include "learning/data/column_doubts.hpp"
#include "learning/data/csv_tables.hpp"
#include "learning/data/file_differences.hpp"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using FilesOptions = CsvFilesSource::Options;

std::vector<std::string> paths_of_files(const FilesOptions& options) {
  std::vector<std::string> paths;
  paths.reserve(options.paths.size());
  for (const config::InputFile& file : options.paths) paths.push_back(file.path);
  return paths;
}

// The options of one file, for which no column is to be ignored yet.
CsvSource::Options options_of_file(const FilesOptions& options, const config::InputFile& file) {
  CsvSource::Options file_options = static_cast<const CsvSource::Options&>(options);
  file_options.path = file;
  file_options.ignore.clear();
  return file_options;
}

// Every column to ignore must be in some file, so that a misspelled name is found.
void check_ignored(const FilesOptions& options, const config::ReportError& report_error) {
  std::vector<std::string> unknown = options.ignore;
  for (const config::InputFile& file : options.paths) {
    if (std::error_code failure; unknown.empty() || !std::filesystem::is_regular_file(file.path, failure)) return;
    const auto reader = open_table(options_of_file(options, file), {.extent = config::TextRequest::Extent::head});
    std::erase_if(unknown, [&](const std::string& name) { return reader.find_column(name).has_value(); });
  }
  for (const std::string& name : unknown)
    report_error("ignore", fmt::format("no file has a column \"{}\"; correct the name, or remove it", name));
}

void check_files(const FilesOptions& options, const config::ReportError& report_error) {
  if (options.paths.empty()) {
    report_error("paths", "is empty; expected at least one file");
    return;
  }
  bool is_bad = false;
  const auto report = [&](std::string_view key, std::string_view message) {
    is_bad = true;
    report_error(key, message);
  };
  check_csv_options(options, report);
  for (const config::InputFile& file : options.paths)
    check_csv_columns(options_of_file(options, file), "paths", report);
  try {
    (void)names_of_files(paths_of_files(options));
    if (!is_bad) check_ignored(options, report_error);
  } catch (const UserError& error) {
    report_error("paths", error.lines().front());
  }
}

[[noreturn]] void refuse_lacking(const std::string& file, const std::string& column, const std::string& other) {
  throw UserError(fmt::format(R"({}: has no column "{}", which {} has; add it to the file, or to "ignore")", file,
                              config::shown_text(column), other));
}

// Puts the features of a file into the order of those of the first file.
void order_like(const CsvTable& first, const config::TableReader& reader, std::vector<FieldColumn>& features) {
  std::set<std::size_t> unmatched;
  for (const FieldColumn& column : features) unmatched.insert(column.index);
  features.clear();
  for (const FieldColumn& column : first.load.columns.features) {
    const auto index = reader.find_column(first.header[column.index]);
    if (!index || unmatched.erase(*index) == 0) refuse_lacking(reader.path(), first.header[column.index], first.place);
    features.push_back({*index, column.kind});
  }
  if (!unmatched.empty()) refuse_lacking(first.place, reader.header()[*unmatched.begin()], reader.path());
}

template <class T>
void append_list(std::vector<T>& all, const std::vector<T>& part) {
  all.insert(all.end(), part.begin(), part.end());
}

void append_table(CsvTable part, CsvTable& all) {
  for (std::size_t column = 0; column < all.fields.columns; ++column) {
    if (all.load.columns.features[column].kind != FieldKind::text) continue;
    LabelIndex& texts = all.rows.texts[column];
    std::vector<double> codes;
    for (const std::string& text : part.rows.texts[column].names())
      codes.push_back(texts(in_known_spelling(text, texts.names())));
    if (texts.names().size() > CsvSource::kMostTexts)
      throw UserError(fmt::format(R"({}: column "{}": more than {} different texts in all files; add it to "ignore")",
                                  part.place, all.header[all.load.columns.features[column].index],
                                  CsvSource::kMostTexts));
    for (std::size_t row = 0; row < part.fields.rows; ++row) {
      double& code = part.fields.row(row)[column];
      code = codes[static_cast<std::size_t>(code)];
    }
  }
  append_list(all.fields.data, part.fields.data);
  all.fields.rows += part.fields.rows;
  all.rows.count += part.rows.count;
  all.rows.ledger.add(part.rows.ledger);
  LabelIndex& classes = all.rows.classes.index;
  std::vector<std::uint32_t> labels;
  for (const std::string& name : part.rows.classes.index.names())
    labels.push_back(classes(in_known_spelling(name, classes.names())));
  for (const std::uint32_t label : part.rows.classes.labels) all.rows.classes.labels.push_back(labels[label]);
  if (classes.names().size() > CsvSource::kMostClasses)
    throw UserError(fmt::format("{}: more than {} different labels in all files", part.place, CsvSource::kMostClasses));
  append_list(all.rows.targets, part.rows.targets);
  append_list(all.rows.is_test, part.rows.is_test);
  append_list(all.rows.placement_values, part.rows.placement_values);
  append_list(all.rows.group_values, part.rows.group_values);
}

// Such as " and 2 more files".
std::string more_files_text(const FilesOptions& options) {
  const std::size_t others = options.paths.size() - 1;
  return others == 0 ? "" : fmt::format(" and {} more file{}", others, others == 1 ? "" : "s");
}

}  // namespace

std::vector<std::string> names_of_files(std::span<const std::string> paths) {
  std::vector<std::filesystem::path> folders;
  std::vector<std::string> names;
  std::map<std::filesystem::path, std::string> seen;
  for (const std::string& path : paths) {
    std::filesystem::path whole = full_path(path);
    if (whole.extension() == ".gz") whole.replace_extension();
    if (const auto [other, is_new] = seen.emplace(whole.replace_extension(), path); !is_new)
      throw UserError(fmt::format("{} and {} have the same name; list each file once", other->second, path));
    names.push_back(whole.filename().string());
    folders.push_back(whole.parent_path());
  }
  while (std::set<std::string>(names.begin(), names.end()).size() < names.size())
    for (std::size_t file = 0; file < names.size(); ++file) {
      names[file] = (folders[file].filename() / names[file]).string();
      folders[file] = folders[file].parent_path();
    }
  return names;
}

const config::ObjectDescription& CsvFilesSource::Options::description() {
  static const auto described =
      describe_csv_fields(
          config::Description<Options>("csv_files_data", "Several CSV files with the same columns, in any order.")
              .field("paths", &Options::paths,
                     "The tables. A placement by the column \"file\" makes each a miner with the file's name.",
                     {.required = true}))
          .check(check_files);
  return described;
}

CsvTable read_tables(const FilesOptions& options, const DataRequest& request,
                     const std::function<RowChoice(std::size_t file)>& choice_of_file) {
  const std::vector<std::string> paths = paths_of_files(options);
  const std::vector<std::string> names = names_of_files(paths);
  const bool is_by_file = request.placement_column == CsvFilesSource::kFileColumn;
  CsvTable all;
  std::vector<FileTraits> traits;
  for (std::size_t file = 0; file < paths.size(); ++file) {
    CsvSource::Options file_options = options_of_file(options, options.paths[file]);
    config::TableReader reader =
        open_table(file_options, {.memory_bytes = request.memory_limit_bytes.value_or(usable_memory_bytes())});
    for (const std::string& name : options.ignore)
      if (reader.find_column(name)) file_options.ignore.push_back(name);
    CsvColumns columns = find_columns(reader, file_options, is_by_file ? "" : request.placement_column);
    if (file > 0) order_like(all, reader, columns.features);
    CsvTable table = read_table(reader, std::move(columns), file_options, request,
                                choice_of_file ? choice_of_file(file) : RowChoice{});
    if (is_by_file && table.fields.rows == 0)
      throw UserError(fmt::format(R"({}: has no usable rows; remove it from "paths", and one miner)", paths[file]));
    if (is_by_file) table.rows.placement_values.assign(table.fields.rows, names[file]);
    traits.push_back(traits_of_file(reader, table.load.columns, table.fields, table.rows));
    if (file == 0) {
      all = std::move(table);
    } else {
      append_table(std::move(table), all);
    }
  }
  warn_of_differences(traits);
  all.place += more_files_text(options);
  return all;
}

DataSource::Raw CsvFilesSource::do_load(const DataRequest& request) const {
  CsvTable all = read_tables(options_, request);
  warn_of_doubts(all.place, all.header, all.load.columns, all.fields, all.rows);
  const std::string name = std::filesystem::path{options_.paths.front().path}.filename().string();
  return raw_of_table(std::move(all), name + more_files_text(options_), options_);
}

MemoryEstimate CsvFilesSource::do_memory_estimate(Storage most) const {
  MemoryEstimate all{.field = "paths"};
  for (const config::InputFile& file : options_.paths) {
    const MemoryEstimate of_file = CsvSource{options_of_file(options_, file)}.memory_estimate(most);
    all.bytes += 2 * of_file.bytes;  // The rows are copied when the tables are joined.
    all.rows += of_file.rows;
    all.features = std::max(all.features, of_file.features);
    all.classes = std::max(all.classes, of_file.classes);
  }
  return all;
}

}  // namespace stakemine::learning
