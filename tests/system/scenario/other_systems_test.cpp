// SPDX-License-Identifier: Apache-2.0
// Uses the program on imitated file systems, in containers and under launchers (support/imitated_system.cpp).
#include "support/program.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/utsname.h>
#include <unistd.h>

namespace stakemine::other_systems_test {
namespace {

namespace fs = std::filesystem;
using test::Outcome;
using test::read_file;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Words = std::vector<std::string>;

Words operator+(Words left, const Words& right) {
  left.insert(left.end(), right.begin(), right.end());
  return left;
}

Words names_in(const fs::path& folder) {
  Words names;
  for (const fs::directory_entry& entry : fs::directory_iterator{folder}) names.push_back(entry.path().filename());
  std::ranges::sort(names);
  return names;
}

class OtherSystem : public testing::Test {
 protected:
  // Runs the program. `before` has more variables, and may end with a program that starts it.
  [[nodiscard]] Outcome start(const Words& arguments, const Words& before = {}) const {
    const Words variables{std::string{"LD_PRELOAD="} + STAKEMINE_IMITATED_SYSTEM + " " + STAKEMINE_FAULTY_DISK,
                          "ASAN_OPTIONS=verify_asan_link_order=0:alloc_dealloc_mismatch=0", "IMITATED=" + imitated,
                          "IMITATED_FOLDER=" + disk.path().string(), "IMITATED_ROOT=" + files.path().string()};
    return test::RunningProgram{variables + before + Words{STAKEMINE_PROGRAM} + arguments, "", "/usr/bin/env"}.wait();
  }
  [[nodiscard]] Outcome run(const Words& options = {}, const Words& before = {}) const {
    return start(Words{"run", network, "--out", out} + options, before);
  }
  // Sends the signal while the third checkpoint is written.
  [[nodiscard]] Outcome run_until(int signal, const Words& options = {}) const {
    return run(
        Words{"--checkpoint-every", "0"} + options,
        {"FAULTY_DISK=" + out + ".checkpoints", "FAULTY_CALL=rename:3", "FAULTY_SIGNAL=" + std::to_string(signal)});
  }
  [[nodiscard]] Outcome part(const std::string& which) const {
    return start({"sweep", sweep, "--out", out, "--part", which});
  }
  void expect_done(const Outcome& outcome) const {
    EXPECT_EQ(outcome.status, 0) << outcome.err;
    EXPECT_THAT(names_in(disk.path()), ElementsAre("a"));
    EXPECT_THAT(names_in(out), testing::Each(Not(testing::StartsWith("."))));
  }
  void write_system_file(const std::string& name, const std::string& content) const {
    fs::create_directories((files / name).parent_path());
    files.write(name, content);
  }

  test::ScratchFolder disk, files;
  std::string imitated, out = disk / "a";
  std::string network =
      files.write("network.json", R"({"seed": 1, "rounds": 8, "task": "synthetic", "miners": [{"count": 4}]})");
  std::string sweep = files.write("sweep.json", R"({"base": "network.json", "repetitions": 2,
      "metrics": ["virtual_time_s"], "axes": [{"pointer": "/miners/0/count", "values": [2, 3]}]})");
};

class OtherDisk : public OtherSystem, public testing::WithParamInterface<const char*> {
 protected:
  void SetUp() override { imitated = GetParam(); }
};

TEST_P(OtherDisk, ARunIsWrittenAndReplaced) {
  expect_done(run());
  disk.write("a/notes.txt", "mine");
  expect_done(run({"--force", "--rounds", "5"}));
  EXPECT_THAT(read_file(out + "/config.json"), HasSubstr("\"rounds\": 5"));
  EXPECT_EQ(read_file(out + "/notes.txt"), "mine");
}

TEST_P(OtherDisk, InterruptedAndKilledRunsAreResumed) {
  expect_done(run());
  const std::string expected = read_file(out + "/rounds.csv");
  for (const int signal : {SIGINT, SIGKILL}) {
    fs::remove_all(out);
    EXPECT_THAT(run_until(signal).err, Not(HasSubstr("asynchronous")));
    ASSERT_TRUE(fs::exists(out + ".checkpoints/run-0.checkpoint"));
    expect_done(run({"--resume"}));
    EXPECT_EQ(read_file(out + "/rounds.csv"), expected);
  }
}

TEST_P(OtherDisk, ALongRunLeavesNoFolderForItsRounds) {
  expect_done(run({"--rounds", "4200", "--threads", "1"}));
}

TEST_P(OtherDisk, PartsAreRepeatedAndJoined) {
  for (const char* which : {"1/2", "2/2", "2/2"}) EXPECT_EQ(part(which).status, 0);
  expect_done(start({"report", out}));
  const std::string joined = read_file(out + "/sweep.csv");
  expect_done(start({"sweep", sweep, "--out", out, "--force"}));
  EXPECT_EQ(read_file(out + "/sweep.csv"), joined);
}

INSTANTIATE_TEST_SUITE_P(, OtherDisk,
                         testing::Values("windows", "nfs", "squashed", "no_locks", "windows_squashed_no_locks"),
                         [](const auto& disk) { return std::string{disk.param}; });

TEST_F(OtherSystem, WithoutLocksAHolderThatMayBeAliveIsRespected) {
  imitated = "no_locks";
  (void)run_until(SIGKILL);
  utsname machine{};
  ASSERT_EQ(::uname(&machine), 0);
  const std::string lock = "a.partial-1/.stakemine-lock";
  for (const std::string& holder :
       Words{std::to_string(::getpid()) + " " + machine.nodename, "99999999 other-node", ""}) {
    disk.write(lock, holder);
    const Outcome refused = run({"--resume"});
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.error_lines(), ElementsAre(HasSubstr("if it has ended, remove " + (disk / lock).string())));
  }
  fs::remove(disk / lock);
  expect_done(run({"--resume"}));
}

TEST_F(OtherSystem, ARefusalBecauseOfTheOwnerSaysSo) {
  const auto expect_refusal = [&](const Words& arguments, const std::string& folder) {
    const Outcome refused = start(arguments, {"IMITATED=foreign", "IMITATED_FOLDER=" + folder});
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.error_lines(), testing::Contains(HasSubstr(folder + ": its owner is another user")));
  };
  (void)run_until(SIGINT);
  expect_refusal({"run", network, "--out", out, "--resume"}, out + ".checkpoints");
  expect_done(run({"--resume"}));
  expect_refusal({"run", network, "--out", out, "--force"}, out);
  fs::remove_all(out);
  EXPECT_EQ(part("1/1").status, 0);
  expect_refusal({"report", out}, out);
}

TEST_F(OtherSystem, TheMemoryLimitOfAJobIsSeen) {
  write_system_file("proc/self/cgroup", "0::/slurm/job_7/step_0\n");
  write_system_file("sys/fs/cgroup/slurm/job_7/memory.max", "8000000\n");
  write_system_file("sys/fs/cgroup/slurm/job_7/memory.current", "1000000\n");
  const Outcome refused = run({"--set", "/miners/0/count=200000"});
  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr("may be used"));
}

TEST_F(OtherSystem, AContainerThatIsFullOfCachedFilesHasRoom) {
  write_system_file("sys/fs/cgroup/memory.max", "4000000000\n");
  write_system_file("sys/fs/cgroup/memory.current", "3999999000\n");
  write_system_file("sys/fs/cgroup/memory.stat", "anon 9000000\nactive_file 1000000000\ninactive_file 2900000000\n");
  expect_done(run());
}

TEST_F(OtherSystem, ThreadsFollowTheMaskAndTheQuota) {
  const std::string one_thread = "\"threads\": 1,";
  expect_done(run({}, {"taskset", "--cpu-list", std::to_string(::sched_getcpu())}));
  EXPECT_THAT(read_file(out + "/manifest.json"), HasSubstr(one_thread));
  write_system_file("sys/fs/cgroup/cpu.max", "100000 100000\n");
  expect_done(run({"--force"}));
  EXPECT_THAT(read_file(out + "/manifest.json"), HasSubstr(one_thread));
}

TEST_F(OtherSystem, RoundsOfAnotherMathLibraryAreKeptAndComputedAgain) {
  imitated = "other_math";
  (void)run_until(SIGINT);
  imitated = "";
  const Outcome resumed = run({"--resume"});
  EXPECT_EQ(resumed.status, 0);
  EXPECT_THAT(resumed.err, AllOf(HasSubstr("computed again"), HasSubstr("another math library")));
  EXPECT_THAT(names_in(disk.path()), ElementsAre("a", "a.old-1", "a.old-1.checkpoints"));
  EXPECT_THAT(start({"report", out}).err, IsEmpty());
  const std::string note = "a.old-1: was computed with another math library";
  EXPECT_THAT(start({"report", out + ".old-1"}).err, HasSubstr(note));
  EXPECT_THAT(start({"diff", out, out + ".old-1"}).err, HasSubstr(note));
}

TEST_F(OtherSystem, PartsOfDifferentMathLibrariesAreJoinedWithANote) {
  EXPECT_EQ(part("1/2").status, 0);
  imitated = "other_math";
  EXPECT_EQ(part("2/2").status, 0);
  const Outcome joined = start({"report", out});
  expect_done(joined);
  EXPECT_THAT(joined.error_lines(), ElementsAre(HasSubstr("its parts were computed with different math libraries")));
}

TEST_F(OtherSystem, CopiesThatWouldAllDoTheSameWorkAreRefused) {
  const auto expect_refusal = [&](const Outcome& refused, const char* remedy) {
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.error_lines(), ElementsAre(AllOf(HasSubstr(remedy), HasSubstr("STAKEMINE_MPI=off"))));
    EXPECT_THAT(names_in(disk.path()), IsEmpty());
  };
  const std::string srun = "SLURM_STEP_NUM_TASKS=4";
  expect_refusal(run({}, {srun}), "--mpi=pmix");
  expect_refusal(start({"sweep", sweep, "--out", out}, {srun}), "--mpi=pmix");
  for (const std::string& launcher : Words{srun, "OMPI_COMM_WORLD_SIZE=4", "PMI_SIZE=4"})
    expect_refusal(start({"stress", network, "--out", out}, {launcher}), "start one");
  expect_done(run({}, {srun, "STAKEMINE_MPI=off"}));
  expect_done(run({"--force"}, {"SLURM_NTASKS=4", "SLURM_PROCID=0"}));  // a batch script, without srun
  fs::remove_all(out);
  EXPECT_EQ(start({"sweep", sweep, "--out", out, "--part", "1/4"}, {srun}).status, 0);
}

TEST_F(OtherSystem, ABindingThatLeavesCoresIdleIsNamed) {
  if (!fs::exists(fs::path{STAKEMINE_PROGRAM}.parent_path() / "stakemine_mpi.so")) GTEST_SKIP() << "needs Open MPI";
  const Outcome bound = run({}, {"mpirun", "--allow-run-as-root", "--oversubscribe", "--bind-to", "none", "--mca",
                                 "pml", "ob1", "--mca", "btl", "self,vader", "-n", "2", "env", "IMITATED=many_cores"});
  expect_done(bound);
  EXPECT_THAT(bound.err, AllOf(HasSubstr("of the 2048 cores"), HasSubstr("--bind-to none")));
}

TEST_F(OtherSystem, SlurmArraysMayCountFromZeroOrOne) {
  for (const int first : {0, 1}) {
    fs::remove_all(out);
    for (const int task : {first, first + 1}) {
      const Words command{std::string{"STAKEMINE="} + STAKEMINE_PROGRAM,
                          "SLURM_ARRAY_TASK_ID=" + std::to_string(task),
                          "SLURM_ARRAY_TASK_MIN=" + std::to_string(first),
                          "SLURM_ARRAY_TASK_MAX=" + std::to_string(first + 1),
                          "bash",
                          std::string{STAKEMINE_SOURCE_DIR} + "/tools/slurm/sweep.sbatch",
                          sweep,
                          out};
      EXPECT_EQ(test::RunningProgram(command, "", "/usr/bin/env").wait().status, 0);
    }
    EXPECT_THAT(names_in(out + "/parts"), ElementsAre("1-of-2", "2-of-2"));
  }
}

TEST_F(OtherSystem, ABrowserThatCannotStartSaysWhy) {
  expect_done(run());
  const std::string browser =
      files.write("browser", "#!/bin/sh\nprintf 'first\\nsecond\\nthird\\nNo usable sandbox\\n' >&2\n");
  fs::permissions(browser, fs::perms::owner_all);
  const Outcome failed = start({"report", out, "--figures", files / "figures"}, {"STAKEMINE_BROWSER=" + browser});
  EXPECT_EQ(failed.status, 1);
  EXPECT_THAT(failed.error_lines(),
              ElementsAre(testing::EndsWith(R"(messages: "second" "third" "No usable sandbox")")));
}

}  // namespace
}  // namespace stakemine::other_systems_test
