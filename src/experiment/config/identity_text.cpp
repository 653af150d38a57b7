// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/identity_text.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/experiment/config.hpp"

#include <filesystem>
#include <map>

namespace stakemine::experiment {

std::string identity_text(const ExperimentConfig& config) {
  std::map<std::string, std::string> names;  // as JSON strings, by their absolute paths
  for (const config::NamedFile& named : config.files)
    names.emplace(config::to_json(std::filesystem::absolute(named.file.path).lexically_normal().string()),
                  config::to_json(named.file.written));
  std::string text = resolved_text(config);
  for (const auto& [path, name] : names)
    for (std::size_t at = text.find(path); at != std::string::npos; at = text.find(path, at + name.size()))
      text.replace(at, path.size(), name);
  return text;
}

}  // namespace stakemine::experiment
