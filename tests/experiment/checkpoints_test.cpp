// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/checkpoints.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "support/scratch_path.hpp"

#include <fstream>
#include <iterator>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::checkpoints_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class CheckpointFolder : public testing::Test {
 protected:
  [[nodiscard]] Checkpoints open(const std::string& identity = "id") {
    return {folder(), identity, 0, [this](const std::string& line) { warnings_.push_back(line); }};
  }
  [[nodiscard]] std::filesystem::path folder() const { return path_.file().string() + ".checkpoints"; }
  [[nodiscard]] std::filesystem::path file(int slot) const {
    return folder() / ("run-" + std::to_string(slot) + ".checkpoint");
  }
  void write_checkpoints(std::initializer_list<std::uint64_t> rounds) {
    Checkpoints checkpoints = open();
    for (const std::uint64_t round : rounds) checkpoints.write("run", {round, "state of " + std::to_string(round)});
  }
  ~CheckpointFolder() override { std::filesystem::remove_all(folder()); }

  test::ScratchPath path_;
  std::vector<std::string> warnings_;
};

std::string read(const std::filesystem::path& file) {
  std::ifstream in{file, std::ios::binary};
  return {std::istreambuf_iterator<char>{in}, std::istreambuf_iterator<char>{}};
}

void write(const std::filesystem::path& file, const std::string& text) {
  std::ofstream{file, std::ios::binary} << text;
}

TEST_F(CheckpointFolder, AStateCanBeWrittenWithoutACopy) {
  std::vector<double> numbers(300'000, 1.5);  // several pieces
  Checkpoints checkpoints = open();
  checkpoints.write("run", 3, [&](Archive& archive) { archive(numbers); });
  const auto found = checkpoints.load_latest("run");
  ASSERT_TRUE(found);
  EXPECT_EQ(found->round, 3U);
  std::vector<double> restored;
  Archive archive{found->state};
  archive(restored);
  EXPECT_EQ(restored, numbers);
}

TEST_F(CheckpointFolder, ReturnsTheLatest) {
  EXPECT_FALSE(open().load_latest("run"));
  EXPECT_FALSE(std::filesystem::exists(folder())) << "the first checkpoint creates the folder";
  write_checkpoints({3, 5, 9});
  Checkpoints checkpoints = open();
  const auto found = checkpoints.load_latest("run");
  ASSERT_TRUE(found);
  EXPECT_EQ(found->round, 9U);
  EXPECT_EQ(found->state, "state of 9");
  EXPECT_FALSE(checkpoints.load_latest("mean")) << "each run has its own";
  EXPECT_THAT(warnings_, IsEmpty());
  checkpoints.remove();
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(CheckpointFolder, ThoseInMemoryAreTheLatestUntilTheyAreWritten) {
  write_checkpoints({3});
  {
    Checkpoints killed = open();
    killed.store_in_memory("run", {4, "state of 4"});
    EXPECT_EQ(killed.load_latest("run")->round, 4U);
  }
  {
    Checkpoints interrupted = open();
    EXPECT_EQ(interrupted.load_latest("run")->round, 3U) << "what was only in memory is lost";
    interrupted.store_in_memory("run", {4, "state of 4"});
    interrupted.write("run", {5, "state of 5"});
    EXPECT_EQ(interrupted.load_latest("run")->round, 5U);
    interrupted.store_in_memory("run", {6, "state of 6"});
    interrupted.store_in_memory("mean", {1, "of another run"});
    interrupted.write_pending();
  }
  Checkpoints checkpoints = open();
  EXPECT_EQ(checkpoints.load_latest("run")->round, 6U);
  EXPECT_EQ(checkpoints.load_latest("mean")->round, 1U);
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(CheckpointFolder, IfOneIsDamagedTheOtherIsUsed) {
  write_checkpoints({3, 5});
  const std::string intact = read(file(1));
  KeyedRandom random{1, Purpose::test};
  for (int i = 0; i < 300; ++i) {
    std::string damaged = intact;
    if (i % 2 == 0) {
      damaged.resize(random.below(damaged.size()));
    } else {
      char& flipped = damaged[random.below(damaged.size())];
      flipped = static_cast<char>(flipped ^ static_cast<char>(1U << random.below(8)));
    }
    write(file(1), damaged);
    warnings_.clear();
    const auto found = open().load_latest("run");
    ASSERT_TRUE(found) << damaged;
    EXPECT_EQ(found->round, 3U) << damaged;
    ASSERT_EQ(warnings_.size(), 1U);
    EXPECT_THAT(warnings_[0], HasSubstr("run-1.checkpoint: "));
    EXPECT_THAT(warnings_[0], HasSubstr("the other checkpoint, of round 3, is used"));
  }
}

TEST_F(CheckpointFolder, TheNextReplacesTheDamagedOne) {
  write_checkpoints({3, 5});
  write(file(1), "stakemine-checkpoint");
  {
    Checkpoints checkpoints = open();
    ASSERT_TRUE(checkpoints.load_latest("run"));
    checkpoints.write("run", {4, "state of 4"});
  }
  EXPECT_THAT(read(file(0)), HasSubstr("state of 3"));
  EXPECT_EQ(open().load_latest("run")->round, 4U);
}

TEST_F(CheckpointFolder, IfAllAreDamagedTheRunStartsAgain) {
  write_checkpoints({3});
  write(file(0), "");
  EXPECT_FALSE(open().load_latest("run"));
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("the run starts again")));
}

TEST_F(CheckpointFolder, AnotherConfigOrBuildIsRefused) {
  write_checkpoints({3});
  Checkpoints other = open("other");
  try {
    (void)other.load_latest("run");
    ADD_FAILURE() << "accepted";
  } catch (const UserError& error) {
    EXPECT_THAT(error.what(), HasSubstr("run-0.checkpoint: belongs to another run"));
  }
}

TEST_F(CheckpointFolder, IsUsedByOneProcessAtATime) {
  write_checkpoints({3});
  Checkpoints one = open();
  (void)one.load_latest("run");
  Checkpoints other = open();
  EXPECT_THROW((void)other.load_latest("run"), UserError);
}

TEST_F(CheckpointFolder, IsRemovedUnlessAnotherProcessUsesIt) {
  write_checkpoints({3, 5});
  write(folder() / "run.rounds", "rounds");
  {
    Checkpoints one = open();
    one.lock();
    Checkpoints::remove_from(folder());
    EXPECT_TRUE(Checkpoints::exist_in(folder()));
  }
  Checkpoints::remove_from(folder());
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(CheckpointFolder, IsNotTouchedIfStakemineDidNotCreateIt) {
  std::filesystem::create_directory(folder());
  write(file(0), "model");
  EXPECT_FALSE(Checkpoints::exist_in(folder()));
  EXPECT_THROW(Checkpoints::check_folder(folder()), UserError);
  Checkpoints checkpoints = open();
  EXPECT_FALSE(checkpoints.load_latest("run"));
  checkpoints.write("run", {3, "state"});
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("no more checkpoints: "))) << "the run continues without them";
  checkpoints.remove();
  Checkpoints::remove_from(folder());
  EXPECT_EQ(read(file(0)), "model");
}

TEST_F(CheckpointFolder, KeepsFilesOfTheUser) {
  Checkpoints checkpoints = open();
  checkpoints.write("run", {3, "state"});
  write(folder() / "notes", "mine");
  checkpoints.remove();
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("not stakemine's")));
  EXPECT_FALSE(std::filesystem::exists(file(0)));
  EXPECT_EQ(read(folder() / "notes"), "mine");
  EXPECT_NO_THROW(Checkpoints::check_folder(folder())) << "the next run may use it";
}

TEST_F(CheckpointFolder, LinksInItAreNotFollowed) {
  write_checkpoints({3, 5});
  write(path_.file("victim"), "mine");
  for (const std::filesystem::path& link : {file(0), std::filesystem::path{file(0).string() + ".partial"}}) {
    std::filesystem::remove(link);
    std::filesystem::create_symlink(path_.file("victim"), link);
  }
  write_checkpoints({7, 9});
  EXPECT_EQ(read(path_.file("victim")), "mine");
  EXPECT_EQ(open().load_latest("run")->round, 9U);
}

TEST_F(CheckpointFolder, IfItCannotBeWrittenTheRunContinues) {
  write(path_.file(), "in the way");
  Checkpoints checkpoints{path_.file() / "folder", "id", 0,
                          [this](const std::string& line) { warnings_.push_back(line); }};
  EXPECT_TRUE(checkpoints.is_due());
  checkpoints.write("run", {3, "state"});
  EXPECT_FALSE(checkpoints.is_due());
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("no more checkpoints: ")));
}

}  // namespace
}  // namespace stakemine::experiment::checkpoints_test
