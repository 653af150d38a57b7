// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/carried_privacy.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include "privacy/accounting.hpp"
#include "protocol/differential_privacy.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Null unless the run is private and starts from a stored model.
const tasks::LearningTask* continued_task(const Network& network) {
  const auto* const task = dynamic_cast<const tasks::LearningTask*>(network.task.get());
  return network.config.privacy && task != nullptr && !task->first_parameters().empty() ? task : nullptr;
}

const char* protected_unit(const ExperimentConfig& config) {
  return config.privacy && config.privacy->unit == privacy::Unit::miner ? "miner" : "record";
}

bool is_intact(const learning::StoredPrivacy& account) {
  const std::size_t orders = privacy::default_orders().size();
  const auto is_negative = [](double divergence) { return divergence < 0; };
  if (account.divergences.size() != orders || std::ranges::any_of(account.divergences, is_negative)) return false;
  if (!account.group_divergences) return !account.group_rows;
  return account.group_divergences->size() <= orders && std::ranges::none_of(*account.group_divergences, is_negative);
}

// The account of the model of "start_from"; null unless it has one for the unit of this private run.
const learning::StoredPrivacy* earlier_account(const Network& network) {
  const tasks::LearningTask* const task = continued_task(network);
  if (task == nullptr) return nullptr;
  const std::optional<learning::StoredPrivacy>& stored = task->earlier_privacy();
  if (!stored || stored->unit != protected_unit(network.config)) return nullptr;
  if (!is_intact(*stored))
    throw UserError(
        fmt::format("{}: /task/start_from: the model's /privacy/divergences are damaged; expected {} numbers >= 0, as "
                    "its run wrote them",
                    network.config.file, privacy::default_orders().size()));
  return &*stored;
}

std::vector<double> earlier_divergences_of_group(const learning::StoredPrivacy& account, std::uint64_t group_rows) {
  if (account.group_rows.value_or(1) < group_rows)
    return privacy::divergences_of_group(account.divergences, group_rows);
  std::vector<double> divergences = account.group_divergences.value();
  divergences.resize(account.divergences.size(), std::numeric_limits<double>::infinity());
  return divergences;
}

// Says why no epsilon bounds what the starting model reveals about this run's units. Empty if one does, and if the
// model was trained on other data.
std::string why_start_is_unbounded(const Network& network) {
  const tasks::LearningTask* const task = continued_task(network);
  if (task == nullptr) return {};
  const std::optional<learning::StoredPrivacy>& stored = task->earlier_privacy();
  if (!stored && task->data()->has_earlier_rows)
    return "was trained on these rows without an epsilon; start from a model of other data, or remove start_from";
  if (stored && stored->unit != protected_unit(network.config))
    return fmt::format(R"(has an epsilon only for the unit "{}"; choose that /privacy/unit, or remove start_from)",
                       stored->unit);
  return {};
}

// Says why the starting model leaves nothing of the budget, and what to do. Empty if something is left.
std::string why_budget_is_spent(const Network& network, const protocol::PrivacySetup& setup) {
  // A run that derives its noise from a budget leaves a few millionths of it, which allow no training.
  constexpr double kUsableShare = 0.999;
  if (std::string reason = why_start_is_unbounded(network); !reason.empty()) return reason;
  const double spent = protocol::budgeted_loss(setup).earlier_epsilon();
  if (spent < kUsableShare * setup.config.budget.value()) return {};
  const std::string of_group = setup.group_rows > 1 ? fmt::format(" for a group of {} rows", setup.group_rows) : "";
  return fmt::format("already has an epsilon of {:.3g}{}; raise the budget above that, or remove start_from", spent,
                     of_group);
}

}  // namespace

bool has_unbounded_start(const Network& network) {
  return !why_start_is_unbounded(network).empty();
}

bool has_uncounted_start(const Network& network) {
  const learning::StoredPrivacy* const earlier = earlier_account(network);
  return continued_task(network) != nullptr && (earlier == nullptr || !earlier->is_complete);
}

std::uint64_t most_records_of_a_group(const Network& network) {
  const auto* const task = dynamic_cast<const tasks::LearningTask*>(network.task.get());
  if (task == nullptr || network.config.privacy->unit != privacy::Unit::record) return 1;
  const learning::Dataset& data = *task->data();
  if (data.groups.empty()) return 1;
  std::vector<std::uint32_t> rows(std::size_t{std::ranges::max(data.groups)} + 1);
  for (std::size_t row = 0; row < data.train_count; ++row) ++rows[data.groups[row]];
  return std::ranges::max(rows);
}

std::optional<protocol::PrivacySetup> continued_privacy_setup(const Network& network) {
  std::optional<protocol::PrivacySetup> setup = privacy_setup(network.config);
  if (setup) setup->group_rows = most_records_of_a_group(network);
  const tasks::LearningTask* const task = continued_task(network);
  if (!setup || task == nullptr) return setup;
  if (const auto* const earlier = earlier_account(network)) {
    setup->earlier_divergences = earlier->divergences;
    if (setup->group_rows > 1)
      setup->earlier_group_divergences = earlier_divergences_of_group(*earlier, setup->group_rows);
  }
  if (const std::optional<double> budget = setup->config.budget)
    if (const std::string reason = why_budget_is_spent(network, *setup); !reason.empty())
      throw UserError(
          fmt::format("{}: /privacy/budget: nothing is left of {}, because the model of /task/start_from {}",
                      network.config.file, *budget, reason));
  if (has_unbounded_start(network))
    setup->earlier_divergences.assign(privacy::default_orders().size(), std::numeric_limits<double>::infinity());
  // The account is part of the key, because a run whose votes all fail uses its noise and leaves the model as it is.
  const std::array start{hash_numbers(task->first_parameters()), hash_numbers(setup->earlier_divergences)};
  setup->seed = hash_bytes(std::as_bytes(std::span{start}), network.config.seed);
  return setup;
}

std::optional<learning::StoredPrivacy> account_after(const Network& network, const NetworkRun& run) {
  const auto is_finite = [](double divergence) { return std::isfinite(divergence); };
  if (!run.privacy || !std::ranges::all_of(run.privacy->divergences, is_finite)) return std::nullopt;
  learning::StoredPrivacy account{.unit = protected_unit(network.config),
                                  .divergences = run.privacy->divergences,
                                  .is_complete = !has_uncounted_start(network)};
  if (const std::vector<double>& of_group = run.privacy->group_divergences; !of_group.empty()) {
    account.group_rows = most_records_of_a_group(network);
    account.group_divergences.emplace(of_group.begin(), std::ranges::find_if_not(of_group, is_finite));
  }
  return account;
}

}  // namespace stakemine::experiment
