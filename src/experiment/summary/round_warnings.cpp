// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/round_warnings.hpp"

#include "experiment/run/faulty_network.hpp"
#include "experiment/run/wall_run.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::experiment {
namespace {

// Miners that answer at once, such as free riders, can fill all buffers before the others deliver anything.
std::string end_before_most_have_finished(const Network& network, const NetworkRun& run) {
  if (!network.config.protocol.is_asynchronous() || run.report.interrupted()) return {};
  std::size_t finished = 0, unfinished = 0;
  for (std::size_t miner = 0; miner < run.results.size(); ++miner) {
    if (run.results[miner] > 0) ++finished;
    if (run.results[miner] == 0 && run.compute_s[miner] > 0) ++unfinished;
  }
  if (unfinished <= finished || run.totals["reassigned_shards"].count() > 0) return {};
  return fmt::format(
      "the run ended after {:.3g} s, before {} of {} working miners had finished their first assignment, so its "
      "figures show only the fastest miners; {}",
      run.totals["virtual_time_s"].last, unfinished, finished + unfinished,
      run.stop_value ? "change /stop_when" : "raise /rounds");
}

// The updates of one miner are merged before the rule sees them.
std::string buffers_of_few_miners(const ExperimentConfig& config, const NetworkRun& run) {
  constexpr double kMinForMajority = 3;
  if (!config.protocol.is_asynchronous() || config.aggregation.rule.make()->works_on_one_update()) return {};
  if (!config.task.make()->sends_model_updates()) return {};
  const auto few = std::ranges::count_if(run.rounds, [](const protocol::RoundRecord& round) {
    const double miners = round["participants"].value_or(0);
    return miners > 0 && miners < kMinForMajority;
  });
  if (few == 0) return {};
  std::size_t working = 0;
  for (std::size_t miner = 0; miner < run.results.size(); ++miner)
    if (run.results[miner] > 0 || run.quota[miner] > 0) ++working;
  if (static_cast<double>(working) < kMinForMajority)
    return fmt::format(R"("{}" needs at least three miners with work to find a majority, however large the buffer is)",
                       config.aggregation.rule.name());
  return fmt::format(
      "in {:.3g} % of the rounds, one or two fast miners filled the whole buffer, so \"{}\" had no majority to compare "
      "with (/protocol/asynchronous/buffer)",
      100 * static_cast<double>(few) / static_cast<double>(run.rounds.size()), config.aggregation.rule.name());
}

std::string rejected_without_retry(const protocol::ProtocolConfig& rules, const NetworkRun& run) {
  if (rules.reassign == 0 || !rules.verification || rules.is_asynchronous()) return {};
  const auto* const audit = rules.verification.options_as<protocol::AuditVerification::Options>();
  if (audit == nullptr || audit->retries || run.totals["wrong_caught"].count() == 0) return {};
  return "/protocol/reassign repeats only work that is overdue, so shards that failed an audit are lost without "
         "/protocol/verification/retries";
}

// Whether all miners are down or cut off at the end of the run, and none will ever be back.
bool are_all_miners_gone(const Network& network, const NetworkRun& run) {
  FaultyNetwork faulty{network.config, *network.model, network.population};
  const VirtualTime end{duration_from_seconds(run.totals["virtual_time_s"].last / real_time_factor(network.config))};
  for (MinerIndex miner = 0; miner < network.population.size(); ++miner) {
    const bool stays_down = faulty.of_miners() != nullptr && faulty.of_miners()->down_until(miner, end) == kNever;
    if (!stays_down && (faulty.of_messages() == nullptr || faulty.of_messages()->cut_until(miner, end) != kNever))
      return false;
  }
  return true;
}

std::string all_miners_overdue(const Network& network, const NetworkRun& run) {
  const protocol::ProtocolConfig& rules = network.config.protocol;
  if (run.shortfalls.stalled_shards > 0 && are_all_miners_gone(network, run))
    return fmt::format(
        "{} shards were lost because no miner could take them; in the end, all miners were down or cut off for good",
        run.shortfalls.stalled_shards);
  // A probe helps only a miner that can meet the deadline. If no update arrived, none is known to.
  if (!rules.dispatch || rules.has_heartbeats() || run.totals["results"].count() == 0) return {};
  if (rules.dispatch->probe) {
    if (run.shortfalls.stalled_shards == 0) return {};
    return fmt::format(
        "{} shards were lost because the coordinator gave up on all miners that were left: they were too slow for "
        "/protocol/deadline, or did not answer",
        run.shortfalls.stalled_shards);
  }
  const auto rejected = run.outcomes[protocol::WorkOutcome::rejected];  // Probes would not save these shards.
  if (rules.reassign > 0 && run.totals["lost_shards"].count() > rejected && run.totals["lost_messages"].count() > 0)
    return "a miner whose message is lost gets no more chunks in that round, because /protocol/dispatch/probe is off";
  if (run.shortfalls.stalled_shards == 0) return {};
  return fmt::format(
      "{} shards were lost because all miners that were left had missed a deadline, and got no more chunks; "
      "/protocol/dispatch/probe is off, so nobody asked them again",
      run.shortfalls.stalled_shards);
}

std::string missing_copies(const protocol::ProtocolConfig& rules, const NetworkRun& run) {
  if (run.shortfalls.missing_copies == 0) return {};
  if (rules.replication.copies > 1)
    return fmt::format(
        "{} of {} rounds made fewer copies than the {} of /protocol/replication/copies, because too few miners could "
        "work",
        run.shortfalls.missing_copies, run.totals.rounds(), rules.replication.copies);
  return fmt::format(
      "/protocol/verification made fewer copies than it wanted: for {} of them, no further miner could work",
      run.shortfalls.missing_copies);
}

std::string oversized_work(const protocol::ProtocolConfig& rules, const NetworkRun& run) {
  const std::uint64_t late = run.shortfalls.late_oversized;
  if (late == 0 || run.totals["lost_shards"].count() == 0) return {};
  std::vector<std::string_view> settings{"/protocol/deadline"};
  if (rules.whole_retries) settings.emplace_back("/protocol/whole_retries");
  if (rules.verification && !rules.pieces) settings.emplace_back("/protocol/pieces");
  return fmt::format("{} of the retries and copies exceeded their miner's share, and missed the deadline ({})", late,
                     fmt::join(settings, ", "));
}

std::string late_ratings(const NetworkRun& run) {
  if (run.shortfalls.late_ratings == 0) return {};
  return fmt::format(
      "{} ratings counted although shared links made them miss /consensus/rating_deadline, because asynchronous rounds "
      "do not wait for ratings; /consensus/rounds_per_epoch sets how often they travel",
      run.shortfalls.late_ratings);
}

}  // namespace

void add_round_warnings(const Network& network, const NetworkRun& run, Warnings& warnings) {
  add_warning(warnings, "unfinished_miners", end_before_most_have_finished(network, run));
  add_warning(warnings, "few_miners_in_buffer", buffers_of_few_miners(network.config, run));
  add_warning(warnings, "all_overdue", all_miners_overdue(network, run));
  add_warning(warnings, "missing_copies", missing_copies(network.config.protocol, run));
  add_warning(warnings, "oversized_work", oversized_work(network.config.protocol, run));
  add_warning(warnings, "late_ratings", late_ratings(run));
  add_warning(warnings, "rejected_without_retry", rejected_without_retry(network.config.protocol, run));
}

}  // namespace stakemine::experiment
