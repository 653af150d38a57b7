// SPDX-License-Identifier: Apache-2.0
// The compression of the model's way down, against times, bytes and models derived from the formulas.
#include "stakemine/experiment/simulate.hpp"

#include "experiment/small_network.hpp"
#include "support/input_lines.hpp"
#include "tasks/model_broadcast.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>

namespace stakemine::experiment::download_compression_test {
namespace {

using small_network::Changes;
using small_network::config_with;
using small_network::run_with;
using small_network::operator+;  // NOLINT(misc-unused-using-decls)
using testing::DoubleNear;
using testing::ElementsAre;
using testing::HasSubstr;

// The model has 100 kB and takes 0.1 s on a link. Its change has 50 kB.
Changes timed() {
  return {"/rounds=3", R"(/task={"type": "timing", "parameters": 25000, "step_time": "1 s"})",
          R"(/miners=[{"name": "a", "count": 3}, {"name": "b", "count": 1}])",
          R"(/network={"tcp": false, "link": {"bandwidth": "8 Mbit/s", "latency": "50 ms"}})",
          R"(/exchange/download_compression=[{"type": "cast", "to": "float16"}])"};
}

Changes misses_first_round() {
  return {"/protocol/deadline=2 s",
          R"(/faults/churn=[{"type": "window", "groups": ["b"], "from": 0, "until": "1 s", "effect": "crash"}])"};
}

std::vector<double> column_of(const Changes& changes, const char* name) {
  const RunResult result = run_with(changes);
  std::vector<double> values;
  for (const auto& round : result.rounds) values.push_back(round[name].value_or(-1));
  return values;
}

auto near(double time_s) {
  return DoubleNear(time_s, 1e-6);
}

TEST(DownloadCompression, SendsTheWholeModelOnlyInTheFirstRound) {
  EXPECT_THAT(column_of(timed(), "duration_s"), ElementsAre(near(1.3), near(1.25), near(1.25)));
  EXPECT_THAT(column_of(timed(), "bytes"), ElementsAre(800e3, 600e3, 600e3));
}

TEST(DownloadCompression, SendsTheWholeModelToAMinerThatMissedARound) {
  EXPECT_THAT(column_of(timed() + misses_first_round(), "bytes"), ElementsAre(testing::_, 650e3, 600e3));
}

TEST(DownloadCompression, CountsAModelAsFarAsItHasArrived) {
  const Changes slow{"/miners/1/download=400 kbit/s", "/protocol/quorum=0.75"};
  // The model would take 2 s, and each round ends before that with three updates.
  // The slow link carries about 50 kB/s · 1.25 s in each.
  EXPECT_THAT(column_of(timed() + slow, "bytes"),
              ElementsAre(DoubleNear(662e3, 2e3), DoubleNear(510e3, 2e3), DoubleNear(510e3, 2e3)));
}

TEST(DownloadCompression, AnAggregatorGetsWhatItsMinersNeedOnce) {
  const Changes tree = timed() + Changes{"/exchange/type=tree", "/exchange/aggregators=2"};
  // Four updates and two results go up: 600 kB.
  EXPECT_THAT(column_of(tree, "bytes"), ElementsAre(1200e3, 900e3, 900e3));
  EXPECT_THAT(column_of(tree + misses_first_round(), "bytes"), ElementsAre(testing::_, 900e3 + 50e3 + 50e3, 900e3));
}

TEST(DownloadCompression, ThatKeepsEveryNumberGivesTheSameModel) {
  const Changes all{R"(/exchange={"download_compression": [{"type": "top_k", "share": 1}], "error_feedback": 1})"};
  EXPECT_EQ(run_with(all).parameters, run_with({}).parameters);
  const Changes central = small_network::central_data();
  EXPECT_EQ(run_with(all + central).parameters, run_with(central).parameters);
  EXPECT_EQ(run_with({"/exchange/download_compression=[]"}).summary.digest, run_with({}).summary.digest);
}

Changes only_the_largest() {
  return {R"(/exchange={"download_compression": [{"type": "top_k", "count": 1}], "error_feedback": 1})"};
}

TEST(DownloadCompression, TheCoordinatorAppliesWhatItSends) {
  const std::vector<double> first = run_with(only_the_largest() + Changes{"/rounds=1"}).parameters;
  const std::vector<double> second = run_with(only_the_largest() + Changes{"/rounds=2"}).parameters;
  int moved = 0;
  for (std::size_t i = 0; i < first.size(); ++i) moved += first[i] != second.at(i) ? 1 : 0;
  EXPECT_EQ(moved, 1);
}

TEST(DownloadCompression, FeedsBackWhatItLeftOut) {
  std::vector<double> model{10, 20};
  tasks::ModelBroadcast broadcast{config_with(only_the_largest()).exchange.download_compressor(), model.size()};
  broadcast.change(model, [&] { model = {13, 22}; });
  EXPECT_THAT(model, ElementsAre(13, 20));
  broadcast.change(model, [&] { model = {14, 21}; });
  EXPECT_THAT(model, ElementsAre(13, 23)) << "the second number has 2 + 1 to send, and the first only 1";
}

TEST(DownloadCompression, IsRefusedAtItsOwnPlace) {
  const auto error_of = [](const std::string& change) {
    return test::InputLines::error_of([&] { return config_with(timed() + Changes{change}); });
  };
  EXPECT_THAT(error_of("/task=synthetic"), HasSubstr("/exchange/download_compression: has no effect"));
  EXPECT_THAT(error_of(R"(/exchange/download_compression=["sign", "sign"])"),
              HasSubstr("/exchange/download_compression: rounds the numbers more than once"));
}

}  // namespace
}  // namespace stakemine::experiment::download_compression_test
