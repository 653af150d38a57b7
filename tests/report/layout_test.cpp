// SPDX-License-Identifier: Apache-2.0
// The units of columns, the names of advice, and the layout of tables in a terminal.
#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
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

Clause cell(double value, double margin = 0, std::string_view path = "round_s") {
  return number_cell(path, value, statistics::Interval{value - margin, value + margin});
}

std::vector<std::string> as_column(std::vector<Clause> cells) {
  ResultTable table;
  table.add_column("head", std::move(cells));
  Findings findings;
  findings.add(std::move(table));
  std::vector<std::string> texts;
  for (const std::vector<std::string>& row : findings.parts().front().rows) texts.push_back(row.front());
  return texts;
}

TEST(Column, HasTheUnitInWhichItsCellsAreShortest) {
  EXPECT_THAT(as_column({cell(5712, 1180), cell(553, 61), cell(88.04, 0.71)}),
              ElementsAre("5,700 s ± 1,000 s", "550 s ± 60 s", "88.0 s ± 0.7 s"));
  EXPECT_THAT(as_column({cell(850e-6), cell(192), "not reached"}), ElementsAre("0.00085 s", "192 s", "not reached"));
  EXPECT_THAT(as_column({say("{} → {} → {}", cell(0.3), cell(4), cell(0.02)), cell(2)}),
              ElementsAre("0.3 s → 4 s → 0.02 s", "2 s"));
  EXPECT_THAT(as_column({cell(9e5, 0, "bytes"), cell(12e6, 0, "bytes"), cell(1.5e9, 0, "bytes")}),
              ElementsAre("0.9 MB", "12 MB", "1,500 MB"));
}

TEST(Column, RoundsEachNumberOnce) {
  EXPECT_THAT(as_column({cell(1039), cell(665.16), cell(1039, 80), cell(3)}),
              ElementsAre("1,039 s", "665 s", "1,040 s ± 80 s", "3 s"));
}

TEST(Column, KeepsTheDigitsThatTellAValueFromItsLimit) {
  EXPECT_THAT(as_column({number_cell("round_s", 2.5004, {}, 2.5), cell(0.02), cell(0.001), cell(0.003)}),
              ElementsAre("2,500.4 ms", "20 ms", "1 ms", "3 ms"));
}

TEST(Column, HasRangesEverywhereIfOneMarginReachesBelowZero) {
  EXPECT_THAT(as_column({cell(12, 20), cell(50, 2)}), ElementsAre("12 s (0 to 32)", "50 s (48 to 52)"));
}

TEST(Column, LeavesTextsAsTheyAre) {
  EXPECT_THAT(as_column({"500 ms", "2 s"}), ElementsAre("500 ms", "2 s"));
}

TEST(Column, ReachesTheStoredFiguresAndTheVerdict) {
  Clause slow = cell(1002);
  slow.figures = {figure_in_summary("x", 1002, slow.text)};
  EXPECT_EQ(slow.text, "16.7 min");
  Findings findings;
  findings.add({.topic = "t", .heads = {"name", "time"}, .rows = {{"a", cell(550)}, {"b", slow}}});
  EXPECT_EQ(findings.all().back().clause.figures.front().text, "1,002 s");
  findings.add("t", FindingRank::answer, say("Slowest: {}.", slow));
  EXPECT_EQ(findings.answer().text, "Slowest: 1,002 s.");
}

TEST(FormatResult, WritesNoExponent) {
  EXPECT_EQ(cell(9.6e-5, 5e-6, "speed_up").text, "0.000096 ± 0.000005");
  EXPECT_EQ(cell(0.01723, 1e-5, "speed_up").text, "0.01723 ± 0.00001");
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
       "10 parameter servers + aggregation tree + 2 more changes"},
      {{"/protocol/dispatch/queue=guided", "/protocol/dispatch/probe=true"},
       "guided self-scheduling + probing overdue miners"},
      {{"/allocation/type=dhondt"}, "D'Hondt rounding"},
      {{"/allocation/weighting=measured_speed"}, "work by speed"},
      {{"/allocation/weighting=equal", "/allocation/speed=nominal"}, "equal work + weights times speeds"},
      {{"/task/shards=20000", "/task/shard_work=1Mflop", "/task/shard_size=1kB"}, "20,000 shards + finer shards"},
      {{"/task/shards=20000"}, "20,000 shards"},
      {{"/protocol/quorum=0.95"}, "a quorum of 95 %"},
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
      .has_commands = true,
      .words = {"option"}};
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

TEST(Layout, AlignsAColumnByItsKindAndNotByItsText) {
  EXPECT_EQ(aligned_table({{"name", "time"}, {{"3 a", "infinite"}, {"10 b", "–"}}, {"name"}}),
            "  name      time\n"
            "  3 a   infinite\n"
            "  10 b         –\n");
}

TEST(Layout, KeepsTheNumbersOfATableWithoutHeadsOnOneLine) {
  EXPECT_EQ(aligned_table({.rows = {{"a", "1", "+900 %"}, {"bc", "10", "+5 %"}}, .leading_words = 1}, 10),
            "  a    1  +900 %\n"
            "  bc  10    +5 %\n");
}

TEST(Layout, AlignsWideCharacters) {
  EXPECT_EQ(aligned_table({{"group", "n"}, {{"東京", "1"}, {"e\u0301te\u0301", "2"}}, {"group"}}),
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

TEST(Layout, NamesTheSpareColumnsThatHaveNoRoom) {
  const ResultPart table{.topic = "t",
                         .text = {},
                         .heads = {"n", "first", "second", "third"},
                         .rows = {{"1", "1,000,000 s", "2,000,000 s", "3,000,000 s"}},
                         .spare = {"third", "second"}};
  EXPECT_EQ(result_text("", {&table, 1}, Verbosity::brief, 30),
            "  n        first        third\n"
            "  1  1,000,000 s  3,000,000 s\n"
            "  more with --verbose: second\n");
  EXPECT_EQ(result_text("", {&table, 1}, Verbosity::verbose, 30), table_text(table, 30));
  EXPECT_EQ(result_text("", {&table, 1}, Verbosity::brief, 80), table_text(table, 80));
}

TEST(Layout, ContinuesAWideTableBelow) {
  EXPECT_EQ(aligned_table({{"n", "first", "second"}, {{"1", "1,000,000 s", "2,000,000 s"}}}, 20),
            "  n        first\n"
            "  1  1,000,000 s\n"
            "\n"
            "  n       second\n"
            "  1  2,000,000 s\n");
}

}  // namespace
}  // namespace stakemine::report::layout_test
