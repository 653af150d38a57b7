// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/changed_in_code.hpp"

#include "config/struct_walk.hpp"
#include "core/illegal_input.hpp"
#include "core/input_notes.hpp"
#include "core/printable.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/features.hpp"
#include "experiment/summary/input_notes.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

constexpr std::string_view kMistakeMark = " (set in code; a file would be refused, and the result may be wrong)";

// A config may have a million groups, so those with only numbers are hashed without their description. The binding
// stops the compiler if the struct gets another member.
std::uint64_t hash_of_group(const MinerGroup& group) {
  const auto& [name, count, share, identities, stake, speed, cores, background, slowdown, latency, bandwidth, upload,
               download, behavior, work_cost, whitewash, first_member, rows, capacity, confirmed, machines, table,
               shuffle, miner_hour, stake_is_assumed] = group;
  bool is_plain = !share && !shuffle && !miner_hour && table == nullptr && !capacity.get() && !confirmed.get() &&
                  slowdown.options() == MinerGroup::no_slowdown().options() &&
                  behavior.options() == MinerGroup::honest().options();
  std::uint64_t hash = std::hash<std::string>{}(name);
  const auto add_quantity = [&](const config::Quantity& quantity) {
    is_plain = is_plain && quantity.is_constant();
    hash = config::mixed_into(hash, std::bit_cast<std::uint64_t>(quantity.constant()));
  };
  add_quantity(speed);
  add_quantity(work_cost);
  for (const auto* const quantity : {&stake, &latency, &bandwidth, &upload, &download}) {
    hash = config::mixed_into(hash, quantity->has_value() ? 1 : 2);
    if (quantity->has_value()) add_quantity(**quantity);
  }
  for (const std::uint64_t bits :
       {count.value_or(UINT64_MAX), identities, cores, std::bit_cast<std::uint64_t>(background),
        static_cast<std::uint64_t>(whitewash), static_cast<std::uint64_t>(machines)})
    hash = config::mixed_into(hash, bits);
  return is_plain ? hash : config::fingerprint_of(MinerGroup::description(), &group);
}

std::uint64_t hash_of_values(const ExperimentConfig& config) {
  const config::ObjectDescription& description = ExperimentConfig::description();
  const std::array ignored{description.find("seed"), description.find("miners")};
  std::uint64_t hash = config::fingerprint_of(description, &config, ignored);
  for (const MinerGroup& group : config.miners) hash = config::mixed_into(hash, hash_of_group(group));
  return hash;
}

// Adds the errors that a step reports. Each begins with its pointer. \return whether there was none.
bool collect_mistakes(std::vector<std::string>& mistakes, const std::function<void(config::Reader&)>& step) {
  config::Reader reader{{}, {}};
  step(reader);
  try {
    reader.throw_if_errors();
  } catch (const UserError& error) {
    for (const std::string& line : error.lines()) mistakes.push_back(line);
  }
  return reader.error_count() == 0;
}

struct RefusedMistakes : UserError {
  using UserError::UserError;
};

[[noreturn]] void refuse_mistakes(const ExperimentConfig& config, std::vector<std::string> mistakes) {
  if (!config.file.empty())
    for (std::string& line : mistakes) line.insert(0, config.file + ": ");
  throw RefusedMistakes(std::move(mistakes));
}

// Most mistakes with which no run is possible meet an assertion. A 0 in these fields would divide by zero, or never
// end.
bool is_divisor(const std::string& place) {
  constexpr std::array kDivisors{"/fragments", "/size", "/rounds_per_epoch", "/batch_size", "/chunk"};
  return std::ranges::any_of(kDivisors, [&](const char* key) { return place.ends_with(key); }) ||
         (place.find("compression/") != std::string::npos && place.ends_with("/count"));
}

// With these conflicts, a run would use a part that it has not built, or outages that take no time.
bool has_fatal_conflict(const ExperimentConfig& config) {
  const auto task = config.task.make();
  const auto has = [&](const Feature& feature) { return feature.is_on({.config = config, .task = *task}); };
  const bool aggregators_fail = std::ranges::any_of(
      config.faults.churn, [](const network::ChurnConfig& churn) { return static_cast<bool>(churn.aggregators); });
  config::Reader conflicts{{}, {}};
  if (config.protocol.accumulate && (!check_all_conflicts(config, conflicts) || conflicts.error_count() > 0))
    return true;
  const bool has_no_cycle = std::ranges::any_of(config.faults.churn, [](const network::ChurnConfig& churn) {
    const auto is_zero = [](const auto* means) { return means != nullptr && means->up_s + means->down_s <= 0; };
    return is_zero(churn.process.options_as<network::ExponentialOutages::Options>()) ||
           is_zero(churn.process.options_as<network::WeibullOutages::Options>());
  });
  return has_no_cycle || (has(features::kPrivacy) && has(features::kCentralRecords)) ||
         (has(features::kGossipOfModels) && has(features::kCentralData)) ||
         (has(features::kRings) && has(features::kAsynchronous)) || (has(features::kTree) && has(features::kMesh)) ||
         (has(features::kTree) && aggregators_fail &&
          (has(features::kOverlapSteps) || has(features::kOverlapBackward) || has(features::kWallClock)));
}

// Counts and stakes may have changed, so the rows of files are divided anew, unless a variant has split the groups.
void forget_rows(ExperimentConfig& config) {
  const auto is_part = [](const auto& group) { return group.first_member > 0; };
  if (std::ranges::any_of(config.miners, is_part) || std::ranges::any_of(config.validators, is_part)) return;
  for (MinerGroup& group : config.miners) group.rows = {};
  for (ValidatorGroupConfig& group : config.validators) {
    group.rows = {};
    group.count_is_assumed = false;
  }
}

// Groups that cannot be divided anew keep the rows that they had.
void complete_again(ExperimentConfig& config, std::vector<std::string>& mistakes) {
  aggregation::AggregationConfig& section = config.aggregation;
  const auto share = std::exchange(section.share_is_assumed, false)
                         ? std::exchange(section.byzantine_share, std::nullopt)
                         : std::nullopt;
  ExperimentConfig before = config;
  forget_rows(config);
  if (collect_mistakes(mistakes, [&](config::Reader& reader) { complete(config, reader); })) {
    for (std::size_t index = 0; index < config.validators.size(); ++index)
      config.validators[index].count_is_assumed = before.validators[index].count_is_assumed;
  } else {
    config = std::move(before);
    config::Reader repeated{{}, {}};
    complete(config, repeated);
  }
  if (!share || share == section.byzantine_share) return;
  section.byzantine_share = share;  // The program may have set it, so edits must keep it from now on.
  section.share_is_assumed = false;
}

std::vector<std::string> complete_and_find_mistakes(ExperimentConfig& config) {
  const IllegalInput unchecked;
  if (config.aggregation.share_is_assumed && config.aggregation.byzantine_weight)
    config.aggregation.byzantine_share.reset();
  std::vector<std::string> mistakes, zeros;
  try {
    collect_mistakes(mistakes, [&](config::Reader& reader) {
      zeros = config::check_struct(ExperimentConfig::description(), &config, reader);
    });
    if (std::ranges::any_of(zeros, is_divisor)) refuse_mistakes(config, mistakes);
    complete_again(config, mistakes);
    collect_mistakes(mistakes, [&](config::Reader& reader) { check_sections(config, reader); });
    if (!mistakes.empty() && has_fatal_conflict(config)) refuse_mistakes(config, mistakes);
    mark_as_checked(config);
  } catch (const FailedAssertion& failure) {
    refuse_mistakes(config, mistakes.empty() ? failure.lines() : mistakes);
  }
  return mistakes;
}

}  // namespace

void mark_as_checked(ExperimentConfig& config) {
  config.checked_hash = hash_of_values(config);
}

bool is_checked(const ExperimentConfig& config) try {
  const IllegalInput unchecked;
  return config.checked_hash != 0 && config.checked_hash == hash_of_values(config);
} catch (const FailedAssertion&) {  // A choice is empty.
  return false;
}

ExperimentConfig completed(ExperimentConfig config) {
  if (is_checked(config)) return config;
  for (const std::string& mistake : config.mistakes_in_code)
    std::erase(config.input_warnings, printable(mistake + std::string{kMistakeMark}));
  const InputWarnings warnings;
  config.mistakes_in_code = complete_and_find_mistakes(config);
  for (const std::string& mistake : config.mistakes_in_code)
    warn_of_input(config.file, mistake + std::string{kMistakeMark});
  config.input_warnings = with_input_warnings(config.input_warnings, warnings, config);
  return config;
}

void despite_mistakes(const ExperimentConfig& config, const std::function<void()>& work) {
  std::vector<std::string> mistakes = config.mistakes_in_code;
  if (mistakes.empty()) {
    work();
    return;
  }
  try {
    const IllegalInput illegal;
    work();
  } catch (const FailedAssertion&) {
    refuse_mistakes(config, std::move(mistakes));
  } catch (const RefusedMistakes&) {  // An inner call has named them.
    throw;
  } catch (const UserError& error) {
    mistakes.push_back("with these mistakes, the run ended in: " + error.lines().front());
    refuse_mistakes(config, std::move(mistakes));
  }
}

}  // namespace stakemine::experiment
