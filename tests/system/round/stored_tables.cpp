// SPDX-License-Identifier: Apache-2.0
#include "system/round/stored_tables.hpp"

#include "input/table/csv.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <filesystem>

#include <nlohmann/json.hpp>

namespace stakemine::test {
namespace {

namespace checker = stress::checker;

// A run leaves out the columns that it does not need.
std::optional<double> cell(const config::CsvReader& table, std::string_view name) {
  if (std::ranges::find(table.header(), name) == table.header().end()) return std::nullopt;
  const std::size_t column = table.column_index(name);
  return table.row()[column].empty() ? std::nullopt : std::optional{table.number(column)};
}

std::uint64_t whole_cell(const config::CsvReader& table, std::string_view name) {
  return static_cast<std::uint64_t>(cell(table, name).value_or(0));
}

checker::HistoryRow history_row(const config::CsvReader& table) {
  const auto time_s = [&](std::string_view name) { return cell(table, name).value_or(checker::kNoTime); };
  const std::size_t column = table.column_index("outcome");
  const auto* const outcome = std::ranges::find(checker::kOutcomeNames, table.row()[column]);
  if (outcome == checker::kOutcomeNames.end()) throw table.error(column, "is no outcome");
  return {.round = whole_cell(table, "round"),
          .miner = static_cast<std::uint32_t>(whole_cell(table, "miner")),
          .first_shard = whole_cell(table, "first_shard"),
          .shards = whole_cell(table, "shards"),
          .sent_s = time_s("sent_s"),
          .began_s = time_s("began_s"),
          .done_s = time_s("done_s"),
          .arrived_s = time_s("arrived_s"),
          .ended_s = time_s("ended_s"),
          .outcome = static_cast<checker::Outcome>(outcome - checker::kOutcomeNames.begin()),
          .setup_s = cell(table, "setup_s").value_or(0)};
}

checker::PathRow path_row(const config::CsvReader& table) {
  const auto of = [&](std::string_view name) { return cell(table, name).value(); };
  const std::optional<double> miner = cell(table, "miner");
  return {miner ? std::optional{static_cast<std::uint32_t>(*miner)} : std::nullopt,
          whole_cell(table, "shards"),
          of("queue_s"),
          of("download_s"),
          of("compute_s"),
          of("paused_s"),
          of("upload_s"),
          of("shared_link_s"),
          of("timeout_s"),
          of("coordinator_s"),
          of("votes_s")};
}

}  // namespace

checker::RunTables read_stored_tables(const std::string& folder) {
  checker::RunTables tables;
  for (config::CsvReader table{folder + "/history.csv"}; table.next();) tables.history.push_back(history_row(table));
  for (config::CsvReader table{folder + "/rounds.csv"}; table.next();) {
    tables.rounds.push_back({cell(table, "virtual_time_s").value_or(0), whole_cell(table, "shards"),
                             whole_cell(table, "lost_shards"), cell(table, "commit_latency_s").has_value()});
    if (const auto leader = cell(table, "leader")) tables.rounds.back().leader = static_cast<std::uint32_t>(*leader);
    tables.rounds.back().bytes = cell(table, "bytes").value_or(0);
  }
  if (std::filesystem::exists(folder + "/waits.csv"))  // A service has none.
    for (config::CsvReader table{folder + "/waits.csv"}; table.next();) tables.paths.push_back(path_row(table));
  for (config::CsvReader table{folder + "/miners.csv"}; table.next();)
    tables.miners.push_back(
        {cell(table, "compute_s").value_or(0), cell(table, "reward").value_or(0), cell(table, "stake_at_end")});
  const auto summary = nlohmann::json::parse(read_file(folder + "/summary.json"));
  std::ranges::transform(checker::kOutcomeNames, tables.outcomes.emplace().begin(), [&](std::string_view name) {
    return summary.at("outcomes").at(std::string{name}).get<std::uint64_t>();
  });
  return tables;
}

}  // namespace stakemine::test
