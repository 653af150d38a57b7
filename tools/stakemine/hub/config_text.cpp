// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/config_text.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/hub/config_sources.hpp"
#include "stakemine/hub/request_body.hpp"
#include "stakemine/report/config_files.hpp"

#include "config/spellings.hpp"
#include "input/json/commented_json.hpp"
#include "report/store/implied_defaults.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

// Empty if no shipped network has this description.
std::string folder_of_shipped_twin(const Value& document) {
  const Value* const description = document.find("description");
  if (description == nullptr || !description->is_string()) return {};
  for (const ShippedNetwork& network : shipped_networks())
    if (network.description == description->string()) return network.file.parent_path();
  return {};
}

void validate(const ConfigText& config, const std::vector<config::Override>& changes) {
  report::validate({.file = ConfigText::kName, .text = config.text, .overrides = changes, .folder = config.folder});
}

bool is_valid(const ConfigText& config, const std::vector<config::Override>& changes) try {
  validate(config, changes);
  return true;
} catch (const UserError&) {
  return false;
}

std::string description_of_change(const experiment::ExperimentConfig& network,
                                  const experiment::ExperimentConfig& unchanged, const std::string& name) {
  constexpr std::size_t kMaxNamed = 5;
  if (network.description_text != unchanged.description_text) return network.description_text;
  const Value now = resolved_value(network);
  const Value before = resolved_value(unchanged);
  std::vector<std::string> changes;
  for (const report::ConfigDifference& field : report::network_differences({&now, &before}))
    if (field.changes_results && !field.values[0].empty()) changes.push_back(field.pointer + " = " + field.values[0]);
  if (changes.empty()) return network.description_text;
  const std::size_t unnamed = changes.size() - std::min(changes.size(), kMaxNamed);
  changes.resize(changes.size() - unnamed);
  if (unnamed > 0) changes.push_back(fmt::format("and {} more", unnamed));
  return fmt::format("{}, with {}", name, fmt::join(changes, ", "));
}

}  // namespace

ConfigText ConfigText::of_request(const Value& body) {
  ConfigText config{.text = text_in(body, "text"), .folder = text_in(body, "folder")};
  const bool is_typed = body.find("text") != nullptr;
  if (!is_typed) config.text = config::to_json(member(body, "config"));
  if (config.text.empty()) throw UserError("the config is empty; type or paste one");
  const bool states_folder = !config.folder.empty();
  config.folder = states_folder ? std::filesystem::absolute(config.folder) : std::filesystem::current_path();
  if (states_folder || !is_typed) return config;
  const std::string shipped = folder_of_shipped_twin(config.document());
  if (!shipped.empty() && !is_valid(config, {}) && is_valid({config.text, shipped}, {})) config.folder = shipped;
  return config;
}

Value ConfigText::document() const {
  return config::parse_commented_text(text, kName);
}

experiment::ExperimentConfig ConfigText::read(const std::vector<config::Override>& changes) const try {
  return experiment::read_config_text(text, kName, folder, changes);
} catch (const UserError&) {
  validate(*this, changes);  // It also finds the mistakes that the first ones hide.
  throw;
}

experiment::ExperimentConfig ConfigText::read_with_seed(std::uint64_t later) const {
  experiment::ExperimentConfig network = read();
  if (later == 0) return network;
  return read({{{"seed"}, network.seed + later}});
}

experiment::ExperimentConfig ConfigText::read_as_kept(const Value& body) const {
  experiment::ExperimentConfig network = read();
  if (const Value* const baseline = body.find("baseline")) {
    const experiment::ExperimentConfig unchanged = of_request(*baseline).read();
    network.description_text = description_of_change(network, unchanged, text_in(*baseline, "name"));
  }
  return network;
}

bool ConfigText::is_valid_with(const config::Override& change) const {
  return is_valid(*this, {change});
}

Value resolved_value(const experiment::ExperimentConfig& network) {
  config::ValueBuilder builder;
  experiment::write_config(network, builder);
  return builder.take();
}

const Value* value_at(const Value& document, const std::string& pointer) {
  const Value* value = &document;
  for (const std::string& token : config::pointer_tokens(pointer)) {
    if (value->is_array()) {
      std::size_t index = value->array().size();
      std::from_chars(token.data(), token.data() + token.size(), index);
      value = index < value->array().size() ? &value->array()[index] : nullptr;
    } else {
      value = value->find(config::key_in(*value, token));
    }
    if (value == nullptr) return nullptr;
  }
  return value;
}

}  // namespace stakemine::tools::hub
