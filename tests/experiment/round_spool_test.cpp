// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/round_spool.hpp"

#include "stakemine/core/error.hpp"

#include "support/scratch_path.hpp"

#include <fstream>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::round_spool_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class Spool : public testing::Test {
 protected:
  // The spool of one process.
  struct ProcessSpool {
    explicit ProcessSpool(const std::filesystem::path& folder)
        : checkpoints(folder, "id", 1000, [](const std::string&) {}), spool(checkpoints, "run") {}
    Checkpoints checkpoints;
    RoundSpool spool;
  };
  [[nodiscard]] std::filesystem::path folder() const { return path_.file("run.checkpoints"); }
  [[nodiscard]] std::filesystem::path file() const { return folder() / "run.rounds"; }
  static void add(RoundSpool& spool, Round from, Round until) {
    for (Round round = from; round <= until; ++round) {
      protocol::RoundRecord record;
      record.round = round;
      record.set("train_loss", 1.0 / static_cast<double>(round));
      record.digest = std::string(32, static_cast<char>('a' + round % 26));
      spool.round_finished(record);
    }
  }
  static std::vector<Round> rounds_of(RoundSpool& spool) {
    std::vector<Round> rounds;
    spool.for_each([&](const protocol::RoundRecord& record) {
      EXPECT_EQ(record["train_loss"], 1.0 / static_cast<double>(record.round));
      EXPECT_EQ(record.digest, std::string(32, static_cast<char>('a' + record.round % 26)));
      rounds.push_back(record.round);
    });
    return rounds;
  }

  test::ScratchPath path_;
};

TEST_F(Spool, ReturnsAllRoundsAndRemovesItsFile) {
  {
    ProcessSpool spool{folder()};
    add(spool.spool, 1, 3000);
    const std::vector<Round> rounds = rounds_of(spool.spool);
    ASSERT_EQ(rounds.size(), 3000U);
    EXPECT_EQ(rounds.back(), 3000U);
    add(spool.spool, 3001, 3001);
    EXPECT_EQ(rounds_of(spool.spool).size(), 3001U);
  }
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(Spool, IsTruncatedToTheLengthInTheCheckpoint) {
  Archive out;
  {
    ProcessSpool killed{folder()};
    add(killed.spool, 1, 2);
    killed.spool.serialize(out);
    killed.spool.sync();
    add(killed.spool, 3, 1000);
    rounds_of(killed.spool);
  }
  ASSERT_TRUE(std::filesystem::exists(file()));
  ProcessSpool spool{folder()};
  Archive in{out.bytes()};
  spool.spool.serialize(in);
  add(spool.spool, 3, 4);
  EXPECT_THAT(rounds_of(spool.spool), ElementsAre(1, 2, 3, 4));
}

TEST_F(Spool, ReturnsToAnEarlierLengthWithinAProcess) {
  ProcessSpool spool{folder()};
  add(spool.spool, 1, 2);
  Archive out;
  spool.spool.serialize(out);
  add(spool.spool, 3, 1000);
  rounds_of(spool.spool);
  add(spool.spool, 1001, 1002);
  Archive in{out.bytes()};
  spool.spool.serialize(in);
  EXPECT_THAT(rounds_of(spool.spool), ElementsAre(1, 2));
  add(spool.spool, 3, 3);
  EXPECT_THAT(rounds_of(spool.spool), ElementsAre(1, 2, 3));
}

TEST_F(Spool, RemovesItsFileIfNoCheckpointWasWritten) {
  {
    ProcessSpool spool{folder()};
    add(spool.spool, 1, 2);
    Archive in_memory;
    spool.spool.serialize(in_memory);
  }
  EXPECT_FALSE(std::filesystem::exists(folder()));
}

TEST_F(Spool, StartsEmptyWithoutACheckpoint) {
  Archive unused;
  {
    ProcessSpool killed{folder()};
    add(killed.spool, 1, 100);
    killed.spool.serialize(unused);
    killed.spool.sync();
  }
  ProcessSpool spool{folder()};
  add(spool.spool, 1, 2);
  EXPECT_THAT(rounds_of(spool.spool), ElementsAre(1, 2));
}

TEST_F(Spool, ReportsMissingRounds) {
  Archive out;
  {
    ProcessSpool killed{folder()};
    add(killed.spool, 1, 100);
    killed.spool.serialize(out);
    killed.spool.sync();
  }
  std::filesystem::resize_file(file(), 50);
  ProcessSpool spool{folder()};
  Archive in{out.bytes()};
  try {
    spool.spool.serialize(in);
    FAIL() << "accepted";
  } catch (const UserError& error) {
    EXPECT_THAT(error.what(), HasSubstr("rounds are missing: it has 50 of"));
  }
}

TEST_F(Spool, DetectsAFlippedBitInEveryByte) {
  Archive out;
  {
    ProcessSpool killed{folder()};
    add(killed.spool, 1, 3);
    killed.spool.serialize(out);
    killed.spool.sync();
  }
  const auto size = std::filesystem::file_size(file());
  for (std::uintmax_t place = 0; place < size; ++place) {
    std::fstream bytes{file(), std::ios::binary | std::ios::in | std::ios::out};
    const auto flip = [&] {
      bytes.seekg(static_cast<std::streamoff>(place));
      const int byte = bytes.get();
      bytes.seekp(static_cast<std::streamoff>(place));
      bytes.put(static_cast<char>(byte ^ 4));
      bytes.flush();
    };
    flip();
    ProcessSpool spool{folder()};
    Archive in{out.bytes()};
    EXPECT_THROW(spool.spool.serialize(in), UserError) << place;
    flip();
  }
  ProcessSpool spool{folder()};
  Archive in{out.bytes()};
  spool.spool.serialize(in);
  EXPECT_THAT(rounds_of(spool.spool), ElementsAre(1, 2, 3));
}

TEST_F(Spool, ReportsDamageWhenItIsRead) {
  ProcessSpool spool{folder()};
  add(spool.spool, 1, 3);
  rounds_of(spool.spool);
  std::fstream{file(), std::ios::binary | std::ios::in | std::ios::out}.seekp(100).put('?');
  EXPECT_THROW(rounds_of(spool.spool), RunError);
}

TEST_F(Spool, HasOneWriterAtATime) {
  ProcessSpool one{folder()}, other{folder()};
  add(one.spool, 1, 1);
  EXPECT_THROW(add(other.spool, 1, 1), UserError);
}

}  // namespace
}  // namespace stakemine::experiment::round_spool_test
