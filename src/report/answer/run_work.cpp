// SPDX-License-Identifier: Apache-2.0
/// How the work of a run is divided.
#include "stakemine/report/wording.hpp"

#include "experiment/summary/long_shards.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/run_topics.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::report {
namespace {

Clause work_of_largest_holder(const JudgedRun& run) {
  constexpr double kUnequal = 0.05;
  const experiment::MinerTable& miners = run.result.miners;
  if (run.summary.stake.gini <= kUnequal || miners.stake.empty() || miners.shards.size() != miners.stake.size())
    return {};
  const auto largest = static_cast<std::size_t>(std::ranges::max_element(miners.stake) - miners.stake.begin());
  // Beside the miner that the rounds wait for, another one would mislead.
  for (const experiment::WaitCause* cause : run.main_causes())
    if (cause->has_miner && cause->miner != largest) return {};
  const config::Value row = config::Value::make_object({{"miner", std::to_string(largest)}});
  const ShownFigure shards = figure_in_table("miners.csv", "shards", row, static_cast<double>(miners.shards[largest]),
                                             format_count(miners.shards[largest]));
  const double total = std::accumulate(miners.stake.begin(), miners.stake.end(), 0.0);
  const double share = miners.stake[largest] / total, mean = total / static_cast<double>(miners.stake.size());
  const std::vector<Clause> operands{figure_in_table("miners.csv", "stake", row, miners.stake[largest], ""),
                                     figure_in_table("miners.csv", "stake", config::Value::make_object(), mean, ""),
                                     run.at("miners")};
  return say("The miner with the most stake holds {} of it and {} {} of {}.",
             derived_figure(format_percent(share), share, "a / (b * c)", operands),
             run.buffer() > 0 ? "finishes" : "gets", shards, run.count("work/total", "shard"));
}

Clause work_line(const JudgedRun& run) {
  constexpr double kRoundingError = 1e-9;
  const auto idle = static_cast<std::uint64_t>(std::ranges::count(run.result.miners.shards, 0U));
  Clause line = say("{} assigned", run.count("work/total", "shard"));
  if (run.summary.work_largest_deviation > kRoundingError)
    line += say("; a miner's work in a round differed from its exact quota by at most {}",
                run.at("work/largest_deviation"));
  if (idle > 0) line += say("; {} never got work", plural(idle, "miner"));
  return line;
}

void find_longest_shard(const JudgedRun& run, const experiment::LengthReport& lengths, Findings& findings) {
  const double round_s = experiment::round_s(run.summary).value_or(0);
  const bool limits = run.buffer() == 0 && run.summary.clock != "wall" && run.loss().empty() &&
                      lengths.longest_s <= round_s && lengths.longest_s >= experiment::kLimitingShardShare * round_s;
  if (limits)
    findings.add(
        "lengths", FindingRank::answer,
        say("The longest shard alone takes {}, so more miners would gain little.", run.at("lengths/longest_s")));
  findings.add("lengths", FindingRank::line,
               say("shard {} is the longest, with {} on the fastest core", run.at("lengths/longest_shard"),
                   run.at("lengths/longest_s")));
}

}  // namespace

void find_work(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  constexpr double kWorthShowing = 0.01, kMatters = 0.1;  // as shares of the run's time
  const experiment::Summary& summary = run.summary;
  if (!run.has_model() && !run.is_about_pay() && run.judgement.is_usable())
    findings.add("work", answer, work_of_largest_holder(run));
  findings.add("work", detail, work_line(run));
  if (summary.lengths) find_longest_shard(run, *summary.lengths, findings);
  const double mismatch_s = summary.metrics.at(protocol::MetricId{"mismatch_s"}.index()).value_or(0);
  // The estimate assumes that every miner computes its share, and that a round waits for the slowest.
  if (mismatch_s > kWorthShowing * summary.virtual_time_s && mismatch_s < summary.virtual_time_s && run.loss().empty())
    findings.add("mismatch", mismatch_s > kMatters * summary.virtual_time_s ? line : detail,
                 say("an estimated {} more of computing, because shares of work and nominal speeds differ",
                     run.at("metrics/mismatch_s")));
}

}  // namespace stakemine::report
