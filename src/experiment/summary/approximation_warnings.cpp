// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/approximation_warnings.hpp"

#include "stakemine/protocol/model_workload.hpp"

#include "experiment/summary/round_warnings.hpp"
#include "experiment/summary/validator_warnings.hpp"
#include "protocol/as_model_workload.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

std::optional<consensus::RatingOptions> yuma_options_of(const ExperimentConfig& config) {
  return config.consensus ? config.consensus.make()->ratings() : std::nullopt;
}

std::string quorum_rounded_in_tree(const ExperimentConfig& config, const NetworkRun& run) {
  constexpr double kNotableExcess = 1.05;
  if (!config.exchange.is_tree()) return {};
  double asked = 0, wanted = 0, taken = 0;
  for (const RoundRecord& round : run.rounds) {
    const auto participants = static_cast<std::uint64_t>(round["participants"].value_or(0));
    if (participants == 0 || round["reassigned_shards"].value_or(0) > 0) continue;
    asked += static_cast<double>(participants);
    wanted += static_cast<double>(std::min(participants, config.protocol.required_responses(participants)));
    taken += round["results"].value_or(0);
  }
  if (wanted >= asked || taken < std::min(asked, kNotableExcess * wanted)) return {};
  const auto rounds = static_cast<double>(run.rounds.size());
  return fmt::format(
      "/protocol/{} asks for {:.0f} of {:.0f} updates, but the tree waits for {:.0f}, because each aggregator "
      "rounds its part up (/exchange/aggregators, /exchange/wait)",
      config.protocol.quorum ? "quorum" : "over_provisioning", wanted / rounds, asked / rounds, taken / rounds);
}

std::string tie_at_last_permit(const Network& network) {
  const std::uint64_t permits =
      yuma_options_of(network.config).value_or(consensus::RatingOptions{}).permits.value_or(0);
  std::vector<std::uint64_t> stakes = network.population.validators.stake_units;
  if (permits == 0 || permits >= stakes.size()) return {};
  std::ranges::sort(stakes, std::greater<>{});
  if (stakes[permits] == 0 || stakes[permits] != stakes[permits - 1]) return {};
  return "/consensus/permits ends among validators of equal stake; the first ones get a permit here, but the last ones "
         "on "
         "Bittensor's chain; give them different stakes";
}

std::string last_round_without_scores(const NetworkRun& run, const protocol::Workload& workload) {
  const auto* const model = protocol::as_model_workload(workload);
  if (model == nullptr || model->evaluation_interval() == 1) return {};
  if (run.parameters.empty() || run.rounds.empty() || run.rounds.back()["parameter_norm"]) return {};
  if (!run.report.interrupted()) return {};
  return "the run has no scores, because /task/evaluation/every leaves out the round after which it was interrupted; "
         "resume it, or look for earlier scores in rounds.csv";
}

}  // namespace

void add_approximation_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                                Warnings& warnings) {
  add_warning(warnings, "rounded_quorum", quorum_rounded_in_tree(network.config, run));
  add_validator_warnings(network, run, warnings);
  add_warning(warnings, "tied_permit", tie_at_last_permit(network));
  add_warning(warnings, "last_round_unscored", last_round_without_scores(run, workload));
  add_round_warnings(network, run, warnings);
}

void add_differences_from_chain(const ExperimentConfig& config, std::vector<std::string>& not_modelled) {
  const auto options = yuma_options_of(config);
  if (!options) return;
  if (options->yuma.liquid_alpha) not_modelled.emplace_back("that the chain drops a bond without a weight at once");
  if (options->reveal_epochs > 0) not_modelled.emplace_back("that commit and reveal also delay the miners' pay");
  if (options->permits && *options->permits < config.validator_count())
    not_modelled.emplace_back("that the chain moves a permit one epoch after the stake");
}

}  // namespace stakemine::experiment
