// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/profile_job.hpp"

#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "core/byte_count.hpp"
#include "input/json/json.hpp"
#include "report/answer/choice.hpp"
#include "report/store/free_names.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"
#include "tasks/own/held_bytes.hpp"
#include "tasks/own/work_profile.hpp"

#include <algorithm>
#include <ostream>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

void check_file_of_costs(const std::filesystem::path& file) {
  std::error_code ignored;
  const std::filesystem::path folder = file.parent_path();
  if (!folder.empty() && !std::filesystem::is_directory(folder, ignored))
    throw UserError(fmt::format("{}: is no folder; create it, or choose another --out", folder.string()));
  if (!std::filesystem::exists(std::filesystem::symlink_status(file, ignored))) return;
  const auto has_costs = [&] {
    try {
      return config::parse_json_file(file).find("costs_of") != nullptr;
    } catch (const UserError&) {
      return false;
    }
  };
  if (!std::filesystem::is_regular_file(file, ignored) || !has_costs())
    throw UserError(fmt::format("{}: exists and is not a file of costs; choose another --out", file.string()));
}

// Names the slowest sixteenth of the shards; empty if it is like the others.
std::string describe_inequality(const tasks::CostModel& model) {
  constexpr double kNotableFactor = 1.5;
  const std::uint64_t shards = model.costs().shards, blocks = std::min<std::uint64_t>(16, shards);
  const auto shard_s = [&](protocol::ShardRange range) {
    return model.useful_s(range) / static_cast<double>(range.count);
  };
  protocol::ShardRange slowest = tasks::equal_range(0, blocks, shards);
  for (std::uint64_t block = 1; block < blocks; ++block)
    slowest = std::ranges::max(slowest, tasks::equal_range(block, blocks, shards), {}, shard_s);
  if (shard_s(slowest) <= kNotableFactor * shard_s({0, shards})) return {};
  return fmt::format("Shards {} to {} take {} times as long as the mean.\n", slowest.first,
                     slowest.first + slowest.count - 1, format_significant(shard_s(slowest) / shard_s({0, shards})));
}

std::string table_of_costs(const tasks::WorkCosts& costs) {
  ResultTable table{.heads = {"ranges", "compute", "merge", "one result"}};
  for (const tasks::MeasuredDivision& division : costs.divisions) {
    const auto bytes = static_cast<double>(tasks::result_size_at(costs.result_sizes, costs.shards / division.ranges));
    table.rows.push_back({format_count(division.ranges), number_cell("round_s", division.compute_s),
                          number_cell("round_s", division.merge_s), number_cell("bytes", bytes)});
  }
  return table_text(std::move(table)) +
         fmt::format("\nA call of compute takes {} by itself, and apply takes {}. The state has {}.\n",
                     format_duration(costs.call_s), format_duration(costs.apply_s),
                     format_bytes(byte_count(costs.state_bytes.back())));
}

}  // namespace

Profile profile(const experiment::ExperimentConfig& config, const ProfileOptions& options) {
  const tasks::OwnWorkTask::Options* const own_work = tasks::own_work_of(config.task);
  if (own_work == nullptr)
    throw UserError(fmt::format(
        "{}: /task: `profile` measures a custom workload; run it with the program that contains it", config.file));
  if (!options.out.empty()) check_file_of_costs(options.out);
  tasks::OwnWorkTask::Options task = *own_work;
  task.costs.reset();
  const tasks::WorkProfile measured =
      tasks::measure_work(tasks::start_work(task, config.seed, config.file), config.rounds,
                          tasks::held_bytes_here(config.runtime.memory_limit_bytes), [&](const std::string& line) {
                            if (options.progress) options.progress(line);
                          });

  const tasks::CostModel model{measured.costs};
  Profile made{.costs = measured.costs.text(), .text = {}, .warnings = {}};
  if (measured.cores)
    made.warnings.push_back(
        fmt::format("your calls used {:.1f} cores at once, so a simulated miner stands for that many; for one core, "
                    "run under `taskset -c 0`",
                    *measured.cores));
  for (const std::string& change : measured.changes)
    made.warnings.push_back("the costs change between rounds: " + change + "; single simulated rounds will be off");
  made.text = fmt::format("One call computes the {} of {} in {}.\n{}\n{}", plural(measured.costs.shards, "shard"),
                          measured.costs.work, format_duration(model.compute_s({0, measured.costs.shards})),
                          describe_inequality(model), table_of_costs(measured.costs));
  for (const std::string& warning : made.warnings) made.text += "warning: " + warning + "\n";
  const auto content = [&](std::ostream& out) { out << made.costs; };
  const auto add_to_text = [&](const std::string& line) { made.text += line + "\n"; };
  if (!options.out.empty()) write_keeping_earlier(options.out, content, add_to_text);
  return made;
}

}  // namespace stakemine::report
