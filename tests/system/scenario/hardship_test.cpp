// SPDX-License-Identifier: Apache-2.0
// Problems of the environment: a full disk, a closed pipe, missing memory or threads, a killed process. Each must give
// one clear error, without half-written files and without hanging.
#include "support/program.hpp"

#include <algorithm>
#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

namespace stakemine::test::hardship_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kQuickstart = std::string{STAKEMINE_SOURCE_DIR} + "/configs/quickstart.json";

class Hardship : public testing::Test {
 protected:
  // Runs a shell command, in which $P is the program and $D the folder. Both outputs go to one file.
  int shell(const std::string& command) {
    const std::string whole = "P='" STAKEMINE_PROGRAM "'; D='" + folder_.path().string() + "/d'; C='" + kQuickstart +
                              "'; mkdir -p $D; { " + command + " ; } > '" + (folder_ / "said").string() + "' 2>&1";
    const int status = std::system(("bash -o pipefail -c '" + escaped(whole) + "'").c_str());
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  }
  std::string said() const { return read_file(folder_ / "said"); }
  std::vector<std::string> left() const {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(folder_ / "d"))
      names.push_back(entry.path().filename().string());
    std::ranges::sort(names);
    return names;
  }

 private:
  static std::string escaped(const std::string& text) {
    std::string out;
    for (const char character : text) out += character == '\'' ? std::string{"'\\''"} : std::string{character};
    return out;
  }
  ScratchFolder folder_;
};

TEST_F(Hardship, AFullDisk) {
  EXPECT_EQ(shell("ulimit -f 16; $P run $C --rounds 2 --quiet --out $D/r"), 1);
  EXPECT_THAT(said(), HasSubstr("cannot write"));
  EXPECT_EQ(std::ranges::count(said(), '\n'), 1) << said();
  EXPECT_THAT(left(), IsEmpty());
}

TEST_F(Hardship, AFullDiskDuringALongRun) {
  EXPECT_EQ(shell("ulimit -f 16; $P run $C --rounds 1000000 --quiet --out $D/r"), 1);
  EXPECT_THAT(said(), HasSubstr("run.rounds"));
  EXPECT_EQ(std::ranges::count(said(), '\n'), 1) << said();
  EXPECT_THAT(left(), IsEmpty());
}

TEST_F(Hardship, AFolderThatCannotBeWritten) {
  EXPECT_EQ(shell("touch $D/file; $P run $C --rounds 2 --quiet --out $D/file/r"), 2);
  EXPECT_THAT(said(), HasSubstr("cannot be written"));
  EXPECT_EQ(std::ranges::count(said(), '\n'), 1) << said();
  EXPECT_EQ(shell("$P run $C --rounds 2 --quiet --out /proc/stakemine/r"), 2);
}

TEST_F(Hardship, AClosedStandardOutput) {
  EXPECT_EQ(shell("$P list >/dev/full"), 1);
  EXPECT_THAT(said(), HasSubstr("cannot write to"));
  EXPECT_EQ(shell("$P run $C --rounds 2 --quiet --json --out $D/r >/dev/full"), 1);
  EXPECT_THAT(said(), HasSubstr("cannot write to"));
  EXPECT_THAT(left(), ElementsAre("r")) << "the run directory must be complete";
}

TEST_F(Hardship, AClosedStandardError) {
  EXPECT_EQ(
      shell("($P run $C --rounds 300 --out $D/r 2>&1 >/dev/null; echo $? >$D/status) | true; sleep 0.1; cat $D/status"),
      0);
  EXPECT_THAT(said(), HasSubstr("0"));
  EXPECT_THAT(left(), ElementsAre("r", "status"));
}

TEST_F(Hardship, TooLittleMemory) {
  EXPECT_EQ(shell("ulimit -v 600000; $P run $C --set /miners/0/count=3000000 --threads 2 --rounds 2 --quiet --out $D/r "
                  "--set /runtime/memory_limit=1e11"),
            1);
  EXPECT_THAT(said(), HasSubstr("memory"));
  EXPECT_THAT(left(), IsEmpty());
}

TEST_F(Hardship, TenThousandThreads) {
  EXPECT_EQ(shell("$P run $C --threads 10000 --quiet --out $D/r"), 2);
  EXPECT_THAT(said(), HasSubstr("/runtime/threads"));
  EXPECT_EQ(shell("$P stress $C --threads 10000 --quiet --out $D/r"), 2);
  EXPECT_THAT(said(), HasSubstr("--threads"));
  EXPECT_THAT(left(), IsEmpty());
}

// Starts process $K and waits until it has written some rounds.
const std::string kStartLongRun =
    "$P run $C --rounds 1000000 --set /report/attack_baselines=false --checkpoint-every 1h --quiet --out $D/r & K=$!; "
    "while kill -0 $K && [ ! -s $D/r.checkpoints/run.rounds ]; do sleep 0.01; done; ";

TEST_F(Hardship, TheNextRunRemovesTheFilesOfAKilledOne) {
  shell(kStartLongRun + "kill -9 $K; wait $K");
  EXPECT_THAT(left(), testing::Contains(HasSubstr("r.partial-")));
  EXPECT_EQ(shell("mkdir $D/r.partial-mine; $P run $C --rounds 2 --quiet --out $D/r"), 0) << said();
  EXPECT_THAT(left(), ElementsAre("r", "r.partial-mine"));
}

TEST_F(Hardship, TheNextRunKeepsTheFilesOfARunningOne) {
  EXPECT_EQ(shell(kStartLongRun +
                  "$P run $C --rounds 2 --quiet --out $D/r; ls $D; ls $D/r.checkpoints; kill -9 $K; wait $K; true"),
            0);
  EXPECT_THAT(said(), HasSubstr("r.partial-"));
  EXPECT_THAT(said(), HasSubstr("run.rounds")) << "the rounds of the running process must remain";
}

}  // namespace
}  // namespace stakemine::test::hardship_test
