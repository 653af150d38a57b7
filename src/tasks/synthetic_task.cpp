// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/stake/apportionment.hpp"
#include "stakemine/tasks/task.hpp"

#include "tasks/arrival_times.hpp"
#include "tasks/arrivals_field.hpp"
#include "tasks/draw_lengths.hpp"
#include "tasks/number_or_distribution.hpp"
#include "tasks/reference_speed_field.hpp"
#include "tasks/setup_of_task.hpp"
#include "tasks/synthetic_workload.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

using SyntheticOptions = SyntheticTask::Options;
using LengthField = NumberOrDistribution<SyntheticOptions>;

constexpr std::uint64_t kDefaultShardsPerMiner = 4;
constexpr std::uint64_t kDefaultRequests = 100'000;  // A service needs many to settle, and to show its tail.
constexpr LengthField::Members kWorkMembers{&SyntheticOptions::shard_work_flop, &SyntheticOptions::work_distribution,
                                            [](const SyntheticOptions& options) { return !options.shard_time_s; }};
constexpr LengthField::Members kSizeMembers{&SyntheticOptions::shard_size_bytes, &SyntheticOptions::size_distribution};

struct DrawnField {
  std::string_view key;
  std::optional<std::uint64_t> listed;  // the number of values of a list or a column
};

// The fields that give each shard a value of its own.
std::vector<DrawnField> drawn_fields(const SyntheticOptions& options) {
  const LengthRules rules = length_rules_of(options);
  std::vector<DrawnField> fields;
  if (!rules.work.is_constant())
    fields.push_back({options.shard_time_s ? "shard_time" : "shard_work", rules.work.length()});
  if (!rules.size_bytes.is_constant()) fields.push_back({"shard_size", rules.size_bytes.length()});
  if (options.arrivals) fields.push_back({"arrivals", listed_requests(*options.arrivals)});
  return fields;
}

std::string too_many_unequal_shards(std::uint64_t shards) {
  return fmt::format(
      "{} shards of unequal length are more than the limit of {}; use fewer shards, or give their work and size as "
      "numbers",
      shards, kMostUnequalShards);
}

void check_drawn_fields(const SyntheticOptions& options, const config::ReportError& report_error) {
  constexpr std::string_view kDrawInstead = R"(to draw any number of shards from a file, use the type "empirical")";
  std::vector<DrawnField> fields = drawn_fields(options);
  std::ranges::stable_partition(fields, [](const DrawnField& field) { return field.listed.has_value(); });
  const bool has_log = options.arrivals && options.arrivals->log != nullptr;
  if (options.arrivals && options.shards > kMostUnequalShards)
    return report_error("shards", fmt::format("is above the limit for requests; expected at most {}", kMostUnequalShards));
  if (!fields.empty() && options.shards > kMostUnequalShards)
    return report_error("shards", too_many_unequal_shards(*options.shards));
  for (const auto& [key, listed] : fields) {
    if (!listed) continue;
    const DrawnField& first = fields.front();
    if (*listed == 0) return report_error(key, "lists no values; expected one for each shard");
    if (options.shards_per_miner)
      return report_error("shards_per_miner",
                          fmt::format("cannot be combined with the list of {}, which gives the number of shards; {}",
                                      key, kDrawInstead));
    if (options.shards > listed)
      return report_error(key, fmt::format(R"(lists {} values for {} shards; remove "shards", or {})", *listed,
                                           *options.shards, kDrawInstead));
    if ((!options.shards || has_log) && first.listed != listed)
      return report_error(key, fmt::format("lists {} values, but {} lists {}; expected one for each shard in both",
                                           *listed, first.key, *first.listed));
  }
}

void check_synthetic(const SyntheticOptions& options, const config::ReportError& report_error) {
  if (options.shards && options.shards_per_miner)
    return report_error("shards_per_miner", "cannot be combined with shards; choose one of the two");
  // A resolved config has the default of shard_work, and a sweep may add shard_time to it.
  if (options.shard_time_s &&
      (options.work_distribution || options.shard_work_flop != SyntheticOptions{}.shard_work_flop))
    return report_error("shard_time", "cannot be combined with shard_work; remove one of the two");
  check_drawn_fields(options, report_error);
}

std::string synthetic_summary(const SyntheticOptions& options, const protocol::ShardAmounts& work) {
  const auto text = [](double flop) { return config::format_quantity(flop, config::Dimension::work); };
  const auto rounded = [&](double flop) { return text(std::strtod(fmt::format("{:.3g}", flop).c_str(), nullptr)); };
  std::uint64_t listed = 0;
  for (const DrawnField& field : drawn_fields(options)) listed = std::max(listed, field.listed.value_or(0));
  return fmt::format("synthetic: {} {} a round{}, {}", work.shards(), options.arrivals ? "requests" : "shards",
                     listed > work.shards() ? fmt::format(" (the first of {} listed)", listed) : "",
                     work.are_equal() ? text(work.mean()) + " each" : rounded(work.mean()) + " on average");
}

}  // namespace

const config::ObjectDescription& SyntheticTask::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>(
          "synthetic",
          "Simulates only coordination: shards have a given amount of work and size, and nothing is learned.")
          .field("shards", &Options::shards,
                 "Total number of shards per round (strong scaling). Default with a list or a column of lengths: "
                 "its number of values. Default with other arrivals: 100000. Unequal shards and requests: at most 1e9.",
                 {.range = config::between(1, static_cast<double>(stake::Apportionment::kMaxSeats)),
                  .relief = config::one_per_miner("too few shards")})
          .field("shards_per_miner", &Options::shards_per_miner,
                 "Number of shards per round and miner (weak scaling). Default: 4, unless shards is given.",
                 {.range = config::between(1, 1e9)})
          .field(LengthField{"shard_work",
                             kWorkMembers,
                             "Work per shard. A shard keeps its value in all rounds and copies.",
                             {.dimension = Dimension::work, .range = config::between(0, kMostShardWork_flop)}})
          .field("shard_time", &Options::shard_time_s,
                 "Work per shard, as its time on a core that has the reference_speed. Replaces shard_work.",
                 {.dimension = Dimension::duration, .range = config::between(0, 1e9), .relief = config::kNoRelief})
          .field("reference_speed", &Options::reference_speed_flops, kReferenceSpeedText, reference_speed_options())
          .field(LengthField{"shard_size",
                             kSizeMembers,
                             "Size of a shard in an assignment.",
                             {.dimension = Dimension::size, .range = config::between(0, kMostShardSize_bytes)}})
          .field("result_size", &Options::result_size_bytes,
                 "Size of one result, however many shards it covers. For a result of this size for each shard, set "
                 "/protocol/dispatch/chunk to 1. Also set /protocol/dispatch/steal to false, if the work shall still "
                 "be divided by stake.",
                 {.dimension = Dimension::size, .range = config::between(0, 1e15)})
          .field(ArrivalsField{})
          .field("setup", &Options::setup, kSetupText)
          .check(check_synthetic);
  return described;
}

LengthRules length_rules_of(const SyntheticTask::Options& options) {
  LengthRules rules{.work = options.shard_time_s ? *options.shard_time_s : kWorkMembers.of(options),
                    .size_bytes = kSizeMembers.of(options),
                    .flop_per_work = options.shard_time_s ? options.reference_speed_flops : 1};
  if (options.arrivals && options.arrivals->log != nullptr) rules.rows = options.arrivals->log->rows;
  return rules;
}

std::uint64_t shards_of(const SyntheticTask::Options& options, std::uint64_t miners) {
  if (options.shards) return *options.shards;
  for (const DrawnField& field : drawn_fields(options))
    if (field.listed) return *field.listed;
  if (options.arrivals && !options.shards_per_miner) return kDefaultRequests;
  return options.shards_per_miner.value_or(kDefaultShardsPerMiner) * miners;
}

TaskNeeds SyntheticTask::needs() const {
  const auto bytes_per_shard =
      protocol::ShardAmounts::kBytesPerShard * static_cast<double>(drawn_fields(options_).size());
  TaskNeeds needs;
  if (bytes_per_shard == 0) return needs;
  const double bytes = bytes_per_shard * static_cast<double>(shards_of(options_, 1));
  if (const bool grows_with_miners = shards_of(options_, 0) == 0; grows_with_miners) {
    needs.data_per_miner.push_back({"/task/shards_per_miner", bytes});
  } else {
    needs.data.push_back({"/task/shards", bytes});
  }
  return needs;
}

std::unique_ptr<protocol::Workload> SyntheticTask::build(const TaskRequest& request) {
  const std::uint64_t shards = shards_of(options_, request.miners);
  if (shards > kMostUnequalShards && !drawn_fields(options_).empty())
    throw UserError(fmt::format("{}: /task/shards_per_miner: {}", request.file, too_many_unequal_shards(shards)));
  auto lengths = std::make_shared<const protocol::ShardLengths>(
      draw_lengths(length_rules_of(options_), shards, request.seed, request.runner));
  summary_ = synthetic_summary(options_, lengths->work_flop);
  const SyntheticShape shape{shards, lengths->work_flop.mean(), lengths->size_bytes.mean(), options_.result_size_bytes};
  if (lengths->are_equal()) lengths = nullptr;
  std::optional<ArrivalTimes> arrivals;
  if (options_.arrivals) arrivals = {.arrivals = *options_.arrivals, .requests = shards, .seed = request.seed};
  return std::make_unique<SyntheticWorkload>(shape, std::move(lengths), std::move(arrivals), options_.setup);
}

}  // namespace stakemine::tasks
