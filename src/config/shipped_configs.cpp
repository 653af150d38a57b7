// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/shipped_configs.hpp"

#include "config/interpreter.hpp"
#include "config/shipped_hint.hpp"
#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "core/text_stream.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

namespace stakemine::detail {
// Only a user's program defines it. In other programs, its address is null.
[[gnu::weak]] extern const char* const kConfigsOfPackage;
}  // namespace stakemine::detail

namespace stakemine::config {

namespace fs = std::filesystem;

std::string shipped_folder(const std::string& program) {
  if (!interpreter().shipped_configs.empty()) return interpreter().shipped_configs;
  std::error_code ignored;
  fs::path above = fs::weakly_canonical(program, ignored);
  while (above.has_relative_path()) {
    above = above.parent_path();
    for (const char* folder : {"share/stakemine/configs", "configs"})
      if (fs::is_regular_file(above / folder / "quickstart.json", ignored)) return (above / folder).string();
  }
  const char* const* const of_package = &stakemine::detail::kConfigsOfPackage;
  return of_package != nullptr && fs::is_directory(*of_package, ignored) ? *of_package : "";
}

std::string find_config(const std::string& name, const std::string& folder) {
  std::error_code ignored;
  const bool is_file = fs::exists(name, ignored) && !fs::is_directory(name, ignored);
  if (folder.empty() || name.empty() || is_file) return name;
  const fs::path shipped = fs::path{folder} / (name + ".json");
  return fs::is_regular_file(shipped, ignored) ? shipped.string() : name;
}

std::vector<ShippedConfig> list_shipped_configs(const std::string& folder) {
  std::vector<ShippedConfig> configs;
  if (folder.empty()) return configs;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator{folder}) {
    if (entry.path().extension() != ".json") continue;
    TextStream text;
    text << std::ifstream{entry.path()}.rdbuf();
    const Value content = parse_json(text.str(), entry.path().string());
    // A network has a task, a sweep a base, and a stress file a load. Other JSON files are no configs.
    if (content.find("task") == nullptr && content.find("base") == nullptr && content.find("load") == nullptr) continue;
    const Value* const description = content.find("description");
    configs.push_back({fs::relative(entry.path(), folder).replace_extension().generic_string(),
                       description != nullptr && description->is_string() ? description->string() : std::string{}});
  }
  const auto key = [](const ShippedConfig& config) {
    return std::pair{config.name.find('/') != std::string::npos, config.name};
  };
  std::ranges::sort(configs, {}, key);
  return configs;
}

std::string shipped_hint(std::string_view name, const std::string& folder) {
  const auto last_part = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  const std::vector<ShippedConfig> configs = list_shipped_configs(folder);
  std::vector<std::string_view> parts, meant;
  for (const ShippedConfig& config : configs) parts.push_back(last_part(config.name));
  const auto near = nearest_name(last_part(name), parts);
  for (const ShippedConfig& config : configs)
    if (last_part(config.name) == near && config.name != name) meant.emplace_back(config.name);
  return meant.empty() ? "" : " (" + did_you_mean_any(quoted_list(meant)) + ")";
}

}  // namespace stakemine::config
