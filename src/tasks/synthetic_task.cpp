// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/stake/apportionment.hpp"
#include "stakemine/tasks/synthetic_workload.hpp"
#include "stakemine/tasks/task.hpp"

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

constexpr std::uint64_t kDefaultShardsPerMiner = 4;

}  // namespace

const config::ObjectDescription& SyntheticTask::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>(
          "synthetic",
          "Simulates only coordination: shards have a given amount of work and size, and nothing is learned.")
          .field("shards", &Options::shards, "Total number of shards per round (strong scaling).",
                 {.range = config::between(1, static_cast<double>(stake::Apportionment::kMaxSeats)),
                  .relief = config::one_per_miner("too few shards")})
          .field("shards_per_miner", &Options::shards_per_miner,
                 "Number of shards per round and miner (weak scaling). Default: 4, unless shards is given.",
                 {.range = config::between(1, 1e9)})
          .field("shard_work", &Options::shard_work_flop, "Work per shard.",
                 {.dimension = Dimension::work, .range = config::between(0, 1e30)})
          .field("shard_size", &Options::shard_size_bytes, "Size of a shard in an assignment.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .field("result_size", &Options::result_size_bytes, "Size of an update.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.shards && options.shards_per_miner)
              report_error("shards_per_miner", "cannot be combined with shards; choose one of the two");
          });
  return described;
}

std::unique_ptr<protocol::Workload> SyntheticTask::build(const TaskRequest& request) {
  const std::uint64_t shards =
      options_.shards.value_or(options_.shards_per_miner.value_or(kDefaultShardsPerMiner) * request.miners);
  summary_ = fmt::format("synthetic: {} shards a round, {} each", shards,
                         config::format_quantity(options_.shard_work_flop, config::Dimension::work));
  return std::make_unique<SyntheticWorkload>(
      SyntheticShape{shards, options_.shard_work_flop, options_.shard_size_bytes, options_.result_size_bytes});
}

}  // namespace stakemine::tasks
