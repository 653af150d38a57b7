// SPDX-License-Identifier: Apache-2.0
#include "report/answer/choice.hpp"

#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kMostOptionsNamed = 3;

std::string percent_with_margin(double share, std::optional<double> margin) {
  if (!margin || *margin < 5e-5) return format_percent(share);
  const int decimals = std::clamp(-static_cast<int>(std::floor(std::log10(100 * *margin))), 0, 2);
  return fmt::format("{:.{}f} % ± {:.{}f}", 100 * share, decimals, 100 * *margin, decimals);
}

bool is_percentage(FigureUnit unit) {
  return unit == FigureUnit::share || unit == FigureUnit::percent || unit == FigureUnit::signed_percent ||
         unit == FigureUnit::flag;
}

std::string with_unit(FigureUnit unit, double value) {
  constexpr double kLargestCount = 1e18;
  if (!std::isfinite(value)) return std::isnan(value) ? "not a number" : "infinite";
  if (unit == FigureUnit::seconds) return format_duration(value);
  if (value < 0 || value > kLargestCount) return format_significant(value);
  const auto whole = static_cast<std::uint64_t>(std::llround(value));
  if (unit == FigureUnit::bytes) return format_bytes(whole);
  constexpr std::uint64_t kLargestWithoutExponent = 999'999;
  const bool is_whole = unit == FigureUnit::count ? whole >= 100 : whole >= 1000 && whole <= kLargestWithoutExponent;
  return is_whole ? format_count(whole) : format_significant(value);
}

std::string quoted_names(const std::vector<std::string>& names, std::string_view last) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i)
    text += (i == 0 ? "" : i + 1 == names.size() ? fmt::format(" {} ", last) : ", ") + fmt::format("`{}`", names[i]);
  return text;
}

}  // namespace

std::string format_result(std::string_view path, double value, std::optional<double> margin) {
  const FigureUnit unit = figure_of(path).unit;
  if (is_percentage(unit) && std::isfinite(value)) return percent_with_margin(value, margin);
  const std::string text = with_unit(unit, value);
  // A margin that rounding errors caused is left out.
  if (!margin || !std::isfinite(*margin) || *margin <= 1e-9 * std::abs(value)) return text;
  const double digit = std::pow(10, std::floor(std::log10(*margin)));
  return fmt::format("{} ± {}", text, with_unit(unit, std::round(*margin / digit) * digit));
}

std::string format_estimate(std::string_view path, double value, const std::optional<statistics::Interval>& interval) {
  const std::optional<double> margin = margin_of(value, interval);
  if (!interval || interval->low < 0 || margin <= value) return format_result(path, value, margin);
  return fmt::format("{} ({} to {})", format_result(path, value), format_result(path, interval->low),
                     format_result(path, interval->high));
}

std::optional<double> margin_of(double value, const std::optional<statistics::Interval>& interval) {
  if (!interval) return std::nullopt;
  return std::max(interval->high - value, value - interval->low);
}

std::string recommend(std::string_view measure, std::string_view where, const std::vector<Option>& ranked) {
  std::vector<std::string> best;
  for (const Option& option : ranked)
    if (!option.is_clearly_worse) best.push_back(option.name);
  const Option& last = ranked.back();
  if (best.size() == ranked.size()) {
    const std::string who =
        best.size() <= kMostOptionsNamed ? quoted_names(best, "and") : fmt::format("{} options", best.size());
    const std::string values =
        ranked.front().value == last.value ? last.value : fmt::format("{} to {}", last.value, ranked.front().value);
    return fmt::format("There is no clear difference in {} between {}{}: {}.", measure, who, where, values);
  }
  if (best.size() > kMostOptionsNamed)
    return fmt::format("Avoid `{}`, with {} {}{}. The {} best options do not clearly differ: about {}.", last.name,
                       measure, last.value, where, best.size(), ranked.front().value);
  return fmt::format("Choose {}: {} {}{}, compared with {} for `{}`.", quoted_names(best, "or"), measure,
                     ranked.front().value, where, last.value, last.name);
}

Answer fit_headline(const std::vector<std::string>& sentences, const std::string& basis) {
  constexpr std::ptrdiff_t kMostLines = 3;
  const auto joined = [](const std::string& first, const std::string& second) {
    return first.empty() || second.empty() ? first + second : first + " " + second;
  };
  Answer answer;
  for (const std::string& sentence : sentences) {
    const std::string longer = joined(answer.text, sentence);
    // An empty line follows the text.
    if (answer.text.empty() || std::ranges::count(terminal_text({longer, ""}), '\n') <= kMostLines + 1) {
      answer.text = longer;
    } else {
      answer.basis = joined(answer.basis, sentence);
    }
  }
  answer.basis = joined(answer.basis, basis);
  return answer;
}

}  // namespace stakemine::report
