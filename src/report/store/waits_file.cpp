// SPDX-License-Identifier: Apache-2.0
#include "report/store/waits_file.hpp"

#include "input/table/csv.hpp"
#include "report/store/count_cell.hpp"
#include "report/store/csv_writer.hpp"
#include "report/store/formula_text.hpp"
#include "report/store/tables.hpp"

#include <algorithm>
#include <system_error>
#include <vector>

namespace stakemine::report {

LabelledWaits labelled_waits(const experiment::WaitTimes& times_s, double fetch_s, double exchange_s, double setup_s) {
  using enum protocol::WaitKind;
  const auto time_s = [&](protocol::WaitKind kind) { return times_s.at(static_cast<std::size_t>(kind)); };
  return {{
      {download, "set-up", setup_s},
      {download, "download", time_s(download) - setup_s},
      {compute, "computing", time_s(compute)},
      {paused, "pause", time_s(paused)},
      {timeout, "timeout", time_s(timeout)},
      {upload, "upload", time_s(upload) - fetch_s - exchange_s},
      {upload, "download of updates", fetch_s},
      {upload, "exchange", exchange_s},
      {shared_link, "shared link", time_s(shared_link)},
      {queue, "queue", time_s(queue)},
      {coordinator, "coordinator's work", time_s(coordinator)},
      {votes, "votes", time_s(votes)},
  }};
}

LabelledWaits labelled_waits(const protocol::RoundWaits& waits) {
  experiment::WaitTimes times_s{};
  std::ranges::transform(waits.parts, times_s.begin(), &protocol::WaitPart::time_s);
  return labelled_waits(times_s, waits.fetch_s, waits.exchange_s, waits.setup_s);
}

void write_waits_csv(std::ostream& out, const experiment::RunResult& result) {
  constexpr auto kBeforeLink = static_cast<std::size_t>(protocol::WaitKind::shared_link);
  CsvWriter csv{out};
  for (const char* name : {"round", "miner", "shards", "work_flop"}) csv.cell(name);
  for (std::size_t kind = 0; kind < protocol::kWaitColumns.size(); ++kind) {
    csv.cell(protocol::kWaitColumns.at(kind));
    if (kind == kBeforeLink) csv.cell("link");
  }
  const bool has_setups = result.summary.waits && result.summary.waits->setup_s > 0;
  for (const char* name : {"deepest_queue", "fetch_s", "exchange_s"}) csv.cell(name);
  if (has_setups) csv.cell("setup_s");
  csv.end_row();
  const auto write_row = [&](const protocol::RoundRecord& round) {
    const protocol::RoundWaits& waits = round.waits;
    csv.cell(round.round);
    if (waits.miner) {
      csv.cell(*waits.miner);
    } else {
      csv.cell("");
    }
    csv.cell(waits.shards);
    csv.cell(waits.work_flop);
    for (std::size_t kind = 0; kind < waits.parts.size(); ++kind) {
      csv.cell(waits.parts.at(kind).time_s);
      if (kind == kBeforeLink) csv.cell(waits.link);
    }
    csv.cell(waits.deepest_queue);
    csv.cell(waits.fetch_s);
    csv.cell(waits.exchange_s);
    if (has_setups) csv.cell(waits.setup_s);
    csv.end_row();
  };
  if (result.all_rounds) {
    result.all_rounds(write_row);
    return;
  }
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
  const bool has_exchanges = std::ranges::count(reader.header(), "exchange_s") > 0;  // Older tables lack them.
  const bool has_setups = std::ranges::count(reader.header(), "setup_s") > 0;
  while (reader.next()) {
    protocol::RoundWaits waits{.shards = count_in_cell<std::uint64_t>(reader, shards),
                               .link = std::string{text_of_cell(reader.row()[link])},
                               .deepest_queue = count_in_cell<std::uint64_t>(reader, queue)};
    if (!config::parse_number(reader.row()[work], waits.work_flop)) throw reader.error(work, "expected a number");
    if (!reader.row()[miner].empty()) waits.miner = count_in_cell<MinerIndex>(reader, miner);
    for (std::size_t kind = 0; kind < times.size(); ++kind) waits.parts.at(kind).time_s = reader.number(times[kind]);
    if (has_exchanges) {
      waits.fetch_s = reader.number(reader.column_index("fetch_s"));
      waits.exchange_s = reader.number(reader.column_index("exchange_s"));
    }
    if (has_setups) waits.setup_s = reader.number(reader.column_index("setup_s"));
    see(count_in_cell<Round>(reader, round), waits);
  }
}

}  // namespace stakemine::report
