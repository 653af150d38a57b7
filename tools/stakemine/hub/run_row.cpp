// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_row.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/hub/table_rows.hpp"

#include "input/json/json.hpp"
#include "input/text/code_points.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

void collect_fields(const Value& value, const std::string& pointer, RunRow& row) {
  if (value.is_object()) {
    for (const config::Entry& entry : value.object()) collect_fields(entry.value, pointer + '/' + entry.key, row);
  } else if (value.is_array()) {
    for (std::size_t i = 0; i < std::min(value.array().size(), kMaxListItems); ++i)
      collect_fields(value.array()[i], fmt::format("{}/{}", pointer, i), row);
  } else {
    row.fields.emplace_back(pointer, FieldValue{value, config::to_json(value)});
    if (value.is_string()) row.texts_of_fields += searched_form(value.string()) + '\n';
  }
}

const char* state_of(const Value& summary) {
  const Value* const interrupted = summary.find("interrupted");
  if (interrupted != nullptr && interrupted->is_bool() && interrupted->boolean()) return "interrupted";
  return summary.find("failure") != nullptr ? "failed" : "done";
}

RunFile needed_file(const std::filesystem::path& root, const std::string& id, const char* name) {
  auto file = RunFile::open(root, id, name);
  if (!file) throw UserError(fmt::format("{} is missing", name));
  return *std::move(file);
}

Value parsed(const RunFile& file, const char* name) {
  if (file.bytes() > kMaxReadBytes) throw UserError(fmt::format("{} is too large", name));
  return config::parse_json(file.text(), name);
}

void copy_members(const Value& from, std::initializer_list<const char*> keys, Value& to) {
  for (const char* const key : keys)
    if (const Value* const value = from.find(key)) to.set(key, *value);
}

}  // namespace

std::string RunRow::text(std::string_view key) const {
  const Value* const value = run.find(key);
  return value != nullptr && value->is_string() ? value->string() : "";
}

std::string searched_form(std::string_view text) {
  std::string folded = config::folded_text(text);
  std::ranges::replace(folded, '_', ' ');
  return folded;
}

RunRow stored_row(const std::filesystem::path& root, const std::string& id) {
  const RunFile summary_file = needed_file(root, id, "summary.json");
  const Value summary = parsed(summary_file, "summary.json");
  const Value* const rounds = summary.find("rounds");
  if (summary.find("digest") == nullptr || rounds == nullptr || !rounds->is_number())
    throw UserError("summary.json is not that of a run");
  RunRow row{Value::make_object({{"id", id}, {"state", state_of(summary)}, {"started", ""}}),
             summary_file.modified_ns()};
  copy_members(parsed(needed_file(root, id, "manifest.json"), "manifest.json"), {"started"}, row.run);
  copy_members(summary,
               {"description", "seed", "rounds", "rounds_configured", "miners", "digest", "test_accuracy", "train_loss",
                "virtual_time_s", "wall_time_s"},
               row.run);
  if (const Value* const failure = summary.find("failure")) row.run.set("reason", *failure);
  add_judgement(summary, row.run);
  if (const RunFile config_file = needed_file(root, id, "config.json"); config_file.bytes() <= kMaxReadBytes)
    collect_fields(report::with_implied_defaults(parsed(config_file, "config.json")), "", row);
  return row;
}

std::optional<RunRow> unfinished_row(const std::filesystem::path& root, const std::string& id,
                                     const std::string& partial) {
  const auto file = RunFile::open(root, partial, std::string{report::kProgressFile});
  if (!file || file->bytes() == 0) return std::nullopt;
  const bool is_running = file->may_be_locked();
  RunRow row{Value::make_object({{"id", id},
                                 {"state", is_running ? "running" : "killed"},
                                 {"started", ""},
                                 {"digest", nullptr},
                                 {"test_accuracy", nullptr}})};
  if (!is_running) row.run.set("reason", "its process has ended without a result; repeat its command with --resume");
  try {
    const Value progress = parsed(*file, "progress");
    copy_members(progress, {"started", "description", "seed", "miners", "round", "rounds_configured"}, row.run);
    if (const Value* const round = progress.find("round")) row.run.set("rounds", *round);
  } catch (const UserError&) {  // The run is writing the file at this moment.
    row.run.set("rounds", nullptr);
  }
  return row;
}

}  // namespace stakemine::tools::hub
