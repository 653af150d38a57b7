// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/config_sources.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/hub/config_text.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/report/config_files.hpp"

#include "core/platform/platform.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "job/stored_history.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

namespace stakemine::tools::hub {
namespace {

using config::Value;

// The editor sends its text back, together with a few other members.
bool fits_in_request(const std::string& text) {
  constexpr std::size_t kOtherBytes = 8 << 10;
  return config::to_json(text).size() + kOtherBytes <= kMostBodyBytes;
}

// A stored config repeats all defaults in each group, which makes a list of single miners several times as long.
void omit_defaults_of_groups(Value& config) {
  if (!config.is_object()) return;
  const experiment::MinerGroup plain;
  config::ValueBuilder builder;
  experiment::MinerGroup::description().write(&plain, builder);
  const Value defaults = builder.take();
  const auto is_default = [&](const config::Entry& field) {
    const Value* const usual = defaults.find(field.key);
    return usual != nullptr && config::to_json(*usual) == config::to_json(field.value);
  };
  for (config::Entry& section : config.object()) {
    if (section.key != "miners" || !section.value.is_array()) continue;
    for (Value& group : section.value.array())
      if (group.is_object() && group.find("table") == nullptr) std::erase_if(group.object(), is_default);
  }
}

// Empty if the config would repeat the run.
std::string obstacle_to_repeating(const std::filesystem::path& root, const std::string& run) try {
  if (!RunFile::open(root, run, "manifest.json")) return {};
  report::StoredRun stored;
  stored.directory = root / run;
  stored.manifest = report::read_manifest(stored.directory / "manifest.json");
  if (!stored.manifest.inputs.empty()) (void)report::repeatable_config(stored);
  return {};
} catch (const UserError& error) {
  return error.what();
}

Response stored_source(const std::filesystem::path& root, const std::string& run) {
  constexpr const char* kTooLarge = "the config is too large to edit here; change it with `stakemine run --set`";
  const auto file = RunFile::open(root, run, "config.json");
  if (!file) return error_response(404, "there is no such run");
  if (file->bytes() > kMaxReadBytes) return error_response(413, kTooLarge);
  const std::filesystem::path path = root / run / "config.json";
  Value config = config::parse_json(file->text(), ConfigText::kName);
  if (experiment::has_old_defaults(path)) config = experiment::with_old_defaults(std::move(config), path);
  std::string text = config::to_json(config, config::Layout::indented);
  if (!fits_in_request(text)) {
    omit_defaults_of_groups(config);
    text = config::to_json(config);
  }
  if (!fits_in_request(text)) return error_response(413, kTooLarge);
  return json_response(Value::make_object({{"name", run},
                                           {"text", std::move(text)},
                                           {"folder", (root / run).string()},
                                           {"warning", obstacle_to_repeating(root, run)},
                                           {"config", std::move(config)}}));
}

}  // namespace

const std::vector<ShippedNetwork>& shipped_networks() {
  static const std::vector<ShippedNetwork> kNetworks = [] {
    const std::filesystem::path folder = config::shipped_folder(platform::program_file());
    std::vector<ShippedNetwork> networks;
    for (const auto& [name, description] : config::list_shipped_configs(folder)) {
      const report::ConfigInput input{.file = folder / (name + ".json")};
      if (input.kind() == report::ConfigKind::network) networks.push_back({name, description, input.file});
    }
    return networks;
  }();
  return kNetworks;
}

Response list_of_networks() {
  Value::Array networks;
  for (const ShippedNetwork& network : shipped_networks())
    networks.push_back(Value::make_object({{"name", network.name}, {"description", network.description}}));
  return json_response(Value::make_object({{"networks", std::move(networks)}}));
}

Response config_source(const std::filesystem::path& root, const Target& target) {
  if (const std::string run = target.value("from"); !run.empty()) return stored_source(root, run);
  const std::string asked = target.value("shipped");
  const std::string name = asked.empty() ? "quickstart" : asked;
  const auto network = std::ranges::find(shipped_networks(), name, &ShippedNetwork::name);
  if (network == shipped_networks().end()) return error_response(404, "there is no such shipped network");
  std::ifstream file{network->file};
  Value source = Value::make_object({{"name", name},
                                     {"text", std::string{std::istreambuf_iterator<char>{file}, {}}},
                                     {"folder", network->file.parent_path().string()}});
  // Other networks may need data that the user has not downloaded yet.
  if (asked.empty()) source.set("config", resolved_value(experiment::read_config(network->file)));
  return json_response(source);
}

}  // namespace stakemine::tools::hub
