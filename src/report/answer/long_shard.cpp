// SPDX-License-Identifier: Apache-2.0
#include "report/answer/long_shard.hpp"

#include "stakemine/report/wording.hpp"

#include "experiment/summary/long_shards.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

constexpr double kNoGainOfNodes = 1.01;

double mean_round_s(const StudyResult& sizes, std::size_t size) {
  return sizes.summary(size, static_cast<std::size_t>(study::ScaleMeasure::round_time_s)).mean;
}

// The first size whose round is as short as that of every larger one.
std::size_t first_size_without_gain(const StudyResult& sizes) {
  std::size_t first = sizes.cells.size() - 1;
  double shortest_s = mean_round_s(sizes, first);
  for (std::size_t size = first; size-- > 0;) {
    const double round_s = mean_round_s(sizes, size);
    if (!(round_s > 0)) continue;  // Its runs have failed.
    if (round_s <= kNoGainOfNodes * shortest_s) first = size;
    shortest_s = std::min(shortest_s, round_s);
  }
  return first;
}

}  // namespace

std::optional<double> longest_shard_s_of(const study::ScaleStudy& study) {
  experiment::ExperimentConfig config = study.config(study.grid_cells() - 1);
  if (config.protocol.is_asynchronous() || config.runtime.clock == experiment::Clock::wall) return std::nullopt;
  const std::uint64_t seeds = study.repetitions(study.sizes().back());
  double sum_s = 0;
  for (std::uint64_t repetition = 0; repetition < seeds; ++repetition, ++config.seed) {
    const std::optional<experiment::LengthReport> lengths = experiment::lengths_of_fixed_job(config);
    if (!lengths) return std::nullopt;
    sum_s += lengths->longest_s;
  }
  return sum_s / static_cast<double>(seeds);
}

Clause limit_by_long_shard(const ScaleReport& report) {
  if (!report.longest_shard_s) return {};
  const StudyResult& sizes = report.network;
  const std::size_t last = sizes.cells.size() - 1, first = first_size_without_gain(sizes);
  const double shard_s = *report.longest_shard_s, round_s = mean_round_s(sizes, last);
  // A round that is shorter than the shard has not waited for it.
  if (!(shard_s <= kNoGainOfNodes * round_s && shard_s >= experiment::kLimitingShardShare * round_s)) return {};
  const std::string nodes = plural(std::stoull(sizes.cells[first][0]), "node");
  const Clause limit = say("One long shard limits this job: it alone takes {}.", format_duration(shard_s));
  if (first == last && round_s > kNoGainOfNodes * shard_s)
    return say("{} More than {} can save at most {} of a round's time.", limit, nodes,
               format_percent(1 - shard_s / round_s));
  return say("{} From {} on, more nodes gain nothing.", limit, nodes);
}

}  // namespace stakemine::report
