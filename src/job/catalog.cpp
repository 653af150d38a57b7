// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/catalog.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/config_files.hpp"
#include "stakemine/stress/load.hpp"
#include "stakemine/study/sweep.hpp"

#include "config/shipped_hint.hpp"
#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "core/normal_path.hpp"
#include "input/json/json.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr const char* kConfigList = "configs";
constexpr const char* kResultList = "results";

std::string suggestion_for(std::string_view name, const std::vector<std::string_view>& legal) {
  const auto near = nearest_name(name, legal);
  return did_you_mean(near, " (", ")");
}

void refuse_unknown_family(const std::string& name, const std::vector<std::string_view>& legal) {
  if (name.empty() || std::ranges::find(legal, name) != legal.end()) return;
  throw UserError(
      fmt::format("no family \"{}\"; expected {}{}", name, quoted_list(legal), suggestion_for(name, legal)));
}

std::string config_list_text(const std::vector<config::ShippedConfig>& configs) {
  std::size_t width = 0;
  for (const config::ShippedConfig& shipped : configs) width = std::max(width, shipped.name.size());
  std::string text;
  for (const config::ShippedConfig& shipped : configs)
    text += fmt::format("{:<{}}  {}\n", shipped.name, width, shipped.description);
  return text;
}

enum class ListedText { first_sentence, whole };

std::string family_list_text(const config::FamilyBase& family, ListedText listed) {
  const auto shown = [listed](const std::string& description) {
    const std::size_t stop = description.find(". ");
    return listed == ListedText::whole || stop == std::string::npos ? description : description.substr(0, stop + 1);
  };
  std::size_t width = 0;
  for (const std::string_view member : family.names()) width = std::max(width, member.size());
  std::string text = fmt::format("{} — {}\n", family.name(), shown(family.summary()));
  for (std::size_t index = 0; index < family.size(); ++index) {
    const config::MemberInfo& member = family.info(index);
    text += fmt::format("  {:<{}}  {}{}\n", member.name, width, shown(member.summary),
                        member.source == "—" ? "" : fmt::format(" [{}]", member.source));
  }
  return text + "\n";
}

std::filesystem::path shipped_file(std::string_view name, const std::string& folder) {
  if (name.ends_with(".json")) name = name.substr(0, name.rfind('.'));
  const std::vector<config::ShippedConfig> configs = shipped_configs(folder);
  std::vector<std::string_view> names;
  names.reserve(configs.size());
  for (const config::ShippedConfig& shipped : configs) names.emplace_back(shipped.name);
  if (std::ranges::find(names, name) != names.end())
    return std::filesystem::path{folder} / fmt::format("{}.json", name);
  throw UserError(fmt::format(R"(new: no config "{}" comes with the program{}; "stakemine list configs" shows all)",
                              name, config::shipped_hint(name, folder)));
}

// The errors say how to get data that are missing.
void refuse_missing_data(const ConfigInput& input) {
  const ConfigKind kind = input.kind();
  if (kind == ConfigKind::sweep) (void)study::Sweep{study::read_sweep_config(input.file)}.config(0);
  if (kind == ConfigKind::network) (void)input.read_network();
}

std::vector<std::string> texts_in_document(const config::Value& document) {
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

std::vector<const config::FamilyBase*> families(const std::string& name) {
  std::vector<const config::FamilyBase*> all = config::parts_of(experiment::ExperimentConfig::description()).families;
  all.push_back(&stress::Load::family());
  std::vector<std::string_view> names;
  std::vector<const config::FamilyBase*> chosen;
  for (const config::FamilyBase* family : all) {
    names.emplace_back(family->name());
    if (name.empty() || family->name() == name) chosen.push_back(family);
  }
  refuse_unknown_family(name, names);
  return chosen;
}

std::vector<config::ShippedConfig> shipped_configs(const std::string& folder) {
  std::vector<config::ShippedConfig> configs = config::list_shipped_configs(folder);
  if (configs.empty())
    throw RunError(
        "the folder with the configs that come with the program is missing; install stakemine again, and "
        "then rebuild a program of your own");
  return configs;
}

// The text is edited in place, so that it keeps the layout of the shipped file.
std::string shipped_config_text(std::string_view name, const std::string& folder) {
  const std::filesystem::path file = shipped_file(name, folder);
  refuse_missing_data({.file = file.string()});
  std::string text = text_of(file);
  const config::Value document = config::parse_json(text, file.string());
  for (const std::string& written : texts_in_document(document)) {
    const std::filesystem::path named = normal_path(file.parent_path() / written);
    if (std::error_code ignored; !std::filesystem::is_regular_file(named, ignored)) continue;
    const std::string relative = config::to_json(written), absolute = config::to_json(named.string());
    for (std::size_t at = text.find(relative); at != std::string::npos; at = text.find(relative, at + absolute.size()))
      text.replace(at, relative.size(), absolute);
  }
  return text;
}

std::vector<std::string> list_names() {
  std::vector<std::string> names{kConfigList, kResultList};
  for (const config::FamilyBase* family : families()) names.push_back(family->name());
  return names;
}

std::string list_text(const std::string& name, const std::string& folder) {
  const std::vector<std::string> legal = list_names();
  refuse_unknown_family(name, {legal.begin(), legal.end()});
  if (name == kConfigList) return config_list_text(shipped_configs(folder));
  if (name == kResultList) return results_reference();
  std::string text;
  const ListedText listed = name.empty() ? ListedText::first_sentence : ListedText::whole;
  for (const config::FamilyBase* family : families(name)) text += family_list_text(*family, listed);
  return text;
}

}  // namespace stakemine::report
