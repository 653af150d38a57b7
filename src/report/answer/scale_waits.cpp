// SPDX-License-Identifier: Apache-2.0
/// Says what a round of a scaling study's largest network waits for, and why that network is less efficient.
#include "stakemine/report/wording.hpp"

#include "experiment/run/wait_totals.hpp"
#include "report/answer/scale_advice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/wait_words.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::WaitCause;

std::vector<WaitCause> waits_of_size(const ScaleReport& report, const ScaleSize& size) {
  const auto waited = [&](const std::string& kind) { return size.mean("wait_" + kind + "_s").value_or(0); };
  return {{"computing", waited("compute")},
          {"messages", waited("download") + waited("upload")},
          {"pause", waited("paused")},
          {"timeout", waited("timeout")},
          {.name = "shared_link", .time_s = waited("hub"), .link = std::string{experiment::kHubLink}},
          {"shared_link", waited("shared_link") - waited("hub")},
          {report.is_in_real_time ? "threads" : "queue", waited("queue") - waited("absent")},
          {"absence", waited("absent")},
          {"coordinator", waited("coordinator")},
          {"votes", waited("votes")}};
}

// Divides the time of all miners for one second of accepted work, which is 1 / efficiency, into the waits and lost
// work.
std::vector<WaitCause> times_per_work(const ScaleReport& report, const ScaleSize& size) {
  const double efficiency = size.mean("efficiency").value_or(1), lost = size.mean("lost_share").value_or(0);
  std::vector<WaitCause> parts = waits_of_size(report, size);
  for (WaitCause& part : parts) part.time_s *= (1 - lost) / (efficiency * size.mean("round_time_s").value_or(1));
  parts.push_back({"lost work", lost / efficiency});
  return parts;
}

std::string reason_of_fall(const ScaleReport& report, const ScaleSize& largest, const WaitCause& cause) {
  if (cause.name == "lost work") return "more of the work is lost";
  if (cause.name != "computing") return "of the wait for " + cause_words(cause, {});
  // The miner that gets it may be several times slower than the fastest.
  constexpr double kLongShare = 0.25;
  const double shard_s = report.longest_shard_s.value_or(0), round_s = largest.mean("round_time_s").value_or(0);
  if (shard_s >= kLongShare * round_s && shard_s <= round_s)
    return fmt::format("miners wait for the last shards; the longest needs {} on the fastest core",
                       format_duration(shard_s));
  const auto shards = static_cast<std::uint64_t>(std::llround(largest.mean("shards").value_or(0)));
  if (shards >= report.cores) return "more miners are idle while the last ones compute";
  return fmt::format("a round has only {} for {}", plural(shards, "shard"),
                     plural(report.cores, report.cores == largest.nodes() ? "node" : "core"));
}

// An asynchronous round sees only the end of an assignment, so its waits do not divide a miner's time. They still show
// when something shared fills up.
std::string growth_of_shared_wait(const ScaleReport& report, const ScaleSize& best, const ScaleSize& largest) {
  constexpr double kClearGrowth = 0.25;
  if (!report.search.sizes.empty() && report.search.sizes.front().is_decided_by_start) return {};
  const std::vector<WaitCause> before = waits_of_size(report, best), after = waits_of_size(report, largest);
  for (std::size_t part = 0; part < after.size(); ++part) {
    if (after[part].name == "computing" || after[part].name == "messages") continue;
    const double from = before[part].time_s / best.mean("round_time_s").value_or(1);
    const double to = after[part].time_s / largest.mean("round_time_s").value_or(1);
    if (2 * to > 1 && to - from > kClearGrowth)
      return fmt::format("Efficiency falls as the wait for {} grows, from {} of a round with {}.",
                         cause_words(after[part], {}), format_percent(from), plural(best.nodes(), "node"));
  }
  return {};
}

}  // namespace

// The longest wait need not be the one that grows with the nodes.
std::string why_efficiency_falls(const ScaleReport& report) {
  constexpr double kNotableFall = 0.8;
  if (report.is_in_real_time || report.network.cells.empty()) return {};
  const auto efficiency = [](const ScaleSize& size) { return size.mean("efficiency").value_or(0); };
  const ScaleSize largest{report.network, report.network.cells.size() - 1};
  ScaleSize best = largest;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index)
    if (const ScaleSize size{report.network, index}; efficiency(size) > efficiency(best)) best = size;
  if (efficiency(largest) <= 0 || efficiency(largest) > kNotableFall * efficiency(best) ||
      !largest.mean("wait_compute_s") || !best.has_clearly_more("efficiency", largest))
    return {};
  if (report.is_asynchronous) return growth_of_shared_wait(report, best, largest);
  std::vector<WaitCause> growth = times_per_work(report, largest);
  const std::vector<WaitCause> before = times_per_work(report, best);
  for (std::size_t part = 0; part < growth.size(); ++part) growth[part].time_s -= before[part].time_s;
  const WaitCause& most = *std::ranges::max_element(growth, {}, &WaitCause::time_s);
  const bool is_over_half = 2 * most.time_s > 1 / efficiency(largest) - 1 / efficiency(best);
  return fmt::format("Efficiency falls {} because {}.", is_over_half ? "mostly" : "partly",
                     reason_of_fall(report, largest, most));
}

Clause waits_of_largest_size(const ScaleReport& report) {
  for (std::size_t index = report.network.cells.size(); index-- > 0;) {
    const ScaleSize size{report.network, index};
    const std::vector<WaitCause> causes = waits_of_size(report, size);
    double round_s = 0;
    for (const WaitCause& cause : causes) round_s += cause.time_s;
    if (round_s <= 0) continue;
    const WaitCause& longest = *std::ranges::max_element(causes, {}, &WaitCause::time_s);
    // An asynchronous round sees only the end of an assignment. That is its upload, however little time this takes.
    if (report.is_asynchronous && longest.name != "computing" &&
        (longest.name == "messages" || size.mean("efficiency") > 0.5))
      return {};
    return say("With {}, a round waits {} for {} ({}).", plural(size.nodes(), "node"),
               2 * longest.time_s > round_s ? "mostly" : "longest", cause_words(longest, {}),
               format_percent(longest.time_s / round_s));
  }
  return {};
}

}  // namespace stakemine::report
