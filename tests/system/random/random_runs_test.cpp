// SPDX-License-Identifier: Apache-2.0
// The test program random_runs itself: it finds what is wrong, and replays it.
#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::random_runs_test {
namespace {

using testing::HasSubstr;

class RandomRuns : public testing::Test {
 protected:
  Outcome random_runs(std::vector<std::string> arguments, int smaller_configs = 0) const {
    arguments.insert(arguments.end(),
                     {"--keep", (folder_ / "kept").string(), "--smaller", std::to_string(smaller_configs)});
    return RunningProgram{arguments, "", RANDOM_RUNS_PROGRAM}.wait();
  }
  // A build that is wrong: where the shell pattern fits its arguments, it takes another seed than it is told.
  [[nodiscard]] std::string wrong_build(const std::string& pattern) const {
    const std::string path = folder_.write(
        "wrong_build", "#!/bin/sh\ncase \"$*\" in\n" + pattern + ") exec " + STAKEMINE_PROGRAM +
                           " \"$@\" --seed 1234567 ;;\n*) exec " + STAKEMINE_PROGRAM + " \"$@\" ;;\nesac\n");
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }
  [[nodiscard]] std::string kept(const std::string& file) const { return read_file(folder_ / "kept" / file); }

  ScratchFolder folder_;
};

TEST_F(RandomRuns, ABuildAgreesWithItself) {
  const Outcome outcome = random_runs({"--runs", "3", "--against", STAKEMINE_PROGRAM, "--digests"});
  EXPECT_EQ(outcome.status, 0) << outcome.out << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("3 runs compared"));
}

TEST_F(RandomRuns, AMissingBuildIsAnError) {
  const Outcome outcome = random_runs({"--runs", "1", "--against", (folder_ / "missing").string()});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, HasSubstr("--against"));
}

TEST_F(RandomRuns, ADifferenceBetweenBuildsIsKeptMadeSmallerAndReplayed) {
  const std::vector<std::string> builds{"--program", wrong_build("run*"), "--against", STAKEMINE_PROGRAM};
  std::vector<std::string> arguments = builds;
  arguments.insert(arguments.end(), {"--runs", "1", "--seed", "3"});
  Outcome outcome = random_runs(arguments, 20);
  EXPECT_EQ(outcome.status, 1) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("FAILURE in case 0, other_build"));
  EXPECT_THAT(outcome.out, HasSubstr("--seed 3 --case 0"));
  EXPECT_LT(kept("case-0/smaller.json").size(), kept("case-0/config.json").size());
  EXPECT_NE(kept("case-0/reference/rounds.csv"), kept("case-0/other_build/rounds.csv"));

  arguments = builds;
  arguments.insert(arguments.end(), {"--seed", "3", "--case", "0"});
  outcome = random_runs(arguments);
  EXPECT_EQ(outcome.status, 1);
  EXPECT_THAT(outcome.out, HasSubstr("FAILURE in case 0, other_build"));
}

TEST_F(RandomRuns, ARefusalThatOnlyOneBuildGivesIsFoundUnlessItIsLifted) {
  // This build refuses every config the first time that it runs.
  const std::string strict = folder_.write(
      "strict_build", std::string{"#!/bin/sh\nif [ \"$1\" = run ] && mkdir \"$0.has_run\" 2>/dev/null; then\n"
                                  "echo 'config.json: /game: is too new' >&2; exit 2; fi\nexec "} +
                          STAKEMINE_PROGRAM + " \"$@\"\n");
  std::filesystem::permissions(strict, std::filesystem::perms::owner_all);
  const Outcome outcome = random_runs({"--runs", "1", "--against", strict});
  EXPECT_EQ(outcome.status, 1) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("FAILURE in case 0, a refusal"));
  std::filesystem::remove(strict + ".has_run");
  const Outcome lifted = random_runs({"--runs", "1", "--against", strict, "--lifted", "is too new"});
  EXPECT_EQ(lifted.status, 0) << lifted.out;
  EXPECT_THAT(lifted.out, HasSubstr(", 1 lifted"));
}

TEST_F(RandomRuns, AResultThatDependsOnThreadsIsFound) {
  const Outcome outcome = random_runs({"--runs", "1", "--program", wrong_build("*--threads\\ [2-8]*")});
  EXPECT_EQ(outcome.status, 1) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("FAILURE in case 0, threads"));
}

TEST_F(RandomRuns, AResumedRunThatDiffersIsFound) {
  const Outcome outcome =
      random_runs({"--case", "0", "--times", few_or_all("8", "20"), "--program", wrong_build("*--resume*")});
  EXPECT_EQ(outcome.status, 1) << outcome.err;
  EXPECT_THAT(outcome.out, HasSubstr("FAILURE in case 0, kills"));
}

}  // namespace
}  // namespace stakemine::test::random_runs_test
