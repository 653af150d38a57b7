// SPDX-License-Identifier: Apache-2.0
/// Proposes a job whose shards take as long as the tasks of a log.
#include "stakemine/config/json.hpp"
#include "stakemine/report/wording.hpp"

#include "config/table/task_times.hpp"
#include "core/printable.hpp"
#include "report/job/proposal.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {

Inspection propose_tasks(const InspectOptions& options) {
  constexpr std::size_t kMiners = 8;
  const config::TableReader table = open_head(options.file, options.format);
  const std::vector<std::size_t> columns = config::task_time_columns(table);
  // Without a column, the reader says what it expects.
  const std::string name = columns.empty() ? "" : table.header()[columns.front()];
  const std::vector<double> seconds = config::read_task_times({.path = config::InputFile{options.file, options.file},
                                                               .column = name,
                                                               .values = nullptr,
                                                               .format = options.format});
  std::string text = fmt::format(
      "{}: {}, with their times in the column \"{}\"\nThey take {} together. The median is {}, and the longest {}.\n",
      printable(options.file), plural(seconds.size(), "task"), printable(name),
      format_duration(std::accumulate(seconds.begin(), seconds.end(), 0.0)),
      format_duration(config::median_of(seconds)), format_duration(std::ranges::max(seconds)));
  config::Value times = config::Value::make_object({{"type", "csv"}});
  const config::Value place = section_of_file(options.file, options.format);
  for (const config::Entry& entry : place.object()) times.set(entry.key, entry.value);
  times.set("column", name);
  const bool is_in_seconds = name == "JobRuntime" || name == "ElapsedRaw";  // of GNU parallel and of Slurm
  if (!is_in_seconds && config::QuantityCells{table, columns.at(0), config::Dimension::duration}.sample_lacks_unit()) {
    times.set("unit", "s");
    text += "The unit \"s\" is a guess.\n";
  }
  if (columns.size() > 1)
    text += fmt::format("\"{}\" may be a duration too; \"column\" in the config chooses.\n",
                        printable(table.header()[columns[1]]));
  text += "Each task is a shard for one core, and free miners take the next one. Their bytes are an example.\n";
  return proposal_of(
      text,
      {{"rounds", "1"},
       {"task", fmt::format(R"({{"type": "synthetic", "shard_time": {}, "shard_size": "1 kB", "result_size": "1 kB"}})",
                            config::to_json(times))},
       {"protocol", R"({"dispatch": {"chunk": 1, "per_core": true, "queue": "shared"}})"},
       {"miners", fmt::format(R"([{{"count": {}}}])", std::min(kMiners, seconds.size()))}});
}

}  // namespace stakemine::report
