// SPDX-License-Identifier: Apache-2.0
#include "report/store/summary_pointer.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/input/json_writer.hpp"

#include "report/store/tables.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>

namespace stakemine::report {
namespace {

// Each list of summary.json names its elements with one of these keys, if it names them.
std::string name_of_element(const config::Value& element) {
  for (const char* key : {"name", "class", "group", "without"})
    if (const config::Value* const name = element.find(key); name != nullptr && name->is_string())
      return name->string();
  return {};
}

const config::Value* element_of_list(const config::Value::Array& list, std::string_view token, std::string& subject) {
  if (!token.empty() && token.find_first_not_of("0123456789") == std::string_view::npos) {
    const auto index = std::strtoull(std::string{token}.c_str(), nullptr, 10);
    if (index < list.size()) {
      subject += name_of_element(list[index]);
      return &list[index];
    }
  }
  constexpr std::string_view kByName = "name=";
  if (token.starts_with(kByName)) token.remove_prefix(kByName.size());
  const auto found = std::ranges::find(list, token, name_of_element);
  return found == list.end() ? nullptr : &*found;
}

}  // namespace

config::Value summary_document(const experiment::Summary& summary) {
  config::ValueBuilder builder;
  write_summary(builder, summary);
  return builder.take();
}

std::optional<double> number_in_summary(const config::Value& value) {
  if (value.is_number()) return value.number();
  if (value.is_bool()) return value.boolean() ? 1.0 : 0.0;
  if (!value.is_string()) return std::nullopt;
  // Money beyond 64 bits is written as a text of digits.
  constexpr std::size_t kDigitsOf64Bits = 20;
  if (value.string().size() >= kDigitsOf64Bits && value.string().find_first_not_of("0123456789") == std::string::npos)
    return std::strtod(value.string().c_str(), nullptr);
  // JSON has no numbers for these.
  if (value.string() == "inf") return std::numeric_limits<double>::infinity();
  if (value.string() == "-inf") return -std::numeric_limits<double>::infinity();
  if (value.string() == "nan") return std::numeric_limits<double>::quiet_NaN();
  return std::nullopt;
}

FoundNumber find_number(const config::Value& summary, std::string_view path) {
  FoundNumber found;
  const config::Value* value = &summary;
  for (const std::string& token : config::pointer_tokens((path.starts_with('/') ? "" : "/") + std::string{path})) {
    value = value->is_array() ? element_of_list(value->array(), token, found.subject) : value->find(token);
    if (value == nullptr) return {};
  }
  found.value = number_in_summary(*value);
  return found;
}

}  // namespace stakemine::report
