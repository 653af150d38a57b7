// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/population.hpp"

#include "stakemine/core/error.hpp"

#include "experiment/run/variants.hpp"
#include "support/scratch_path.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::population_test {
namespace {

using testing::HasSubstr;

protocol::Population build(const std::string& miners) {
  const ExperimentConfig config =
      read_config_text(R"({"seed": 9, "rounds": 1, "task": "synthetic", "miners": )" + miners + "}", "config");
  return build_population(config, config.network.make()->link());
}

TEST(Population, GroupsAreNumberedInTheOrderOfTheFile) {
  const auto population = build(
      R"([{"name": "a", "count": 2, "stake": 5}, {"name": "none", "count": 0}, {"name": "b", "count": 3, "stake": 7, "latency": "1ms"}])");
  ASSERT_EQ(population.size(), 5U);
  EXPECT_EQ(population.group, (std::vector<std::uint32_t>{0, 0, 2, 2, 2}));
  EXPECT_EQ(population.groups[2].first, 2U);
  EXPECT_EQ(population.stake.tokens(1), 5.0);
  EXPECT_EQ(population.stake.tokens(2), 7.0);
  EXPECT_EQ(population.latency_s[1], 0.02) << "the network's default";
  EXPECT_EQ(population.latency_s[2], 0.001);
}

TEST(Population, DrawsDoNotDependOnLaterMiners) {
  const std::string pareto = R"({"type": "pareto", "minimum": 1, "alpha": 1.5})";
  const auto few = build(R"([{"count": 5, "stake": )" + pareto + "}]");
  const auto many = build(R"([{"count": 5, "stake": )" + pareto + R"(}, {"count": 100, "stake": )" + pareto + "}]");
  for (std::size_t miner = 0; miner < 5; ++miner) EXPECT_EQ(few.stake.tokens(miner), many.stake.tokens(miner));
  EXPECT_NE(many.stake.tokens(0), many.stake.tokens(5));
}

// A file of ten owners whose stakes are 1 to 10.
class DividedRows : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(folder_);
    std::ofstream file{folder_ / "stakes.csv"};
    file << "owner,stake,speed\n";
    for (int row = 1; row <= 10; ++row) file << "owner" << row << ',' << row << ',' << 100 * row << '\n';
  }
  ExperimentConfig read(const std::string& attackers, const std::string& others, std::uint64_t seed = 1) const {
    return read_config_text(R"({"seed": )" + std::to_string(seed) + R"(, "rounds": 1, "task": "synthetic", "miners": [
            {"name": "attackers", )" +
                                attackers + kColumns + R"(}, {"name": "others", )" + others + kColumns + "}]}",
                            "config", folder_);
  }
  static protocol::Population build(const ExperimentConfig& config) {
    return build_population(config, config.network.make()->link());
  }
  static std::vector<double> stakes(const protocol::Population& population, std::size_t first, std::size_t count) {
    std::vector<double> tokens;
    for (std::size_t miner = first; miner < first + count; ++miner) tokens.push_back(population.stake.tokens(miner));
    return tokens;
  }
  std::string error(const std::string& attackers, const std::string& others) const {
    try {
      (void)read(attackers, others);
    } catch (const UserError& refusal) {
      return refusal.what();
    }
    return "accepted";
  }

  const test::ScratchPath scratch_;
  const std::filesystem::path folder_ = scratch_.file("divided_rows");
  static constexpr const char* kColumns =
      R"("stake": {"type": "csv", "path": "stakes.csv", "column": "stake"},
         "speed": {"type": "csv", "path": "stakes.csv", "column": "speed"})";
};

TEST_F(DividedRows, EachRowBelongsToOneMiner) {
  for (const char* attackers : {R"("share": "30 %", )", R"("count": 3, )"}) {
    const auto population = build(read(attackers, ""));
    ASSERT_EQ(population.size(), 10U);
    EXPECT_EQ(population.groups[0].count, 3U);
    auto all = stakes(population, 0, 10);
    for (std::size_t miner = 0; miner < 10; ++miner) {
      EXPECT_EQ(population.speed_flops[miner], 100 * all[miner]) << "all values come from one row";
      EXPECT_EQ(population.names[miner], "owner" + std::to_string(static_cast<int>(all[miner])));
    }
    std::ranges::sort(all);
    EXPECT_THAT(all, testing::ElementsAre(1, 2, 3, 4, 5, 6, 7, 8, 9, 10));
  }
}

TEST_F(DividedRows, TheSeedDrawsThemAndALargerShareKeepsTheSmallerOne) {
  const auto three = build(read(R"("share": 0.3, )", "")), four = build(read(R"("share": 0.4, )", ""));
  EXPECT_EQ(stakes(three, 0, 10), stakes(four, 0, 10));
  EXPECT_NE(stakes(three, 0, 10), stakes(build(read(R"("share": 0.3, )", "", 2)), 0, 10));
}

TEST_F(DividedRows, VariantsAndResolvedConfigsKeepThem) {
  const ExperimentConfig config = read(R"("share": 0.3, )", "");
  const auto own = stakes(build(config), 0, 10);
  EXPECT_EQ(stakes(build(read_config_text(resolved_text(config), "again")), 0, 10), own);
  const Variant one_attacker{
      .name = "one",
      .members = {{.group = "others", .members = {2}, .edits = {{{"behavior"}, "sign_flip"}, {{"identities"}, 1}}}}};
  EXPECT_EQ(stakes(build(vary_config(config, one_attacker)), 0, 10), own);
}

TEST_F(DividedRows, RefusesWhatDoesNotFit) {
  EXPECT_THAT(
      error(R"("count": 6, )", R"("count": 5, )"),
      HasSubstr("/miners/1/count: the groups that read this column of stakes need 11 rows, but the file has 10"));
  EXPECT_THAT(error(R"("share": 0.6, )", R"("share": 0.5, )"), HasSubstr("/miners/1/share"));
  EXPECT_THAT(error("", ""), HasSubstr("another group already takes the rest"));
  EXPECT_THAT(error(R"("share": 0.3, "count": 4, )", ""), HasSubstr("\"share\" makes it 3"));
  EXPECT_THROW(read_config_text(R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"share": 0.5}]})", "x"),
               UserError);
}

}  // namespace
}  // namespace stakemine::experiment::population_test
