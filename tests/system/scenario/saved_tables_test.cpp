// SPDX-License-Identifier: Apache-2.0
// What the reader of tables assumes and doubts reaches the user of each command.
#include "support/program.hpp"

#include <filesystem>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::saved_tables_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(SavedTables, RunAndValidateSayOnceWhatTheyAssumed) {
  const ScratchFolder folder;
  (void)folder.write("nodes.csv", "name;stake;ping_ms\nKöln ;1.200,5;104\nBonn;3,5;35\nTotal;1.204;\n");
  const std::string config = folder.write("network.json", R"({"seed": 1, "rounds": 1, "task": "synthetic", // two miners
    "miners": [{"stake": {"type": "csv", "path": "nodes.csv", "column": "stake"},
                "latency": {"type": "csv", "path": "nodes.csv", "column": "ping_ms", "round_trip": false}}]})");
  const Outcome run = run_program({"run", config, "--quiet", "--out", (folder / "run").string()});
  ASSERT_EQ(run.status, 0) << run.err;
  EXPECT_THAT(run.err, AllOf(HasSubstr("line 4 holds the total"), HasSubstr("read in ms")));
  EXPECT_EQ(run.error_lines().size(), 4U) << run.err;
  EXPECT_THAT(read_file(folder / "run" / "miners.csv"), AllOf(HasSubstr(",Köln,"), Not(HasSubstr("Total"))));
  EXPECT_EQ(run_program({"validate", config}).err, run.err);
}

TEST(SavedTables, ATraceThatBeginsAfterTheRunGetsAWarning) {
  const ScratchFolder folder;
  const std::string config = folder.write("network.json", R"({"seed": 1, "rounds": 2, "task": "synthetic",
    "miners": [{"count": 3}], "protocol": {"deadline": "10 s"},
    "faults": {"churn": [{"type": "trace", "path": "outages.csv", "unit": "min"}]}})");
  const auto summary = [&](const std::string& begin) {
    (void)folder.write("outages.csv", "miner,down_from,up_at\n0," + begin + ",\n");
    return run_program({"run", config, "--json", "--force", "--out", (folder / "run").string()}).out;
  };
  EXPECT_THAT(summary("60"), HasSubstr("first outage begins at 3600 s, but the run ends at"));
  EXPECT_THAT(summary("0"), AllOf(HasSubstr("digest"), Not(HasSubstr("first outage"))));
}

TEST(SavedTables, InspectPassesItsFormatToTheConfig) {
  const ScratchFolder folder;
  const std::string rows = folder.write("rows.csv", "x,class\n1,\xC4\xE0\n2,b\n2,\xC4\xE0\n1,b\n3,b\n");
  const Outcome inspected = run_program({"inspect", "--format", "encoding=CP1251", rows});
  const std::string config = folder.write("network.json", inspected.out), out = (folder / "run").string();
  ASSERT_EQ(run_program({"run", config, "--set", "/miners/0/count=1", "--rounds", "1", "--out", out}).status, 0);
  const Outcome predicted = run_program({"predict", out, folder.write("new.csv", "X\tid\n1,5\ta\n")});
  EXPECT_THAT(predicted.out, HasSubstr("probability_Да"));
  EXPECT_THAT(predicted.err, AllOf(HasSubstr("separated by tabs"), HasSubstr("decimal comma")));
}

TEST(SavedTables, AHugeLibsvmFileWithoutLineEndsIsRefusedBeforeItIsRead) {
  const ScratchFolder folder;
  const std::string rows = folder.write("rows.libsvm", std::string(5000, '1'));
  std::filesystem::resize_file(rows, std::uintmax_t{1} << 40);  // The zeros take no disk space.
  const Outcome run =
      run_program({"run", "sparse-rows", "--set", "/task/data/path=" + rows, "--out", (folder / "run").string()});
  EXPECT_EQ(run.status, 2);
  EXPECT_THAT(run.err, HasSubstr("more than 67108864 bytes, the limit"));
}

}  // namespace
}  // namespace stakemine::test::saved_tables_test
