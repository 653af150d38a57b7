// SPDX-License-Identifier: Apache-2.0
// Whole runs with the config section "privacy", and the configs that it refuses.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "privacy/accounting.hpp"
#include "support/few_cases.hpp"

#include <cmath>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::privacy_run_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct Clinics {
  std::string privacy;  // empty: no such section
  std::string training = R"({"type": "distributed_gradient", "batch_share": "20 %"})";
  std::string placement = R"("iid")";
  std::string more = {};
  int miners = 12;
  int down = 0;  // how many of them never answer
  std::string stake = "1";
  std::string aggregation = R"({"weighting": "samples"})";
};

ExperimentConfig read_clinics(const Clinics& clinics) {
  const std::string section = clinics.privacy.empty() ? "" : R"(, "privacy": )" + clinics.privacy;
  return read_config_text(
      fmt::format(
          R"({{"seed": 3, "rounds": 8, "report": {{"privacy_costs": false}},
          "task": {{"type": "learning", "placement": {}, "training": {},
                    "data": {{"type": "make_classification", "n_samples": 300, "n_features": 5}}}},
          "miners": [{{"name": "up", "count": {}, "stake": {}}}, {{"name": "down", "count": {}}}],
          "aggregation": {}{}{}{}}})",
          clinics.placement, clinics.training, clinics.miners - clinics.down, clinics.stake, clinics.down,
          clinics.aggregation,
          clinics.down == 0 ? "" : R"(, "faults": {"churn": [{"type": "window", "from": 0, "groups": ["down"]}]},
                                         "protocol": {"deadline": "1 s"})",
          clinics.more, section),
      "config");
}

std::vector<std::string> errors_of(const Clinics& clinics) {
  try {
    (void)simulate(read_clinics(clinics));
  } catch (const UserError& error) {
    return error.lines();
  }
  return {};
}

void expect_same_model(const std::vector<double>& a, const std::vector<double>& b) {
  ASSERT_EQ(a.size(), b.size());
  for (std::size_t i = 0; i < a.size(); ++i) EXPECT_NEAR(a[i], b[i], 1e-6);
}

TEST(PrivateRun, SecureAggregationWithoutNoiseTrainsTheSameModelUpToTheLimitOfDropouts) {
  const std::string secure_sum = R"({"clip": 1, "secure_aggregation": {"dropout": "20 %"}})";
  for (const int down : {0, 2}) {
    const RunResult plain = simulate(read_clinics({.privacy = R"({"clip": 1})", .down = down}));
    const RunResult secure = simulate(read_clinics({.privacy = secure_sum, .down = down}));
    expect_same_model(plain.parameters, secure.parameters);
    EXPECT_EQ(secure.summary.privacy->rounds_given_up, 0U);
    EXPECT_TRUE(std::isinf(secure.summary.privacy->epsilon));
  }
  const RunResult one_more = simulate(read_clinics({.privacy = secure_sum, .down = 3}));
  EXPECT_EQ(one_more.summary.privacy->rounds_given_up, 8U);
  EXPECT_THAT(one_more.parameters, testing::Each(0.0));
}

TEST(PrivateRun, DependsOnTheSeedAloneAndNotOnThreadsOrStorage) {
  for (const char* privacy : {R"({"clip": 1, "budget": 3, "secure_aggregation": {}})", R"({"clip": 1, "budget": 3})",
                              R"({"clip": 1, "noise_multiplier": 2, "unit": "miner", "noise_by": "coordinator"})"}) {
    ExperimentConfig config = read_clinics({.privacy = privacy});
    std::vector<std::string> digests;
    for (const unsigned threads : {1U, 2U, 3U, 8U}) {
      config.runtime.threads = threads;
      digests.push_back(simulate(config).summary.digest);
    }
    SimulateOptions stored;
    stored.storage = protocol::UpdateStorage::stored;
    digests.push_back(simulate(config, stored).summary.digest);
    EXPECT_THAT(digests, testing::Each(digests.front())) << privacy;
  }
}

TEST(PrivateRun, TheNoiseKeepsToTheBudget) {
  const RunResult result = simulate(read_clinics({.privacy = R"({"clip": 1, "budget": 3})"}));
  const PrivacyReport& privacy = *result.summary.privacy;
  EXPECT_EQ(result.summary.rounds, 8U);
  EXPECT_NEAR(privacy.epsilon, 3, 1e-4);
  EXPECT_LE(privacy.epsilon, 3);
  EXPECT_DOUBLE_EQ(privacy.epsilon, privacy::epsilon_of({0.2, privacy.noise_multiplier, 8}, 1e-5));
  EXPECT_EQ(result.miners.epsilon.size(), 12U);
}

TEST(PrivateRun, MinersThatAreDrawnMoreOftenLoseMore) {
  const char* const training =
      R"({"type": "federated_averaging", "clients_per_round": 2, "client_sampling": {"type": "poisson", "by": "stake"}})";
  const RunResult result = simulate(
      read_clinics({.privacy = R"({"clip": 1, "unit": "miner", "noise_by": "coordinator", "noise_multiplier": 1})",
                    .training = training,
                    .stake = R"({"type": "pareto", "minimum": 1, "alpha": 1.2})",
                    .aggregation = R"({"weighting": "equal"})"}));
  const std::vector<double>&stake = result.miners.stake, &epsilon = result.miners.epsilon;
  for (std::size_t i = 0; i < stake.size(); ++i)
    for (std::size_t j = 0; j < stake.size(); ++j) {
      if (stake[i] >= stake[j]) continue;
      EXPECT_LE(epsilon[i], epsilon[j]);
    }
  EXPECT_GT(result.summary.privacy->epsilon, *result.summary.privacy->epsilon_at_mean_rate);
}

TEST(PrivateRun, TheAttacksFindWhatIsUnprotected) {
  ExperimentConfig config = read_clinics({.privacy = R"({"clip": 1, "budget": 1, "secure_aggregation": {}})",
                                          .training = R"({"type": "distributed_gradient", "batch_share": "5 %"})"});
  config.report.privacy_costs = true;
  const PrivacyReport privacy = simulate(config).summary.privacy.value();
  EXPECT_EQ(privacy.records_read, 0U);
  EXPECT_GT(privacy.unprotected->records_read, 10U);
  EXPECT_LT(privacy.unprotected->records_read, privacy.records);
  EXPECT_NEAR(*privacy.membership_auc, 0.5, 0.1);
}

TEST(PrivateRun, ABudgetEndsIt) {
  const RunResult result = simulate(read_clinics({.privacy = R"({"clip": 1, "budget": 3, "noise_multiplier": 1})"}));
  EXPECT_LT(result.summary.rounds, 8U);
  EXPECT_FALSE(result.summary.interrupted);
  EXPECT_LE(result.summary.privacy->epsilon, 3);
}

// With a few of these seeds, the last payment raises the weight of a miner that has taken part in many rounds.
TEST(PrivateRun, ABudgetHoldsWhileStakesChange) {
  ExperimentConfig config = read_clinics(
      {.privacy = R"({"unit": "miner", "clip": 1, "budget": 5, "noise_multiplier": 3, "noise_by": "coordinator"})",
       .training = R"({"type": "federated_averaging", "clients_per_round": 3})",
       .more = R"(, "incentives": {"compound": true, "reward": "work"})",
       .stake = R"({"type": "lognormal", "median": 1, "sigma": 1})",
       .aggregation = R"({"weighting": "stake"})"});
  config.rounds = 200;
  for (config.seed = 1; config.seed <= 100; ++config.seed) {
    const Summary summary = simulate(config).summary;
    EXPECT_LT(summary.rounds, config.rounds) << "the budget ends the run with the seed " << config.seed;
    EXPECT_LE(summary.privacy.value().epsilon, 5) << config.seed;
  }
}

TEST(PrivateRun, IsAsAccurateAsAnIndependentImplementation) {
  struct Reference {
    double budget, accuracy, deviation;  // tests/support/reference/private_clinics.py printed the last two
  };
  for (const Reference& reference : {Reference{1, 0.9478, 0.0191}, Reference{3, 0.9667, 0.0127}}) {
    ExperimentConfig config = read_config(std::string{STAKEMINE_SOURCE_DIR} + "/configs/private-clinics.json",
                                          {{{"privacy", "budget"}, reference.budget}});
    config.report.privacy_costs = false;
    const unsigned seeds = test::few_or_all(5U, 20U);
    double sum = 0;
    for (config.seed = 1; config.seed <= seeds; ++config.seed) sum += simulate(config).summary.test_accuracy.value();
    EXPECT_NEAR(sum / seeds, reference.accuracy, 2.5 * reference.deviation / std::sqrt(seeds));
  }
}

struct Refusal {
  Clinics clinics;
  const char* place;
  const char* legal;
};

TEST(PrivateRun, RefusesWhatContradictsIt) {
  const std::string secure = R"({"clip": 1, "secure_aggregation": {}})", plain = R"({"clip": 1})";
  const std::string trusting = R"({"clip": 1, "noise_by": "coordinator"})";
  const Refusal refusals[] = {
      {{.privacy = plain, .placement = R"("coordinator")"}, "/task/placement", "iid"},
      {{.privacy = "{}"}, "/privacy", "clip"},
      {{.privacy = plain, .training = R"("scaffold")"}, "/privacy/unit", "miner"},
      {{.privacy = plain, .training = R"({"type": "distributed_gradient", "batch_size": 3})"},
       "/task/training/batch_size",
       "batch_share"},
      {{.privacy = plain, .training = R"({"type": "distributed_gradient", "worker_momentum": 0.9})"},
       "/task/training/worker_momentum",
       "0"},
      {{.privacy = R"({"clip": 1, "budget": 1, "noise_multiplier": 0})"}, "/privacy/budget", "noise_multiplier > 0"},
      {{.privacy = R"({"clip": 1, "budget": 1, "noise_multiplier": 0.1})"}, "/privacy/budget", "a single round"},
      {{.privacy = R"({"clip": 1, "budget": 0.001})"}, "/privacy/budget", "more than"},
      {{.privacy = R"({"clip": 1, "delta": 0.01})"}, "/privacy/delta", "less than"},
      {{.privacy = R"({"clip": 1, "delta": 0.1, "unit": "miner"})"}, "/privacy/delta", "less than 0.0833"},
      {{.privacy = R"({"clip": 1, "secure_aggregation": {"dropout": 0.6, "colluding": 0.5}})"},
       "/privacy/secure_aggregation",
       "12 miners"},
      {{.privacy = secure, .miners = 2}, "/privacy/secure_aggregation", "at least 3"},
      {{.privacy = secure, .more = R"(, "incentives": {"reward": "work_times_quality"})"},
       "/incentives/reward",
       "work"},
      {{.privacy = secure, .more = R"(, "incentives": {"reward": "contribution"})"}, "/incentives/reward", "stake"},
      {{.privacy = secure, .more = R"(, "protocol": {"verification": "audit"})"}, "/protocol/verification", "remove"},
      {{.privacy = secure, .more = R"(, "protocol": {"replication": {"copies": 2}})"},
       "/protocol/replication",
       "remove"},
      {{.privacy = secure, .more = R"(, "exchange": {"type": "all_reduce"})"}, "/exchange/type", "hub"},
      {{.privacy = plain, .more = R"(, "exchange": {"fragments": 2})"}, "/exchange/fragments", "remove"},
      {{.privacy = plain, .more = R"(, "exchange": {"overlap": {"steps": 1}})"}, "/exchange/overlap", "remove"},
      {{.privacy = secure, .more = R"(, "exchange": {"compression": [{"type": "top_k", "share": 0.1}]})"},
       "/exchange/compression",
       "remove"},
      {{.privacy = trusting, .aggregation = R"("krum")"}, "/aggregation", "mean"},
      {{.privacy = secure, .aggregation = R"({"type": "mean", "pre": ["nearest_neighbor_mixing"]})"},
       "/aggregation/pre",
       "remove"},
      {{.privacy = plain, .training = R"({"type": "distributed_gradient", "batch_share": 0.1, "batch_size": 3})"},
       "/task/training/batch_size",
       "one of the two"},
      {{.privacy = R"({"clip": 1, "unit": "miner"})",
        .training = R"("federated_averaging")",
        .more = R"(, "exchange": {"overlap": {"keep": 0.5}})"},
       "/exchange/overlap",
       "remove"},
  };
  for (const Refusal& refusal : refusals) {
    const std::vector<std::string> lines = errors_of(refusal.clinics);
    EXPECT_THAT(lines,
                ElementsAre(testing::AllOf(HasSubstr(std::string{refusal.place} + ": "), HasSubstr(refusal.legal))));
  }
}

TEST(PrivateRun, RefusesAllMistakesAtOnce) {
  const auto lines = errors_of(
      {.privacy = R"({"noise_multiplier": 0, "budget": 1})", .more = R"(, "exchange": {"overlap": {"backward": 0.5}})"});
  EXPECT_THAT(lines,
              testing::UnorderedElementsAre(HasSubstr("/privacy: clip"), HasSubstr("/privacy/budget"),
                                            HasSubstr("/exchange/overlap")));
}

}  // namespace
}  // namespace stakemine::experiment::privacy_run_test
