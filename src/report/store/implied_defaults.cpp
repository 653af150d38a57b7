// SPDX-License-Identifier: Apache-2.0
#include "report/store/implied_defaults.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/stake/allocation_config.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine::report {
namespace {

template <class Section>
config::Value defaults_of_section() {
  const Section section{};
  config::ValueBuilder builder;
  Section::description().write(&section, builder);
  return builder.take();
}

// Null if the config has nothing there.
const config::Value* setting_at(const config::Value& config, const std::string& pointer) {
  const config::Value* value = &config;
  for (const std::string& key : config::pointer_tokens(pointer))
    value = value != nullptr && value->is_object() ? value->find(key) : nullptr;
  return value;
}

bool has_stakes(const config::Value& config) {
  const config::Value* const groups = config.find("miners");
  if (groups == nullptr || !groups->is_array()) return false;
  return std::ranges::any_of(groups->array(), [](const config::Value& group) {
    return group.find("stake") != nullptr || setting_at(group, "/table/stake") != nullptr;
  });
}

void imply_stakes(config::Value& config) {
  config::Value* const groups = config.find("miners");
  if (groups == nullptr || !groups->is_array()) return;
  for (config::Value& group : groups->array())
    if (group.is_object() && group.find("stake") == nullptr && group.find("table") == nullptr) group.set("stake", 1);
}

}  // namespace

config::Value with_implied_defaults(config::Value config) {
  const auto has = [&](const std::string& pointer) { return setting_at(config, pointer) != nullptr; };
  const auto is = [&](const std::string& pointer, std::string_view text) {
    const config::Value* const value = setting_at(config, pointer);
    return value != nullptr && value->is_string() && value->string() == text;
  };
  const auto imply = [&](const std::string& pointer, config::Value value) {
    if (!has(pointer)) config::apply_override(config, {config::pointer_tokens(pointer), std::move(value)});
  };
  if (!has("/task/type")) return config;
  const bool learns = is("/task/type", "learning");
  const bool miners_hold_data =
      (learns && !is("/task/placement/type", "coordinator")) || (is("/task/type", "timing") && !has("/task/shards"));
  if (!miners_hold_data) imply("/allocation", defaults_of_section<stake::AllocationConfig>());
  if (learns) imply("/task/evaluation", defaults_of_section<learning::EvaluationConfig>());
  if (is("/protocol/mode", "asynchronous"))
    imply("/protocol/asynchronous", defaults_of_section<protocol::AsynchronousConfig>());
  if (has("/protocol/quorum")) imply("/protocol/quorum_of", "miners");
  const bool draws_by_stake =
      has("/task/training/clients_per_round") &&
      (is("/task/training/client_sampling/type", "stake") || is("/task/training/client_sampling/by", "stake"));
  const char* weighting = "samples";
  if (miners_hold_data && has_stakes(config)) weighting = draws_by_stake ? "equal" : "stake";
  if (is("/exchange/type", "gossip")) weighting = "equal";
  if (has("/aggregation/type")) imply("/aggregation/weighting", weighting);
  imply_stakes(config);
  if (has("/incentives") && !has("/consensus")) imply("/incentives/rounds_per_epoch", std::uint64_t{1});
  return config;
}

std::vector<ConfigDifference> network_differences(const std::vector<const config::Value*>& configs) {
  std::vector<config::Value> whole;
  whole.reserve(configs.size());
  std::vector<const config::Value*> pointers;
  for (const config::Value* const stored_config : configs)
    pointers.push_back(&whole.emplace_back(with_implied_defaults(*stored_config)));
  // A field that no config has differs only as a result of another difference, such as that of the mode.
  const std::vector<ConfigDifference> stored = config_differences(configs);
  // The weighting is listed if it follows from a written stake, because that stake may equal the default.
  const auto states_stakes = [](const config::Value* config) { return has_stakes(*config); };
  const bool some_lack_stakes = !std::ranges::all_of(configs, states_stakes);
  const bool lists_weighting = some_lack_stakes && std::ranges::any_of(configs, states_stakes);
  std::vector<ConfigDifference> differences = config_differences(pointers);
  std::erase_if(differences, [&](const ConfigDifference& difference) {
    if (lists_weighting && difference.pointer == "/aggregation/weighting") return false;
    return std::ranges::count(stored, difference.pointer, &ConfigDifference::pointer) == 0;
  });
  // An unwritten link is an empty object. The fields that another config has in it are listed anyway.
  std::erase_if(differences, [](const ConfigDifference& difference) { return difference.pointer == "/network/link"; });
  return differences;
}

std::vector<ConfigDifference> stored_network_differences(std::span<const StoredRun> runs) {
  const auto is_of_first_release = [&](const StoredRun& run) {
    return run.manifest.version == runs[0].manifest.version;
  };
  const bool has_one_release = std::ranges::all_of(runs, is_of_first_release);
  std::vector<config::Value> configs;
  configs.reserve(runs.size());
  std::vector<const config::Value*> pointers;
  for (const StoredRun& run : runs) {
    const std::string text = has_one_release ? run.config_text : current_config_text(run);
    pointers.push_back(&configs.emplace_back(config::parse_json(text, (run.directory / "config.json").string())));
  }
  return network_differences(pointers);
}

std::vector<ConfigDifference> input_differences(std::span<const StoredRun> runs) {
  std::vector<ConfigDifference> differences;
  for (const NamedHash& input : runs.front().manifest.inputs) {
    std::vector<std::string> hashes;
    for (const StoredRun& run : runs)
      if (const auto same = std::ranges::find(run.manifest.inputs, input.name, &NamedHash::name);
          same != run.manifest.inputs.end())
        hashes.push_back(same->hash);
    if (hashes.size() == runs.size() && std::ranges::count(hashes, input.hash) < std::ssize(hashes))
      differences.push_back({input.name, std::move(hashes)});
  }
  return differences;
}

}  // namespace stakemine::report
