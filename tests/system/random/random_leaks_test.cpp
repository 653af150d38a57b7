// SPDX-License-Identifier: Apache-2.0
// The law for leaks: other labels and features in the test rows change nothing in model.json. It holds for random
// configs of all features, unless a config steers the training by the test rows. A failure prints its config.
#include "support/few_cases.hpp"
#include "support/program.hpp"
#include "system/random/input_files.hpp"
#include "system/random/random_config.hpp"

#include <array>
#include <optional>

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::test::random_leaks_test {
namespace {

// Which rows of the table differ from the usual ones.
enum class Changed { none, test_rows, a_training_row };

// Two of five rows are test rows. If they are changed, nearly all of them have the class that is rare in training.
std::string table(std::uint64_t classes, Changed changed) {
  constexpr std::array kGrades{"mild", "none", "severe"};
  std::string text = "a,b,ward,site,is_test,grade,amount\n";
  for (std::uint64_t row = 0; row < 100; ++row) {
    const bool is_test = row % 5 < 2;
    const bool is_other = is_test ? changed == Changed::test_rows : changed == Changed::a_training_row && row == 2;
    KeyedRandom random{1, Purpose::test, row, is_other ? 1U : 0U};
    const std::uint64_t grade = random.below(10) < (is_other ? 9U : 3U) ? 0 : 1 + random.below(classes - 1);
    const double a = random.uniform() + static_cast<double>(grade) + (is_other ? 5 : 0);
    const std::string b = random.below(is_other ? 2 : 10) == 0 ? "" : fmt::format("{:.3f}", random.uniform());
    text += fmt::format("{:.3f},{},w{},{},{},{},{:.3f}\n", a, b, random.below(is_other ? 4 : 2), row % 3,
                        is_test ? 1 : 0, kGrades.at(grade), a + random.normal());
  }
  return text;
}

bool mentions(const Json& config, const char* pointer, const char* text) {
  const Json::json_pointer place{pointer};
  return config.contains(place) && config.at(place).dump().find(text) != std::string::npos;
}

// Validators and rewards by contribution measure on test rows, which can then decide weights and stakes.
bool steers_by_test_rows(const Json& config) {
  return mentions(config, "/stop_when", "test_") || mentions(config, "/aggregation", "best_rated") ||
         ((config.contains("validators") || mentions(config, "/incentives/reward", "contribution")) &&
          (mentions(config, "/incentives/compound", "true") || mentions(config, "/incentives", "slashing")));
}

Json on_the_table(Json config, std::uint64_t number) {
  const bool predicts_number = mentions(config, "/task/model", "linear_regression");
  Json ignored = Json::array({predicts_number ? "grade" : "amount"});
  if (!mentions(config, "/task/placement", "column")) ignored.push_back("site");
  config["task"]["data"] = {{"type", "csv"},
                            {"path", "rows.csv"},
                            {"label", predicts_number ? "amount" : "grade"},
                            {"split_column", "is_test"},
                            {"ignore", ignored},
                            {"text_columns", Json::array({"ward"})},
                            {"missing", "fill"},
                            {"standardize", number % 3 != 0}};
  if (config.contains("privacy")) config["task"]["data"]["public_statistics"] = true;
  if (config["task"].contains("positive_class")) config["task"]["positive_class"] = "mild";
  config["report"] = {{"attack_baselines", false}, {"privacy_costs", false}};
  return config;
}

class RandomLeaks : public testing::Test {
 protected:
  RandomLeaks() : schema_(Json::parse(run_program({"schema"}).out)) {
    write_input_files(work_ / "inputs");
    std::filesystem::create_directory(work_ / "case");
  }

  void check(std::uint64_t cases) {
    std::uint64_t noticed = 0;
    for (std::uint64_t number = 0; number < cases; ++number) {
      const std::uint64_t classes = number % 4 == 3 ? 3 : 2;
      const Json config = draw(number, table(classes, Changed::none));
      SCOPED_TRACE(fmt::format("case {}: {}", number, config.dump()));
      const Json model = stored_model();
      ASSERT_EQ(run(config, table(classes, Changed::test_rows)).status, 0);
      EXPECT_EQ(Json::diff(model, stored_model()), Json::array());
      if (noticed == 0 && run(config, table(classes, Changed::a_training_row)).status == 0)
        noticed += stored_model().at("parameters") != model.at("parameters") ? 1U : 0U;
    }
    EXPECT_GT(noticed, 0U) << "the same change in a training row must change a model";
  }

 private:
  [[nodiscard]] Json stored_model() const { return Json::parse(read_file(work_ / "case/run/model.json")); }

  [[nodiscard]] Outcome run(const Json& config, const std::string& rows) const {
    (void)work_.write("case/rows.csv", rows);
    std::filesystem::remove_all(work_ / "case/run");
    std::filesystem::remove_all(work_ / "case/run.checkpoints");
    return run_program({"run", work_.write("case/config.json", config.dump()), "--quiet", "--threads", "1", "--out",
                        (work_ / "case/run").string()});
  }

  // Leaves the result of the config in the folder "run".
  Json draw(std::uint64_t number, const std::string& rows) {
    for (std::uint64_t draft = 0; draft < 200; ++draft) {
      RandomConfig drawn{schema_, 3, number, draft};
      for (int repair = 0; repair <= 20 && mentions(drawn.json(), "/task/type", "learning"); ++repair) {
        Json config = on_the_table(drawn.json(), number);
        if (steers_by_test_rows(config)) break;
        const Outcome outcome = run(config, rows);
        if (outcome.status == 0) return config;
        if (!drawn.repair(outcome.error_lines())) break;
      }
    }
    throw std::runtime_error("no draft was accepted");
  }

  ScratchFolder work_;
  ConfigSchema schema_;
};

TEST_F(RandomLeaks, TestRowsChangeNothingInTheModel) {
  check(few_or_all(8U, 25U));
}

TEST_F(RandomLeaks, DISABLED_TestRowsChangeNothingInAThousandModels) {
  check(1000);
}

}  // namespace
}  // namespace stakemine::test::random_leaks_test
