// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_table.hpp"

#include "stakemine/core/owned_folder.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/hub/table_rows.hpp"

#include "engine/workers.hpp"
#include "report/store/replacing.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <unordered_map>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

namespace fs = std::filesystem;
using config::Value;
using StoredRows = std::map<std::string, std::shared_ptr<const RunRow>>;

constexpr int kMaxDepth = 3;
constexpr std::size_t kMaxSearchedFolders = 1000;

// What a file or folder is. At most one member is set.
struct Entry {
  std::shared_ptr<const RunRow> stored{};
  std::shared_ptr<const RunRow> unfinished{};
  Value study{};
  std::string left_out{};  // the reason
  bool may_hold_runs = false;
};

// The run to which a partial folder belongs; empty if the folder is none.
std::string owner_of_partial(const fs::path& id) {
  const std::string name = id.filename();
  const std::size_t ending = name.rfind(".partial-");
  if (ending == std::string::npos) return {};
  const bool is_inside = report::is_working_folder(name) && id.has_parent_path();
  return is_inside ? id.parent_path() : id.parent_path() / name.substr(0, ending);
}

Entry read_entry(const fs::path& root, const std::string& id, const StoredRows& known) try {
  const auto summary = RunFile::open(root, id, "summary.json");
  const auto earlier = known.find(id);
  if (summary && earlier != known.end() && earlier->second->modified_ns == summary->modified_ns())
    return {.stored = earlier->second};
  std::error_code ignored;
  const fs::file_status status = fs::symlink_status(root / id, ignored);
  if (fs::is_symlink(status) && fs::is_directory(root / id, ignored))
    return {.left_out = "it is a symbolic link, and the hub follows none"};
  if (fs::path{id}.filename().string().starts_with('.'))
    return {.left_out = path_exists(root / id / "summary.json") ? "its name begins with a dot" : ""};
  if (Value study = study_row(root, id); study.is_object()) return {.study = std::move(study)};
  if (!fs::is_directory(status) || id.ends_with(".checkpoints")) return {};
  if (const std::string run = owner_of_partial(id); !run.empty() && path_exists(root / id / OwnedFolder::kMark)) {
    std::optional<RunRow> row = unfinished_row(root, run, id);
    return {.unfinished = row ? std::make_shared<const RunRow>(*std::move(row)) : nullptr};
  }
  if (!summary && !RunFile::open(root, id, "rounds.csv")) return {.may_hold_runs = true};
  return {.stored = std::make_shared<const RunRow>(stored_row(root, id))};
} catch (const std::exception& error) {
  return {.left_out = fmt::format("it is damaged: {}", error.what())};
}

std::vector<Entry> read_entries(const fs::path& root, const std::vector<std::string>& ids, const StoredRows& known) {
  constexpr std::size_t kBlock = 64;
  std::vector<Entry> entries(ids.size());
  const auto read_block = [&](std::uint64_t block) -> std::function<void()> {
    for (std::size_t i = block * kBlock; i < std::min(ids.size(), (block + 1) * kBlock); ++i)
      entries[i] = read_entry(root, ids[i], known);
    return [] {};
  };
  (void)engine::run_jobs((ids.size() + kBlock - 1) / kBlock, engine::worker_count(0), {}, read_block);
  return entries;
}

// Returns all entries by their paths below the root.
std::map<std::string, Entry> search(const fs::path& root, const StoredRows& known) {
  std::map<std::string, Entry> found;
  std::vector<fs::path> folders{""};
  std::size_t searched = 0;
  for (int depth = 1; !folders.empty(); ++depth) {
    std::vector<std::string> ids;
    for (const fs::path& folder : std::exchange(folders, {}))
      for (const std::string& name : report::names_in_folder(root / folder)) ids.push_back(folder / name);
    std::vector<Entry> entries = read_entries(root, ids, known);
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (entries[i].may_hold_runs && depth < kMaxDepth && ++searched <= kMaxSearchedFolders) {
        folders.emplace_back(ids[i]);
      } else if (entries[i].may_hold_runs) {
        entries[i].left_out = fmt::format("the hub searches {} levels, and {} folders", kMaxDepth, kMaxSearchedFolders);
      }
      found.emplace(std::move(ids[i]), std::move(entries[i]));
    }
  }
  return found;
}

// The values of a field in all runs.
struct Field {
  std::string_view pointer;
  Value::Array values{};
  std::vector<std::int64_t> of{};                                // [runs] index into values, or -1
  std::unordered_map<std::string_view, std::int64_t> indices{};  // of the values, by their JSON
};

// In the order in which they appear.
std::vector<Field> fields_of(const RunRows& rows) {
  std::vector<Field> fields;
  std::unordered_map<std::string_view, std::size_t> places;
  for (std::size_t run = 0; run < rows.size(); ++run) {
    for (const auto& [pointer, value] : rows[run]->fields) {
      const auto [place, is_new] = places.emplace(pointer, fields.size());
      if (is_new) fields.push_back({.pointer = pointer, .of = std::vector<std::int64_t>(rows.size(), -1)});
      Field& field = fields[place->second];
      const auto [index, is_new_value] = field.indices.emplace(value.json, std::ssize(field.values));
      if (is_new_value) field.values.push_back(value.value);
      field.of[run] = index->second;
    }
  }
  return fields;
}

void write_differing_fields(config::JsonWriter& json, const RunRows& rows) {
  const auto has_fields = [](const auto& row) { return !row->fields.empty(); };
  const std::ptrdiff_t with_fields = std::ranges::count_if(rows, has_fields);
  json.begin_object();
  for (const Field& field : fields_of(rows)) {
    if (std::ranges::count(field.of, 0) == with_fields) continue;
    json.key(field.pointer);
    json.value(Value::make_object({{"values", field.values}, {"of", Value::Array(field.of.begin(), field.of.end())}}));
  }
  json.end_object();
}

}  // namespace

void RunTable::refresh(const OwnRuns& own) {
  const std::map<std::string, Entry> found = search(root_, stored_);
  stored_.clear();
  studies_.clear();
  left_out_.clear();
  for (const auto& [id, entry] : found) {
    if (entry.stored) stored_.emplace(id, entry.stored);
    if (entry.study.is_object()) studies_.push_back(entry.study);
    if (!entry.left_out.empty()) left_out_.push_back(Value::make_object({{"id", id}, {"reason", entry.left_out}}));
  }
  // A run that was resumed or replaced has a partial folder beside its earlier result.
  StoredRows current = stored_;
  for (const auto& [id, entry] : found) {
    if (!entry.unfinished) continue;
    std::shared_ptr<const RunRow>& row = current[entry.unfinished->text("id")];
    if (!row || row->text("state") == "interrupted" || entry.unfinished->text("state") == "running")
      row = entry.unfinished;
  }
  for (const Value& failed : own.failed)
    current.emplace(failed.find("id")->string(), std::make_shared<RunRow>(RunRow{failed}));
  rows_.clear();
  for (const auto& [id, row] : current) rows_.push_back(row);
  // Runs that began in the same second are ordered by their end.
  std::ranges::stable_sort(rows_, std::greater{}, [](const auto& row) {
    return std::tuple{row->text("state") == "running", row->text("started"), row->modified_ns};
  });
}

RunRows RunTable::rows() const {
  const std::scoped_lock lock{mutex_};
  return rows_;
}

void RunTable::write(config::JsonWriter& json, const OwnRuns& own) {
  const std::scoped_lock lock{mutex_};
  refresh(own);
  json.begin_object();
  json.key("folder");
  json.string(root_.string());
  json.key("runs");
  json.begin_array();
  for (const auto& row : rows_) json.value(row->run);
  json.end_array();
  json.key("stoppable");
  json.value(Value::Array(own.running.begin(), own.running.end()));
  json.key("studies");
  json.value(studies_);
  json.key("left_out");
  json.value(left_out_);
  json.key("figures");
  json.value(column_figures());
  json.key("fields");
  write_differing_fields(json, rows_);
  json.end_object();
}

}  // namespace stakemine::tools::hub
