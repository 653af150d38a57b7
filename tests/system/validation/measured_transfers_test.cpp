// SPDX-License-Identifier: Apache-2.0
// Compares simulated rounds with the measured ones in measured_transfers.csv, and prints the errors.
//
// `measured_s` is the time of a round less `compute_s`, for updates and models of `bytes`. The last miner has the slow
// link. The kind "continents" has runs of iperf over one connection for 10 s (Erben, Mayer and Jacobsen,
// arXiv:2306.03163), each written as a round that sends one run's bytes in each direction. The other kinds are rounds
// of PyTorch 2.13 (gloo) over Linux TCP (CUBIC) between network namespaces with queues of 100 ms. Each is the median of
// 27 rounds from three runs, whose own medians typically differ by 6 %. The miners slept instead of computing.
// "broadcast" used gloo's broadcast, and the other kinds with a hub its scatter and gather.
//
// The kinds of "sockets" are plain transfers on an idle machine, measured with the functions of real_transfers.py. A
// sampled miner worked for 0.05 s and then rested for 3 s; it is written as one of so many miners that rest as long.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "input/table/table_reader.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <vector>

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::measured_transfers_test {
namespace {

struct Point {
  std::string kind;
  double measured_s = 0, plain_s = 0, tcp_s = 0;
  double compute_s = 0;

  [[nodiscard]] double error(double Point::*time_s) const { return this->*time_s / measured_s - 1; }
};

std::string exchange_of(const std::string& kind) {
  if (kind == "all_reduce") return R"({"type": "all_reduce", "handshake": true})";
  return kind == "all_gather" ? R"({"type": "all_gather", "ring": true, "handshake": true})" : R"("hub")";
}

// Only a task that learns draws clients. Its model has a number for each feature, and one more.
std::vector<config::Override> one_client(double bytes) {
  return {config::Override::parse(fmt::format(
      R"(/task={{"type": "learning", "data": {{"type": "make_regression", "n_samples": 12, "n_features": {}}},
                "model": "linear_regression", "placement": "iid",
                "training": {{"type": "federated_averaging", "learning_rate": 1e-6, "clients_per_round": 1}}}})",
      bytes / 8 - 1))};
}

// A single client has all the weight, however many rows it holds.
bool warns_of_time(const Summary& run) {
  return std::ssize(run.warnings) > std::ranges::count(run.warning_kinds, "shifted_weights");
}

Point simulate_row(const config::TableReader& table) {
  constexpr double kRounds = 3;
  const auto number = [&](const char* column) { return table.number(table.column_index(column)); };
  Point point{.kind = std::string{table.text(0)}, .measured_s = number("measured_s"), .compute_s = number("compute_s")};
  const std::string text = fmt::format(
      R"({{"seed": 1, "rounds": {}, "task": {{"type": "timing", "parameters": {}, "step_time": {}}},
           "miners": [{{"count": {}}}, {{"count": 1, "bandwidth": "{} Mbit/s"}}], "exchange": {},
           "network": {{"hub": {{"bandwidth": "{} Mbit/s"}}, "link": {{"bandwidth": "{} Mbit/s", "latency": "{} ms"}}}}}})",
      kRounds, number("bytes") / 4, point.compute_s, number("miners") - 1, number("slow_link_Mbit_s"),
      exchange_of(point.kind), number("hub_Mbit_s"), number("link_Mbit_s"), number("latency_ms"));
  auto changes = point.kind == "sampled sockets" ? one_client(number("bytes")) : std::vector<config::Override>{};
  const auto run = [&] { return simulate(read_config_text(text, "point", ".", changes)).summary; };
  const bool is_gloo = !point.kind.ends_with("sockets") && point.kind != "continents";
  if (is_gloo) changes.push_back(config::Override::parse("/network/tcp/announces=true"));
  const Summary tcp = run();
  changes.push_back(config::Override::parse("/network/tcp=false"));
  point.plain_s = run().virtual_time_s / kRounds - point.compute_s;
  point.tcp_s = tcp.virtual_time_s / kRounds - point.compute_s;
  EXPECT_FALSE(warns_of_time(tcp));
  return point;
}

std::vector<Point> simulate_all() {
  config::TableReader table{STAKEMINE_SOURCE_DIR "/tests/system/validation/measured_transfers.csv"};
  std::vector<Point> points;
  while (table.next()) points.push_back(simulate_row(table));
  return points;
}

std::vector<double> absolute_errors(const std::vector<Point>& points, double Point::*time_s) {
  std::vector<double> errors;
  errors.reserve(points.size());
  for (const Point& point : points) errors.push_back(std::abs(point.error(time_s)));
  return errors;
}

void print_errors(const std::string& kind, const std::vector<Point>& points) {
  const auto worst =
      std::ranges::max(points, {}, [](const Point& point) { return std::abs(point.error(&Point::tcp_s)); });
  fmt::print("{:15} {:2} points: median error {:4.1f} % without TCP, {:4.1f} % with; worst {:.3g} s for {:.3g} s\n",
             kind, points.size(), 100 * statistics::median(absolute_errors(points, &Point::plain_s)),
             100 * statistics::median(absolute_errors(points, &Point::tcp_s)), worst.tcp_s, worst.measured_s);
}

TEST(MeasuredTransfers, AreMetByDefault) {
  const std::vector<Point> points = simulate_all();
  ASSERT_EQ(points.size(), 47U);
  std::map<std::string, std::vector<Point>> kinds;
  for (const Point& point : points) kinds[point.kind].push_back(point);
  for (const auto& [kind, of_kind] : kinds) print_errors(kind, of_kind);
  print_errors("all", points);

  const std::vector<double> errors = absolute_errors(points, &Point::tcp_s);
  EXPECT_LE(statistics::median(errors), 0.03);
  EXPECT_LE(statistics::median(std::span{errors}.first(27)), 0.03) << "without the plain sockets";
  EXPECT_LE(std::ranges::max(std::span{errors}.subspan(27)), 0.06);
  const auto is_close = [](double error) { return error <= 0.1; };
  const auto close = std::ranges::count_if(errors, is_close);
  fmt::print("{} of {} points are within 10 %\n", close, errors.size());
  // The first 27 points are half of a set of 54, of which 46 are within 10 %.
  EXPECT_GE(std::ranges::count_if(std::span{errors}.first(27), is_close), 25);
  EXPECT_GE(close, 45);
  EXPECT_LE(std::ranges::max(errors), 0.45);
}

}  // namespace
}  // namespace stakemine::experiment::measured_transfers_test
