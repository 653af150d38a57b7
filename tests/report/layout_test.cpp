// SPDX-License-Identifier: Apache-2.0
// The units of columns, the names of advice, and the layout of tables in a terminal.
#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/text/column_unit.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::layout_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::vector<std::string> in_one_unit(std::vector<std::string> cells) {
  const ColumnUnit unit{cells};
  for (std::string& cell : cells) cell = unit.convert(cell);
  return cells;
}

TEST(ColumnUnit, IsTheOneInWhichTheCellsAreShortest) {
  EXPECT_THAT(in_one_unit({"95 min ± 20 min", "550 s ± 60 s", "88.0 s ± 0.7 s"}),
              ElementsAre("5,700 s ± 1,200 s", "550 s ± 60 s", "88.0 s ± 0.7 s"));
  EXPECT_THAT(in_one_unit({"850 µs", "3 min 12 s", "not reached"}), ElementsAre("0.00085 s", "192 s", "not reached"));
  EXPECT_THAT(in_one_unit({"+1.2 s (-300 ms to +2 s)", "4 s → 20 ms"}),
              ElementsAre("+1.2 s (-0.3 s to +2 s)", "4 s → 0.02 s"));
  EXPECT_THAT(in_one_unit({"900 kB", "12 MB", "1.5 GB"}), ElementsAre("0.9 MB", "12 MB", "1,500 MB"));
}

TEST(ColumnUnit, NeitherInventsNorLosesDigits) {
  EXPECT_THAT(in_one_unit({"10.1 min", "11 min", "3 s", "4 s"}), ElementsAre("610 s", "660 s", "3 s", "4 s"));
  EXPECT_THAT(in_one_unit({"2.5004 s", "20 ms", "1 ms", "3 ms"}), ElementsAre("2,500.4 ms", "20 ms", "1 ms", "3 ms"));
}

TEST(ColumnUnit, LeavesTheNamesOfRowsAndTexts) {
  const TextRows rows{{"a", "500 ms", "misses 500 ms"}, {"a", "2 s", "misses 2 s"}};
  EXPECT_EQ(in_column_units(rows), rows);
}

TEST(ColumnUnit, ReachesTheFiguresOfEveryTable) {
  Findings findings;
  findings.add({.topic = "t",
                .heads = {"name", "time"},
                .rows = {{"a", "550 s"}, {"b", figure_in_summary("x", 1002, "16.7 min")}}});
  EXPECT_EQ(findings.parts().front().rows.back().back(), "1,000 s");
  EXPECT_EQ(findings.all().back().clause.figures.front().text, "1,000 s");
}

TEST(FormatResult, WritesNoExponent) {
  EXPECT_EQ(format_result("speed_up", 9.6e-5, 5e-6), "0.000096 ± 0.000005");
  EXPECT_EQ(format_result("speed_up", 0.01723, 1e-5), "0.01723 ± 0.00001");
  EXPECT_EQ(format_result("attack/loss_damage", -12345.6), "-12,346");
  EXPECT_EQ(format_result("round_s", 497), "497 s");
  EXPECT_EQ(factor_text(0.0042), "0.0042×");
}

std::string name_of_assignments(const std::vector<std::string>& assignments) {
  std::vector<config::Override> set;
  set.reserve(assignments.size());
  for (const std::string& text : assignments) set.push_back(config::Override::parse(text));
  return name_of_change(set);
}

TEST(ChangeName, IsShort) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{"/network/hub/servers=10", "/exchange/type=tree", "/exchange/bandwidth=1Gbit/s", "/exchange/aggregators=50"},
       "10 parameter servers + tree of 50 aggregators"},
      {{"/allocation/type=dhondt"}, "D'Hondt rounding"},
      {{"/allocation/weighting=measured_speed"}, "work by speed"},
      {{"/allocation/weighting=equal", "/allocation/speed=nominal"}, "work by speed"},
      {{"/task/shards=20000", "/task/shard_work=1Mflop", "/task/shard_size=1kB"}, "finer shards"},
      {{"/task/shards=20000"}, "20,000 shards"},
      {{"/protocol/quorum=0.95"}, "quorum of 95 %"},
      {{"/miners/0/download=500Mbit/s"}, "download of 500 Mbit/s"},
      {{"/miners/0/download/value=500Mbit/s"}, "faster downloads"},
      {{"/miners/0/latency=1ms", "/network/latency/0/1=2ms"}, "lower latency"},
      {{R"(/exchange/compression=[{"type": "quantize", "bits": 8}])"}, "8-bit quantisation"},
      {{"/some/new_key=2ms"}, "new_key 2 ms"},
      {{"/a=1", "/b=1", "/c=1", "/d=1"}, "a 1 + b 1 + 2 more changes"}};
  for (const auto& [assignments, name] : cases) EXPECT_EQ(name_of_assignments(assignments), name);
}

TEST(Layout, NumbersTheRowsAndPutsTheirCommandsBelow) {
  const ResultPart table{
      .topic = "limit",
      .text = {},
      .heads = {"option", "gain", "change"},
      .rows = {{"10 parameter servers + tree of 50 aggregators", "12×", "--set /servers=10 --set /tree/aggregators=50"},
               {"10 parameter servers", "6.9×", "--set /servers=10"}},
      .has_commands = true};
  EXPECT_EQ(table_text(table, 40),
            "  #  option                       gain\n"
            "  1  10 parameter servers + tree   12×\n"
            "       of 50 aggregators\n"
            "  2  10 parameter servers         6.9×\n"
            "\n"
            "  1  --set /servers=10 \\\n"
            "     --set /tree/aggregators=50\n"
            "  2  --set /servers=10\n");
}

TEST(Layout, AlignsWideCharacters) {
  EXPECT_EQ(aligned_table({"group", "n"}, {{"東京", "1"}, {"e\u0301te\u0301", "2"}}),
            "  group  n\n"
            "  東京   1\n"
            "  e\u0301te\u0301    2\n");
}

TEST(Layout, NeverBreaksWithinANumberOrAnOption) {
  const std::vector<std::string> pieces{"12.3 s ± 0.2 s", "5 Gflop/s", "(`--rounds 100`)", "--nodes 10,100",
                                        "--set '/a=b c d'"};
  std::string text;
  for (const std::string& piece : pieces) text += "and " + piece + " ";
  for (std::size_t width = 20; width < text.size(); ++width)
    for (const std::string& piece : pieces) EXPECT_THAT(wrapped_lines("", text, 0, width), HasSubstr(piece)) << width;
}

TEST(Layout, ContinuesAWideTableBelow) {
  EXPECT_EQ(aligned_table({"n", "first", "second"}, {{"1", "1,000,000 s", "2,000,000 s"}}, 20),
            "  n        first\n"
            "  1  1,000,000 s\n"
            "\n"
            "  n       second\n"
            "  1  2,000,000 s\n");
}

}  // namespace
}  // namespace stakemine::report::layout_test
