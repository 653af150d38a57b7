// SPDX-License-Identifier: Apache-2.0
#include "report/store/result_figures.hpp"

#include "stakemine/input/json_writer.hpp"
#include "stakemine/protocol/round_metrics.hpp"
#include "stakemine/report/metrics.hpp"

#include "report/example_result.hpp"
#include "report/store/tables.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::result_figures_test {
namespace {

constexpr const char* kRemedy = " needs a row in the table of figures (src/experiment/figures/figure_table.hpp)";

TEST(ResultFigures, DescribeEveryNumberOfTheSummary) {
  for (const std::string& pattern : summary_patterns()) EXPECT_NE(find_figure(pattern), nullptr) << pattern << kRemedy;
  config::ValueBuilder builder;
  write_summary(builder, example_result().summary);
  for (const SummaryNumber& number : summary_numbers(builder.take()))
    EXPECT_THAT(summary_patterns(), testing::Contains(pattern_of(number.path)));
}

TEST(ResultFigures, DescribeEveryColumn) {
  for (const protocol::Metric& metric : protocol::round_metrics())
    EXPECT_NE(find_figure("rounds.csv/" + std::string{metric.name}), nullptr) << metric.name << kRemedy;
  experiment::MinerTable miners = example_result().miners;
  miners.shards_done = miners.profit = miners.stake_at_end = miners.contribution = miners.contribution_error =
      miners.reputation = miners.delegated = miners.epsilon = {1, 2, 3, 4};
  miners.holders.resize(4);
  std::stringstream table;
  write_miners_csv(table, miners);
  std::string header;
  std::getline(table, header);
  std::istringstream names{header};
  for (std::string name; std::getline(names, name, ',');) {
    const bool is_text = name == "group" || name == "behavior";
    EXPECT_TRUE(is_text || find_figure("miners.csv/" + name) != nullptr) << name << kRemedy;
  }
}

TEST(ResultFigures, DescribeNothingTwiceAndNothingElse) {
  std::set<std::string> paths;
  for (const ResultFigure& figure : result_figures()) {
    EXPECT_TRUE(paths.insert(figure.path).second) << figure.path;
    EXPECT_THAT(figure.meaning, testing::EndsWith(".")) << figure.path;
    const bool is_column = figure.path.find(".csv/") != std::string::npos;
    EXPECT_TRUE(is_column || std::ranges::count(summary_patterns(), figure.path) == 1) << figure.path;
  }
}

TEST(ResultFigures, AreFoundByPathsWithIndices) {
  EXPECT_EQ(pattern_of("/scores/classes/12/f1"), "scores/classes/*/f1");
  EXPECT_EQ(figure_of("/scores/classes/12/f1").better, Better::higher);
  EXPECT_EQ(figure_of("metrics/updated").unit, FigureUnit::count);
  EXPECT_EQ(find_figure("scores/classes/first/f1"), find_figure("scores/classes/0/f1"));
}

TEST(ResultFigures, AreListedInTheManual) {
  std::ifstream page{STAKEMINE_SOURCE_DIR "/docs/reference/results.md"};
  const std::string text(std::istreambuf_iterator<char>{page}, {});
  EXPECT_TRUE(text == results_reference()) << "run: stakemine list results >docs/reference/results.md";
}

}  // namespace
}  // namespace stakemine::report::result_figures_test
