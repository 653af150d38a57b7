// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/config_warnings.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/stake/weighting.hpp"

#include "experiment/config/check_allocation.hpp"
#include "experiment/config/check_tree.hpp"
#include "experiment/config/config_notes.hpp"
#include "experiment/config/emission_limit.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "input/text/cell_text.hpp"
#include "network/readers/topology.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

bool pays_by_similarity(const ExperimentConfig& config) {
  const auto reward = config.incentives.reward.make();
  const incentive::ContributionOptions* const measure = reward->measure();
  return reward->reads() == incentive::Evidence::quality ||
         (measure != nullptr && measure->method == incentive::ContributionMethod::gradient_similarity) ||
         std::ranges::any_of(config.validators, [](const ValidatorGroupConfig& group) {
           return group.evaluation == protocol::EvaluationMethod::similarity;
         });
}

void warn_of_small_buffer(const ExperimentConfig& config, Warnings& warnings) {
  if (!config.protocol.is_asynchronous() || !config.task.make()->sends_model_updates()) return;
  if (buffer_size(config) == 1 && pays_by_similarity(config))
    add_warning(warnings, "small_buffer",
                "/protocol/asynchronous/buffer is 1, so each update is compared with itself, and is paid as if it were "
                "perfect");
}

void warn_of_unpaid_rounds(const ExperimentConfig& config, std::uint64_t rounds,
                           const std::optional<consensus::RatingOptions>& ratings, Warnings& warnings) {
  constexpr double kNotableShare = 0.25;
  const std::uint64_t epoch = ratings ? ratings->rounds_per_epoch : config.incentives.rounds_per_epoch.value_or(1);
  const std::uint64_t unpaid = rounds % epoch;
  if (unpaid == 0 || static_cast<double>(unpaid) < kNotableShare * static_cast<double>(rounds)) return;
  add_warning(
      warnings, "unpaid_rounds",
      fmt::format(
          "/{}/rounds_per_epoch is {}, and rewards are paid at the end of an epoch, so nobody is paid for {}; make "
          "/rounds a multiple of it",
          ratings ? "consensus" : "incentives", epoch,
          unpaid == rounds ? fmt::format("this run of {} rounds", unpaid)
                           : fmt::format("the last {} of {} rounds", unpaid, rounds)));
}

void warn_of_incentives(const ExperimentConfig& config, std::uint64_t rounds, Warnings& warnings) {
  if (const std::string excess = excess_of_emissions(config, rounds); !excess.empty())
    add_warning(warnings, "excess_emission", "/incentives/emission_per_epoch " + excess);
  const auto& slashing = config.incentives.slashing;
  if (slashing && slashing->missed_votes > 0 && !(config.consensus && config.consensus.make()->vote_options()))
    add_warning(warnings, "unused_setting",
                "/incentives/slashing/missed_votes has no effect, because no validator votes; "
                R"(votes need /validators, and a "quorum" in /consensus)");
}

// A miner is paid once validators with a share kappa of the stake have rated it.
void warn_of_small_samples(const ExperimentConfig& config, std::uint64_t rounds,
                           const consensus::RatingOptions& ratings, Warnings& warnings) {
  auto miners = static_cast<double>(config.miner_count());
  if (const auto clients = config.task.make()->clients())
    miners = std::min(miners, static_cast<double>(clients->among(config.miner_count())) *
                                  static_cast<double>(ratings.rounds_per_epoch));
  const std::uint64_t epochs = std::min(rounds / ratings.rounds_per_epoch, ratings.rating_epochs.value_or(rounds));
  constexpr double kNearlyAll = 0.9;
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const std::optional<std::uint64_t> sample = config.validators[index].sample;
    if (!sample || static_cast<double>(*sample) >= miners) continue;
    const double rated = 1 - std::pow(1 - static_cast<double>(*sample) / miners, static_cast<double>(epochs));
    if (rated >= std::min(kNearlyAll, 2 * ratings.yuma.kappa)) continue;
    add_warning(warnings, "small_sample",
                fmt::format("/validators/{}/sample is {}, so at the end a validator has rated only about {:.0f} % of "
                            "the miners, and those "
                            "that too few validators have rated earn nothing",
                            index, *sample, 100 * rated));
  }
}

void warn_of_uncovered_parts(const ExperimentConfig& config, Warnings& warnings) {
  const auto* const task = config.task.options_as<learning::LearningTaskConfig>();
  if (!config.privacy || task == nullptr) return;
  if (task->threshold && task->threshold->sensitivity)
    add_warning(warnings, "epsilon_incomplete",
                "epsilon does not cover the threshold, a training row's score; give /task/threshold a number");
}

void warn_of_shared_start(const ExperimentConfig& config, Warnings& warnings) {
  const auto* const task = config.task.options_as<learning::LearningTaskConfig>();
  if (task != nullptr && task->start_from && task->compare.value_or(false))
    add_warning(
        warnings, "shared_start",
        "the miners' own models also begin with that of /task/start_from, so the gains leave out what it has learned "
        "from other miners; for the whole gain, compare without start_from");
}

// These are warnings and no errors, so that a study can vary the number of clients.
void warn_of_few_clients(const ExperimentConfig& config, Warnings& warnings) {
  const auto clients = config.task.make()->clients();
  if (!clients) return;
  const std::uint64_t drawn = clients->among(config.miner_count());
  if (drawn >= config.miner_count()) return;
  const protocol::ProtocolConfig& rules = config.protocol;
  if (rules.quorum && *rules.quorum > 1 && *rules.quorum > static_cast<double>(drawn))
    add_warning(warnings, "few_clients",
                fmt::format("/protocol/quorum is {}, but clients_per_round is {}, and a round with fewer miners than "
                            "the quorum waits for "
                            "all of them; lower the quorum, or give it as a share",
                            *rules.quorum, drawn));
  if (rules.replication.copies > drawn)
    add_warning(
        warnings, "few_clients",
        fmt::format("/protocol/replication/copies is {}, but clients_per_round is {}, and only a round's miners "
                    "compute copies, so there are fewer; lower the copies, or draw more miners",
                    rules.replication.copies, drawn));
  if (!rules.verification) return;
  if (const auto rule = rules.verification.make();
      rules.checkers_of(*rule) != protocol::Checkers::stake && rule->maximum_copies() > drawn)
    add_warning(
        warnings, "few_clients",
        fmt::format("/protocol/verification/copies is {}, but clients_per_round is {}, and only a round's miners "
                    "compute copies, so shards can be lost undecided",
                    rule->maximum_copies(), drawn));
}

void warn_of_single_validators(const ExperimentConfig& config, Warnings& warnings) {
  for (std::size_t index = 0; index < config.validators.size(); ++index)
    if (const ValidatorGroupConfig& group = config.validators[index];
        group.count_is_assumed && group.count == 1 && group.rows.total > 1)
      add_warning(warnings, "single_validator",
                  fmt::format("/validators/{} has one validator, because other groups take the other rows of its file "
                              "of stakes; set its "
                              "\"count\"",
                              index));
}

void warn_of_faults_in_rings(const ExperimentConfig& config, Warnings& warnings) {
  if (!config.exchange.is_direct()) return;
  if (config.faults.loss.rate > 0 && !config.faults.loss.retransmit)
    add_warning(
        warnings, "broken_rings",
        "/faults/loss/retransmit is not set, so each lost piece breaks its ring, which begins again without the "
        "sender; "
        "set it to {}");
  if (!config.faults.hub_outage.empty() && config.validators.empty() && config.task.make()->miners_hold_data())
    add_warning(warnings, "unused_setting",
                "/faults/hub_outage stops no message, because rings do not pass the hub; remove it");
}

void warn_of_unused_quorum_of(const ExperimentConfig& config, Warnings& warnings) {
  const protocol::ProtocolConfig& rules = config.protocol;
  if (rules.quorum_of != protocol::QuorumOf::stake) return;
  if (!rules.quorum) {
    add_warning(warnings, "unused_setting",
                R"(/protocol/quorum_of has no effect without a "quorum"; set that, or remove it)");
  } else if (rules.dispatch && !config.allocation_or_default().weighting.is<stake::StakeWeighting>()) {
    add_warning(
        warnings, "unused_setting",
        R"(/protocol/quorum_of has no effect, because with "dispatch" a quorum counts shards, and this weighting does )"
        "not divide them by stake; remove it");
  }
}

void warn_of_constant_jitter(const ExperimentConfig& config, Warnings& warnings) {
  const std::optional<config::Quantity> jitter_s = config.network.make()->link().jitter_s;
  if (!jitter_s || !jitter_s->is_constant() || jitter_s->constant() == 0) return;
  add_warning(
      warnings, "constant_jitter",
      fmt::format(
          R"(/network/link/jitter is a constant, so it adds the same latency to every message, and nothing varies; for a )"
          R"(standard deviation of that size, write {{"type": "exponential", "mean": "{:g} ms"}})",
          1e3 * jitter_s->constant()));
}

// Votes and turns leave out a validator that has left.
void warn_of_absent_raters(const ExperimentConfig& config, Warnings& warnings) {
  for (std::size_t index = 0; index < config.faults.churn.size(); ++index) {
    const network::ChurnConfig& churn = config.faults.churn[index];
    const auto is_named = [&](const auto& group) { return std::ranges::count(churn.groups, group.name) > 0; };
    if (churn.effect != network::WhenDown::leave || std::ranges::none_of(config.validators, is_named)) continue;
    add_warning(warnings, "absent_raters",
                fmt::format("/faults/churn/{}: for Yuma, a validator that has left is like one that has crashed, so "
                            "its stake still counts "
                            "and its ratings are awaited; to take its stake away, use /incentives/withdrawals",
                            index));
  }
}

void warn_of_relayed_updates(const ExperimentConfig& config, Warnings& warnings) {
  if (config.exchange.is_tree() && !reader_of_single_updates(config).empty())
    add_warning(
        warnings, "relayed_updates",
        fmt::format(
            "{} needs single updates, so the aggregators relay them all, and the tree saves only copies of the model",
            reader_of_single_updates(config)));
}

// These are warnings and no errors, so that a study can vary the weighting and the reward.
void warn_of_unused_capacities(const ExperimentConfig& config, Warnings& warnings) {
  if (config.incentives.reward.make()->reads() == incentive::Evidence::weight) return;
  const auto warn = [&](RareQuantity MinerGroup::*field, std::string_view words) {
    const auto group = std::ranges::find_if(
        config.miners, [&](const auto& candidate) { return (candidate.*field).get().has_value(); });
    if (group != config.miners.end())
      add_warning(warnings, "unused_setting", fmt::format("/miners/{}/{}", group - config.miners.begin(), words));
  };
  if (!config.allocation_or_default().weighting.make()->reads_capacities())
    warn(&MinerGroup::capacity, R"(capacity has no effect without the weighting "collateral")");
  warn(&MinerGroup::confirmed, R"(confirmed has no effect without the reward "weight")");
}

// A config with all defaults names every value of the link, so only other values count as the user's.
void warn_of_overridden_link(const ExperimentConfig& config, Warnings& warnings) {
  const auto model = config.network.make();
  const network::LinkConfig &link = model->link(), usual;
  const auto differs = [](const config::Quantity& value, const config::Quantity& from) {
    return !value.is_constant() || value.constant() != from.constant();
  };
  const auto warn = [&](std::string_view key, const auto& of_miners, const auto& of_validators) {
    if (std::ranges::all_of(config.miners, of_miners) && std::ranges::all_of(config.validators, of_validators))
      add_warning(warnings, "unused_setting",
                  fmt::format("/network/link/{} has no effect, because every group has its own value; change that of a "
                              "group in /miners",
                              key));
  };
  const auto has_latency = [](const auto& group) { return group.latency.has_value(); };
  const auto has_bandwidth = [](const auto& group) { return group.bandwidth.has_value(); };
  const auto has_upload = [](const MinerGroup& group) { return group.bandwidth || group.upload; };
  const auto has_download = [](const MinerGroup& group) { return group.bandwidth || group.download; };
  const auto has_both = [&](const MinerGroup& group) { return has_upload(group) && has_download(group); };
  const network::LinkConfig costless = network::WrittenLink{}.with_defaults({.latency = true, .bandwidth = true});
  if (differs(link.latency_s, usual.latency_s) && differs(link.latency_s, costless.latency_s))
    warn("latency", has_latency, has_latency);
  if (differs(link.bandwidth_bps, usual.bandwidth_bps) && differs(link.bandwidth_bps, costless.bandwidth_bps))
    warn("bandwidth", has_both, has_bandwidth);
  if (link.upload_bps) warn("upload", has_upload, has_bandwidth);
  if (link.download_bps) warn("download", has_download, has_bandwidth);
}

void warn_of_unused_hosts(const ExperimentConfig& config, Warnings& warnings) {
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  if (graph == nullptr || !graph->topology || graph->topology->content == nullptr) return;
  const std::string& key = graph->topology->content->host_bandwidth_key;
  const auto has_own_bandwidth = [](const MinerGroup& group) {
    return group.bandwidth || group.upload || group.download;
  };
  if (!key.empty() && std::ranges::none_of(config.miners, has_own_bandwidth))
    add_warning(warnings, "unused_setting",
                fmt::format(R"(the nodes of /network/topology have "{}", but the miners' bandwidths come from )"
                            R"(/network/link; "stakemine inspect" proposes a config that reads them)",
                            config::shown_text(key)));
}

void warn_of_unpriced_group(const ExperimentConfig& config, Warnings& warnings) {
  const auto has_price = [](const MinerGroup& group) { return group.miner_hour > 0.0; };
  if (!config.prices || config.prices->miner_hour > 0 || std::ranges::none_of(config.miners, has_price)) return;
  const auto group = std::ranges::find_if(
      config.miners, [](const MinerGroup& candidate) { return !candidate.miner_hour && candidate.nodes() > 0; });
  if (group != config.miners.end())
    add_warning(warnings, "unpriced_group",
                fmt::format(R"(the miners of "{}" cost nothing, unlike others; give the group a "miner_hour", which )"
                            "may be 0, or set /prices/miner_hour",
                            config::shown_text(group->name)));
}

}  // namespace

std::vector<std::string> config_warnings(const ExperimentConfig& config) {
  return config_warnings(config, config.rounds);
}

std::vector<std::string> config_warnings(const ExperimentConfig& config, std::uint64_t rounds) {
  std::vector<std::string> texts;
  for (RunNote& note : config_notes(config, rounds)) texts.push_back(std::move(note.text));
  return texts;
}

Warnings config_notes(const ExperimentConfig& config, std::uint64_t rounds) {
  Warnings warnings;
  warn_of_small_buffer(config, warnings);
  warn_of_single_validators(config, warnings);
  warn_of_relayed_updates(config, warnings);
  warn_of_faults_in_rings(config, warnings);
  warn_of_unused_quorum_of(config, warnings);
  warn_of_constant_jitter(config, warnings);
  warn_of_unused_capacities(config, warnings);
  warn_of_allocation(config, warnings);
  warn_of_incentives(config, rounds, warnings);
  warn_of_overridden_link(config, warnings);
  warn_of_unused_hosts(config, warnings);
  warn_of_unpriced_group(config, warnings);
  warn_of_uncovered_parts(config, warnings);
  warn_of_shared_start(config, warnings);
  warn_of_few_clients(config, warnings);
  if (!config.consensus) {
    warn_of_unpaid_rounds(config, rounds, std::nullopt, warnings);
    return warnings;
  }
  const auto ratings = config.consensus.make()->ratings();
  warn_of_unpaid_rounds(config, rounds, ratings, warnings);
  if (!ratings) return warnings;
  warn_of_small_samples(config, rounds, *ratings, warnings);
  warn_of_absent_raters(config, warnings);
  return warnings;
}

}  // namespace stakemine::experiment
