// SPDX-License-Identifier: Apache-2.0
#include "protocol/differential_privacy.hpp"

#include "stakemine/core/error.hpp"

#include "core/tree_sum.hpp"
#include "protocol/exchange/side_channel.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

// The probability with which a unit takes part in a round that is counted for its miner.
std::vector<double> unit_rates(const PrivacySetup& setup, std::size_t miners) {
  return std::vector<double>(miners, setup.config.unit == privacy::Unit::record ? setup.record_rate : 1);
}

}  // namespace

privacy::BudgetedLoss budgeted_loss(const PrivacySetup& setup) {
  const auto& earlier = setup.group_rows > 1 ? setup.earlier_group_divergences : setup.earlier_divergences;
  return {setup.group_rows, earlier, setup.config.delta};
}

double noise_of_single_updates(const PrivacySetup& setup, Round updates) {
  privacy::PrivacyAccount of_one_miner{unit_rates(setup, 1), setup.config.delta, setup.record_steps};
  of_one_miner.set_amounts(std::array{1.0});
  return budgeted_loss(setup).required_noise(of_one_miner, setup.config.budget.value(), static_cast<double>(updates));
}

DifferentialPrivacy::DifferentialPrivacy(const PrivacySetup& setup, std::uint64_t seed, Round rounds,
                                         const Assigner& assigner, Workload& workload)
    : setup_(setup),
      assigner_(assigner),
      workload_(workload),
      // Speeds decide who takes part in an asynchronous round, so no draw hides that.
      participation_(setup.is_asynchronous ? std::vector<double>{} : assigner.independent_rates()),
      amounts_(assigner.shards().size()),
      releases_({.seed = setup.seed.value_or(seed),
                 .miners = amounts_.size(),
                 .protects_single_updates = setup.protects_single_updates(),
                 .are_remembered = workload.remembers_releases(),
                 .hides_participants = hides_participants(),
                 .is_asynchronous = setup.is_asynchronous,
                 .trusts_coordinator = setup.config.noise_by == privacy::NoiseBy::coordinator},
                {hides_participants() ? participation_ : unit_rates(setup, amounts_.size()), setup.config.delta,
                 setup.record_steps}),
      total_(setup.earlier_divergences, setup.config.delta),
      budgeted_(budgeted_loss(setup)) {
  workload.draw_releases_from([this](MinerIndex miner) { return releases_.draws_of(miner); });
  read_weights();
  const std::optional<double> budget = setup.config.budget;
  if (setup.config.noise_multiplier) {
    releases_.set_noise_multiplier(*setup.config.noise_multiplier);
  } else if (budget) {
    releases_.set_noise_multiplier(budgeted_.required_noise(releases_.account(), *budget, static_cast<double>(rounds)));
  }
  if (is_spent())
    throw UserError(
        fmt::format("/privacy/budget: {} does not allow a single round, after which {} is {:.4g}; expected a larger "
                    "budget or noise_multiplier",
                    *budget, setup.group_rows > 1 ? "the epsilon of a group" : "epsilon",
                    budgeted_epsilon_after_next_round()));
}

bool DifferentialPrivacy::hides_participants() const {
  return !participation_.empty() && setup_.config.noise_by == privacy::NoiseBy::coordinator &&
         setup_.config.unit == privacy::Unit::miner;
}

std::vector<double> DifferentialPrivacy::current_amounts() const {
  std::vector<double> amounts(amounts_.size());
  const std::span<const ShardRange> owned = workload_.shards_of_miners();
  const double clip = setup_.config.clip.value();
  for (MinerIndex miner = 0; miner < amounts_.size(); ++miner) {
    if (owned[miner].count == 0) continue;
    const double weight = assigner_.weight_of(miner, owned[miner], workload_.reported_samples(miner));
    if (!participation_.empty() && weight != assigner_.weight_of(miner, owned[miner]))
      throw RunError(
          fmt::format("/task: miner {} has reported {} samples instead of {}, but privacy with independently drawn "
                      "miners needs all "
                      "weights in advance; give the task its `samples`, or choose the weighting \"equal\"",
                      miner, weight, workload_.samples(owned[miner])));
    amounts[miner] = weight * clip;
    if (setup_.config.unit == privacy::Unit::record)
      amounts[miner] /= setup_.record_rate * workload_.samples(owned[miner]);
  }
  return amounts;
}

void DifferentialPrivacy::read_weights() {
  amounts_ = current_amounts();
  largest_amount_ = std::ranges::max(amounts_);
  if (!setup_.protects_single_updates()) {
    releases_.set_amounts(amounts_);
    return;
  }
  // Each update has the noise that it needs, so weights do not matter.
  std::vector<double> alike(amounts_.size());
  std::ranges::transform(workload_.shards_of_miners(), alike.begin(),
                         [](const ShardRange& own) { return own.count > 0 ? 1.0 : 0.0; });
  releases_.set_amounts(alike);
}

double DifferentialPrivacy::largest_term(MinerIndex miner) const {
  // All records of a miner may be in a batch.
  const double records = workload_.samples(workload_.shards_of_miners()[miner]);
  return setup_.config.unit == privacy::Unit::record ? amounts_[miner] * records : amounts_[miner];
}

std::optional<double> DifferentialPrivacy::expected_weight(Round round) const {
  if (participation_.empty()) return std::nullopt;
  const std::span<const ShardRange> owned = workload_.shards_of_miners();
  std::vector<double> weights = assigner_.is_as_at_first() ? participation_ : assigner_.independent_rates(round);
  for (MinerIndex miner = 0; miner < weights.size(); ++miner)
    if (weights[miner] > 0) weights[miner] *= assigner_.weight_of(miner, owned[miner]);
  const double expected = tree_sum(weights);
  return expected > 0 ? std::optional{expected} : std::nullopt;
}

double DifferentialPrivacy::budgeted_epsilon_after_next_round() const {
  return budgeted_.epsilon(releases_.account_after_next_round(current_amounts()));
}

bool DifferentialPrivacy::is_spent() const {
  return setup_.config.budget && budgeted_epsilon_after_next_round() > *setup_.config.budget;
}

std::uint32_t DifferentialPrivacy::affordable_releases() const {
  constexpr std::uint32_t kHighestBit = 1U << 30U;
  if (!setup_.config.budget) return UINT32_MAX;
  std::uint32_t count = 0;
  for (std::uint32_t bit = kHighestBit; bit > 0; bit /= 2)
    if (budgeted_.epsilon(releases_.account(), count + bit) <= *setup_.config.budget) count += bit;
  return count;
}

// Miners without a share count among the colluding ones, whose noise the plan does not rely on. If nobody adds one,
// only dishonest miners are in the sum, and each has the epsilon that its own share would give it.
void DifferentialPrivacy::count_noise_shares(std::span<const MinerIndex> miners, std::uint64_t added,
                                             std::uint64_t planned) {
  const double share = static_cast<double>(std::max<std::uint64_t>(1, added)) / static_cast<double>(planned);
  if (share < 1) total_.count_weak_sum(releases_.account(), miners, share);
}

bool DifferentialPrivacy::has_leaked() const {
  const std::vector<double>& earlier = setup_.earlier_divergences;
  if (!earlier.empty() && std::isinf(earlier.front())) return true;  // The starting model has no bound.
  const auto* const channel = dynamic_cast<const SideChannel*>(&workload_);
  return channel != nullptr && channel->has_leaked();
}

double DifferentialPrivacy::epsilon() const {
  return has_leaked() ? std::numeric_limits<double>::infinity() : total_.largest_epsilon(releases_.account());
}

void DifferentialPrivacy::report_group(PrivacyOutcome& outcome) const {
  const double delta = setup_.config.delta;
  outcome.group_divergences = budgeted_.divergences(releases_.account(), total_.least_noise_share());
  const double epsilon = privacy::epsilon_of_divergences(outcome.group_divergences, delta);
  outcome.group_epsilon = epsilon;
  outcome.group_best_guess = privacy::best_guess(epsilon, delta, outcome.group_divergences.front());
}

PrivacyOutcome DifferentialPrivacy::outcome() const {
  const double delta = setup_.config.delta;
  const privacy::PrivacyAccount::Largest most = releases_.account().largest();
  PrivacyOutcome outcome{.epsilons = total_.epsilons(releases_.account()),
                         .epsilon = epsilon(),
                         .noise_multiplier = releases_.account().noise_multiplier(),
                         .epsilon_at_mean_rate = {},
                         .divergences = total_.largest_divergences(releases_.account()),
                         .planned_epsilon = most.epsilon,
                         .least_noise_share = total_.least_noise_share(),
                         .most_releases = releases_.account().most_rounds()};
  if (has_leaked()) {
    std::ranges::fill(outcome.epsilons, outcome.epsilon);
    std::ranges::fill(outcome.divergences, outcome.epsilon);
    outcome.best_guess = 1;
    return outcome;
  }
  if (setup_.group_rows > 1) report_group(outcome);
  if (!total_.is_as_planned()) {
    outcome.best_guess = privacy::best_guess(outcome.epsilon, delta, outcome.divergences.front());
    return outcome;
  }
  outcome.best_guess = privacy::measure_loss(most.exposure, delta).best_guess;
  if (const std::optional<double> drawn = assigner_.mean_participation(); drawn && !setup_.is_asynchronous) {
    const double rate = *drawn * (setup_.config.unit == privacy::Unit::record ? setup_.record_rate : 1);
    outcome.epsilon_at_mean_rate =
        privacy::epsilon_of({rate, releases_.account().noise_multiplier(),
                             static_cast<double>(releases_.publications()) * static_cast<double>(setup_.record_steps)},
                            delta);
  }
  return outcome;
}

}  // namespace stakemine::protocol
