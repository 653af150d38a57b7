// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/privacy_warnings.hpp"

#include "core/interruption.hpp"
#include "experiment/config/check_tree.hpp"
#include "experiment/setup/carried_privacy.hpp"
#include "protocol/differential_privacy.hpp"
#include "tasks/learning_workload.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

void warn_of_clipped_weights(const protocol::Workload& workload, Warnings& warnings) {
  const auto* const trained = dynamic_cast<const tasks::LearningWorkload*>(&workload);
  if (trained == nullptr) return;
  try {
    const auto ratio = trained->class_weight_ratio();
    if (ratio.clipped - 1 >= (ratio.given - 1) / 2) return;
    add_warning(
        warnings, "clipped_class_weights",
        fmt::format("/privacy/clip undoes most of /task/class_weights: at the final model, the heaviest class counts "
                    "{:.2g} times "
                    "as much as the lightest, instead of {:.3g} times; /task/threshold also shifts that balance",
                    ratio.clipped, ratio.given));
  } catch (const Interrupted&) {  // A Python model computes nothing after Ctrl-C, but the rounds are kept.
  }
}

void warn_of_small_quorum(const Network& network, Warnings& warnings) {
  const auto& secure = network.config.privacy->secure_aggregation;
  if (!secure) return;
  std::uint64_t asked = network.population.size();
  if (const auto clients = network.task->clients()) asked = std::min(asked, clients->among(asked));
  const std::uint64_t wanted = network.config.protocol.required_responses(asked);
  if (const auto plan = secure->plan(asked); plan && wanted < plan->at_least)
    add_warning(
        warnings, "raised_quorum",
        fmt::format("a round waits for {} of {} updates instead of {}, because secure aggregation needs so many with "
                    "this /privacy/secure_aggregation/dropout",
                    plan->at_least, asked, wanted));
}

void warn_of_unclipped_attackers(const Network& network, Warnings& warnings) {
  const privacy::PrivacyConfig& wanted = *network.config.privacy;
  if (wanted.noise_by != privacy::NoiseBy::coordinator || wanted.secure_aggregation ||
      !network.config.aggregation.pre.empty())
    return;
  const auto attacks = [](const protocol::PopulationGroup& group) {
    return group.count > 0 && !group.behavior->is_honest();
  };
  if (std::ranges::any_of(network.population.groups, attacks))
    add_warning(
        warnings, "unclipped_attackers",
        R"(only honest miners clip, so protection gives the others more influence; /aggregation/pre has no "norm_clipping" for all updates)");
}

void warn_of_readers_without_noise(const ExperimentConfig& config, Warnings& warnings) {
  const std::string_view reader = reader_of_single_updates(config);
  if (config.privacy->noise_by != privacy::NoiseBy::coordinator || reader.empty()) return;
  add_warning(
      warnings, "epsilon_incomplete",
      fmt::format(
          R"(epsilon does not cover the miners' pay or what it changes, because {} reads their updates before the )"
          R"(coordinator adds noise; set /privacy/noise_by to "miners")",
          reader));
}

// The noise that follows from a budget lets each miner take part in every round.
void warn_of_unused_budget(const Network& network, const NetworkRun& run, Warnings& warnings) {
  const ExperimentConfig& config = network.config;
  const privacy::PrivacyConfig& wanted = *config.privacy;
  if (!wanted.budget || wanted.noise_multiplier || run.totals.rounds() < config.rounds) return;
  const double used = run.privacy->group_epsilon.value_or(run.privacy->epsilon);
  const std::uint64_t most = run.privacy->most_releases;
  const std::uint64_t needed = most + 1;  // A run goes on only while each miner can afford a further update.
  if (used == 0 || 2 * used > *wanted.budget || 2 * needed > config.rounds) return;
  constexpr double kRoomForRounding = 1.01;
  const double noise = protocol::noise_of_single_updates(continued_privacy_setup(network).value(), needed);
  add_warning(warnings, "unused_budget",
              fmt::format("most of /privacy/budget is unused, because the noise is chosen for {} updates of each "
                          "miner, and none computed "
                          "more than {}; set /privacy/noise_multiplier to {:.3g} instead of {:.3g}",
                          config.rounds, most, kRoomForRounding * noise, run.privacy->noise_multiplier));
}

}  // namespace

void add_privacy_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                          Warnings& warnings) {
  if (network.config.privacy) warn_of_small_quorum(network, warnings);
  if (!network.config.privacy || !run.privacy) return;
  const protocol::PrivacyOutcome& lost = *run.privacy;
  if (!run.report.interrupted()) warn_of_clipped_weights(workload, warnings);
  warn_of_unclipped_attackers(network, warnings);
  if (has_unbounded_start(network))
    add_warning(warnings, "no_privacy",
                "no privacy is guaranteed, because the model of /task/start_from was trained without an epsilon for "
                "this unit of these data");
  if (!std::isfinite(lost.epsilon)) return;
  warn_of_readers_without_noise(network.config, warnings);
  warn_of_unused_budget(network, run, warnings);
  if (run.secure_aggregation && run.secure_aggregation->grid_step_per_noise > 1)
    add_warning(
        warnings, "epsilon_incomplete",
        fmt::format("epsilon may be too low, because it ignores rounding, and a step of the common grid is {:.3g} "
                    "times a miner's share of the noise; raise /exchange/compression/0/bits",
                    run.secure_aggregation->grid_step_per_noise));
  if (lost.least_noise_share < 1)
    add_warning(
        warnings, "missing_noise",
        fmt::format(
            "dishonest miners add no noise, so a sum had only {:.0f} % of it, and epsilon is {:.3g} where {:.3g} was "
            "planned; raise /privacy/secure_aggregation/colluding to their share of a round's miners",
            100 * std::sqrt(lost.least_noise_share), lost.epsilon, lost.planned_epsilon));
  if (has_uncounted_start(network))
    add_warning(
        warnings, "epsilon_incomplete",
        "epsilon does not count all that the model of /task/start_from reveals, because a run that trained it stored "
        "no epsilon for this unit");
}

}  // namespace stakemine::experiment
