// SPDX-License-Identifier: Apache-2.0
#include "report/store/advice.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/manifest.hpp"

#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "report/store/assignment.hpp"

#include <ostream>

namespace stakemine::report {
namespace {

constexpr std::string_view kBaseStart = "advice-base-", kBaseEnd = ".json";

}  // namespace

std::string value_for_set(const config::Override& change) {
  if (change.value.is_string()) {
    const config::Value read =
        config::Override::parse(config::pointer_of(change.path) + "=" + change.value.string()).value;
    if (read.is_string() && read.string() == change.value.string()) return change.value.string();
  }
  return config::to_json(change.value);
}

std::string advice_base_name(std::uint64_t number) {
  return std::string{kBaseStart} + std::to_string(number) + std::string{kBaseEnd};
}

bool is_advice_base(std::string_view name) {
  if (!name.starts_with(kBaseStart)) return false;
  const std::size_t end = name.find_first_not_of("0123456789", kBaseStart.size());
  return end != std::string_view::npos && end > kBaseStart.size() && name.substr(end) == kBaseEnd;
}

void write_advice_json(std::ostream& out, std::span<const Advice> advice) {
  config::Value::Array list;
  for (const Advice& item : advice) {
    config::Value set = config::Value::make_object();
    for (const config::Override& change : item.set) set.set(config::pointer_of(change.path), change.value);
    config::Value& entry = list.emplace_back(config::Value::make_object(
        {{"base", item.base}, {"set", set}, {"metric", item.metric}, {"before", item.before}, {"after", item.after}}));
    for (const config::Entry& detail : item.details) entry.set(detail.key, detail.value);
  }
  out << config::to_json(list, config::Layout::indented) << '\n';
}

std::string set_arguments(std::span<const config::Override> set) {
  std::vector<std::string> words;
  for (const config::Override& change : set) {
    words.emplace_back("--set");
    words.push_back(config::pointer_of(change.path) + "=" + value_for_set(change));
  }
  return shell_command(words);
}

}  // namespace stakemine::report
