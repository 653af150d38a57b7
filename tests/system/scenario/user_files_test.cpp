// SPDX-License-Identifier: Apache-2.0
// A user may have files beside and inside the folders that the program writes, and several processes may write to the
// same place. No command may remove or change a file that the program did not write.
#include "stakemine/core/random.hpp"

#include "support/few_cases.hpp"
#include "support/program.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::user_files_test {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";

std::vector<std::string> joined(std::vector<std::string> words, const std::vector<std::string>& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

std::set<std::string> names_in(const fs::path& folder) {
  std::set<std::string> names;
  for (const auto& entry : fs::directory_iterator(folder)) names.insert(entry.path().filename().string());
  return names;
}

// A time limit that suffices on a busy machine.
bool comes_true(const std::function<bool()>& condition) {
  for (int attempt = 0; attempt < 12'000; ++attempt) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
  return false;
}

class UserFiles : public testing::Test {
 protected:
  [[nodiscard]] std::string path(const std::string& name) const { return (folder_ / name).string(); }
  [[nodiscard]] std::vector<std::string> run_to(const std::string& name,
                                                const std::vector<std::string>& more = {}) const {
    return joined({"run", kConfigs + "quickstart.json", "--set", "/rounds=2", "--set", "/report/attack_baselines=false",
                   "--threads", "1", "--quiet", "--out", path(name)},
                  more);
  }
  // Starts a run that lasts until it is stopped and writes a checkpoint after every round.
  [[nodiscard]] std::vector<std::string> endless_run_to(const std::string& name) const {
    return run_to(name, {"--set", "/rounds=10000000", "--checkpoint-every", "0"});
  }
  [[nodiscard]] std::vector<std::string> sweep_to(const std::string& name,
                                                  const std::vector<std::string>& more = {}) const {
    return joined({"sweep", kConfigs + "sweeps/allocation.json", "--set", "/repetitions=2", "--threads", "1", "--quiet",
                   "--out", path(name)},
                  more);
  }
  // Creates a file of the user, including its folders.
  void put(const std::string& name) {
    fs::create_directories((folder_ / name).parent_path());
    folder_.write(name, "years of work: " + name);
    ++files_;
  }
  void expect_kept(const std::string& name, const std::string& now = "") const {
    const std::string place = now.empty() ? name : now;
    ASSERT_TRUE(fs::exists(folder_ / place)) << place;
    EXPECT_EQ(read_file(folder_ / place), "years of work: " + name);
  }
  static void expect_refused(const Outcome& outcome, const std::string& part) {
    EXPECT_EQ(outcome.status, 2) << outcome.err;
    EXPECT_EQ(outcome.error_lines().size(), 1U) << outcome.err;
    EXPECT_THAT(outcome.err, HasSubstr(part));
  }
  ~UserFiles() override { std::printf("[figure] files: %d\n", files_); }

  ScratchFolder folder_;
  int files_ = 0;
};

TEST_F(UserFiles, AFolderNamedLikeTheCheckpointsIsKept) {
  put("y.checkpoints/model.pt");
  put("y.checkpoints/model.checkpoint");
  expect_refused(run_program(run_to("y")), "y.checkpoints: ");
  expect_refused(run_program(run_to("y", {"--force"})), "y.checkpoints: ");
  expect_refused(run_program(run_to("y", {"--resume"})), "y.checkpoints: ");
  expect_kept("y.checkpoints/model.pt");
  expect_kept("y.checkpoints/model.checkpoint");
  EXPECT_THAT(names_in(folder_.path()), ElementsAre("y.checkpoints"));
}

TEST_F(UserFiles, FoldersNamedLikePartialRunsAreKept) {
  const std::vector<std::string> mine{"w.partial-2024-old/a", "w.partial-1/summary.json", "w.partial-999999/a",
                                      "w.partial-999999-1/a", "w.replaced-1/a"};
  for (const std::string& name : mine) put(name);
  fs::create_directory(folder_ / "w.partial-2");
  EXPECT_EQ(run_program(run_to("w")).status, 0);
  EXPECT_EQ(run_program(run_to("w", {"--force"})).status, 0);
  for (const std::string& name : mine) expect_kept(name);
  EXPECT_TRUE(fs::exists(folder_ / "w.partial-2"));
  EXPECT_EQ(names_in(folder_.path()).size(), 7U) << "the folder must contain the user's files and the run";
}

TEST_F(UserFiles, ForceKeepsThemInARunDirectory) {
  ASSERT_EQ(run_program(run_to("y", {"--trace"})).status, 0);
  const auto written = names_in(folder_ / "y");
  put("y/notes.txt");
  put("y/figures/loss.pdf");
  const Outcome outcome = run_program(run_to("y", {"--force", "--seed", "5"}));
  EXPECT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_EQ(outcome.err, "");
  expect_kept("y/notes.txt");
  expect_kept("y/figures/loss.pdf");
  auto expected = written;
  expected.erase("trace.json");
  expected.insert({"notes.txt", "figures"});
  EXPECT_EQ(names_in(folder_ / "y"), expected) << "the files of the old run must be removed";
  EXPECT_THAT(names_in(folder_.path()), ElementsAre("y"));
}

TEST_F(UserFiles, AFolderWithAManifestOfAnotherProgramIsNoRunDirectory) {
  put("y/manifest.json");
  put("y/summary.json");
  expect_refused(run_program(run_to("y", {"--force"})), "something else");
  expect_kept("y/manifest.json");
}

TEST_F(UserFiles, ForceKeepsThemInAStudy) {
  ASSERT_EQ(run_program({"scale", kConfigs + "star-scaling.json", "--nodes", "10,20,30", "--rounds", "1", "--quiet",
                         "--out", path("s")})
                .status,
            0);
  put("s/notes.txt");
  put("s/sweep.csv.partial-draft");
  put("s/runs/mine/summary.json");
  const std::vector<std::string> keep{"--set", "/keep_runs=first"};
  ASSERT_EQ(run_program(sweep_to("s", joined(keep, {"--force"}))).status, 0);
  ASSERT_EQ(run_program(sweep_to("fresh", keep)).status, 0);
  for (const char* name : {"s/notes.txt", "s/sweep.csv.partial-draft", "s/runs/mine/summary.json"}) expect_kept(name);
  auto expected = names_in(folder_ / "fresh");
  expected.insert({"notes.txt", "sweep.csv.partial-draft"});
  EXPECT_EQ(names_in(folder_ / "s"), expected) << "the files of the old study must be removed";
  ASSERT_EQ(run_program(sweep_to("s", {"--force"})).status, 0);
  EXPECT_THAT(names_in(folder_ / "s" / "runs"), ElementsAre("mine"));
}

TEST_F(UserFiles, ARefusedForceRemovesNothing) {
  {
    RunningProgram killed{endless_run_to("y")};
    ASSERT_TRUE(comes_true([&] { return fs::exists(folder_ / "y.checkpoints" / "run-1.checkpoint"); }));
    killed.send(SIGKILL);
    ASSERT_EQ(killed.wait().status, -SIGKILL);
  }
  put("y/thesis.tex");
  expect_refused(run_program(run_to("y", {"--force"})), "something else");
  expect_kept("y/thesis.tex");
  EXPECT_TRUE(fs::exists(folder_ / "y.checkpoints" / "run-1.checkpoint"));
}

TEST_F(UserFiles, OnlyOneProcessCanWriteARun) {
  RunningProgram first{endless_run_to("y")};
  ASSERT_TRUE(comes_true([&] { return fs::exists(folder_ / "y.checkpoints" / "run-1.checkpoint"); }));
  for (const std::vector<std::string>& options : {std::vector<std::string>{}, {"--force"}, {"--resume"}})
    expect_refused(run_program(run_to("y", options)), "another process is writing this run");
  expect_refused(run_program({"stress", kConfigs + "quickstart.json", "--quiet", "--out", path("y")}),
                 "another process is writing this run");
  first.send(SIGINT);
  EXPECT_EQ(first.wait().status, 130);
  EXPECT_THAT(names_in(folder_.path()), UnorderedElementsAre("y", "y.checkpoints"));
  EXPECT_EQ(run_program(run_to("y", {"--force"})).status, 0);
  EXPECT_THAT(names_in(folder_.path()), ElementsAre("y"));
}

TEST_F(UserFiles, OnlyOneProcessCanWriteAStudy) {
  const auto long_sweep = [&](const std::vector<std::string>& more) {
    return sweep_to("s", joined({"--set", "/repetitions=10000"}, more));
  };
  RunningProgram first{long_sweep({})};
  const fs::path journal = folder_ / "s" / "trials.journal";
  ASSERT_TRUE(comes_true([&] { return fs::exists(journal) && fs::file_size(journal) > 1000; }));
  const std::string before = read_file(journal);
  for (const std::vector<std::string>& options : {std::vector<std::string>{}, {"--force"}, {"--resume"}})
    expect_refused(run_program(long_sweep(options)), "another process is writing this study");
  expect_refused(
      run_program({"scale", kConfigs + "star-scaling.json", "--nodes", "10", "--force", "--quiet", "--out", path("s")}),
      "another process is writing this study");
  EXPECT_TRUE(read_file(journal).starts_with(before));
  first.send(SIGINT);
  EXPECT_EQ(first.wait().status, 130);
  EXPECT_TRUE(read_file(journal).starts_with(before));
  EXPECT_FALSE(fs::exists(folder_ / "s" / ".stakemine"));
  EXPECT_EQ(run_program({"report", path("s")}).status, 0);
}

TEST_F(UserFiles, AResultWhoseNameWasTakenIsNeverRemoved) {
  RunningProgram first{endless_run_to("y")};
  ASSERT_TRUE(comes_true([&] { return fs::exists(folder_ / "y.checkpoints" / "run-1.checkpoint"); }));
  put("y/thesis.tex");
  put("y-2/thesis.tex");
  first.send(SIGINT);
  const Outcome outcome = first.wait();
  EXPECT_NE(outcome.status, 0);
  EXPECT_THAT(outcome.err, HasSubstr("the result is in " + path("y-3")));
  expect_kept("y/thesis.tex");
  expect_kept("y-2/thesis.tex");
  const std::string summary = read_file(folder_ / "y-3" / "summary.json");
  fs::remove_all(folder_ / "y");
  for (int again = 0; again < 2; ++again) EXPECT_EQ(run_program(run_to("y", {"--force"})).status, 0);
  EXPECT_EQ(read_file(folder_ / "y-3" / "summary.json"), summary);
  EXPECT_THAT(names_in(folder_.path()), UnorderedElementsAre("y", "y-2", "y-3"));
}

TEST_F(UserFiles, LinksAreNotFollowed) {
  put("important/run-0.checkpoint");
  put("important/run.rounds");
  put("victim");
  fs::create_directory_symlink("important", folder_ / "y.checkpoints");
  expect_refused(run_program(run_to("y", {"--force"})), "y.checkpoints: ");
  fs::remove(folder_ / "y.checkpoints");
  fs::create_directory_symlink("important", folder_ / "y.partial-1");
  {
    RunningProgram killed{endless_run_to("y")};
    ASSERT_TRUE(comes_true([&] { return fs::exists(folder_ / "y.checkpoints" / "run-1.checkpoint"); }));
    killed.send(SIGKILL);
    ASSERT_EQ(killed.wait().status, -SIGKILL);
  }
  // Put symbolic links in the places where the next run writes its checkpoints and rounds.
  for (const char* name : {"run-0.checkpoint", "run-0.checkpoint.partial", "run-1.checkpoint.partial", "run.rounds"}) {
    fs::remove(folder_ / "y.checkpoints" / name);
    fs::create_symlink("../victim", folder_ / "y.checkpoints" / name);
  }
  const fs::path checkpoint = folder_ / "y.checkpoints" / "run-1.checkpoint";
  fs::remove(checkpoint);
  {
    RunningProgram resumed{joined(endless_run_to("y"), {"--resume"})};
    ASSERT_TRUE(comes_true([&] { return fs::exists(checkpoint); }));
    resumed.send(SIGINT);
    EXPECT_EQ(resumed.wait().status, 130);
  }
  EXPECT_EQ(run_program(run_to("y", {"--force"})).status, 0);
  expect_kept("victim");
  expect_kept("important/run-0.checkpoint");
  expect_kept("important/run.rounds");
}

TEST_F(UserFiles, APageReplacesOnlyOtherPages) {
  ASSERT_EQ(run_program(run_to("a")).status, 0);
  ASSERT_EQ(run_program(run_to("b", {"--seed", "2"})).status, 0);
  put("notes.txt");
  fs::create_symlink("notes.txt", folder_ / "link.html");
  const auto page = [&](const std::string& name) {
    return run_program({"report", path("a"), path("b"), "--out", path(name)});
  };
  expect_refused(page("notes.txt"), "not a page of stakemine");
  expect_refused(page("link.html"), "not a page of stakemine");
  expect_kept("notes.txt");
  put("page.html.partial-1");
  for (int again = 0; again < 2; ++again) EXPECT_EQ(page("page.html").status, 0);
  expect_kept("page.html.partial-1");
}

TEST_F(UserFiles, SimultaneousRunsGetDifferentFolders) {
  const std::string command =
      "cd '" + folder_.path().string() + "' && for i in 1 2 3 4 5 6; do '" STAKEMINE_PROGRAM "' run '" + kConfigs +
      "quickstart.json' --rounds 2 --threads 1 --quiet & '" STAKEMINE_PROGRAM "' sweep '" + kConfigs +
      "sweeps/allocation.json' --set /repetitions=1 --threads 1 --quiet & done; wait";
  ASSERT_EQ(std::system(command.c_str()), 0);
  std::set<std::string> expected;
  for (const char* name : {"quickstart-", "allocation-"})
    for (int number = 1; number <= 6; ++number) expected.insert(name + std::to_string(number));
  EXPECT_EQ(names_in(folder_ / "runs"), expected);
}

// Puts files of the user in places that the program might use, and kills commands at random moments.
class AnyCommand : public UserFiles {
 protected:
  void survive(int commands) {
    for (int command = 0; command < commands; ++command) {
      for (std::uint64_t file = random_.below(4); file > 0; --file) put_somewhere();
      // Remove a file that would block all later runs, like a user would.
      if (command % 8 == 7) move_away();
      std::vector<std::string> arguments = random_.below(3) == 0 ? sweep_to("y") : run_to("y");
      if (const auto choice = random_.below(4); choice > 0)
        arguments.emplace_back(choice == 1 ? "--resume" : "--force");
      if (arguments.front() == "run") arguments.insert(arguments.end(), {"--checkpoint-every", "0"});
      const int kill_after_ms = random_.below(2) == 0 ? 1 + static_cast<int>(random_.below(80)) : 0;
      const Outcome outcome = run_at_most(kill_after_ms, arguments);
      ASSERT_THAT(outcome.status, testing::AnyOf(0, 2, -SIGKILL)) << outcome.err;
      expect_all_there();
      if (HasFailure()) return;
    }
  }

 private:
  void put_somewhere() {
    static constexpr const char* kFolders[] = {"y",           "y",           "y/sub",         "y/runs",
                                               "y/runs/mine", "y.partial-1", "y.partial-2",   "y.partial-77",
                                               "y-2",         "y.old",       "y.replaced-1/", "y.checkpoints"};
    const std::string folder = kFolders[random_.below(std::size(kFolders))];
    // Choose a place beside the program's files or in a folder of the user.
    if (folder == "y" && !fs::exists(folder_ / "y")) return;
    const std::string name = "mine-" + std::to_string(files_) + ".txt";
    put(folder + "/" + name);
    written_[name] = "years of work: " + folder + "/" + name;
  }
  void move_away() {
    for (const char* name : {"y", "y.checkpoints"})
      if (fs::exists(folder_ / name)) fs::rename(folder_ / name, folder_ / (name + std::to_string(files_) + ".moved"));
    files_ += 1;
  }
  void expect_all_there() const {
    std::map<std::string, std::string> found;
    for (const auto& entry : fs::recursive_directory_iterator(folder_.path()))
      if (const std::string name = entry.path().filename().string(); name.starts_with("mine-"))
        found[name] = read_file(entry.path());
    EXPECT_EQ(found, written_);
  }

  KeyedRandom random_{16, Purpose::test};
  std::map<std::string, std::string> written_;
};

TEST_F(AnyCommand, OfFifty) {
  survive(few_or_all(16, 50));
}

TEST_F(AnyCommand, DISABLED_OfTwoThousand) {
  survive(2000);
}

}  // namespace
}  // namespace stakemine::test::user_files_test
