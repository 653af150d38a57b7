// SPDX-License-Identifier: Apache-2.0
#include "stress/without_simulated_time.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

// Adds the fields of `before` that differ in `after`, which may be null. A choice is named by its type.
void add_differences(const config::Value& before, const config::Value* after, const std::string& pointer,
                     std::vector<std::string>& names) {
  if (after != nullptr && config::to_json(before) == config::to_json(*after)) return;
  const auto type_of = [](const config::Value& value) {
    const config::Value* const type = value.is_string() ? &value : value.find("type");
    return type != nullptr && type->is_string() ? type->string() : std::string{};
  };
  const bool is_section = pointer.rfind('/') == 0 || pointer.empty();
  const bool stays = after != nullptr && after->is_object() && type_of(before) == type_of(*after);
  if (is_section && stays) {
    for (const auto& [key, value] : before.object())
      add_differences(value, after->find(key), pointer + "/" + key, names);
    return;
  }
  const bool is_value = type_of(before).empty() || (before.is_string() && !is_section);
  std::string name = is_value ? pointer.substr(pointer.rfind('/') + 1) : type_of(before);
  std::ranges::replace(name, '_', ' ');
  names.push_back(fmt::format("the {} ({})", name, pointer));
}

}  // namespace

experiment::ExperimentConfig without_simulated_time(experiment::ExperimentConfig config) {
  std::erase_if(config.faults.churn, [](const network::ChurnConfig& churn) { return churn.aggregators.has_value(); });
  config.exchange.pattern = protocol::ExchangeConfig{}.pattern;
  config.exchange.overlap = {};
  if (config.privacy) config.privacy->secure_aggregation.reset();
  return config;
}

// The two documents are compared, so that nothing can be removed in silence.
std::vector<std::string> left_out_of(experiment::ExperimentConfig config) {
  config.miners.resize(1);  // There may be a million groups, and none of them changes.
  const auto document = [](const experiment::ExperimentConfig& network) {
    return config::parse_json(experiment::resolved_text(network), network.file);
  };
  const config::Value after = document(without_simulated_time(config));
  std::vector<std::string> names;
  add_differences(document(config), &after, "", names);
  return names;
}

}  // namespace stakemine::stress
