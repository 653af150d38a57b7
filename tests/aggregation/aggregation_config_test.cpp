// SPDX-License-Identifier: Apache-2.0
#include "stakemine/aggregation/config.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/config/reader.hpp"
#include "stakemine/core/error.hpp"

#include "aggregation/aggregation_testing.hpp"
#include "aggregation/rule/rules.hpp"
#include "input/json/json.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>

namespace stakemine::aggregation::aggregation_config_test {
namespace {

using testing::HasSubstr;

AggregationConfig read(std::string_view text) {
  config::Reader reader("test.json", ".");
  AggregationConfig config;
  AggregationConfig::description().read(&config, config::parse_json(text, "test.json"), reader);
  reader.throw_if_errors();
  return config;
}

std::string error_of(std::string_view text) {
  try {
    (void)read(text);
  } catch (const UserError& error) {
    return error.what();
  }
  return {};
}

TEST(AggregationConfig, DefaultsToAMeanWithoutHostileWeight) {
  const AggregationConfig config;
  EXPECT_EQ(config.rule.name(), "mean");
  EXPECT_EQ(config.hostile().of(100), 0);
  EXPECT_FALSE(config.weighting);
}

TEST(AggregationConfig, ReadsARuleAndTheOtherFields) {
  const auto config = read(R"({"type": "trimmed_mean", "byzantine_share": 0.2, "weighting": "samples"})");
  EXPECT_EQ(config.rule.name(), "trimmed_mean");
  EXPECT_EQ(config.hostile().of(10), 2);
  EXPECT_EQ(config.weighting, WeightSource::samples);
}

TEST(AggregationConfig, ReadsABareNameAndOptions) {
  EXPECT_EQ(read(R"("coordinate_median")").rule.name(), "coordinate_median");
  const auto config = read(R"({"type": "trimmed_mean", "fraction": 0.25, "rounding": "none", "byzantine_weight": 3})");
  ASSERT_NE(config.rule.options_as<TrimmedMean::Options>(), nullptr);
  EXPECT_EQ(config.rule.options_as<TrimmedMean::Options>()->fraction, 0.25);
  EXPECT_EQ(config.rule.options_as<TrimmedMean::Options>()->rounding, Rounding::none);
  EXPECT_EQ(config.hostile().of(10), 3);
}

TEST(AggregationConfig, ErrorsNameTheField) {
  EXPECT_THAT(error_of(R"({"type": "mean", "byzantine_weight": -1})"), HasSubstr("/byzantine_weight"));
  EXPECT_THAT(error_of(R"({"type": "mean", "byzantine_share": 1})"), HasSubstr("/byzantine_share"));
  EXPECT_THAT(error_of(R"({"type": "trimmed_mean", "byzantine_share": 0.5})"), HasSubstr("trimmed_mean"));
  EXPECT_THAT(error_of(R"({"type": "mean", "byzantine_share": 0.1, "byzantine_weight": 1})"), HasSubstr("not both"));
  EXPECT_THAT(error_of(R"({"type": "trimmed_mean", "fraction": 0.5})"), HasSubstr("/fraction"));
  EXPECT_THAT(error_of(R"({"type": "mean", "fraction": 0.1})"), HasSubstr("/fraction"));
  EXPECT_THAT(error_of(R"({"type": "trimmed_meen"})"), HasSubstr("trimmed_mean"));
  EXPECT_THAT(error_of(R"({"type": "mean", "weighting": "sample"})"), HasSubstr("samples"));
}

TEST(AggregationConfig, AssumesAShareThatItsBucketsTolerate) {
  for (const char* rule : {"trimmed_mean", "closest_to_median", "krum", "multi_krum", "minimum_diameter", "bulyan"})
    for (const int size : {2, 3, 5}) {
      auto bucketed = read(fmt::format(R"({{"type": "{}", "pre": [{{"type": "bucketing", "size": {}}}]}})", rule, size));
      bucketed.assume_hostile_share(40);
      Weighted input{RowList(39, {2.0}), std::vector<double>(39, 1)};
      input.add({1e6}, 1);
      EXPECT_NEAR(combine(*bucketed.make(), input, bucketed.hostile()).result.front(), 2, 1e-6) << rule << size;
    }
  AggregationConfig pairs = read(R"({"type": "trimmed_mean", "pre": ["bucketing"]})");
  pairs.assume_hostile_share(40);
  EXPECT_EQ(pairs.byzantine_share, 0.2);
}

TEST(AggregationConfig, MakesRulesThatInfiniteRowsCannotStop) {
  const Weighted input{{{1}, {kInfinity}, {2}, {kNaN}, {3}, {kInfinity}, {4}, {5}, {90}}, std::vector<double>(9, 1)};
  for (const char* text : {R"({"type": "trimmed_mean"})",
                           R"({"type": "trimmed_mean", "pre": [{"type": "norm_clipping", "radius": 100}]})"}) {
    const Aggregate combined = combine(*read(text).make(), input, {.amount = 4});
    EXPECT_THAT(combined.result, testing::ElementsAre(3.5)) << "one of four attackers is left to trim";
    EXPECT_THAT(combined.rejected, testing::ElementsAre(1, 3, 5));
    EXPECT_THROW((void)combine(*read(text).make(), input, {.amount = 6}), UserError);
  }
}

}  // namespace
}  // namespace stakemine::aggregation::aggregation_config_test
