// SPDX-License-Identifier: Apache-2.0
#include "report/store/waits_file.hpp"

#include "stakemine/config/csv.hpp"
#include "stakemine/report/csv_writer.hpp"
#include "stakemine/report/tables.hpp"

#include "report/store/count_cell.hpp"
#include "report/store/formula_text.hpp"

#include <system_error>
#include <vector>

namespace stakemine::report {

void write_waits_csv(std::ostream& out, const experiment::RunResult& result) {
  constexpr auto kBeforeLink = static_cast<std::size_t>(protocol::WaitKind::shared_link);
  CsvWriter csv{out};
  for (const char* name : {"round", "miner", "shards", "work_flop"}) csv.cell(name);
  for (std::size_t kind = 0; kind < protocol::kWaitColumns.size(); ++kind) {
    csv.cell(protocol::kWaitColumns.at(kind));
    if (kind == kBeforeLink) csv.cell("link");
  }
  csv.header({"deepest_queue"});
  const auto write_row = [&](const protocol::RoundRecord& round) {
    const protocol::RoundWaits& waits = round.waits;
    csv.cell(round.round);
    waits.miner ? csv.cell(*waits.miner) : csv.cell("");
    csv.cell(waits.shards);
    csv.cell(waits.work_flop);
    for (std::size_t kind = 0; kind < waits.parts.size(); ++kind) {
      csv.cell(waits.parts.at(kind).time_s);
      if (kind == kBeforeLink) csv.cell(waits.link);
    }
    csv.cell(waits.deepest_queue);
    csv.end_row();
  };
  if (result.all_rounds) return result.all_rounds(write_row);
  for (const protocol::RoundRecord& round : result.rounds) write_row(round);
}

void read_waits_csv(const std::filesystem::path& directory,
                    const std::function<void(Round, const protocol::RoundWaits&)>& see) {
  if (std::error_code ignored; !std::filesystem::exists(directory / kWaitsName, ignored)) return;
  config::CsvReader reader{directory / kWaitsName};
  const std::size_t round = reader.column_index("round"), miner = reader.column_index("miner"),
                    shards = reader.column_index("shards"), work = reader.column_index("work_flop"),
                    link = reader.column_index("link"), queue = reader.column_index("deepest_queue");
  std::vector<std::size_t> times;
  for (const std::string_view name : protocol::kWaitColumns) times.push_back(reader.column_index(name));
  while (reader.next()) {
    protocol::RoundWaits waits{.shards = count_in_cell<std::uint64_t>(reader, shards),
                               .link = std::string{text_of_cell(reader.row()[link])},
                               .deepest_queue = count_in_cell<std::uint64_t>(reader, queue)};
    if (!config::parse_number(reader.row()[work], waits.work_flop)) throw reader.error(work, "expected a number");
    if (!reader.row()[miner].empty()) waits.miner = count_in_cell<MinerIndex>(reader, miner);
    for (std::size_t kind = 0; kind < times.size(); ++kind) waits.parts.at(kind).time_s = reader.number(times[kind]);
    see(count_in_cell<Round>(reader, round), waits);
  }
}

void add_wait_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "waits.csv/",
      {
          {"round", "round", count, neither, "Its number, from 1."},
          {"miner", "last miner", count, neither, "Its update, or its absence, ended the collection."},
          {"shards", "shards waited for", count, neither, "Those of the assignments on the critical path."},
          {"work_flop", "work waited for", number, neither, "The work in these shards."},
          {"queue_s", "wait in queues", seconds, lower, "For the coordinator, a thread, or any miner to be present."},
          {"download_s", "wait for downloads", seconds, lower, "What the assignments' transfers take alone."},
          {"compute_s", "wait for computing", seconds, lower, "Without pauses."},
          {"paused_s", "wait for pauses", seconds, lower, "Of miners, aggregators or the leader."},
          {"upload_s", "wait for uploads", seconds, lower, "What the updates take alone, or an exchange among miners."},
          {"shared_link_s", "wait for shared links", seconds, lower, "What other transfers add to these."},
          {"timeout_s", "wait for timeouts", seconds, lower,
           "For an update that could no longer come, or a leader that is down."},
          {"coordinator_s", "wait for the coordinator's work", seconds, lower, "Such as audits and merges."},
          {"votes_s", "wait for validators", seconds, lower, "For their ratings and votes."},
          {"deepest_queue", "max queue depth", count, lower, "The most messages that waited for the coordinator."},
      });
  const FigureTable::Likeness of_run{.from = "waits.csv/", .whose = "", .remark = "over all rounds"};
  for (const std::string_view name : protocol::kWaitColumns) table.repeat("waits/", of_run, {name});
  table.repeat("waits/", of_run, {"deepest_queue"});
  table.add("waits/",
            {
                {"retry_s", "wait for retries", seconds, lower, "The part of `compute_s` for shards that had failed."},
                {"absent_s", "wait for any miner", seconds, lower, "The part of `queue_s` without a miner for work."},
                {"hub_s", "wait for the coordinator's link", seconds, lower, "That link's part of `shared_link_s`."},
            });
  table.add("waits/causes/*/",
            {
                {"time_s", "time of a cause", seconds, lower, "The longest cause is first."},
                {"share", "share of a cause", share, neither, "Of the whole time."},
                {"miner", "miner of a cause", count, neither, "If one is behind most of its time."},
                {"relative_speed", "relative speed", number, neither, "That miner's speed, divided by the mean."},
                {"relative_work", "relative work", number, neither, "Its work in a round, divided by the mean."},
            });
  table.add("waits/slowest/", {
                                  {"round", "slowest round", count, neither, "The first of the longest rounds."},
                                  {"others_s", "time of the other rounds", seconds, lower, "Their mean duration."},
                              });
  const FigureTable::Likeness of_slowest{
      .from = "waits.csv/", .whose = "in the slowest round", .remark = "in that round"};
  table.repeat("waits/slowest/", of_slowest, {"miner"});
  for (const std::string_view name : protocol::kWaitColumns) table.repeat("waits/slowest/", of_slowest, {name});
  table.repeat("waits/slowest/cause/",
               {.from = "waits/causes/*/", .whose = "in the slowest round", .remark = "for what made it slower"},
               {"time_s", "share", "miner", "relative_speed", "relative_work"});
}

}  // namespace stakemine::report
