// SPDX-License-Identifier: Apache-2.0
// Latencies and bandwidths between regions, from tables as clouds publish them.
#include "stakemine/experiment/simulate.hpp"

#include "network/regions.hpp"
#include "support/input_lines.hpp"
#include "support/scratch_path.hpp"

#include <string>
#include <vector>

#include <fmt/core.h>
#include <gmock/gmock.h>

namespace stakemine::experiment::region_tables_test {
namespace {

using network::RegionPairs;
using testing::AllOf;
using testing::HasSubstr;

constexpr std::size_t kLisbon = 0, kOslo = 1, kLima = 2;
constexpr const char* kMilliseconds = R"({"path": "table.csv", "unit": "ms"})";
constexpr const char* kMegabits = R"({"path": "table.csv", "unit": "Mbit/s"})";

class RegionTables : public testing::Test {
 protected:
  // One miner in each region exchanges 1 MB with the hub in the first one.
  [[nodiscard]] ExperimentConfig read(const std::string& table, const std::string& latency,
                                      const std::string& bandwidth = "", const std::string& exchange = "hub") const {
    (void)folder_.write("table.csv", table);
    return read_config_text(fmt::format(R"({{"seed": 1, "rounds": 1, "miners": [{{"count": 3}}], "exchange": "{}",
          "task": {{"type": "timing", "parameters": 250000, "step_time": "1 s"}},
          "network": {{"type": "regions", "tcp": false, "link": {{"bandwidth": "80 Mbit/s", "latency": 0}},
            "latency": {}{}{},
            "regions": [{{"name": "lisbon", "count": 1}}, {{"name": "oslo", "count": 1}}, {{"name": "lima", "count": 1}}]}}}})",
                                        exchange, latency, bandwidth.empty() ? "" : R"(, "bandwidth": )", bandwidth),
                            "regions.json", folder_.file("").string());
  }
  [[nodiscard]] static RegionPairs pairs_of(const ExperimentConfig& config) {
    return RegionPairs{*config.network.options_as<network::Regions::Options>()};
  }
  [[nodiscard]] std::string error_of(const std::string& table, const std::string& latency,
                                     const std::string& bandwidth = "") const {
    return test::InputLines::error_of([&] { return read(table, latency, bandwidth); });
  }

 private:
  test::ScratchPath folder_;
};

TEST_F(RegionTables, MatchByNameAndFillGapsFromTheOppositeDirection) {
  const RegionPairs pairs = pairs_of(read(
      "From,lima,cairo,oslo,lisbon\noslo,110,?!,2,\ncairo,-5,,1,1\nlisbon,90,1,30,\nlima,,1,N/A,80\n", kMilliseconds));
  EXPECT_EQ(pairs.latency_s(kLisbon, kLima), 0.09);
  EXPECT_EQ(pairs.latency_s(kLima, kLisbon), 0.08);
  EXPECT_EQ(pairs.latency_s(kOslo, kLisbon), 0.03);
  EXPECT_EQ(pairs.latency_s(kLima, kOslo), 0.11);
  EXPECT_EQ(pairs.latency_s(kOslo, kOslo), 0.002);
  EXPECT_EQ(pairs.latency_s(kLima, kLima), 0);
}

TEST_F(RegionTables, HalveTheMeanOfRoundTrips) {
  const RegionPairs pairs = pairs_of(read(";Lisbon;Oslo;Lima\r\nLisbon;;60,5;180\r\nOslo;59,5;4;220\r\n",
                                          R"({"path": "table.csv", "unit": "ms", "round_trip": true})"));
  EXPECT_DOUBLE_EQ(pairs.latency_s(kLisbon, kOslo), 0.03);
  EXPECT_DOUBLE_EQ(pairs.latency_s(kOslo, kLisbon), 0.03);
  EXPECT_DOUBLE_EQ(pairs.latency_s(kLima, kLisbon), 0.09);
  EXPECT_DOUBLE_EQ(pairs.latency_s(kOslo, kOslo), 0.002);
}

TEST_F(RegionTables, AverageRepeatedPairs) {
  const RegionPairs pairs = pairs_of(
      read("rate_Mbps,dst,src\n10,oslo,lisbon\n30,oslo,lisbon\n1 Gbit/s,lima,oslo\n5,lima,lisbon\n0,lima,lima\n", "0",
           R"({"path": "table.csv", "columns": ["src", "dst", "rate_Mbps"]})"));
  EXPECT_EQ(pairs.limit_bps(kLisbon, kOslo), 20e6);
  EXPECT_EQ(pairs.limit_bps(kLima, kOslo), 1e9);
  EXPECT_EQ(pairs.limit_bps(kLima, kLima), RegionPairs::kNoLimit);
}

TEST_F(RegionTables, LimitEachTransfer) {
  const std::string table = "from,lisbon,oslo,lima\nlisbon,,800,8\noslo,800,,16\nlima,4,16,\n";
  const Summary star = simulate(read(table, R"("10 ms")", kMegabits)).summary;
  EXPECT_NEAR(star.virtual_time_s, 0.01 + 1 + 1 + 0.01 + 2, 1e-6);
  EXPECT_EQ(
      star.digest,
      simulate(read("", R"("10 ms")", "[[null, 8e8, 8e6], [8e8, null, 16e6], [4e6, 16e6, null]]")).summary.digest);
  EXPECT_NEAR(simulate(read(table, "[[0, 0, 0.5], [0, 0, 0], [0, 0, 0]]", kMegabits)).summary.virtual_time_s, 4.5,
              1e-6);
  // The slowest hop of the ring carries four pieces of a third of the update at 4 Mbit/s.
  EXPECT_NEAR(simulate(read(table, "0", kMegabits, "all_reduce")).summary.virtual_time_s, 1 + 4 * 2.0 / 3, 1e-6);
}

TEST_F(RegionTables, AreInputsThatTheResolvedConfigNames) {
  const ExperimentConfig config =
      read("from,oslo,lima\nlisbon,30,90\noslo,,110\n", kMilliseconds, "[[null, 1, 2], [3, null, 4], [5, 6, 7]]");
  ASSERT_EQ(config.files.size(), 1U);
  EXPECT_EQ(config.files.front().file.written, "table.csv");
  const ExperimentConfig again = read_config_text(resolved_text(config), "again.json", "/");
  EXPECT_EQ(resolved_text(again), resolved_text(config));
  EXPECT_EQ(pairs_of(again).latency_s(kLima, kOslo), 0.11);
  EXPECT_EQ(pairs_of(again).limit_bps(kOslo, kOslo), RegionPairs::kNoLimit);
}

TEST_F(RegionTables, RefuseGapsAndIllegalValues) {
  EXPECT_THAT(error_of("from,oslo,lima\nlisbon,30,90\n", kMilliseconds),
              AllOf(HasSubstr("/network/latency"), HasSubstr(R"(no value between "oslo" and "lima")")));
  EXPECT_THAT(error_of("from,oslo,limma\nlisbon,30,90\noslo,,5\n", kMilliseconds),
              HasSubstr(R"(did you mean "limma")"));
  EXPECT_THAT(error_of("from,oslo,lima\nlisbon,30,90\noslo,,-1\n", kMilliseconds),
              HasSubstr(R"(table.csv:3: column "lima": "-1" is not legal)"));
  const std::string table = "from,oslo,lima\nlisbon,30,0\noslo,,5\n";
  EXPECT_THAT(error_of(table, "0", kMegabits), HasSubstr(R"("0" is not legal)"));
  EXPECT_THAT(error_of(table, R"({"path": "table.csv"})"), HasSubstr("has no unit"));
  EXPECT_THAT(error_of(table, kMegabits), HasSubstr(R"(the unit "Mbit/s" is not legal)"));
  EXPECT_THAT(error_of(table, R"({"path": "table.csv", "columns": ["from"]})"), HasSubstr("three names"));
  EXPECT_THAT(error_of(table, "0", R"({"path": "table.csv", "round_trip": true})"), HasSubstr("only for latencies"));
  EXPECT_THAT(error_of(table, "0", "[[1]]"), HasSubstr("3 rows of 3 bandwidths"));
}

}  // namespace
}  // namespace stakemine::experiment::region_tables_test
