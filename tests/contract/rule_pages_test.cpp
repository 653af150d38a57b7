// SPDX-License-Identifier: Apache-2.0
// Every rule must be in the manual: a row with its name in the table of its section, with no empty cell.
#include "stakemine/config/description.hpp"
#include "stakemine/consensus/consensus_rule.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/incentive/reputation.hpp"
#include "stakemine/protocol/verification.hpp"

#include <fstream>
#include <istream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::contract::rule_pages_test {
namespace {

using Names = std::vector<std::string>;

// The names in the first cells of the complete rows between this heading and the next one.
Names described_in(std::istream& page, const std::string& heading) {
  Names names;
  bool is_in_section = false;
  for (std::string line; std::getline(page, line);) {
    if (line.starts_with('#')) is_in_section = line.ends_with("# " + heading);
    if (!is_in_section || !line.starts_with("| `") || line.find("| |") != std::string::npos) continue;
    std::istringstream first_cell{line.substr(0, line.find('|', 1))};
    for (std::string before, name; std::getline(first_cell, before, '`') && std::getline(first_cell, name, '`');)
      names.push_back(name);
  }
  return names;
}

Names described_in(const std::string& page, const std::string& heading) {
  std::ifstream file{std::string{STAKEMINE_SOURCE_DIR} + "/docs/" + page};
  EXPECT_TRUE(file.good()) << page;
  return described_in(file, heading);
}

Names names_of(const config::FamilyBase& family) {
  const std::vector<std::string_view> names = family.names();
  return {names.begin(), names.end()};
}

template <class Enum>
void add(Names& names, Enum of) {
  for (const auto& [name, value] : enum_names(of)) names.emplace_back(name);
}

// Adds keys of a config, and checks that they still exist.
void add_fields(Names& names, const config::ObjectDescription& description, const Names& keys) {
  for (const std::string& key : keys) {
    EXPECT_NE(description.find(key), nullptr) << key;
    names.push_back(key);
  }
}

void expect_members(const std::string& page, const std::string& heading, const config::FamilyBase& family) {
  EXPECT_THAT(described_in(page, heading), testing::UnorderedElementsAreArray(names_of(family))) << heading;
}

void expect_options(const std::string& page, const std::string& heading, const Names& names) {
  EXPECT_THAT(described_in(page, heading), testing::IsSupersetOf(names)) << heading;
}

TEST(RulePages, HaveARowForEveryMemberOfAFamily) {
  expect_members("stake/allocation.md", "Apportionment", stake::Apportionment::family());
  expect_members("stake/allocation.md", "Weighting", stake::Weighting::family());
  expect_members("stake/rewards-and-slashing.md", "Rewards", incentive::RewardRule::family());
  expect_members("trust/verification.md", "Reputation", incentive::Reputation::family());
  expect_members("trust/attacks.md", "Attackers", adversary::Behavior::family());
  expect_members("trust/attacks.md", "Aggregation rules", aggregation::Aggregator::family());
  expect_members("trust/attacks.md", "Steps before a rule", aggregation::PreAggregator::family());
  expect_members("trust/verification.md", "Rules", protocol::Verification::family());
  expect_members("trust/consensus.md", "Validators", consensus::Rater::family());
}

TEST(RulePages, HaveARowForEveryOtherOption) {
  Names yuma;
  add(yuma, consensus::YumaVariant{});
  add_fields(yuma, consensus::YumaRule::Options::description(),
             {"liquid_alpha", "bonds_penalty", "permits", "activity_cutoff", "commit_reveal_epochs"});
  expect_options("trust/consensus.md", "Yuma", yuma);

  Names arithmetic;
  add(arithmetic, consensus::YumaArithmetic{});
  expect_options("trust/consensus.md", "Arithmetic", arithmetic);

  Names contribution;
  add(contribution, incentive::ContributionMethod{});
  expect_options("stake/rewards-and-slashing.md", "Contribution", contribution);

  Names slashing;
  add_fields(slashing, incentive::SlashingConfig::description(), {"correlated", "jail_rounds"});
  add_fields(slashing, incentive::IncentivesConfig::description(), {"unbonding_rounds"});
  expect_options("stake/rewards-and-slashing.md", "Slashing", slashing);

  Names identity;
  add_fields(identity, experiment::IdentityConfig::description(), {"registration_cost", "minimum_stake"});
  add_fields(identity, experiment::MinerGroup::description(), {"identities", "whitewash"});
  expect_options("stake/rewards-and-slashing.md", "Identities", identity);
}

TEST(RulePages, SkipARowWithAnEmptyCellOrInAnotherSection) {
  std::istringstream page{
      "## Rules\n| rule | formula | source |\n| `a`, `b` (default) | `x` | Me |\n| `c` | | Me |\n"
      "### Other rules\n| `d` | y | Me |\n"};
  EXPECT_THAT(described_in(page, "Rules"), testing::ElementsAre("a", "b"));
}

}  // namespace
}  // namespace stakemine::contract::rule_pages_test
