// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/service.hpp"

#include "experiment/summary/offered_load.hpp"
#include "tasks/setup_of_task.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr std::uint64_t kQuantileSteps = 200;

// The quantile of a share is the shortest time within which that share of all requests was answered.
std::vector<double> response_quantiles_s(const protocol::ServiceTally& service) {
  std::vector<double> quantiles_s;
  std::uint64_t answered = 0;
  for (const protocol::ResponseTimes::Bin& bin : service.response_times.sorted()) {
    answered += bin.count;
    const std::uint64_t reached_steps = answered * kQuantileSteps / service.totals.requests;
    quantiles_s.resize(reached_steps, seconds(bin.longest));
  }
  return quantiles_s;
}

std::optional<double> percentile_among(const std::vector<double>& quantiles_s, std::uint64_t percent) {
  const std::uint64_t steps = percent * kQuantileSteps / 100;
  if (steps > quantiles_s.size()) return std::nullopt;
  return quantiles_s[steps - 1];
}

void report_utilisation(const protocol::Population& population, const NetworkRun& run, ServiceReport& report) {
  const double duration_s = run.service->totals.duration_s;
  if (duration_s <= 0) return;
  double all_cores = 0;
  double busy_cores = 0;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const double cores = population.groups[population.group[miner]].host.cores;
    const double busy_share = std::min(1.0, run.compute_s[miner] / duration_s);
    all_cores += cores;
    busy_cores += cores * busy_share;
    report.max_utilisation = std::max(report.max_utilisation, busy_share);
  }
  report.utilisation = busy_cores / all_cores;
}

// A window begins empty, so its first requests wait less than those of a service that runs on, or with a set-up
// longer.
std::string short_window_warning(const Network& network, const NetworkRun& run, const ServiceReport& report) {
  constexpr double kMinResponsesInWindow = 30;
  constexpr double kNotableWaiting = 0.05;
  if (report.load.is_overload() || report.waiting_share < kNotableWaiting) return {};
  const bool is_log = replays_log(network.config);
  if (tasks::setup_of(network.config.task) != nullptr)
    return fmt::format(
        "the first requests wait for the miners' set-up, so the response times depend on the number of requests; for "
        "those of a running service, {}",
        is_log ? "use a longer log" : "raise /task/shards");
  if (is_log) return {};
  const double window_s = run.service->totals.arrivals_s / static_cast<double>(run.totals.rounds());
  if (window_s >= kMinResponsesInWindow * report.mean_s->value_or(0)) return {};
  return fmt::format(
      "the requests of a round arrive within fewer than {} response times, so the queues have not settled and the "
      "response times depend on the number of requests; raise /task/shards",
      kMinResponsesInWindow);
}

}  // namespace

void report_service(const Network& network, const protocol::Workload& workload, NetworkRun& run) {
  if (!run.service || run.service->totals.requests == 0 || run.totals.rounds() == 0) return;
  const protocol::ServiceTally& service = *run.service;
  const protocol::WindowTotals& totals = service.totals;
  ServiceReport report;
  report.requests = totals.requests;
  report.lost_requests = totals.requests - totals.answered;
  std::optional<double> mean_s;
  if (totals.answered > 0) mean_s = totals.response_s / static_cast<double>(totals.answered);
  report.mean_s.emplace(mean_s);
  report.quantiles_s = response_quantiles_s(service);
  report.p50_s.emplace(percentile_among(report.quantiles_s, 50));
  report.p95_s.emplace(percentile_among(report.quantiles_s, 95));
  report.p99_s.emplace(percentile_among(report.quantiles_s, 99));
  if (totals.response_s > 0) report.waiting_share = totals.waiting_s / totals.response_s;
  report_utilisation(network.population, run, report);
  report.load = highest_load(network, workload, run);
  report.backlog_round = service.backlog_round;
  report.backlog_interval_s = seconds(service.backlog.interval());
  report.backlog = service.backlog.peaks();

  add_warning(run.warnings, "short_window", short_window_warning(network, run, report));
  run.response_time = std::move(report);
}

std::string overload_words(const OfferedLoad& load) {
  // A factor just above 1 gets the digits that show this.
  const int decimals = std::clamp(static_cast<int>(std::ceil(-std::log10(load.factor - 1))) + 1, 0, 9);
  const std::string factor = fmt::format("{:.{}f}", load.factor, decimals);
  if (load.part == "miners") return fmt::format("the miners get {} times the work that they can do", factor);
  if (load.part == "available_miners")
    return fmt::format("the miners that are available get {} times the work that they can do", factor);
  if (load.part == "hub_link") return fmt::format("the coordinator's link gets {} times what it can carry", factor);
  if (load.part == "coordinator")
    return fmt::format("the coordinator gets {} times the messages that it can handle", factor);
  if (load.part == "audits") return fmt::format("the coordinator gets {} times the audits that it can do", factor);
  if (load.part == "links" && load.has_miner)
    return fmt::format("the link of miner {} gets {} times what it can carry", load.miner, factor);
  if (load.part == "links") return fmt::format("the miners' links get {} times what they can carry", factor);
  if (load.part == "round_trips")
    return fmt::format("requests arrive {} times as fast as miners fetch them (raise /protocol/dispatch/prefetch)",
                       factor);
  if (!load.has_miner) return fmt::format("requests arrive {} times as fast as they are answered", factor);
  std::string words = fmt::format("miner {} gets {} times the work that it can do", load.miner, factor);
  if (load.overloaded_miners <= 1) return words;
  return fmt::format("{}, the most of {} overloaded miners", words, load.overloaded_miners);
}

}  // namespace stakemine::experiment
