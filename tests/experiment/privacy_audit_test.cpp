// SPDX-License-Identifier: Apache-2.0
// Attacks whole runs in order to prove that they lose more privacy than they report. Each network runs 1,000 times, in
// half of them with a record that the attacker looks for. This record changes the gradient as much as `clip` allows,
// always in the same direction, and no other record has an effect. The attacker sees the final model.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "support/few_cases.hpp"
#include "support/scratch_path.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::privacy_audit_test {
namespace {

constexpr double kDelta = 1e-5;
const int kRunsOfEachKind = test::few_or_all(200, 500);

struct Audited {
  int miners = 12;
  const char* privacy;
  const char* training = R"("distributed_gradient")";
};

struct Models {
  std::vector<double> with_record, without_record;  // the only parameter of each final model
  double claimed_epsilon = 0;
};

Models run(const Audited& audited) {
  const test::ScratchPath folder;
  Models models;
  std::uint64_t seed = 0;
  const auto run_all = [&](const char* record, std::vector<double>& parameters) {
    std::string rows = fmt::format("x,y\n{}\n", record);
    for (int row = 1; row < 12; ++row) rows += "0,0\n";  // They have no gradient, because the model has no bias.
    ExperimentConfig config = read_config_text(
        fmt::format(
            R"({{"seed": 1, "rounds": 4, "report": {{"privacy_costs": false}}, "runtime": {{"threads": 1}},
                 "task": {{"type": "learning", "placement": "iid", "training": {},
                           "data": {{"type": "csv", "path": "{}", "label": "y", "test_share": 0, "standardize": false}},
                           "model": {{"type": "linear_regression", "bias": false}}}},
                 "miners": [{{"count": {}}}], "privacy": {}}})",
            audited.training, folder.write("data.csv", rows).string(), audited.miners, audited.privacy),
        "config");
    for (int i = 0; i < kRunsOfEachKind; ++i) {
      config.seed = ++seed;
      const RunResult result = simulate(config);
      parameters.push_back(result.parameters.at(0));
      models.claimed_epsilon = std::max(models.claimed_epsilon, result.summary.privacy->epsilon);
    }
  };
  run_all("1000,1000000", models.with_record);
  run_all("0,0", models.without_record);
  return models;
}

double normal_probability_below(double x) {
  return std::erfc(-x / std::numbers::sqrt2) / 2;
}

// The epsilon of normal noise, if `distance` is the effect of the unit in standard deviations (Balle and Wang 2018,
// arXiv:1805.06530, theorem 8).
double epsilon_of_normal_noise(double distance) {
  double low = 0, high = 100;
  while (high - low > 1e-6) {
    const double epsilon = (low + high) / 2;
    const double delta = normal_probability_below(distance / 2 - epsilon / distance) -
                         std::exp(epsilon) * normal_probability_below(-distance / 2 - epsilon / distance);
    (delta > kDelta ? low : high) = epsilon;
  }
  return low;
}

TEST(PrivacyAudit, NormalNoiseProvesNoMoreEpsilonThanIsClaimed) {
  for (const Audited& audited :
       {Audited{.miners = 1, .privacy = R"({"clip": 2, "noise_multiplier": 2})"},
        Audited{.privacy = R"({"clip": 2, "noise_multiplier": 2, "unit": "miner", "noise_by": "coordinator"})"},
        Audited{.privacy =
                    R"({"clip": 2, "noise_multiplier": 2, "secure_aggregation": {"dropout": 0, "colluding": 0}})"}}) {
    const Models models = run(audited);
    const auto variance = [](const std::vector<double>& sample) {
      return std::pow(statistics::standard_deviation(sample).value(), 2);
    };
    const double distance = (statistics::mean(models.with_record) - statistics::mean(models.without_record)) /
                            std::sqrt((variance(models.with_record) + variance(models.without_record)) / 2);
    // Its standard error (Hedges and Olkin 1985, "Statistical methods for meta-analysis").
    const double error = std::sqrt(2.0 / kRunsOfEachKind + distance * distance / (4 * kRunsOfEachKind));
    EXPECT_LE(epsilon_of_normal_noise(distance - 3 * error), models.claimed_epsilon) << audited.privacy;
    EXPECT_GT(epsilon_of_normal_noise(distance + 3 * error), 0.8 * models.claimed_epsilon)
        << "more noise than necessary: " << audited.privacy;
  }
}

TEST(PrivacyAudit, RandomBatchesProveNoMoreEpsilonThanIsClaimed) {
  const Models models = run({.miners = 1,
                             .privacy = R"({"clip": 2, "noise_multiplier": 1.5})",
                             .training = R"({"type": "distributed_gradient", "batch_share": 0.5})"});
  // Whoever guesses above a threshold that the record took part proves an epsilon of ln((right − delta) / wrong).
  double proven = 0;
  for (const double threshold : models.without_record) {
    const auto share_above = [&](const std::vector<double>& parameters) {
      const auto above = std::ranges::count_if(parameters, [&](double parameter) { return parameter > threshold; });
      return statistics::share_interval(static_cast<double>(above) / kRunsOfEachKind, kRunsOfEachKind);
    };
    const double right = share_above(models.with_record).low, wrong = share_above(models.without_record).high;
    proven = std::max(proven, std::log((right - kDelta) / wrong));
  }
  EXPECT_LE(proven, models.claimed_epsilon);
  EXPECT_GT(proven, 0.1 * models.claimed_epsilon) << "the attack is too weak to find anything";
}

}  // namespace
}  // namespace stakemine::experiment::privacy_audit_test
