// SPDX-License-Identifier: Apache-2.0
#include "job/stress_limits.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/units.hpp"

#include "core/nearest_name.hpp"
#include "input/text/known_units.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using stress::StressCell;

struct StressFigure {
  std::string_view name;
  config::Dimension dimension;
  std::optional<double> (*of)(const StressCell& cell);
};

template <std::size_t kQuantile>
std::optional<double> latency_of(const StressCell& cell) {
  return cell.latencies > 0 ? std::optional{cell.corrected_s[kQuantile]} : std::nullopt;
}

constexpr std::array kStressFigures{
    StressFigure{"p50", config::Dimension::duration, latency_of<0>},
    StressFigure{"p90", config::Dimension::duration, latency_of<1>},
    StressFigure{"p99", config::Dimension::duration, latency_of<2>},
    StressFigure{"p99.9", config::Dimension::duration, latency_of<3>},
    StressFigure{"p99.99", config::Dimension::duration, latency_of<4>},
    StressFigure{"longest", config::Dimension::duration, latency_of<5>},
    StressFigure{"rate", config::Dimension::none,
                 [](const StressCell& cell) { return std::optional{cell.messages_a_second}; }},
    StressFigure{"memory", config::Dimension::size,
                 [](const StressCell& cell) { return cell.peak_memory_bytes > 0 ? std::optional{cell.peak_memory_bytes} : std::nullopt; }},
    StressFigure{"deepest", config::Dimension::none,
                 [](const StressCell& cell) { return std::optional<double>{cell.deepest()}; }},
    StressFigure{"max_queue_depth", config::Dimension::none,
                 [](const StressCell& cell) { return std::optional<double>{cell.deepest()}; }},
    StressFigure{"dropped", config::Dimension::none,
                 [](const StressCell& cell) { return cell.queues ? std::optional<double>{cell.queues->dropped} : std::nullopt; }},
};

std::string stress_figure_text(const StressFigure& figure, double value) {
  return figure.dimension == config::Dimension::duration ? format_duration(value)
         : figure.dimension == config::Dimension::size   ? format_bytes(static_cast<std::uint64_t>(value))
                                                         : format_count(static_cast<std::uint64_t>(value));
}

// A count may be written as the answers show it, such as "15,000/s", or as in a config, such as "90k".
std::string without_unit_of_count(std::string text, const StressFigure& figure) {
  if (figure.dimension != config::Dimension::none) return text;
  const auto remove_one_of = [&](std::initializer_list<std::string_view> endings) {
    while (text.ends_with(' ')) text.pop_back();
    const auto* const found = std::ranges::find_if(endings, [&](std::string_view end) { return text.ends_with(end); });
    if (found != endings.end()) text.resize(text.size() - found->size());
  };
  if (figure.name == "rate") remove_one_of({"/s", "/ s", "/sec", "/second", "per second", "Hz"});
  remove_one_of({"messages", "msgs", "msg", "timers"});
  for (std::size_t comma = text.find(','); comma != std::string::npos; comma = text.find(',', comma + 1))
    if (std::min(text.find_first_not_of("0123456789", comma + 1), text.size()) == comma + 4) text.erase(comma, 1);
  const std::size_t number = text.find_last_of("<>=") + 1;
  if (const auto count = config::parse_short_count(std::string_view{text}.substr(number)))
    return fmt::format("{}{}", text.substr(0, number), *count);
  return text;
}

}  // namespace

StressLimit::StressLimit(std::string text) : text_(std::move(text)) {
  const auto figure = std::ranges::find(kStressFigures, config::figure_of_condition(text_), &StressFigure::name);
  const auto condition = figure != kStressFigures.end()
                             ? config::parse_condition(without_unit_of_count(text_, *figure), figure->dimension)
                             : std::nullopt;
  if (!condition || condition->limit < 0) {
    std::vector<std::string_view> names;
    for (const StressFigure& one : kStressFigures) names.push_back(one.name);
    throw UserError(
        fmt::format("--fail-if: \"{}\" is not legal; expected a condition such as \"p99 > 1 ms\" or \"rate < "
                    "1e6\" on {}",
                    text_, quoted_list(names)));
  }
  condition_ = *condition;
}

StressLimit::Verdict StressLimit::judge(std::span<const StressCell> tests) const {
  using enum config::Condition::Comparison;
  const std::string& name = condition_.figure;
  const StressFigure& figure = *std::ranges::find(kStressFigures, name, &StressFigure::name);
  const bool is_upper_limit = condition_.comparison == above || condition_.comparison == at_least;
  std::optional<double> worst;
  for (const StressCell& test : tests)
    if (const std::optional<double> value = figure.of(test); value && (!worst || (*value > *worst) == is_upper_limit))
      worst = value;
  const bool is_too_low = figure.dimension == config::Dimension::duration && tests.front().queues &&
                          std::ranges::any_of(tests, &StressCell::is_out_of_time);
  const bool is_undecided = worst && is_too_low && is_upper_limit && !condition_.holds(*worst);
  return {.fails = !worst || is_undecided || condition_.holds(*worst),
          .line = fmt::format(
              "{}: {} with {} on {}{}{}", text_,
              worst ? fmt::format("{} is {}{}", name, is_too_low ? "at least " : "", stress_figure_text(figure, *worst))
                    : name + " was not measured",
              plural(tests.front().nodes, "node"), plural(tests.front().threads, "thread"),
              tests.size() > 1 ? fmt::format(", in the worst of {} repetitions", tests.size()) : "",
              is_undecided ? ", and may exceed the limit, since a round was cut short" : "")};
}

}  // namespace stakemine::report
