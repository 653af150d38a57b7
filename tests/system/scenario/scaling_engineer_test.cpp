// SPDX-License-Identifier: Apache-2.0
// The task of an engineer whose network must grow: from a config to the changes that make it fast.
#include "support/one_line.hpp"
#include "support/program.hpp"

#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::scaling_engineer_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* kConfig = R"({
  "seed": 1,
  "rounds": 5,
  "task": {"type": "synthetic", "shards_per_miner": 4, "shard_work": "10 Gflop", "shard_size": "1 MB", "result_size": "1 MB"},
  "miners": [{"count": 100, "speed": "10 Gflop/s", "stake": {"type": "pareto", "minimum": 1, "alpha": 1.2}}],
  "network": {"type": "star", "hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}}
})";

class ScalingEngineer : public testing::Test {
 protected:
  // Scales the network to 1,000 nodes with the changes that were made so far. Returns the answer.
  std::string scale(const std::string& name) {
    std::vector<std::string> arguments{"scale",         config_, "--nodes", "10,1000",
                                       "--repetitions", "1",     "--out",   (folder_ / name).string()};
    arguments.emplace_back("--verbose");
    for (const std::string& change : changes_) arguments.insert(arguments.end(), {"--set", change});
    const Outcome outcome = run_program(arguments);
    EXPECT_EQ(outcome.status, 0) << outcome.err;
    return one_line(outcome.out);
  }

  // The cell of the first row that begins with `row`.
  double number(const std::string& file, const std::string& row) const {
    const std::string text = read_file(folder_ / file);
    const std::size_t begin = text.find('\n' + row + ',');
    EXPECT_NE(begin, text.npos) << file << " has no " << row;
    return begin == text.npos ? 0 : std::strtod(text.c_str() + begin + row.size() + 2, nullptr);
  }
  double round_time_s(const std::string& name) const { return number(name + "/summary.csv", "1000,round_time_s,1"); }

  ScratchFolder folder_;
  std::string config_ = folder_.write("network.json", kConfig);
  std::vector<std::string> changes_;
};

TEST_F(ScalingEngineer, RemovesOneBottleneckAfterTheOtherAndGetsWhatWasPromised) {
  EXPECT_THAT(scale("first"), AllOf(HasSubstr("Bottleneck at 1,000 nodes: load imbalance from unequal stake"),
                                    HasSubstr("--set /allocation/weighting=equal")));
  changes_.emplace_back("/allocation/weighting=equal");
  EXPECT_THAT(scale("equal"), HasSubstr("Bottleneck at 1,000 nodes: the coordinator's link"));
  changes_.emplace_back("/network/hub/bandwidth=1 Tbit/s");
  EXPECT_THAT(scale("wide"), testing::Not(HasSubstr("Bottleneck")));

  EXPECT_NEAR(round_time_s("first") / round_time_s("equal"), number("first/limits.csv", "unequal stake"), 1e-6);
  // A link of 1 Tbit/s is nearly as good as the unlimited one of the promise.
  const double promised = number("equal/limits.csv", "the coordinator's link");
  EXPECT_NEAR(round_time_s("equal") / round_time_s("wide"), promised, 0.02 * promised);
}

TEST_F(ScalingEngineer, GetsTheFactorOfTheLimitsTableByPastingThePrintedChange) {
  changes_.emplace_back("/allocation/weighting=equal");
  const std::string answer = scale("slow");
  const std::size_t begin = answer.rfind("--set /network/hub/bandwidth") + 6;
  changes_.push_back(answer.substr(begin, answer.find(' ', begin) - begin));
  EXPECT_THAT(changes_.back(), StartsWith("/network/hub/bandwidth="));
  scale("fast");
  EXPECT_NEAR(round_time_s("slow") / round_time_s("fast"), number("slow/limits.csv", "/network/hub/bandwidth"), 1e-9);
}

TEST_F(ScalingEngineer, SeesASpeedUpThatIsTheWorkOverTheRound) {
  ASSERT_EQ(run_program({"scale", config_, "--nodes", "100", "--quiet", "--out", (folder_ / "s").string()}).status, 0);
  // A round has 400 shards, for each of which a miner needs 1 s.
  EXPECT_NEAR(number("s/summary.csv", "100,speed_up,5") * number("s/summary.csv", "100,round_time_s,5"), 400, 1e-6);
}

TEST_F(ScalingEngineer, IsToldHowToScaleBeyondAFileOfStakes) {
  folder_.write("stakes.csv", "stake\n1\n2\n30\n");
  changes_.emplace_back(R"(/miners=[{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}])");
  const Outcome refused = run_program({"scale", config_, "--nodes", "10", "--set", changes_.back()});
  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr("--set /miners/0/stake/type=empirical"));
  changes_.emplace_back("/miners/0/stake/type=empirical");
  EXPECT_THAT(scale("drawn"), HasSubstr("Bottleneck at 1,000 nodes"));
}

TEST_F(ScalingEngineer, OpensAndResumesAStudyThatWasKilledDuringTheSearch) {
  const auto command = [&](const std::string& out) -> std::vector<std::string> {
    return {"scale", config_,   "--nodes",  "10,100", "--repetitions",
            "1",     "--quiet", "--resume", "--out",  (folder_ / out).string()};
  };
  ASSERT_EQ(run_program(command("whole")).status, 0);
  // The first line of the journal and the six trials come before the search.
  ASSERT_EQ(run_until({"write:10", folder_ / "s" / "trials.journal"}, SIGKILL, command("s")).status, -SIGKILL);
  const Outcome report = run_program({"report", (folder_ / "s").string()});
  EXPECT_EQ(report.status, 0) << report.err;
  EXPECT_NE(read_file(folder_ / "s" / "report.html").find("The study was interrupted"), std::string::npos);
  ASSERT_EQ(run_program(command("s")).status, 0);
  for (const char* file : {"advice.json", "advice-base-100.json", "limits.csv"})
    EXPECT_EQ(read_file(folder_ / "s" / file), read_file(folder_ / "whole" / file)) << file;
}

}  // namespace
}  // namespace stakemine::test::scaling_engineer_test
