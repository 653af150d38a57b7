// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/game.hpp"

#include "stakemine/calc/calc.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/statistics/paired_gain.hpp"

#include "core/nearest_name.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

using config::Description;
using config::Value;
using Rows = std::vector<std::vector<Real>>;

// A game of two players and their mixed strategies.
struct PairRequest {
  Rows a, b;
  std::vector<double> row, column;

  static const config::ObjectDescription& description() {
    static const auto described = Description<PairRequest>("game", "A game of two players, and their strategies.")
                                      .field("A", &PairRequest::a, "The row player's payoffs.", {.required = true})
                                      .field("B", &PairRequest::b, "The column player's payoffs.", {.required = true})
                                      .field("row", &PairRequest::row, "The row player's strategy.",
                                             {.range = config::at_least(0), .required = true})
                                      .field("column", &PairRequest::column, "The column player's strategy.",
                                             {.range = config::at_least(0), .required = true});
    return described;
  }
};

struct PopulationRequest {
  Rows a;
  std::vector<double> row;

  static const config::ObjectDescription& description() {
    static const auto described =
        Description<PopulationRequest>("population", "A population that plays against itself.")
            .field("A", &PopulationRequest::a, "Payoffs of the row strategy against the column strategy.",
                   {.required = true})
            .field("row", &PopulationRequest::row, "Shares of the strategies.",
                   {.range = config::at_least(0), .required = true});
    return described;
  }
};

struct PopulationStart {
  Rows a;
  std::uint64_t start = 0;

  static const config::ObjectDescription& description() {
    static const auto described =
        Description<PopulationStart>("population_start", "A population in which all play the same strategy.")
            .field("A", &PopulationStart::a, "Payoffs of the row strategy against the column strategy.",
                   {.required = true})
            .field("start", &PopulationStart::start, "Index of the first strategy.", {.required = true});
    return described;
  }
};

struct PlayersStart {
  Rows a, b;
  std::vector<std::uint64_t> start;

  static const config::ObjectDescription& description() {
    static const auto described =
        Description<PlayersStart>("players_start", "A game of two players, and their first strategies.")
            .field("A", &PlayersStart::a, "The row player's payoffs.", {.required = true})
            .field("B", &PlayersStart::b, "The column player's payoffs.", {.required = true})
            .field("start", &PlayersStart::start, "Indices of the first strategies, [row, column].", {.required = true})
            .check([](const PlayersStart& request, const config::ReportError& report_error) {
              if (request.start.size() != 2) report_error("start", "expected [row, column]");
            });
    return described;
  }
};

struct GainRequest {
  std::vector<double> honest, deviating, pay;
  std::uint64_t comparisons = 1;
  double confidence = statistics::kConfidence, tolerance = 0;
  std::optional<std::uint64_t> detections;
  std::optional<double> detection_cost;

  static const config::ObjectDescription& description() {
    using Request = GainRequest;
    static const auto described =
        Description<Request>("paired_gain", "Profits in pairs of runs with and without a deviation.")
            .field("honest", &Request::honest, "Profit in the honest run of each pair.", {.required = true})
            .field("deviating", &Request::deviating, "Profit in the run with the deviation.", {.required = true})
            .field("pay", &Request::pay, "Pay in the honest run.", {.required = true})
            .field("comparisons", &Request::comparisons, "Number of intervals that must hold together.")
            .field("confidence", &Request::confidence, "Confidence level of all intervals together.")
            .field("tolerance", &Request::tolerance, "Gains up to this do not count.")
            .field("detections", &Request::detections, "How often the rules have punished the deviation.")
            .field("detection_cost", &Request::detection_cost, "The most that one detection takes.")
            .check([](const Request& request, const config::ReportError& report_error) {
              if (request.detections.has_value() != request.detection_cost.has_value())
                report_error(request.detections ? "detection_cost" : "detections",
                             "is missing; expected both detections and detection_cost, or neither");
            });
    return described;
  }
};

struct TestRequest {
  double at = 0, low = 0, high = 0;

  static const config::ObjectDescription& description() {
    static const auto described =
        Description<TestRequest>("gain_test", "The interval of the gain at one value.")
            .field("at", &TestRequest::at, "The tested value.", {.required = true})
            .field("low", &TestRequest::low, "Lower end of the interval.", {.required = true})
            .field("high", &TestRequest::high, "Upper end of the interval.", {.required = true});
    return described;
  }
};

struct ThresholdRequest {
  std::vector<TestRequest> tests;
  double tolerance = 0;

  static const config::ObjectDescription& description() {
    static const auto described =
        Description<ThresholdRequest>("threshold", "Tested values, from which a deviation may be profitable.")
            .field("tests", &ThresholdRequest::tests, "The tests, in any order.", {.required = true})
            .field("tolerance", &ThresholdRequest::tolerance, "Gains up to this do not count.");
    return described;
  }
};

template <class Enum>
std::string name_of(Enum value) {
  return std::string{
      std::ranges::find(enum_names(value), value, [](const auto& entry) { return entry.second; })->first};
}

template <class Index>
Value to_path(std::span<const Index> path) {
  Value::Array items;
  for (const Index& state : path) {
    if constexpr (std::is_integral_v<Index>) {
      items.emplace_back(std::uint64_t{state});
    } else {
      items.push_back(to_path(std::span<const std::size_t>{state}));
    }
  }
  return items;
}

Value or_null(std::optional<double> number) {
  return number ? Value{*number} : Value{};
}

Value nash_conv(const Value& value) {
  const auto request = read_request<PairRequest>(value);
  const Matrix a = matrix_of(request.a, "A"), b = matrix_of(request.b, "B");
  return Value::make_object({{"value", incentive::nash_conv({a.view(), b.view()}, request.row, request.column)}});
}

Value best_response(const Value& value) {
  const auto request = read_request<PairRequest>(value);
  const Matrix a = matrix_of(request.a, "A"), b = matrix_of(request.b, "B");
  const auto best = incentive::best_responses({a.view(), b.view()}, request.row, request.column);
  return Value::make_object({{"row", best.row}, {"column", best.column}});
}

Value replicator_derivative(const Value& value) {
  const auto request = read_request<PopulationRequest>(value);
  const Matrix a = matrix_of(request.a, "A");
  return Value::make_object({{"derivative", to_value(incentive::replicator_derivative(a.view(), request.row))}});
}

Value exploitability(const Value& value) {
  const auto request = read_request<PopulationRequest>(value);
  const Matrix a = matrix_of(request.a, "A");
  const auto found = incentive::exploitability(a.view(), request.row);
  return Value::make_object(
      {{"payoffs", to_value(found.payoffs)}, {"value", found.value}, {"best", std::uint64_t{found.best}}});
}

Value best_response_dynamics(const Value& value) {
  if (value.find("B") != nullptr) {
    const auto request = read_request<PlayersStart>(value);
    const Matrix a = matrix_of(request.a, "A"), b = matrix_of(request.b, "B");
    const auto found =
        incentive::best_response_dynamics({a.view(), b.view()}, {request.start.front(), request.start.back()});
    return Value::make_object({{"status", name_of(found.status)}, {"path", to_path(std::span{found.path})}});
  }
  const auto request = read_request<PopulationStart>(value);
  const Matrix a = matrix_of(request.a, "A");
  const auto found = incentive::best_response_dynamics(a.view(), request.start);
  Value response = Value::make_object({{"status", name_of(found.status)}, {"path", to_path(std::span{found.path})}});
  if (!found.shares.empty()) response.set("shares", to_value(found.shares));
  return response;
}

Value paired_gain(const Value& value) {
  const auto request = read_request<GainRequest>(value);
  statistics::GainOptions options{
      .confidence = request.confidence, .comparisons = request.comparisons, .tolerance = request.tolerance};
  if (request.detections) options.detections = {.count = *request.detections, .cost = *request.detection_cost};
  const auto found = statistics::paired_gain({request.honest, request.deviating, request.pay}, options);
  return Value::make_object({{"gain", found.gain},
                             {"standard_error", found.standard_error},
                             {"low", found.interval.low},
                             {"high", found.interval.high},
                             {"verdict", name_of(found.verdict)}});
}

Value threshold(const Value& value) {
  const auto request = read_request<ThresholdRequest>(value);
  std::vector<statistics::GainTest> tests;
  for (const TestRequest& test : request.tests) tests.push_back({.at = test.at, .gain = {test.low, test.high}});
  const auto found = statistics::find_threshold(tests, request.tolerance);
  return Value::make_object(
      {{"status", name_of(found.status)}, {"low", or_null(found.low)}, {"high", or_null(found.high)}});
}

struct Query {
  std::string_view name;
  Value (*answer)(const Value& request);
};
constexpr std::array kQueries{Query{"nash_conv", nash_conv},
                              Query{"replicator_derivative", replicator_derivative},
                              Query{"best_response", best_response},
                              Query{"exploitability", exploitability},
                              Query{"best_response_dynamics", best_response_dynamics},
                              Query{"paired_gain", paired_gain},
                              Query{"threshold", threshold}};

}  // namespace

Value calc_game(const Value& value) {
  const Value* const name = value.find("query");
  std::vector<std::string_view> names;
  for (const Query& query : kQueries) {
    names.push_back(query.name);
    if (name == nullptr || !name->is_string() || name->string() != query.name) continue;
    Value request = value;
    std::erase_if(request.object(), [](const config::Entry& entry) { return entry.key == "query"; });
    return query.answer(request);
  }
  throw UserError(fmt::format("request: /query: expected {}", quoted_list(names)));
}

}  // namespace stakemine::tools
