// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/http.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <charconv>

namespace stakemine::tools::hub {
namespace {

// \param plus the meaning of "+": itself in a path, a space in a query.
std::optional<std::string> decoded(std::string_view text, char plus) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '+') {
      plain += plus;
    } else if (text[i] == '%') {
      unsigned code = 0;
      if (i + 2 >= text.size()) return std::nullopt;
      const auto [end, error] = std::from_chars(text.data() + i + 1, text.data() + i + 3, code, 16);
      if (error != std::errc{} || end != text.data() + i + 3) return std::nullopt;
      plain += static_cast<char>(code);
      i += 2;
    } else {
      plain += text[i];
    }
  }
  return plain;
}

// Calls `see` for each part between separators. \return false as soon as `see` does.
template <class See>
bool each_part(std::string_view text, char separator, const See& see) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    if (!see(text.substr(0, end))) return false;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return true;
}

}  // namespace

Response json_response(const config::Value& body, int status) {
  return {.status = status, .body = config::to_json(body)};
}

Response error_response(int status, std::string_view text) {
  return {.status = status, .body = config::to_json(config::Value::make_object({{"error", text}}))};
}

std::optional<Target> Target::parse(std::string_view text) {
  if (!text.starts_with('/')) return std::nullopt;
  const std::size_t question = std::min(text.find('?'), text.size());
  Target target;
  const bool is_legal = each_part(text.substr(1, question - 1), '/',
                                  [&](std::string_view part) {
                                    const auto name = decoded(part, '+');
                                    if (name) target.path.push_back(*name);
                                    return name.has_value();
                                  }) &&
                        each_part(text.substr(std::min(question + 1, text.size())), '&', [&](std::string_view part) {
                          const std::size_t equals = std::min(part.find('='), part.size());
                          const auto key = decoded(part.substr(0, equals), ' '),
                                     value = decoded(part.substr(std::min(equals + 1, part.size())), ' ');
                          if (key && value) target.query.emplace_back(*key, *value);
                          return key && value;
                        });
  return is_legal ? std::optional{std::move(target)} : std::nullopt;
}

std::string Target::value(std::string_view key) const {
  const auto found = std::ranges::find(query, key, &std::pair<std::string, std::string>::first);
  return found == query.end() ? "" : found->second;
}

std::vector<std::string> Target::values(std::string_view key) const {
  std::vector<std::string> found;
  for (const auto& [name, value] : query)
    if (name == key) found.push_back(value);
  return found;
}

}  // namespace stakemine::tools::hub
