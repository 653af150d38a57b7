// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/config/schema.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/nearest_name.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/stress/load.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

constexpr const char* kConfigs = "configs";
constexpr const char* kResults = "results";

std::vector<const config::FamilyBase*> families() {
  config::Parts parts = config::parts_of(experiment::ExperimentConfig::description());
  parts.families.push_back(&stress::Load::family());
  return parts.families;
}

int list_configs() {
  const std::vector<config::ShippedConfig> configs = config::list_shipped_configs(shipped_folder());
  if (configs.empty()) throw RunError("the folder with the configs that come with the program is missing");
  std::size_t width = 0;
  for (const config::ShippedConfig& one : configs) width = std::max(width, one.name.size());
  for (const config::ShippedConfig& one : configs) fmt::print("{:<{}}  {}\n", one.name, width, one.description);
  return kDone;
}

}  // namespace

std::vector<std::string> listed_names() {
  std::vector<std::string> names{kConfigs, kResults};
  for (const config::FamilyBase* family : families()) names.push_back(family->name());
  return names;
}

int list_command(const ListArguments& arguments) {
  const std::vector<std::string> legal = listed_names();
  if (!arguments.family.empty() && std::ranges::find(legal, arguments.family) == legal.end()) {
    const std::vector<std::string_view> names{legal.begin(), legal.end()};
    const auto near = nearest_name(arguments.family, names);
    throw UserError(fmt::format("no family \"{}\"; expected {}{}", arguments.family, quoted_list(names),
                                near ? fmt::format(" (did you mean \"{}\"?)", *near) : ""));
  }
  if (arguments.family == kConfigs) return list_configs();
  if (arguments.family == kResults) {
    fmt::print("{}", report::results_reference());
    return kDone;
  }
  for (const config::FamilyBase* family : families()) {
    if (!arguments.family.empty() && family->name() != arguments.family) continue;
    fmt::print("{} — {}\n", family->name(), family->summary());
    std::size_t width = 0;
    for (const std::string_view member : family->names()) width = std::max(width, member.size());
    for (std::size_t index = 0; index < family->size(); ++index) {
      const config::MemberInfo& member = family->info(index);
      fmt::print("  {:<{}}  {}{}\n", member.name, width, member.summary,
                 member.source == "—" ? "" : fmt::format(" [{}]", member.source));
    }
    fmt::print("\n");
  }
  return kDone;
}

}  // namespace stakemine::tools
