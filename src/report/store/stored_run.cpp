// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stored_run.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/protocol/round_history.hpp"
#include "stakemine/report/study_directory.hpp"

#include "config/json_file.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "input/json/json.hpp"
#include "input/table/csv.hpp"
#include "report/store/count_cell.hpp"
#include "report/store/formula_text.hpp"
#include "report/store/joining_columns.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/optional_miner_columns.hpp"
#include "report/store/other_folders.hpp"
#include "report/store/results_file.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/stored_notes.hpp"
#include "report/store/stored_summary.hpp"
#include "report/store/unfinished_run.hpp"
#include "report/store/waits_file.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <variant>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;
using config::CsvReader;
using experiment::MinerTable;
using experiment::RoundRecord;

// Whether the value fits a 64-bit unsigned integer.
bool is_count(double value) {
  return value >= 0 && value < 0x1p64;
}

void read_rounds(const fs::path& file, experiment::RunResult& result) {
  CsvReader reader{file};
  std::vector<std::optional<protocol::MetricId>> columns;  // nullopt for columns that this build does not know
  for (const std::string& stored : reader.header()) {
    const std::string_view name = current_column_name(stored);
    const bool is_known =
        std::ranges::any_of(protocol::round_metrics(), [&](const auto& metric) { return metric.name == name; });
    columns.push_back(is_known ? std::optional{protocol::MetricId{name}} : std::nullopt);
  }
  const std::size_t number = reader.column_index("round"), digest = reader.column_index("digest");
  protocol::RoundHistory rounds;
  while (reader.next()) {
    RoundRecord round;
    round.round = rounds.size() + 1;
    if (reader.row()[number] != std::to_string(round.round))
      throw reader.error(number, fmt::format("expected round {}", round.round));
    round.digest = reader.row()[digest];
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!columns[i] || reader.row()[i].empty()) continue;
      double value = 0;
      if (!config::parse_number(reader.row()[i], value)) throw reader.error(i, "expected a number");
      round.metrics.set(*columns[i], value);
    }
    rounds.add(round);
  }
  result.rounds = rounds.kept();
  result.totals = rounds.totals();
  if (rounds.size() > 0) result.summary.longest_round_s = result.totals["duration_s"].maximum;
}

void read_waits(const fs::path& directory, std::vector<RoundRecord>& kept) {
  read_waits_csv(directory, [&](Round round, const protocol::RoundWaits& waits) {
    const auto found = std::ranges::lower_bound(kept, round, {}, &RoundRecord::round);
    if (found != kept.end() && found->round == round) found->waits = waits;
  });
}

// Reads the groups in the order of the config, including groups without miners.
void read_groups(const config::Value& config, MinerTable& miners) {
  const config::Value* groups = config.find("miners");
  if (groups == nullptr || !groups->is_array()) return;
  for (const config::Value& group : groups->array()) {
    const config::Value* name = group.find("name");
    const config::Value* behavior = group.find("behavior");
    const config::Value* type = behavior != nullptr ? behavior->find("type") : nullptr;
    miners.group_names.push_back(name != nullptr && name->is_string() ? name->string() : "");
    miners.behavior_names.push_back(type != nullptr && type->is_string() ? type->string() : "honest");
  }
}

void append_cell(const CsvReader& reader, std::size_t column, std::vector<std::uint64_t>& counts) {
  counts.push_back(count_in_cell<std::uint64_t>(reader, column));
}

void append_cell(const CsvReader& reader, std::size_t column, std::vector<double>& numbers) {
  const std::string_view text = reader.row()[column];
  numbers.push_back(std::nan(""));
  if (!text.empty() && !config::parse_number(text, numbers.back())) throw reader.error(column, "expected a number");
}

void read_miners(const fs::path& file, MinerTable& miners) {
  CsvReader reader{file};
  std::map<std::string, std::uint32_t, std::less<>> groups;
  for (std::uint32_t i = 0; i < miners.group_names.size(); ++i) groups.emplace(miners.group_names[i], i);
  const auto column = [&](std::string_view name) { return reader.column_index(name); };
  const std::size_t group = column("group"), behavior = column("behavior"), stake = column("stake"),
                    speed = column("speed_flops"), latency = column("latency_s"), bandwidth = column("bandwidth_bps"),
                    shards = column("shards"), quota = column("quota"), results = column("results"),
                    compute = column("compute_s"), reward = column("reward");
  const auto& header = reader.header();
  const auto optional_column = [&](std::string_view name) {
    return static_cast<std::size_t>(std::ranges::find(header, name) - header.begin());
  };
  const std::size_t name = optional_column("name"), done = optional_column("shards_done"), slashed = optional_column("slashed");
  const auto number = [&](std::size_t place) {
    double value = 0;
    if (!config::parse_number(reader.row()[place], value) || !(value >= 0))
      throw reader.error(place, "expected a number, ≥ 0");
    return value;
  };
  std::vector<std::function<void()>> optional_cells;
  for_each_optional_column(miners, [&](const char* head, auto& values) {
    if (const std::size_t place = optional_column(head); place < header.size())
      optional_cells.emplace_back([&reader, place, &values] { append_cell(reader, place, values); });
  });
  while (reader.next()) {
    const std::string_view group_name = text_of_cell(reader.row()[group]);
    const auto [found, fresh] = groups.emplace(group_name, static_cast<std::uint32_t>(miners.group_names.size()));
    if (fresh) {
      miners.group_names.emplace_back(group_name);
      miners.behavior_names.emplace_back(reader.row()[behavior]);
    }
    miners.group.push_back(found->second);
    if (name < header.size()) miners.names.emplace_back(text_of_cell(reader.row()[name]));
    miners.stake.push_back(number(stake));
    if (!std::isfinite(miners.stake.back())) throw reader.error(stake, "expected a finite number");
    miners.speed_flops.push_back(number(speed));
    miners.latency_s.push_back(number(latency));
    miners.bandwidth_bps.push_back(number(bandwidth));
    append_cell(reader, shards, miners.shards);
    miners.shards_done.push_back(number(done < header.size() ? done : shards));
    miners.quota.push_back(number(quota));
    append_cell(reader, results, miners.results);
    miners.compute_s.push_back(number(compute));
    append_cell(reader, reward, miners.reward);
    for (const auto& append : optional_cells) append();
    if (slashed < header.size() && !(miners.slashed.back() >= 0)) throw reader.error(slashed, "expected a number, ≥ 0");
  }
}

void read_baselines(const fs::path& file, experiment::RunResult& result) {
  std::error_code ignored;
  if (!result.summary.attack) return;
  auto& baselines = result.summary.attack->baselines;
  if (!baselines.empty()) {
    for (const RoundRecord& round : result.rounds) {
      if (round["parameter_norm"]) baselines.front().rounds.push_back(round.round);  // The round was evaluated.
      if (const auto accuracy = round["test_accuracy"]) baselines.front().accuracy_by_round.push_back(*accuracy);
      if (const auto loss = round["train_loss"]) baselines.front().loss_by_round.push_back(*loss);
    }
  }
  if (!fs::exists(file, ignored)) return;
  CsvReader reader{file};
  const std::size_t name = reader.column_index("baseline"), number = reader.column_index("round"),
                    loss = reader.column_index("train_loss"), accuracy = reader.column_index("test_accuracy");
  while (reader.next()) {
    const auto found = std::ranges::find(baselines, reader.row()[name], &experiment::Baseline::name);
    if (found == baselines.end()) throw reader.error(name, "no baseline of this name in summary.json");
    double value = 0;
    if (!config::parse_number(reader.row()[number], value) || !is_count(value))
      throw reader.error(number, "expected a whole number");
    found->rounds.push_back(static_cast<Round>(value));
    if (config::parse_number(reader.row()[loss], value)) found->loss_by_round.push_back(value);
    if (config::parse_number(reader.row()[accuracy], value)) found->accuracy_by_round.push_back(value);
  }
}

}  // namespace

bool is_run_directory(const fs::path& directory) {
  std::error_code ignored;
  return fs::is_regular_file(directory / "summary.json", ignored) && !fs::exists(directory / kJournalName, ignored);
}

Manifest read_manifest(const fs::path& file) {
  return manifest_from(config::parse_json_file(file), file.string());
}

StoredRun read_run_directory(const fs::path& directory) {
  refuse_unfinished_run(directory);
  refuse_other_result(directory);
  if (!is_run_directory(directory))
    throw UserError(fmt::format("{}: not a run directory (it has no summary.json)", directory.string()));
  refuse_special_files(directory);
  StoredRun run;
  run.directory = directory;
  run.manifest = read_manifest(directory / "manifest.json");  // first, because it refuses newer formats
  run.config_text = text_of(directory / "config.json");
  run.config = config::parse_json(run.config_text, (directory / "config.json").string());
  run.summary = config::parse_json_file(directory / "summary.json");
  run.result.summary = summary_from(run.summary, (directory / "summary.json").string());
  read_rounds(directory / "rounds.csv", run.result);
  if (run.result.summary.waits) read_waits(directory, run.result.rounds);
  upgrade(run.result);
  read_groups(run.config, run.result.miners);
  read_miners(directory / "miners.csv", run.result.miners);
  read_joining_columns(directory / "miners.csv", run.result);
  read_results_csv(directory / "results.csv", run.result);
  read_baselines(directory / "baselines.csv", run.result);
  // config.json names every field, so only findings.json knows which of them were defaults.
  run.result.inputs = stored_notes(directory);
  std::erase_if(run.result.inputs, [](const experiment::RunNote& note) {  // These follow from the summary.
    return experiment::warning_kind(note.kind).is_warning() || note.kind == "step_time";
  });
  const fs::path timeline = directory / "timeline.json";
  if (std::error_code ignored; fs::exists(timeline, ignored))
    run.result.timeline = timeline_from(config::parse_json_file(timeline), timeline.string());
  run.result.phases = run.manifest.phases;
  run.result.summary.threads = run.manifest.threads;
  return run;
}

}  // namespace stakemine::report
