// SPDX-License-Identifier: Apache-2.0
#include "input/text/request_rate.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <utility>

namespace stakemine::config {
namespace {

using NamedPeriod = std::pair<std::string_view, double>;  // in seconds
constexpr std::array<NamedPeriod, 4> kUnitsOfRates{{{"Hz", 1}, {"rps", 1}, {"qps", 1}, {"rpm", 60}}};
constexpr std::array<NamedPeriod, 10> kPeriodsOfRates{{{"ms", 1e-3},
                                                       {"s", 1},
                                                       {"sec", 1},
                                                       {"second", 1},
                                                       {"min", 60},
                                                       {"minute", 60},
                                                       {"h", 3600},
                                                       {"hour", 3600},
                                                       {"d", 86'400},
                                                       {"day", 86'400}}};

// Removes the first of these words with which the text begins. Returns whether there was one.
bool skip_word_of_rate(std::string_view& text, std::initializer_list<std::string_view> words) {
  const auto* const word =
      std::ranges::find_if(words, [&](std::string_view candidate) { return text.starts_with(candidate); });
  if (word == words.end()) return false;
  text.remove_prefix(word->size());
  return true;
}

std::optional<double> seconds_of_rate_unit(std::string_view unit) {
  const auto* const short_form = std::ranges::find(kUnitsOfRates, unit, &NamedPeriod::first);
  if (short_form != kUnitsOfRates.end()) return short_form->second;
  skip_word_of_rate(unit, {"requests", "request", "req"});
  if (!skip_word_of_rate(unit, {"/", " /", "per", " per"})) return std::nullopt;
  skip_word_of_rate(unit, {" "});
  const auto* const period = std::ranges::find(kPeriodsOfRates, unit, &NamedPeriod::first);
  if (period == kPeriodsOfRates.end()) return std::nullopt;
  return period->second;
}

}  // namespace

std::optional<double> parse_request_rate(std::string_view text) {
  double requests = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), requests);
  if (error != std::errc{}) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  skip_word_of_rate(text, {" "});
  const std::optional<double> period_s = seconds_of_rate_unit(text);
  if (!period_s) return std::nullopt;
  return requests / *period_s;
}

}  // namespace stakemine::config
