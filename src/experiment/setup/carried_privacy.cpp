// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/carried_privacy.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/privacy/accounting.hpp"

#include <algorithm>
#include <array>
#include <cmath>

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

}  // namespace

const learning::StoredPrivacy* earlier_account(const Network& network) {
  const tasks::LearningTask* const task = continued_task(network);
  if (task == nullptr) return nullptr;
  const std::optional<learning::StoredPrivacy>& stored = task->earlier_privacy();
  if (!stored || stored->unit != protected_unit(network.config)) return nullptr;
  const std::size_t orders = privacy::default_orders().size();
  if (stored->divergences.size() != orders || std::ranges::min(stored->divergences) < 0)
    throw UserError(
        fmt::format("{}: /task/start_from: the model's /privacy/divergences are damaged; expected {} numbers >= 0, as "
                    "its run wrote them",
                    network.config.file, orders));
  return &*stored;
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
  if (const auto* const earlier = earlier_account(network)) setup->earlier_divergences = earlier->divergences;
  // The account is part of the key, because a run whose votes all fail uses its noise and leaves the model as it is.
  const std::array start{hash_numbers(task->first_parameters()), hash_numbers(setup->earlier_divergences)};
  setup->seed = hash_bytes(std::as_bytes(std::span{start}), network.config.seed);
  return setup;
}

std::optional<learning::StoredPrivacy> account_after(const Network& network, const NetworkRun& run) {
  const auto is_finite = [](double divergence) { return std::isfinite(divergence); };
  if (!run.privacy || !std::ranges::all_of(run.privacy->divergences, is_finite)) return std::nullopt;
  return learning::StoredPrivacy{.unit = protected_unit(network.config),
                                 .divergences = run.privacy->divergences,
                                 .is_complete = !has_uncounted_start(network)};
}

}  // namespace stakemine::experiment
