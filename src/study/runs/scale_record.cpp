// SPDX-License-Identifier: Apache-2.0
#include "study/runs/scale_record.hpp"

#include "experiment/config/stop_condition.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/key_figures.hpp"
#include "experiment/summary/lost_work.hpp"
#include "experiment/summary/median_miner.hpp"
#include "study/runs/round_trip.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// Stores the figures of kScaleMeasures.
void store_scale_measures(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                          Figures& figures) {
  const experiment::Summary& summary = result.summary;
  const auto rounds = static_cast<double>(summary.rounds);
  const auto mean_of_rounds = [&](const char* column) { return result.totals[column].sum.value() / rounds; };
  store_figure(figures, "round_time_s", experiment::round_s(summary).value_or(NAN));
  store_figure(figures, "shards", static_cast<double>(summary.work_total) / rounds);
  store_figure(figures, "messages", static_cast<double>(summary.messages) / rounds);
  store_figure(figures, "bytes", summary.huge_bytes.value_or(static_cast<double>(summary.bytes)) / rounds);
  store_figure(figures, "participants", mean_of_rounds("participants"));

  const double compute_s = mean_of_rounds("last_compute_s");
  const double transfer_s = mean_of_rounds("last_transfer_s");
  store_figure(figures, "compute_s", compute_s);
  store_figure(figures, "transfer_s", transfer_s);
  store_figure(figures, "hub_s", std::max(0.0, mean_of_rounds("duration_s") - compute_s - transfer_s));

  double busier_direction = 0;
  if (summary.hub) {
    store_figure(figures, "hub_utilisation_to_nodes", summary.hub->utilisation_to_nodes);
    store_figure(figures, "hub_utilisation_to_hub", summary.hub->utilisation_to_hub);
    busier_direction = std::max(summary.hub->utilisation_to_nodes, summary.hub->utilisation_to_hub);
  }
  if (!summary.speed_up) return;
  const double speed_up = *summary.speed_up;
  const double median_flops = experiment::median_miner_flops(config, result.miners);
  store_figure(figures, "speed_up", speed_up);
  store_figure(figures, "work_flop", speed_up * (summary.virtual_time_s / rounds) * median_flops);
  store_figure(figures, "efficiency", speed_up / static_cast<double>(summary.miners));
  if (busier_direction > 0) store_figure(figures, "hub_limit_speed_up", speed_up / busier_direction);
}

// Stores the last value of the target's figure, and when the run reached the target. The study's target accuracy takes
// precedence over the config's `stop_when`.
void store_target_figures(const experiment::RunResult& result, const ScaleStudy& study, Figures& figures) {
  const experiment::Summary& summary = result.summary;
  if (const std::optional<double> accuracy = study.options().target_accuracy) {
    store_figure(figures, probe_figure::kTargetFigure, summary.test_accuracy);
    const protocol::AccuracyRecord* const reached = result.totals.first_with_accuracy(*accuracy);
    if (reached == nullptr) return;  // The run has missed the target.
    std::optional<double> rounds;
    for (const experiment::RoundRecord& round : result.rounds)
      if (round["virtual_time_s"] == reached->virtual_time_s) rounds = static_cast<double>(round.round);
    store_figure(figures, "time_to_target_s", reached->virtual_time_s);
    store_figure(figures, "rounds_to_target", rounds);
  } else if (summary.stop_when && target_of(study)) {
    store_figure(figures, probe_figure::kTargetFigure, summary.stop_when->value);
    // The time and the round are nested optionals, which value_or() flattens.
    store_figure(figures, "time_to_target_s", summary.stop_when->time_s.value_or(std::nullopt));
    store_figure(figures, "rounds_to_target", summary.stop_when->round.value_or(std::nullopt));
  }
}

// Stores the mean time of a round for each kind of wait.
void store_wait_figures(const experiment::WaitReport& waits, double rounds, Figures& figures) {
  std::vector<double> times_s(waits.times_s.begin(), waits.times_s.end());
  times_s.insert(times_s.end(), {waits.absent_s, waits.hub_s});
  for (std::size_t i = 0; i < times_s.size(); ++i) store_figure(figures, kProbeWaitColumns.at(i), times_s[i] / rounds);
  store_figure(figures, "wait_retry_s", waits.retry_s / rounds);
  store_figure(figures, "wait_fetch_s", waits.fetch_s / rounds);
  store_figure(figures, "wait_exchange_s", waits.exchange_s / rounds);
  if (waits.setup_s > 0) store_figure(figures, "wait_setup_s", waits.setup_s / rounds);
}

// Counts the messages of a run for the budget. The pieces of a ring or of an all-to-all exchange are not simulated one
// by one unless messages can have faults, so they count for little.
double effort_of_run(const experiment::ExperimentConfig& config, const experiment::Summary& summary) {
  constexpr double kPiecesOfMessage = 25;
  const auto messages = static_cast<double>(summary.messages);
  if (!config.exchange.is_direct() || config.faults.concern_messages()) return messages;
  const auto miners = static_cast<double>(summary.miners);
  const double pieces = std::min(messages, 2 * miners * (miners - 1) * static_cast<double>(summary.rounds));
  return messages - pieces + pieces / kPiecesOfMessage;
}

void store_bytes_of_results(const experiment::Summary& summary, double useful_shards, Figures& figures) {
  if (!summary.hub || useful_shards <= 0) return;
  const auto bytes = static_cast<double>(summary.hub->bytes_to_hub);
  store_figure(figures, probe_figure::kBytesOfShard, bytes / useful_shards);
  if (!summary.dispatch || summary.dispatch->chunks == 0) return;
  store_figure(figures, probe_figure::kBytesOfChunk, bytes / static_cast<double>(summary.dispatch->chunks));
}

// Counts the changes of the model, the committed rounds and the ratings that arrived in time.
double count_probe_decisions(const experiment::Summary& summary) {
  double decisions = static_cast<double>(summary.rounds) - static_cast<double>(summary.rounds_without_update);
  if (summary.quorum) decisions += static_cast<double>(summary.quorum->committed);
  if (!summary.consensus) return decisions;
  for (const experiment::ValidatorGroupReport& group : summary.consensus->groups)
    decisions += group.ratings_arrived * static_cast<double>(group.count);
  return decisions;
}

// Returns the index of the largest group in which no miner has a result; absent if there is none.
std::optional<double> largest_idle_group(const experiment::MinerTable& miners) {
  // Count the miners of each group, and then clear the counts of the groups that have worked.
  std::vector<std::uint64_t> sizes(miners.group_names.size());
  for (const std::uint32_t group : miners.group) ++sizes[group];
  for (std::size_t miner = 0; miner < miners.results.size(); ++miner)
    if (miners.results[miner] > 0) sizes[miners.group[miner]] = 0;
  const auto largest = std::ranges::max_element(sizes);
  if (largest == sizes.end() || *largest == 0) return std::nullopt;
  return static_cast<double>(largest - sizes.begin());
}

// Returns the name under which a record has a column of scale.csv. All studies store four of them.
std::string_view stored_name_of_column(std::string_view column) {
  if (column == "rounds") return common_figure::kRounds;
  if (column == "lost_share") return common_figure::kLostShare;
  if (column == "useful_shards") return common_figure::kUseful;
  if (column == "useful_flop") return common_figure::kUsefulFlop;
  return column;
}

}  // namespace

std::optional<config::Condition> target_of(const ScaleStudy& study) {
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    return config::Condition{.figure = "test_accuracy", .limit = *accuracy};
  const bool stops_at_target = experiment::is_target(study.base().stop_when.value_or(""));
  if (!stops_at_target) return std::nullopt;
  return experiment::stop_condition(study.base());
}

std::optional<Probe> probe_of(const TrialRecord& record) {
  if (!record.failure.empty() || !has_probe_values(record)) return std::nullopt;
  const auto value = [&](std::string_view name) { return record.figure(name).value_or(0); };
  const StoredJudgement judgement = judgement_of(record);
  const double lost_share = judgement.lost_share.value_or(0);

  // The loss is the missing share, plus the part of the rest that no rating has covered.
  const std::optional<double> lost_work_share = named_value(record.key_figures, "lost_work_share");
  const double missing_share = std::max(lost_share, lost_work_share.value_or(0));
  const double missed_ratings = named_value(record.key_figures, experiment::kMissedRatingsPath).value_or(0);
  const double unrated_share = (1 - missing_share) * missed_ratings;
  const double loss = missed_ratings == 1 ? 1 : missing_share + unrated_share;  // A total loss must be exactly 1.

  const double hub_utilisation =
      std::max({value("coordinator/utilisation"), value("hub_utilisation_to_nodes"), value("hub_utilisation_to_hub")});
  std::optional<double> round_s = record.figure("round_time_s");
  if (round_s && std::isnan(*round_s)) round_s.reset();  // The run has no round.
  FigureValues waits_s;
  for (const char* column : kProbeWaitColumns) waits_s.push_back(record.figure(column));

  return Probe{.outcome = judgement.outcome,
               .time_s = value("virtual_time_s"),
               .speed_up = record.figure("speed_up"),
               .work = value(probe_figure::kWork),
               .decisions = value(probe_figure::kDecisions),
               .lost_share = lost_share,
               .loss = loss,
               .round_s = round_s,
               .cost = record.figure(probe_figure::kCost),
               .measure = judgement.measure,
               .quality = judgement.value,
               .is_decided_by_start = has_flag(record, common_figure::kDecidedByStart),
               .useful_share = (1 - loss) * record.figure(probe_figure::kCommittedShare).value_or(1),
               .useful_rate = record.figure(probe_figure::kUsefulRate),
               .shards = value("shards"),
               .messages = value("messages"),
               .pay_moved = record.figure(probe_figure::kPayMoved),
               .has_untimed_messages = has_flag(record, probe_figure::kUntimed),
               .key_figures = record.key_figures,
               .rounds = record.figure(common_figure::kRounds),
               .useful_shards = record.figure(common_figure::kUseful),
               .useful_flop = record.figure(common_figure::kUsefulFlop),
               .time_to_target_s = record.figure("time_to_target_s"),
               .rounds_to_target = record.figure("rounds_to_target"),
               .target_figure = record.figure(probe_figure::kTargetFigure),
               .shares_a_link = has_flag(record, common_figure::kSharesLink),
               .waits_s = std::move(waits_s),
               .parallel_efficiency = record.figure("parallel_efficiency"),
               .participants = record.figure("participants"),
               .facts = facts_of(record),
               .lost_work_share = lost_work_share,
               .idle_group = record.figure(probe_figure::kIdleGroup),
               .missed_ratings = missed_ratings,
               .round_trip_s = value(probe_figure::kRoundTrip),
               .hub_utilisation = hub_utilisation,
               .trial = record.trial,
               .simulated_messages = value(probe_figure::kEffort),
               .bytes_of_shard = record.figure(probe_figure::kBytesOfShard),
               .bytes_of_chunk = record.figure(probe_figure::kBytesOfChunk)};
}

double Probe::wait_s(std::string_view column) const {
  const auto* const found = std::ranges::find(kProbeWaitColumns, column);
  const auto index = static_cast<std::size_t>(found - kProbeWaitColumns.begin());
  return waits_s.at(index).value_or(0);
}

std::optional<double> scale_figure(const TrialRecord& record, std::string_view name) {
  if (const std::optional<double> figure = record.figure(stored_name_of_column(name))) return figure;
  return named_value(record.key_figures, name);
}

Figures measure_scale_run(const ScaleStudy& study, const experiment::ExperimentConfig& config,
                          const experiment::RunResult& result) {
  const experiment::Summary& summary = result.summary;
  const auto rounds = static_cast<double>(summary.rounds);
  Figures figures;
  store_scale_measures(config, result, figures);
  store_target_figures(result, study, figures);
  if (summary.waits) store_wait_figures(*summary.waits, rounds, figures);
  store_figure(figures, "virtual_time_s", summary.virtual_time_s);
  store_figure(figures, "parallel_efficiency", summary.parallel_efficiency);
  store_figure(figures, "step_time_s", summary.step_time_s);
  if (summary.coordinator) store_figure(figures, "coordinator/utilisation", summary.coordinator->utilisation);

  const double kept_shards = experiment::ended_shards(summary) - result.totals["lost_shards"].sum.value();
  const RunWork work = work_of(summary);
  const double flop_or_shards = work.useful_flop > 0 ? work.useful_flop : work.useful;
  store_figure(figures, probe_figure::kWork, flop_or_shards / rounds);
  store_figure(figures, probe_figure::kEffort, effort_of_run(config, summary));
  store_bytes_of_results(summary, work.useful, figures);
  store_figure(figures, probe_figure::kDecisions, count_probe_decisions(summary));
  if (study.options().cost) store_figure(figures, probe_figure::kCost, study.options().cost(summary));
  if (kept_shards > 0) store_figure(figures, probe_figure::kCommittedShare, work.useful / kept_shards);
  if (summary.virtual_time_s > 0)
    store_figure(figures, probe_figure::kUsefulRate, work.useful / summary.virtual_time_s);
  store_figure(figures, probe_figure::kPayMoved, experiment::moved_from_stake(result.miners, result.miners.reward));
  if (experiment::has_untimed_messages(summary)) store_figure(figures, probe_figure::kUntimed, 1);
  store_figure(figures, probe_figure::kIdleGroup, largest_idle_group(result.miners));
  store_figure(figures, probe_figure::kRoundTrip, longest_round_trip_s(config, result.miners));
  return figures;
}

bool has_probe_values(const TrialRecord& record) {
  return record.figure(probe_figure::kWork).has_value();
}

}  // namespace stakemine::study
