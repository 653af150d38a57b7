// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/nearest_name.hpp"
#include "stakemine/stress/config.hpp"
#include "stakemine/study/sweep.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

std::filesystem::path shipped_file(std::string_view name) {
  if (name.ends_with(".json")) name = name.substr(0, name.rfind('.'));
  const std::string folder = shipped_folder();
  const std::vector<config::ShippedConfig> configs = config::list_shipped_configs(folder);
  if (configs.empty()) throw RunError("the folder with the configs that come with the program is missing");
  std::vector<std::string_view> names;
  names.reserve(configs.size());
  for (const config::ShippedConfig& one : configs) names.emplace_back(one.name);
  if (std::ranges::find(names, name) != names.end())
    return std::filesystem::path{folder} / fmt::format("{}.json", name);
  const auto near = nearest_name(name, names);
  throw UserError(fmt::format(R"(new: no config "{}" comes with the program{}; "stakemine list configs" shows all)",
                              name, near ? fmt::format(" (did you mean \"{}\"?)", *near) : ""));
}

// The errors say how to get data that are missing.
void refuse_if_incomplete(const std::string& file) {
  if (study::is_sweep_file(file)) {
    (void)study::Sweep{study::read_sweep_config(file)}.config(0);
  } else if (!stress::is_stress_file(file)) {
    (void)experiment::read_config(file);
  }
}

std::vector<std::string> texts_in(const config::Value& document) {
  std::vector<std::string> texts;
  for (std::vector<const config::Value*> open{&document}; !open.empty();) {
    const config::Value& value = *open.back();
    open.pop_back();
    if (value.is_string()) texts.push_back(value.string());
    if (value.is_array())
      for (const config::Value& item : value.array()) open.push_back(&item);
    if (value.is_object())
      for (const config::Entry& entry : value.object()) open.push_back(&entry.value);
  }
  return texts;
}

}  // namespace

// The text is edited in place, so that it keeps the layout of the shipped file.
int new_command(const NewArguments& arguments) {
  const std::filesystem::path file = shipped_file(arguments.shipped);
  refuse_if_incomplete(file.string());
  std::ostringstream content;
  content << std::ifstream{file}.rdbuf();
  std::string text = content.str();
  for (const std::string& written : texts_in(config::parse_json(text, file.string()))) {
    const std::filesystem::path named = (file.parent_path() / written).lexically_normal();
    if (std::error_code ignored; !std::filesystem::is_regular_file(named, ignored)) continue;
    const std::string relative = config::to_json(written), absolute = config::to_json(named.string());
    for (std::size_t at = text.find(relative); at != std::string::npos; at = text.find(relative, at + absolute.size()))
      text.replace(at, relative.size(), absolute);
  }
  std::fputs(text.c_str(), stdout);
  return kDone;
}

}  // namespace stakemine::tools
