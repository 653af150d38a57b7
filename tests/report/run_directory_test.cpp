// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/report/run_directory.hpp"

#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "report/example_result.hpp"
#include "report/scratch_folder.hpp"
#include "report/store/output_file.hpp"

#include <csignal>
#include <filesystem>
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stakemine::report::run_directory_test {
namespace {

using testing::HasSubstr;
using Names = std::set<std::string>;

const Names kFiles = {"advice.json", "config.json",   "manifest.json", "summary.json", "rounds.csv",
                      "miners.csv",  "baselines.csv", "report.html",   "findings.json"};
constexpr std::string_view kConfig = R"({"seed": 1})";

void write_example(const std::filesystem::path& target, Overwrite overwrite) {
  write_run_directory(target, overwrite, example_result(), kConfig, begin_manifest({"stakemine", "run"}));
}

template <typename Error, typename Action>
std::string message_of(Action&& action) {
  try {
    action();
  } catch (const Error& error) {
    return error.what();
  }
  return "nothing was thrown";
}

TEST(RunDirectory, ContainsOnlyItsFiles) {
  const ScratchFolder folder;
  write_example(folder.path() / "run", Overwrite::refuse);
  EXPECT_EQ(folder.names(), Names{"run"});
  EXPECT_EQ(ScratchFolder::names_in(folder.path() / "run"), kFiles);
  EXPECT_EQ(file_text(folder.path() / "run" / "config.json"), "{\"seed\": 1}\n");
  for (const char* name : {"manifest.json", "summary.json"}) {
    const std::string text = file_text(folder.path() / "run" / name);
    EXPECT_TRUE(config::parse_json(text, name).is_object());
  }
}

TEST(RunDirectory, ContainsTheTableThatATaskProduces) {
  const ScratchFolder folder;
  auto result = example_result();
  result.results.columns = {"x"};
  result.results.rows = Matrix{1, 1};
  write_run_directory(folder.path() / "run", Overwrite::refuse, result, kConfig, {});
  EXPECT_EQ(file_text(folder.path() / "run" / "results.csv"), "x\n0\n");
}

TEST(RunDirectory, GetsItsNameWhenItIsComplete) {
  const ScratchFolder folder;
  const auto target = folder.path() / "run";
  RunDirectory directory{target, Overwrite::refuse};
  EXPECT_FALSE(std::filesystem::exists(target));
  directory.write(example_result(), kConfig, {});
  EXPECT_FALSE(std::filesystem::exists(target));
  Names expected = kFiles;
  expected.insert(OwnedFolder::kMark);
  EXPECT_EQ(ScratchFolder::names_in(directory.partial()), expected);
  EXPECT_EQ(directory.publish(), target);
  EXPECT_EQ(ScratchFolder::names_in(target), kFiles);
  EXPECT_EQ(folder.names(), Names{"run"});
}

TEST(RunDirectory, IsRemovedIfTheRunFails) {
  const ScratchFolder folder;
  {
    const RunDirectory directory{folder.path() / "new" / "deeper" / "run", Overwrite::refuse};
    EXPECT_TRUE(std::filesystem::exists(directory.partial()));
  }
  EXPECT_EQ(folder.names(), Names{});
}

TEST(RunDirectory, IsRemovedIfTheDiskIsFull) {
  const ScratchFolder folder;
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  const rlimit small{1 << 16, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  const std::string message = message_of<RunError>(
      [&] { write_run_directory(folder.path() / "run", Overwrite::refuse, many_miners(20'000), kConfig, {}); });
  setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  EXPECT_THAT(message, HasSubstr("cannot write"));
  EXPECT_THAT(message, HasSubstr("miners.csv: File too large"));
  EXPECT_EQ(folder.names(), Names{});
}

TEST(RunDirectory, RefusesAnExistingTargetBeforeItWrites) {
  const ScratchFolder folder;
  write_example(folder.path() / "run", Overwrite::refuse);
  write_text(folder.path() / "run" / "note", "mine");
  EXPECT_THAT(message_of<UserError>([&] { const RunDirectory again(folder.path() / "run", Overwrite::refuse); }),
              HasSubstr("exists already"));
  EXPECT_EQ(folder.names(), Names{"run"});
  EXPECT_EQ(file_text(folder.path() / "run" / "note"), "mine");
}

TEST(RunDirectory, ReplacesAnotherOnRequest) {
  const ScratchFolder folder;
  write_example(folder.path() / "run", Overwrite::refuse);
  write_text(folder.path() / "run" / "report.html", "old");
  write_text(folder.path() / "run" / "note", "mine");
  {
    RunDirectory directory{folder.path() / "run", Overwrite::replace};
    directory.write(example_result(), kConfig, {});
    EXPECT_EQ(file_text(folder.path() / "run" / "report.html"), "old")
        << "the old directory stays until the new one is complete";
    directory.publish();
    EXPECT_EQ(directory.left_behind(), "");
  }
  EXPECT_EQ(folder.names(), Names{"run"});
  Names expected = kFiles;
  expected.insert("note");
  EXPECT_EQ(ScratchFolder::names_in(folder.path() / "run"), expected) << "the user's files stay";
  EXPECT_NE(file_text(folder.path() / "run" / "report.html"), "old");
  EXPECT_EQ(file_text(folder.path() / "run" / "note"), "mine");
}

TEST(RunDirectory, ReplacesAnEmptyOrMissingFolder) {
  const ScratchFolder folder;
  std::filesystem::create_directory(folder.path() / "empty");
  write_example(folder.path() / "empty", Overwrite::replace);
  write_example(folder.path() / "fresh", Overwrite::replace);
  EXPECT_EQ(folder.names(), (Names{"empty", "fresh"}));
  EXPECT_EQ(ScratchFolder::names_in(folder.path() / "empty"), kFiles);
}

TEST(RunDirectory, ReplacesOnlyRunDirectories) {
  const ScratchFolder folder;
  std::filesystem::create_directory(folder.path() / "home");
  write_text(folder.path() / "home" / "thesis.tex", "years of work");
  write_text(folder.path() / "file", "text");
  std::filesystem::create_directory_symlink(folder.path() / "home", folder.path() / "link");
  for (const char* name : {"home", "file", "link"}) {
    EXPECT_THAT(message_of<UserError>([&] { const RunDirectory made(folder.path() / name, Overwrite::replace); }),
                HasSubstr("something else"))
        << name;
  }
  EXPECT_EQ(folder.names(), (Names{"file", "home", "link"}));
  EXPECT_EQ(file_text(folder.path() / "home" / "thesis.tex"), "years of work");
}

TEST(RunDirectory, RefusesATargetThatCannotBeWritten) {
  const ScratchFolder folder;
  write_text(folder.path() / "file", "text");
  for (const std::filesystem::path& target :
       {folder.path() / "file" / "run", folder.path() / "file" / "a" / "run", std::filesystem::path("/proc/run")}) {
    EXPECT_THAT(message_of<UserError>([&] { const RunDirectory made(target, Overwrite::refuse); }),
                HasSubstr("cannot be written"))
        << target;
  }
  EXPECT_THROW(RunDirectory("", Overwrite::refuse), UserError);
  EXPECT_THROW(RunDirectory("/", Overwrite::refuse), UserError);
  EXPECT_EQ(folder.names(), Names{"file"});
}

TEST(RunDirectory, GetsTheNextFreeNameIfItsOwnIsTakenDuringTheRun) {
  const ScratchFolder folder;
  RunDirectory directory{folder.path() / "run", Overwrite::refuse};
  directory.write(example_result(), kConfig, {});
  std::filesystem::create_directory(folder.path() / "run");
  write_text(folder.path() / "run/notes", "mine");
  write_text(folder.path() / "run-2", "mine");
  EXPECT_EQ(directory.publish(), folder.path() / "run-3");
  EXPECT_EQ(folder.names(), (Names{"run", "run-2", "run-3"}));
  EXPECT_EQ(ScratchFolder::names_in(folder.path() / "run-3"), kFiles);
}

TEST(RunDirectory, HasOneWriterAtATime) {
  const ScratchFolder folder;
  {
    const RunDirectory one{folder.path() / "run", Overwrite::refuse};
    EXPECT_THROW(RunDirectory(folder.path() / "run", Overwrite::replace), InUseError);
    write_example(folder.path() / "other", Overwrite::refuse);
  }
  write_example(folder.path() / "run", Overwrite::refuse);
  EXPECT_EQ(folder.names(), (Names{"run", "other"}));
}

// The process may have been killed while it wrote, or while it moved the user's files from the replaced directory.
TEST(RunDirectory, ReusesThePartialFolderOfAKilledRun) {
  const ScratchFolder folder;
  const auto left = folder.path() / "run.partial-1";
  write_example(folder.path() / "run", Overwrite::refuse);
  OwnedFolder killed;
  ASSERT_EQ(killed.claim(left), OwnedFolder::Claim::taken);
  write_text(left / "rounds.csv", "half");
  write_text(left / "note", "mine");
  killed.release();
  ASSERT_EQ(folder.names(), (Names{"run", "run.partial-1"}));
  write_example(folder.path() / "run", Overwrite::replace);
  EXPECT_EQ(folder.names(), Names{"run"});
  EXPECT_EQ(file_text(folder.path() / "run" / "note"), "mine");
}

TEST(RunDirectory, DoesNotUseFoldersOfTheUser) {
  const ScratchFolder folder;
  const Names mine{"run.partial-1", "run.partial-" + std::to_string(::getpid())};
  for (const std::string& name : mine) std::filesystem::create_directory(folder.path() / name);
  write_example(folder.path() / "run/", Overwrite::refuse);
  Names expected = mine;
  expected.insert("run");
  EXPECT_EQ(folder.names(), expected);
}

TEST(OutputFile, RefusesAFileThatExists) {
  const ScratchFolder folder;
  write_text(folder.path() / "file", "text");
  EXPECT_THAT(message_of<RunError>([&] { const OutputFile file(folder.path() / "file"); }), HasSubstr("File exists"));
}

TEST(OutputFile, WritesMoreThanItsBufferHolds) {
  const ScratchFolder folder;
  std::string expected;
  OutputFile file{folder.path() / "file"};
  for (int i = 0; i < 100'000; ++i) {
    const std::string number = std::to_string(i);
    file << number << ' ';
    expected += number + ' ';
  }
  const std::string long_text(1 << 20, 'x');
  file << long_text;
  file.put('!');
  file.finish();
  EXPECT_EQ(file_text(folder.path() / "file"), expected + long_text + '!');
}

TEST(Manifest, QuotesArgumentsAsAShellReadsThem) {
  EXPECT_EQ(shell_command({"stakemine", "run", "a b", "it's", "", "--set", "/miners/1/count=0"}),
            R"(stakemine run 'a b' 'it'\''s' '' --set /miners/1/count=0)");
}

}  // namespace
}  // namespace stakemine::report::run_directory_test
