// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/whatif.hpp"

#include "input/json/json.hpp"
#include "report/example_result.hpp"
#include "report/scratch_folder.hpp"
#include "support/rare_outcome.hpp"

#include <sstream>
#include <string>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::whatif_test {
namespace {

using testing::HasSubstr;

constexpr const char* kNetwork = R"({"description": "</script><b>", "seed": 3, "rounds": 12,
  "task": {"type": "learning", "model": "softmax_regression", "training": {"type": "distributed_gradient", "learning_rate": 0.5},
           "data": {"type": "make_classification", "n_samples": 200, "n_features": 4}},
  "miners": [{"name": "a", "count": 5}], "network": {"hub": {"bandwidth": "1 Gbit/s"}}})";

WhatIfQuestion question(const std::string& pointer, const std::string& values) {
  WhatIfQuestion made;
  made.file = "network.json";
  made.config = config::parse_json(kNetwork, made.file);
  made.controls.push_back({.pointer = pointer, .values = config::parse_json(values, "values").array()});
  made.target_accuracy = 0.8;
  made.seeds = 3;
  return made;
}

std::string page_of(WhatIf& whatif) {
  EXPECT_TRUE(whatif.run(study::check_cells(whatif.sweep()), {}));
  std::ostringstream page;
  whatif.write_page(page, {});
  return std::move(page).str();
}

config::Value data_of(const std::string& page) {
  constexpr std::string_view kBegin = R"(<script type="application/json" id="data">)";
  const std::size_t begin = page.find(kBegin) + kBegin.size();
  return config::parse_json(page.substr(begin, page.find("</script>", begin) - begin), "data");
}

std::string values_of(const WhatIf& whatif) {
  return config::to_json(config::Value{whatif.controls().front().values});
}

TEST(WhatIf, AnswersWithTheRunOfEachCombination) {
  WhatIfQuestion asked = question("/network/hub/bandwidth", R"(["1 kbit/s", "1 Gbit/s"])");
  asked.controls.push_back({.pointer = "/task/training/learning_rate", .values = {0.001, 0.5}});
  WhatIf whatif{asked};
  const config::Value data = data_of(page_of(whatif));
  const auto& cells = data.find("cells")->array();
  ASSERT_EQ(cells.size(), 4U);
  for (std::size_t cell = 0; cell < cells.size(); ++cell) {
    const auto changed = [&](std::uint64_t seed) {
      return experiment::read_config_text(kNetwork, "network.json", ".",
                                          {{{"network", "hub", "bandwidth"}, cell < 2 ? "1 kbit/s" : "1 Gbit/s"},
                                           {{"task", "training", "learning_rate"}, cell % 2 == 0 ? 0.001 : 0.5},
                                           {{"seed"}, seed}});
    };
    // The oracle searches the rounds of a plain run.
    for (std::uint64_t seed = 3; seed < 6; ++seed) {
      const experiment::RunResult run = experiment::simulate(changed(seed));
      const auto reached = std::ranges::find_if(
          run.rounds, [](const experiment::RoundRecord& round) { return *round["test_accuracy"] >= 0.8; });
      const config::Value& time = cells[cell].find("times")->array().at(seed - 3);
      ASSERT_EQ(time.is_null(), reached == run.rounds.end()) << cell << ", seed " << seed;
      if (!time.is_null()) {
        EXPECT_EQ(time.number(), *(*reached)["virtual_time_s"]);
      }
      if (seed == 3) {
        EXPECT_EQ(cells[cell].find("digest")->string(), run.summary.digest);
      }
    }
    EXPECT_EQ(cells[cell].find("curve")->find("x")->array().size(), 12U);
  }
  EXPECT_NE(cells[1].find("digest")->string(), cells[3].find("digest")->string());
  EXPECT_FALSE(cells[3].find("time_to_target_s")->is_null()) << "otherwise this test compares nothing";
}

TEST(WhatIf, AddsTheConfigsOwnValueInItsOrder) {
  const WhatIf added{question("/network/hub/bandwidth", R"(["10 Mbit/s", "10 Gbit/s"])")};
  EXPECT_EQ(values_of(added), R"(["10 Mbit/s","1 Gbit/s","10 Gbit/s"])");
  EXPECT_EQ(added.controls().front().own, 1U);
  const WhatIf largest{question("/task/training/learning_rate", "[0.1, 0.2]")};
  EXPECT_EQ(values_of(largest), "[0.1,0.2,0.5]");
  EXPECT_EQ(largest.controls().front().own, 2U);
  const WhatIf listed{question("/network/hub/bandwidth", R"(["10 Mbit/s", 1e9, "1000 Mbit/s"])")};
  EXPECT_EQ(listed.controls().front().values.size(), 2U) << "1e9 and 1000 Mbit/s are the config's own value";
  EXPECT_EQ(listed.controls().front().own, 1U);
  const WhatIf rules{question("/aggregation", R"(["krum"])")};
  EXPECT_EQ(rules.controls().front().own, 0U) << "the config has the default rule";
  EXPECT_EQ(rules.controls().front().values.size(), 2U);
}

TEST(WhatIf, RefusesWhatItCannotAnswer) {
  const auto refusal = [](WhatIfQuestion asked) -> std::string {
    try {
      WhatIf whatif{std::move(asked)};
      (void)whatif.run(study::check_cells(whatif.sweep()), {});
    } catch (const UserError& error) {
      return error.what();
    }
    return "no error";
  };
  EXPECT_THAT(refusal(question("/network/hub/bandwith", "[1]")), HasSubstr("did you mean \"bandwidth\"?"));
  EXPECT_THAT(refusal(question("/network/hub/bandwidth", R"(["fast"])")), HasSubstr("/network/hub/bandwidth: "));
  EXPECT_THAT(refusal(question("/seed", "[1, 2]")), HasSubstr("does not change the network"));
  std::string many = "[1";
  for (int value = 2; value <= 1001; ++value) many += fmt::format(",{}", value);
  EXPECT_THAT(refusal(question("/miners/0/count", many + "]")), HasSubstr("more than 1000 combinations"));
}

TEST(WhatIf, AnswersWithTheDurationIfNothingIsLearned) {
  WhatIfQuestion asked = question("/network/hub/bandwidth", R"(["1 kbit/s"])");
  asked.config.set("task", "synthetic");
  WhatIf whatif{asked};
  const config::Value data = data_of(page_of(whatif));
  const auto& cells = data.find("cells")->array();
  EXPECT_EQ(cells[0].find("measure")->find("path")->string(), "virtual_time_s");
  EXPECT_NE(cells[0].find("key_figures")->find("round time"), nullptr);
  EXPECT_GT(cells[0].find("measure")->find("value")->number(), cells[1].find("measure")->find("value")->number());
}

TEST(WhatIf, JudgesARareOutcomeByItsAucAndWarnsOfATargetThatAGuessReaches) {
  WhatIfQuestion asked = question("/rounds", "[12]");
  const ScratchFolder folder;
  write_text(folder.path() / "rare.csv", test::rare_outcome_csv());
  asked.file = (folder.path() / "network.json").string();
  config::apply_override(
      asked.config, config::Override::parse(
                        R"(/task/data={"type": "csv", "path": "rare.csv", "label": "died", "standardize": true})"));
  WhatIf whatif{asked};
  const config::Value cell = data_of(page_of(whatif)).find("cells")->array().front();
  EXPECT_EQ(cell.find("measure")->find("label")->string(), "AUC");
  EXPECT_THAT(cell.find("warning")->string(), HasSubstr("The target of 80 % says nothing"));
}

TEST(WhatIf, WritesASmallPageThatLoadsNothingAndShowsNamesAsText) {
  WhatIfQuestion asked = question("/miners/0/count", "[2, 3, 4, 5, 6, 7, 8, 9, 10]");
  asked.controls.push_back(
      {.pointer = "/task/training/learning_rate", .values = {0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9}});
  asked.config.set("rounds", 300);
  asked.seeds = 1;
  WhatIf whatif{asked};
  const std::string page = page_of(whatif);
  EXPECT_EQ(data_of(page).find("cells")->array().size(), 81U);
  EXPECT_LT(page.size(), 500'000U);
  EXPECT_GT(data_of(page).find("cells")->array()[0].find("curve")->find("x")->array().size(), 200U);
  EXPECT_EQ(page.find("</script><b>"), std::string::npos);
  EXPECT_EQ(page.find("http://", page.find("<body>")), page.find("http://www.w3.org/2000/svg"));
  EXPECT_THAT(page.substr(0, 1000), HasSubstr("default-src 'none'; script-src 'nonce-"));
  for (const char* maker : {"innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(", "fetch("})
    EXPECT_EQ(page.find(maker), std::string::npos) << maker;
}

TEST(TargetAnswer, HasTheSuccessOfAnAttack) {
  experiment::RunResult result = example_result();
  result.summary.attack->targeted_success_rate = 0.98;
  EXPECT_THAT(answer_target(result, 2).record.key_figures,
              testing::Contains(testing::FieldsAre("attack/targeted_success_rate", 0.98)));
}

}  // namespace
}  // namespace stakemine::report::whatif_test
