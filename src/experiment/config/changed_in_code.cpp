// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/changed_in_code.hpp"

#include "stakemine/core/input_notes.hpp"

#include "config/struct_walk.hpp"
#include "core/illegal_input.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/summary/input_notes.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

constexpr std::string_view kMistakeMark = " (set in code; a file would be refused, and the result may be wrong)";

std::uint64_t hash_of_values(const ExperimentConfig& config) {
  const config::ObjectDescription& description = ExperimentConfig::description();
  return config::fingerprint_of(description, &config, description.find("seed"));
}

// Adds the errors that a step reports. Each begins with its pointer. \return whether there was none.
bool collect_mistakes(std::vector<std::string>& mistakes, const std::function<void(config::Reader&)>& step) {
  constexpr std::string_view kEmptyFileName = ": ";
  config::Reader reader{{}, {}};
  step(reader);
  try {
    reader.throw_if_errors();
  } catch (const UserError& error) {
    for (const std::string& line : error.lines()) mistakes.push_back(line.substr(kEmptyFileName.size()));
  }
  return reader.error_count() == 0;
}

[[noreturn]] void refuse_mistakes(const ExperimentConfig& config, std::vector<std::string> mistakes) {
  if (!config.file.empty())
    for (std::string& line : mistakes) line.insert(0, config.file + ": ");
  throw UserError(std::move(mistakes));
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
  std::vector<std::string> mistakes;
  try {
    collect_mistakes(mistakes, [&](config::Reader& reader) {
      config::check_struct(ExperimentConfig::description(), &config, reader);
    });
    complete_again(config, mistakes);
    collect_mistakes(mistakes, [&](config::Reader& reader) { check_sections(config, reader); });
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
  std::erase_if(config.input_warnings, [](const std::string& warning) { return warning.ends_with(kMistakeMark); });
  const InputWarnings warnings;
  for (const std::string& mistake : complete_and_find_mistakes(config))
    warn_of_input(config.file, mistake + std::string{kMistakeMark});
  config.input_warnings = with_input_warnings(config.input_warnings, warnings, config);
  return config;
}

void despite_mistakes(const ExperimentConfig& config, const std::function<void()>& work) {
  std::vector<std::string> mistakes;
  for (const std::string& warning : config.input_warnings)
    if (warning.ends_with(kMistakeMark)) mistakes.push_back(warning.substr(0, warning.size() - kMistakeMark.size()));
  if (mistakes.empty()) return work();
  try {
    const IllegalInput illegal;
    work();
  } catch (const FailedAssertion&) {
    refuse_mistakes(config, std::move(mistakes));
  }
}

}  // namespace stakemine::experiment
