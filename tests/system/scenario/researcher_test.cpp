// SPDX-License-Identifier: Apache-2.0
// The task of a protocol researcher: from a list of real stakes to the rule that her network needs.
#include "support/one_line.hpp"
#include "support/program.hpp"

#include <cmath>
#include <map>
#include <sstream>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::researcher_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

// Her first attempt. She has read that a group's stake can come from a file, and guesses how.
constexpr const char* kConfig = R"({
  "seed": 1,
  "rounds": 30,
  "task": {
    "type": "learning",
    "data": {"type": "make_classification", "n_samples": 3000, "random_state": 1, "test_share": "30 %"},
    "training": {"type": "distributed_gradient", "learning_rate": 0.5}
  },
  "miners": [
    {"name": "honest", "stake": "stakes.csv"},
    {"name": "attackers", "share": "15 %", "stake": "stakes.csv", "behavior": {"type": "sign_flip", "scale": 10}},
    {"name": "lazy", "share": "20 %", "stake": "stakes.csv", "behavior": "lazy"}
  ],
  "aggregation": "trimmed_mean"
})";

std::string replaced(std::string text, const std::string& old, const std::string& with) {
  for (std::size_t at = 0; (at = text.find(old, at)) != text.npos; at += with.size())
    text.replace(at, old.size(), with);
  return text;
}

// Stakes by the name of their owner.
std::map<std::string, double> read_stakes(const std::filesystem::path& path, std::size_t name_column,
                                          std::size_t stake_column) {
  std::map<std::string, double> stakes;
  std::istringstream lines{read_file(path)};
  std::string line;
  std::getline(lines, line);
  while (std::getline(lines, line)) {
    std::istringstream cells{line};
    std::vector<std::string> row;
    for (std::string cell; std::getline(cells, cell, ',');) row.push_back(cell);
    EXPECT_TRUE(stakes.emplace(row.at(name_column), std::stod(row.at(stake_column))).second) << "twice: " << line;
  }
  return stakes;
}

TEST(Researcher, LearnsFromHerStakesWhichRuleToChooseAndWhoIsOverpaid) {
  const ScratchFolder folder;
  std::string stakes = "hotkey,stake\n";
  for (int owner = 0; owner < 200; ++owner)
    stakes += fmt::format("5F{:05},{:.3f}\n", owner * 7919 % 100'003, 100'000 / std::sqrt(owner + 1));
  const std::string file = folder.write("stakes.csv", stakes);

  const Outcome refused = run_program({"run", folder.write("network.json", kConfig)});
  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr(R"(write {"type": "csv", "path": "stakes.csv", "column": …})"));

  const std::string mended =
      replaced(kConfig, R"("stakes.csv")", R"({"type": "csv", "path": "stakes.csv", "column": "stake"})");
  const Outcome run =
      run_program({"run", folder.write("network.json", mended), "--verbose", "--out", (folder / "run").string()});
  ASSERT_EQ(run.status, 0) << run.err;
  // Every owner takes part once, with its own stake, whatever its group.
  EXPECT_EQ(read_stakes(folder / "run" / "miners.csv", 1, 4), read_stakes(file, 0, 1));

  const std::string text = one_line(run.out);
  EXPECT_THAT(
      text,
      AllOf(ContainsRegex(R"(trimmed_mean \(this run\) yes [89].* mean yes [0-9.]+ % (diverged|learned nothing))"),
            HasSubstr("20 % assumed hostile")));
  // Lazy miners compute half of their shards, and are paid for all.
  std::istringstream row{text.substr(text.rfind(" lazy "))};
  std::string word;
  double stake = 0, work = 0, pay = 0;
  row >> word >> stake >> word >> work >> word >> pay;
  EXPECT_NEAR(pay / work * (100 - work) / (100 - pay), 2, 0.1) << text;
}

TEST(Researcher, LearnsWhatTheRecommendedRuleAssumedAndOfAnAttackThatNeverHappened) {
  const ScratchFolder folder;
  const std::string config = folder.write("network.json", R"({"seed": 1, "rounds": 20,
    "task": {"type": "learning", "data": {"type": "make_blobs"}},
    "miners": [{"name": "honest", "count": 7, "stake": 100},
               {"name": "flip", "count": 3, "stake": 100, "behavior": {"type": "sign_flip", "scale": 10}},
               {"name": "poor", "count": 1, "stake": 0, "behavior": "sign_flip"}]})");
  const Outcome run = run_program({"run", config, "--out", (folder / "run").string()});
  ASSERT_EQ(run.status, 0) << run.err;
  EXPECT_THAT(one_line(run.out), AllOf(ContainsRegex(": `trimmed_mean`.*--set .*byzantine_share[\":= ]+0.3"),
                                       HasSubstr("`poor` got no work")));
}

}  // namespace
}  // namespace stakemine::test::researcher_test
