// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/wall_run.hpp"

#include "core/tree_sum.hpp"
#include "engine/workers.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "network/star.hpp"
#include "protocol/live/recording.hpp"
#include "tasks/setup_of_task.hpp"

#include <algorithm>
#include <bit>

#include <fmt/core.h>

namespace stakemine::experiment {

bool timing_decides(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& rules = config.protocol;
  if (config.consensus) {
    const auto consensus = config.consensus.make();
    const auto ratings = consensus->ratings();
    if (consensus->vote_options() || (ratings && ratings->deadline)) return true;
  }
  const stake::AllocationConfig allocation = config.allocation_or_default();
  return config.faults.any() || rules.dispatch || rules.accumulate || rules.is_asynchronous() ||
         rules.may_end_early() || rules.replication.copies > 1 || tasks::setup_of(config.task) != nullptr ||
         allocation.speed_source() == stake::SpeedSource::measured || allocation.has_policy();
}

double real_time_factor(const ExperimentConfig& config, double pace) {
  constexpr double kSmallest = 1e-6;  // The config's time then reaches its limit after two real hours.
  if (pace == 0) pace = config.runtime.delay_scale;
  return config.runtime.clock == Clock::wall && pace > 0 ? std::max(pace, kSmallest) : 1;
}

std::optional<protocol::RealTime> real_time_of(const ExperimentConfig& config, const SimulateOptions& options,
                                               protocol::RequestFaults& tallies, const std::stop_token& stop) {
  if (config.runtime.clock != Clock::wall) return std::nullopt;
  const protocol::Recording* const recording = options.recording;
  const double own_pace = recording != nullptr ? recording->pace : 0;
  const bool is_paced = own_pace > 0 || config.runtime.delay_scale > 0;
  const bool is_watched = options.history != nullptr || (recording != nullptr && recording->has_timing);
  if (!is_paced && !is_watched && !timing_decides(config)) return std::nullopt;
  return protocol::RealTime{.pace = is_paced ? real_time_factor(config, own_pace) : 0,
                            .tallies = &tallies,
                            .runner = engine::block_runner(config.runtime.threads),
                            .stop = stop};
}

engine::RunReport run_under_wall_clock(protocol::ProtocolRun& run, const protocol::ProtocolSetup& setup,
                                       engine::RuntimeOptions runtime, const SimulateOptions& options) {
  if (setup.recording != nullptr && setup.recording->replays()) {
    engine::RunReport report;
    report.ending = run.replay() ? engine::Ending::stopped : engine::Ending::quiescent;
    report.threads = 1;
    return report;
  }
  engine::Program program;
  run.add_actors(program);
  if (setup.real_time != nullptr) {
    // A node that shares a mailbox would wait for its slow neighbours.
    constexpr std::uint32_t kMaxMailboxes = 4096;
    if (runtime.lp_size == 0) runtime.lp_size = std::bit_ceil(1 + (program.actor_count() - 2) / kMaxMailboxes);
    runtime.is_punctual = true;
  } else if (runtime.lp_size == 0) {
    // One thread at a time serves a mailbox, so each thread needs several.
    constexpr std::uint32_t kMailboxesPerThread = 8;
    const std::uint32_t nodes = program.actor_count() - 1;
    const std::uint32_t share = nodes / (kMailboxesPerThread * engine::worker_count(runtime.threads));
    if (share < engine::default_lp_size(nodes)) runtime.lp_size = std::bit_floor(std::max(1U, share));
  }
  return (options.chaos ? engine::make_chaotic_wall_runtime(runtime, *options.chaos)
                        : engine::make_wall_runtime(runtime))
      ->run(program);
}

std::optional<std::string> missing_hub_link(const ExperimentConfig& config, const protocol::Population& population,
                                            const protocol::RunOutcome& run) {
  constexpr double kNotableShare = 0.1;
  const auto* const star = config.network.options_as<network::Star::Options>();
  if (config.runtime.clock != Clock::wall || config.runtime.delay_scale == 0 || star == nullptr) return std::nullopt;
  const bool uses_own_links = leaders_use_own_links(config);
  const double hub_bps = uses_own_links
                             ? std::ranges::min(std::span{population.bandwidth_bps}.subspan(population.size()))
                             : std::min(star->hub.from_hub_bps(), star->hub.to_hub_bps());
  const double busy_s = real_time_factor(config) * 8 * run.totals["bytes"].sum.value() / hub_bps;
  if (tree_sum(population.bandwidth_bps) <= hub_bps || busy_s <= kNotableShare * run.totals["virtual_time_s"].last)
    return std::nullopt;
  return fmt::format(
      "the wall clock leaves out {}, which would slow this network down; use the virtual clock to see its effect",
      uses_own_links ? "the leader's own link" : "the hub's link (/network/hub)");
}

void add_wall_warnings(const ExperimentConfig& config, const NetworkRun& run, Warnings& warnings) {
  if (config.runtime.clock != Clock::wall) return;
  const unsigned threads = engine::worker_count(config.runtime.threads);
  if (run.waits_for_threads > 0 && run.outcomes[protocol::WorkOutcome::late] > 0 && config.miner_count() > threads)
    warnings.insert(
        warnings.begin(),
        note_of_kind(
            "shared_cores",
            fmt::format("miners missed a time limit while they waited for a thread, which those of a real "
                        "network do not: {} miners share {} thread{}; raise /runtime/threads, or use the virtual clock",
                        config.miner_count(), threads, threads == 1 ? "" : "s")));
}

std::string explain_standstill(const engine::RunReport& report, Clock clock) {
  std::uint64_t missing = 0;
  for (const engine::MailboxReport& mailbox : report.mailboxes)
    missing += mailbox.counters.dropped + mailbox.counters.refused;
  if (clock == Clock::wall && missing > 0)
    return fmt::format(
        "full mailboxes have dropped or refused {} messages for which the round waits; set "
        "/runtime/mailbox/when_full to \"block\", or give a larger capacity or a /protocol/deadline",
        missing);
  return "a message or a computation would end after 292 years, the limit of simulated time; check latencies, "
         "bandwidths, speeds and deadlines";
}

}  // namespace stakemine::experiment
