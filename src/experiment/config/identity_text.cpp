// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/identity_text.hpp"

#include "stakemine/experiment/config.hpp"

#include "config/interpreter.hpp"
#include "config/parameter_units.hpp"
#include "core/normal_path.hpp"
#include "input/json/json.hpp"

#include <filesystem>
#include <map>
#include <memory>

namespace stakemine::experiment {

std::string text_without_bound_arguments(const ExperimentConfig& config) {
  config::Interpreter::omits_bound_arguments = true;
  const std::shared_ptr<void> ending{nullptr, [](void*) { config::Interpreter::omits_bound_arguments = false; }};
  return resolved_text(config);
}

std::string identity_text(const ExperimentConfig& config) {
  std::map<std::string, std::string> names;  // as JSON strings, by their absolute paths
  for (const config::NamedFile& named : config.files)
    names.emplace(config::to_json(full_path(named.file.path).string()), config::to_json(named.file.written));
  const config::BareParameters bare;
  std::string text = text_without_bound_arguments(config);
  for (const auto& [path, name] : names)
    for (std::size_t at = text.find(path); at != std::string::npos; at = text.find(path, at + name.size()))
      text.replace(at, path.size(), name);
  return text;
}

}  // namespace stakemine::experiment
