// SPDX-License-Identifier: Apache-2.0
// Times and bytes of rounds in which miners exchange updates through a store or in a ring, or compute meanwhile.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>
#include <gmock/gmock.h>

namespace stakemine::experiment::exchange_test {
namespace {

using config::Override;
using testing::AllOf;
using testing::HasSubstr;

const std::string kConfigs = STAKEMINE_SOURCE_DIR "/configs/";

// The expected times are those of plain fluids.
Override without_tcp() {
  return Override::parse("/network/tcp=false");
}

TEST(Exchange, HomesThatFetchAllUpdatesFromAStore) {
  const RunResult result = simulate(read_config(kConfigs + "peers-72b.json", {without_tcp()}));
  constexpr double kMessage = 1'987'890'692;
  EXPECT_EQ(result.rounds.back()["bytes"], 20 * kMessage + 20 * 19 * kMessage);
  EXPECT_NEAR(result.summary.virtual_time_s, 10 * 1948.993, 0.005);
  EXPECT_NEAR(result.summary.compute_utilisation.value(), 0.616, 0.0005);
}

TEST(Exchange, DataCentresThatComputeWhileAFragmentTravels) {
  const std::string file = kConfigs + "data-centres-32b.json";
  const RunResult streaming = simulate(read_config(file, {without_tcp()}));
  EXPECT_NEAR(streaming.summary.virtual_time_s, 3744.866, 0.0005);
  EXPECT_NEAR(streaming.summary.compute_utilisation.value(), 0.99977, 0.000005);
  const RunResult waiting = simulate(read_config(file, {without_tcp(),
                                                        {{"exchange"}, "all_reduce"},
                                                        {{"task", "local_steps"}, std::uint64_t{65}},
                                                        {{"rounds"}, std::uint64_t{10}}}));
  EXPECT_NEAR(waiting.summary.compute_utilisation.value(), 0.877, 0.0005);
}

// Between n equal miners whose exchange takes X, a round of h steps of s seconds takes
// h s + max(0, X − (steps + backward) s, X − h s) once it is under way.
TEST(Exchange, OverlapHidesTheTimeOfTheExchange) {
  constexpr double kMiners = 4, kLatency_s = 0.01, kMessage_s = 1, kStep_s = 1;  // an update takes 1 s on a link
  const auto exchange_s = [](std::string_view type) {
    if (type == "hub") return 2 * (kLatency_s + kMessage_s);
    if (type == "all_gather") return 2 * kLatency_s + kMiners * kMessage_s;
    return 2 * (kMiners - 1) * (2 * kLatency_s + kMessage_s / kMiners);
  };
  for (const std::string_view type : {"hub", "all_gather", "all_reduce"})
    for (const std::uint64_t steps_each : {1U, 2U, 3U, 7U})
      for (const std::uint64_t overlap : {0U, 1U, 2U, 5U})
        for (const double backward : {0.0, 0.4}) {
          const RunResult result =
              simulate(read_config_text(fmt::format(R"({{"seed": 1, "rounds": 40, "miners": [{{"count": {}}}],
                "task": {{"type": "timing", "parameters": 1000000, "number_size": "1 B", "step_time": "1 s", "local_steps": {}}},
                "network": {{"tcp": false, "hub": {{"bandwidth": "1000 Gbit/s"}}, "link": {{"bandwidth": "8 Mbit/s", "latency": "10 ms"}}}},
                "exchange": {{"type": "{}", "overlap": {{"steps": {}, "backward": {}}}}}}})",
                                                    kMiners, steps_each, type, overlap, backward),
                                        "overlap"));
          const double x_s = exchange_s(type), computes_s = static_cast<double>(steps_each) * kStep_s;
          const double expected_s =
              computes_s + std::max({0.0, x_s - (static_cast<double>(overlap) + backward) * kStep_s, x_s - computes_s});
          const double later_s = result.rounds[39]["virtual_time_s"].value(),
                       earlier_s = result.rounds[19]["virtual_time_s"].value();
          EXPECT_NEAR((later_s - earlier_s) / 20, expected_s, 1e-6)
              << type << ", " << steps_each << " steps, overlap " << overlap << " + " << backward;
        }
}

TEST(Exchange, ADistantDeadlineKeepsTheOverlapOfTheBackwardPass) {
  for (const std::string_view type : {"hub", "all_gather", "all_reduce"}) {
    const auto time_s = [&](double backward, std::string_view protocol) {
      const std::string config = fmt::format(R"({{"seed": 1, "rounds": 5, "miners": [{{"count": 4}}], "protocol": {},
        "task": {{"type": "timing", "parameters": 1000, "step_time": "10 ms"}},
        "exchange": {{"type": "{}", "overlap": {{"backward": {}}}}}}})",
                                             protocol, type, backward);
      return simulate(read_config_text(config, "overlap")).summary.virtual_time_s;
    };
    EXPECT_NEAR(time_s(0.1, "{}") - time_s(0.6, R"({"deadline": 1000})"), 5 * 0.005, 1e-6) << type;
  }
}

/// 16 miners train on their own digits.
RunResult train(std::string_view exchange, std::string_view miners = R"([{"count": 16}])") {
  return simulate(read_config_text(fmt::format(R"({{"seed": 1, "rounds": 3, "miners": {}, "exchange": {},
        "task": {{"type": "learning", "placement": {{"type": "column", "column": "miner"}},
                  "data": {{"type": "csv", "path": "data/digits.csv", "label": "y", "split_column": "is_test", "divide_by": 16}},
                  "training": {{"type": "federated_averaging", "local_steps": 3, "learning_rate": 0.5}}}},
        "aggregation": {{"type": "mean", "weighting": "equal"}}}})",
                                               miners, exchange),
                                   "digits", kConfigs));
}

TEST(Exchange, TypesWithOneResultForAllLearnTheSame) {
  const RunResult hub = train(R"("hub")");
  for (const char* exchange : {R"("all_gather")", R"("all_reduce")", R"({"type": "gossip", "size": 16})"}) {
    const RunResult other = train(exchange);
    for (std::size_t round = 0; round < 3; ++round)
      EXPECT_NEAR(other.rounds[round]["train_loss"].value(), hub.rounds[round]["train_loss"].value(), 1e-12)
          << exchange;
  }
}

TEST(Exchange, GossipAveragesModelsInGroups) {
  const RunResult hub = train(R"("hub")");
  for (const char* formation : {"random", "grid"}) {
    const RunResult groups = train(fmt::format(R"({{"type": "gossip", "size": 4, "formation": "{}"}})", formation));
    // All begin with the same model, so the mean of their models after the first round does not depend on the groups.
    EXPECT_NEAR(groups.rounds[0]["train_loss"].value(), hub.rounds[0]["train_loss"].value(), 1e-12);
    EXPECT_NEAR(groups.rounds[1]["train_loss"].value(), hub.rounds[1]["train_loss"].value(), 0.01);
    EXPECT_NE(groups.rounds[1]["train_loss"].value(), hub.rounds[1]["train_loss"].value());
    constexpr double kModel = 650 * 8;
    EXPECT_EQ(groups.rounds[0]["bytes"], 4 * 2 * (4 - 1) * kModel);  // four rings of four
  }
}

TEST(Exchange, AttackersInARingAreComparedWithOtherRules) {
  const RunResult result = train(R"("all_reduce")", R"([{"count": 13}, {"count": 3, "behavior": "sign_flip"}])");
  ASSERT_TRUE(result.summary.attack);
  EXPECT_EQ(result.summary.attack->baselines.size(), 3U);  // this run, nobody attacks, trimmed_mean
}

std::string refusal(std::string_view changes) {
  try {
    (void)read_config_text(fmt::format(R"({{"seed": 1, "rounds": 1, {}}})", changes), "refused", kConfigs);
  } catch (const UserError& error) {
    return error.what();
  }
  return "";
}

TEST(Exchange, AllKeysThatDoNotFitARingAreReportedAtOnce) {
  EXPECT_THAT(refusal(R"("miners": [{"count": 4}], "task": {"type": "timing", "parameters": 10, "step_time": 1},
                         "exchange": "all_reduce",
                         "protocol": {"verification": "audit"},
                         "network": {"type": "graph", "nodes": [{"name": "a"}]})"),
              AllOf(HasSubstr("/protocol/verification"), HasSubstr("/network/type")));
  EXPECT_THAT(refusal(R"("miners": [{"count": 4}], "exchange": "gossip",
                         "task": {"type": "learning", "data": {"type": "csv", "path": "data/digits.csv", "label": "y"}})"),
              AllOf(HasSubstr("/exchange/type"), HasSubstr("\"placement\"")));
  EXPECT_THAT(refusal(R"("miners": [{"count": 4}, {"count": 1, "behavior": "sign_flip"}],
                         "exchange": {"type": "gossip", "formation": "grid", "size": 2, "dimensions": 2, "fragments": 2},
                         "task": {"type": "learning", "placement": {"type": "column", "column": "miner"},
                                  "data": {"type": "csv", "path": "data/digits.csv", "label": "y"},
                                  "training": {"type": "federated_averaging", "server_optimizer": "momentum"}})"),
              AllOf(HasSubstr("/exchange/dimensions"), HasSubstr("/exchange/fragments"),
                    HasSubstr("/task/training/server_optimizer")));
  EXPECT_THAT(refusal(R"("miners": [{"count": 16}], "exchange": {"fragments": 2},
                         "protocol": {"mode": "asynchronous"},
                         "task": {"type": "learning", "placement": {"type": "column", "column": "miner"},
                                  "data": {"type": "csv", "path": "data/digits.csv", "label": "y"},
                                  "training": "federated_averaging"})"),
              HasSubstr("/exchange/fragments"));
  EXPECT_THAT(refusal(R"("miners": [{"count": 16}], "exchange": {"fragments": 2},
                         "task": {"type": "learning", "placement": {"type": "column", "column": "miner"},
                                  "data": {"type": "csv", "path": "data/digits.csv", "label": "y"},
                                  "training": {"type": "federated_averaging", "clients_per_round": 4}})"),
              HasSubstr("/task/training/clients_per_round"));
  EXPECT_THAT(refusal(R"("miners": [{"count": 16}],
                         "task": {"type": "learning", "data": {"type": "csv", "path": "data/digits.csv", "label": "y"},
                                  "training": {"type": "federated_averaging", "server_optimizer": "nesterov",
                                               "beta1": 0}})"),
              HasSubstr("/task/training/beta1"));
}

}  // namespace
}  // namespace stakemine::experiment::exchange_test
