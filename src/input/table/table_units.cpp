// SPDX-License-Identifier: Apache-2.0
#include "input/table/table_units.hpp"

#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

std::string duration_unit(std::string key) {
  using Spelling = std::pair<std::string_view, std::string_view>;
  constexpr std::array kSpellings{Spelling{"sec", "s"},          Spelling{"second", "s"}, Spelling{"msec", "ms"},
                                  Spelling{"millisecond", "ms"}, Spelling{"milli", "ms"}, Spelling{"microsecond", "us"},
                                  Spelling{"usec", "us"},        Spelling{"micro", "us"}, Spelling{"nsec", "ns"},
                                  Spelling{"nanosecond", "ns"},  Spelling{"min", "min"},  Spelling{"minute", "min"},
                                  Spelling{"hr", "h"},           Spelling{"hour", "h"},   Spelling{"day", "d"}};
  if (key == "μs") return "us";  // with the Greek letter
  for (const auto& [spelling, unit] : kSpellings)
    if (key == spelling || key == std::string{spelling} + "s") return std::string{unit};
  return key;
}

// Returns the unit as a config writes it.
std::string config_unit(std::string_view unit, Dimension dimension) {
  std::string key = spelling_key(unit);
  if (dimension == Dimension::duration) return duration_unit(std::move(key));
  std::string prefix;
  if (const std::size_t index = std::string_view{"kmgtp"}.find(key.c_str()[0]); index != std::string_view::npos) {
    prefix = std::string_view{"kMGTP"}.substr(index, 1);
    key.erase(0, 1);
  }
  const auto is_one_of = [&](std::initializer_list<std::string_view> all) {
    return std::ranges::find(all, key) != all.end();
  };
  if (dimension == Dimension::speed && is_one_of({"flops", "flop/s", "flops/s", "flop/sec"})) return prefix + "flop/s";
  if (dimension == Dimension::speed && key == "f" && !prefix.empty()) return prefix + "flop/s";  // SimGrid's
  if (dimension == Dimension::work && is_one_of({"flop", "flops"})) return prefix + "flop";
  if (dimension != Dimension::bandwidth) return std::string{unit};
  if (is_one_of({"bit", "bits", "bit/s", "bits/s", "bit/sec", "bits/sec", "bitps"})) return prefix + "bit/s";
  if (is_one_of({"byte/s", "bytes/s", "bytes/sec"})) return prefix + "B/s";
  // In small letters or in capitals, "mbs" and "GBS" are rather sizes of batches.
  const bool lacks_slash = !prefix.empty() && key == "bs" && unit.ends_with('s') && unit != spelling_key(unit);
  if (!lacks_slash && !is_one_of({"bps", "b/s", "b/sec"})) return std::string{unit};
  // A capital B means bytes, unless all letters are capitals.
  const bool is_bytes = unit.find('B') != std::string_view::npos && !unit.ends_with("BPS");
  return prefix + (is_bytes ? "B/s" : "bit/s");
}

// In "rtt_min", "latency_us_east" and "ping_30_days", the words for times mean something else.
bool may_be_unit_of_time(std::string_view name, const std::vector<std::string>& words, std::size_t index) {
  for (const std::string& enclosed : {"(" + words[index] + ")", "[" + words[index] + "]"})
    if (name.find(enclosed) != std::string_view::npos) return true;
  const std::string key = spelling_key(words[index]);
  const bool is_last = index + 1 == words.size();
  if (key == "s" || key == "us") return is_last;
  if (in_base_unit(1, key, Dimension::duration).value_or(0) <= 1) return true;
  // In "time_h" and "duration_min", the last word is a unit, because the rest of the name is a word for a time.
  const std::string before = name_key(name.substr(0, name.rfind(words[index])));
  for (const std::string_view time : {"t", "time", "timestamp", "eventtime", "tasktime", "duration", "runtime",
                                      "walltime", "elapsed", "elapsedtime", "downfrom", "upat"})
    if (is_last && before == time) return true;
  const bool follows_number = index > 0 && words[index - 1].find_first_not_of("0123456789") == std::string::npos;
  return is_last && key.ends_with('s') && !follows_number;
}

}  // namespace

std::optional<double> in_base_unit(double number, std::string_view unit, Dimension dimension) {
  const std::optional<double> exact = scale_by_unit(number, unit, dimension);
  // Shadow and SimGrid also have the binary prefixes Ki, Mi, Gi and Ti.
  if (dimension == Dimension::bandwidth && unit.size() > 2 && unit[1] == 'i')
    if (const std::size_t power = std::string_view{"KMGT"}.find(unit[0]); power != std::string_view::npos)
      return scale_by_unit(std::ldexp(number, 10 * static_cast<int>(power + 1)), config_unit(unit.substr(2), dimension),
                           dimension);
  return exact ? exact : scale_by_unit(number, config_unit(unit, dimension), dimension);
}

std::string unit_in_name(std::string_view name, Dimension dimension) {
  if (dimension == Dimension::none || dimension == Dimension::share) return {};
  const std::vector<std::string> words = words_of_name(name);
  for (std::size_t i = words.size(); i-- > 0;) {
    if (dimension == Dimension::duration && !may_be_unit_of_time(name, words, i)) continue;
    const auto is_at = [&](std::size_t index, std::string_view word) {
      return index < words.size() && spelling_key(words[index]) == word;
    };
    const std::size_t after = is_at(i + 1, "per") ? i + 2 : i + 1;
    const bool is_rate = is_at(after, "s") || is_at(after, "sec") || is_at(after, "second");
    // words_of_name() divides "kB" and "kBps".
    const std::string word = i > 0 && words[i - 1] == "k" ? "k" + words[i] : words[i];
    for (const std::string& unit : {is_rate ? word + "/s" : word, word})
      if (in_base_unit(1, unit, dimension))
        return scale_by_unit(1, unit, dimension) ? unit : config_unit(unit, dimension);
  }
  return {};
}

void check_unit(const std::string& path, std::string_view unit, Dimension dimension) {
  if (in_base_unit(1, unit, dimension)) return;
  const std::vector<std::string_view> legal = unit_names(dimension);
  throw UserError(fmt::format(
      R"({}: the unit "{}" is not legal; {})", path, shown_text(unit),
      legal.empty() ? R"(these numbers have none, but "divide_by" scales them)" : "expected " + quoted_list(legal)));
}

std::string_view likely_unit(double value, Dimension dimension, std::string_view field) {
  constexpr double kMin_bps = 1e5, kMin_flops = 1e6, kLongest_s = 0.999;
  if (value <= 0) return {};
  if (dimension == Dimension::bandwidth && value < kMin_bps) return "Mbit/s";
  if (dimension == Dimension::speed && value < kMin_flops) return "Gflop/s";
  const bool is_of_link = field.ends_with("latency") || field == "jitter";
  return dimension == Dimension::duration && is_of_link && value > kLongest_s ? "ms" : "";
}

}  // namespace stakemine::config
