// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/variants.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/run/memory.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/run_stop.hpp"
#include "experiment/setup/listed_nodes.hpp"
#include "experiment/summary/input_notes.hpp"
#include "tasks/loaded_data.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Divides a group into entries whose members have the same description. \param own the description of `members`.
template <class Group>
void divide_group(std::vector<Group>& groups, const Group& own, std::span<const std::uint64_t> members) {
  std::vector<Group> parts;
  auto member = members.begin();
  for (Group& group : groups) {
    if (group.name != own.name) {
      parts.push_back(std::move(group));
      continue;
    }
    std::uint64_t next = group.first_member;
    const std::uint64_t end = next + std::optional<std::uint64_t>{group.count}.value();
    const auto add_until = [&](std::uint64_t until, const Group& description) {
      STAKEMINE_ASSERT(until >= next, "the members are in ascending order");
      if (until == next) return;
      Group& part = parts.emplace_back(description);
      part.first_member = std::exchange(next, until);
      part.count = until - part.first_member;
    };
    for (; member != members.end() && *member < end; ++member) {
      add_until(*member, group);
      add_until(*member + 1, own);
    }
    add_until(end, group);
  }
  STAKEMINE_ASSERT(member == members.end(), "all members exist in the group");
  groups = std::move(parts);
}

// Returns false if the list does not contain the group.
template <class Group>
bool describe_in(std::vector<Group> ExperimentConfig::*list, ExperimentConfig& config, const ExperimentConfig& other,
                 std::string_view name, std::span<const std::uint64_t> members) {
  const auto own = std::ranges::find(other.*list, name, &Group::name);
  if (own == (other.*list).end()) return false;
  divide_group(config.*list, *own, members);
  return true;
}

// Returns false if the list does not contain the group. \param whole the variant's config before groups were divided.
template <class Group>
bool edit_members(const ExperimentConfig& whole, std::vector<Group> ExperimentConfig::*list, const char* key,
                  const MemberEdit& edit, ExperimentConfig& varied) {
  const std::vector<Group>& groups = whole.*list;
  const auto group = std::ranges::find(groups, edit.group, &Group::name);
  if (group == groups.end()) return false;
  const auto index = static_cast<std::size_t>(group - groups.begin());
  std::vector<config::Override> edits = edit.edits;
  for (config::Override& one : edits) one.path.insert(one.path.begin(), {key, std::to_string(index)});
  const ExperimentConfig edited = edit_config(whole, edits);
  const Group& own = (edited.*list)[index];
  if (own.name != group->name || own.count != group->count)
    throw UserError(fmt::format("{}: /{}/{}: edits of single members cannot change the name or count of their group",
                                whole.file, key, index));
  divide_group(varied.*list, own, edit.members);
  return true;
}

// Returns a task that has loaded and placed its data for the config without edits.
std::shared_ptr<tasks::Task> load_task(ExperimentConfig config, std::uint64_t seed, const SimulateOptions& options) {
  config.seed = seed;
  RunStop stop{options.stop, Duration{0}};
  const Interruptible interruptible{stop.abandoned()};
  const Network network = build_network(config, config.task.make());
  (void)build_workload(network, options);
  return network.task;
}

bool has_data_of(const ExperimentConfig& config, const ExperimentConfig& varied) {
  return varied.task.options() == config.task.options() && varied.miner_count() == config.miner_count();
}

std::string checkpoint_name(const Variant& variant, std::uint64_t seed) {
  std::string name = fmt::format("{}-{}", variant.name, seed);
  std::ranges::replace_if(
      name, [](unsigned char letter) { return std::isalnum(letter) == 0 && letter != '-'; }, '_');
  return name;
}

}  // namespace

ExperimentConfig vary_config(const ExperimentConfig& config, const Variant& variant) {
  ExperimentConfig varied = edit_config(config, variant.edits);
  // A variant keeps the hardware that the config has assumed, and notices no goodbyes if the config cannot.
  const auto hardware = [&] { return assumed_hardware(config); };
  FixedDefaults fixed;
  fixed.add_cell(config, hardware);
  fixed.add_cell(varied, hardware);
  varied = fixed.applied(std::move(varied));
  if (variant.members.empty()) return varied;
  const ExperimentConfig whole = varied;
  for (const MemberEdit& edit : variant.members)
    if (!edit_members(whole, &ExperimentConfig::miners, "miners", edit, varied) &&
        !edit_members(whole, &ExperimentConfig::validators, "validators", edit, varied))
      throw UserError(fmt::format("{}: unknown group \"{}\"; expected the name of a group of miners or validators",
                                  config.file, edit.group));
  fit_servers_to_miners(varied);
  return varied;
}

void describe_members(ExperimentConfig& config, const ExperimentConfig& other, std::string_view group,
                      std::span<const std::uint64_t> members) {
  const bool is_found = describe_in(&ExperimentConfig::miners, config, other, group, members) ||
                        describe_in(&ExperimentConfig::validators, config, other, group, members);
  STAKEMINE_ASSERT(is_found, "the group exists");
  fit_servers_to_miners(config);
}

RunResult SeedRuns::run(ExperimentConfig& varied, const std::string& name) {
  STAKEMINE_ASSERT(options_.spool == nullptr, "a spool stores the rounds of a single run");
  varied.seed = seed_;
  const bool shares_data = has_data_of(config_, varied);
  const InputWarnings warnings;
  RunResult result;
  despite_mistakes(varied, [&] {
    if (shares_data && task_ == nullptr) {
      task_ = load_task(config_, seed_, options_);
      data_warnings_ = warnings_of_inputs(warnings, config_);
    }
    result = result_of_network(build_network(varied, shares_data ? task_ : varied.task.make()), options_, name);
  });
  if (result.summary.interrupted) throw Interrupted{};
  Warnings of_inputs = warnings_of_inputs(warnings, varied);
  for (const RunNote& warning : data_warnings_)
    if (shares_data && std::ranges::count(of_inputs, warning.text, &RunNote::text) == 0) of_inputs.push_back(warning);
  prepend_warnings(result.summary, of_inputs);
  return result;
}

void run_variants(const ExperimentConfig& config, std::shared_ptr<tasks::Task> loaded,
                  std::span<const Variant> variants, std::span<const std::uint64_t> seeds,
                  const SimulateOptions& options, const VariantObserver& see) {
  std::vector<std::optional<ExperimentConfig>> configs(variants.size());
  for (std::size_t turn = 0; turn < seeds.size(); ++turn) {
    const std::uint64_t seed = seeds[turn];
    SeedRuns runs{config, seed, options, seed == config.seed ? loaded : nullptr};
    for (std::size_t index = 0; index < variants.size(); ++index) {
      std::optional<ExperimentConfig>& varied = configs[index];
      if (!varied) {
        varied = vary_config(config, variants[index]);
        if (!has_data_of(config, *varied)) refuse_if_too_large_for(*options.ranks, *varied, *varied->task.make());
      }
      if (options.progress != nullptr)
        options.progress->comparison_begins(variants[index].name, turn * variants.size() + index + 1,
                                            seeds.size() * variants.size());
      see(index, seed, runs.run(*varied, checkpoint_name(variants[index], seed)));
      if (turn + 1 == seeds.size()) varied.reset();  // It may contain a million groups.
    }
  }
}

void run_variants(const ExperimentConfig& config, std::span<const Variant> variants,
                  std::span<const std::uint64_t> seeds, const SimulateOptions& options, const VariantObserver& see) {
  tasks::LoadedData data;
  SimulateOptions shared = options;
  if (shared.data == nullptr) shared.data = &data;
  const ExperimentConfig whole = completed(config);
  despite_mistakes(whole, [&] {
    refuse_if_too_large(whole, *whole.task.make());
    run_variants(whole, nullptr, variants, seeds, shared, see);
  });
}

}  // namespace stakemine::experiment
