// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/shared_page.hpp"

#include "stakemine/config/changes.hpp"

#include "core/quoted_cells.hpp"
#include "input/json/json.hpp"
#include "report/answer/finding.hpp"
#include "report/page_data/page_json.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace stakemine::report {
namespace {

// These keys of a config list cells of learning data, which `inspect` copies from the file.
constexpr std::array<std::string_view, 2> kKeysOfCells{"missing_texts", "texts"};
constexpr std::string_view kHiddenCell = "(not shown)";

// Returns the position of the bracket that ends a list of texts, or the end of a config that is cut off.
std::size_t end_of_text_list(std::string_view text, std::size_t begin) {
  std::size_t end = text.find_first_of("\"]", begin);
  while (end < text.size() && text[end] == '"') end = text.find_first_of("\"]", end_of_json_string(text, end) + 1);
  return std::min(end, text.size());
}

// Such a list stands in the text of a config, or in an assignment of a command.
std::string without_listed_cells(std::string text) {
  for (const std::string_view key : kKeysOfCells)
    for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, at + 1)) {
      const std::size_t bracket = text.find_first_not_of("\": =", at + key.size());
      if (bracket == std::string::npos || text.compare(bracket, 1, "[") != 0) continue;
      const std::size_t length = end_of_text_list(text, bracket) - bracket - 1;
      if (length > 0) text.replace(bracket + 1, length, config::to_json(kHiddenCell));
    }
  return text;
}

// Calls `visit` with each text in the value, and with the key under which the text stands.
void visit_page_texts(config::Value& value, std::string_view key, const auto& visit) {
  if (value.is_string()) {
    visit(key, value);
  } else if (value.is_array()) {
    for (config::Value& element : value.array()) visit_page_texts(element, key, visit);
  } else if (value.is_object()) {
    for (config::Entry& entry : value.object()) visit_page_texts(entry.value, entry.key, visit);
  }
}

std::string json_of_result(const config::Value& data) {
  const config::Value* const result = data.find("result");
  return result == nullptr ? "" : config::to_json(*result);
}

// The result is also stored as a terminal shows it. Its line breaks may have hidden a path or a cell.
void lay_out_result_again(config::Value& data, PageSource source) {
  config::Value& result = *data.find("result");
  if (!result.is_object()) return;
  if (source == PageSource::computed) {
    add_result_texts(result, read_result_parts(*result.find("parts")));
    return;
  }
  const config::Value* const answer = data.find("answer");
  std::erase_if(result.object(), [](const config::Entry& entry) { return entry.key == "python_text"; });
  result.set("text", answer == nullptr ? "" : *answer);
}

}  // namespace

std::vector<ConfigDifference> shareable_differences(const std::vector<const config::Value*>& configs) {
  std::vector<ConfigDifference> differences = network_differences(configs);
  for (ConfigDifference& difference : differences) {
    const std::vector<std::string> tokens = config::pointer_tokens(difference.pointer);
    if (std::ranges::find_first_of(tokens, kKeysOfCells) == tokens.end()) continue;
    for (std::string& value : difference.values)
      if (!value.empty()) value = config::to_json(kHiddenCell);
  }
  return differences;
}

std::string shareable_data(config::Value data, PageSource source, PagePaths paths) {
  if (const config::Value* const config = data.find("config"))
    paths.add_config(config->is_string() ? config->string() : config::to_json(*config));
  visit_page_texts(data, "", [&](std::string_view key, config::Value& text) { paths.add_if_name(key, text.string()); });

  const std::string result_before = json_of_result(data);
  visit_page_texts(data, "", [&](std::string_view /*key*/, config::Value& text) {
    text = paths.shorten(without_listed_cells(without_quoted_cells(text.string())));
  });
  if (config::Value* const config = data.find("config"))  // A what-if page has its config as an object.
    visit_page_texts(*config, "", [](std::string_view key, config::Value& text) {
      if (std::ranges::count(kKeysOfCells, key) > 0) text = kHiddenCell;
    });
  if (json_of_result(data) != result_before) lay_out_result_again(data, source);
  return without_markup(config::to_json(data));
}

}  // namespace stakemine::report
