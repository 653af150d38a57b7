// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/journal.hpp"

#include "stakemine/core/error.hpp"

#include "support/scratch_path.hpp"

#include <cmath>
#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::journal_test {
namespace {

using testing::HasSubstr;

TrialRecord example(std::uint64_t trial) {
  TrialRecord record;
  record.trial = trial;
  record.digest = "0123456789abcdef0123456789abcdef";
  record.figures = {{"a", 0.1 + static_cast<double>(trial)}, {"b", -1e-300}, {"/c", std::numeric_limits<double>::infinity()}};
  record.cost = {.wall_s = 0.25, .cpu_s = 1.0 / 3, .peak_memory_bytes = std::nullopt};
  return record;
}

void expect_equal(const TrialRecord& a, const TrialRecord& b) {
  EXPECT_EQ(a.trial, b.trial);
  EXPECT_EQ(a.failure, b.failure);
  EXPECT_EQ(a.digest, b.digest);
  EXPECT_EQ(a.figures.size(), b.figures.size());
  for (const auto& [name, value] : a.figures) EXPECT_EQ(b.figure(name), value);
  EXPECT_EQ(a.cost.wall_s, b.cost.wall_s);
  EXPECT_EQ(a.cost.cpu_s, b.cost.cpu_s);
  EXPECT_EQ(a.cost.peak_memory_bytes, b.cost.peak_memory_bytes);
}

void write(const std::filesystem::path& file, std::initializer_list<TrialRecord> records) {
  Journal journal = Journal::begin(file, "id");
  for (const TrialRecord& record : records) journal.append(record);
}

TEST(Journal, KeepsFiguresByName) {
  const test::ScratchPath path;
  TrialRecord record = example(0);
  record.key_figures = {{"round_s", 2}};
  record.figures = {{"regions/name=a b:c/lost_share", 0.25}, {"own", -1e-300}};
  write(path.file(), {record});
  const TrialRecord read = Journal::read(path.file()).records.at(0);
  ASSERT_EQ(read.figures.size(), 2U);
  EXPECT_EQ(read.figures[0].path, record.figures[0].path);
  EXPECT_EQ(read.figures[1].value, -1e-300);
  EXPECT_EQ(read.key_figures.size(), 1U);
}

TEST(Journal, ReturnsTheRecordsThatWereAppended) {
  const test::ScratchPath path;
  TrialRecord failed;
  failed.trial = 1;
  failed.failure = "a.json:3: /miners: two\nlines, with \"quotes\" and spaces ";
  write(path.file(), {example(2), failed, example(0)});
  const std::vector<TrialRecord> records = Journal::read(path.file()).records;
  ASSERT_EQ(records.size(), 3U);
  expect_equal(records[0], example(0));
  expect_equal(records[2], example(2));
  EXPECT_EQ(records[1].failure, "a.json:3: /miners: two lines, with \"quotes\" and spaces ");
  EXPECT_EQ(records[1].digest, "");
}

TEST(Journal, TheLatestRecordOfATrialCounts) {
  const test::ScratchPath path;
  TrialRecord failed = example(7);
  failed.failure = "no memory";
  write(path.file(), {failed, example(7)});
  ASSERT_EQ(Journal::read(path.file()).records.size(), 1U);
  EXPECT_EQ(Journal::read(path.file()).records.front().failure, "");
  const Journal journal = Journal::resume(path.file(), "id");
  EXPECT_TRUE(journal.finished(8)[7]);
  EXPECT_FALSE(journal.finished(8)[6]);
}

TEST(Journal, TruncatedAnywhereItKeepsTheCompleteLines) {
  const test::ScratchPath path;
  write(path.file("whole"), {example(0), example(1), example(2)});
  const std::string text = path.text("whole");
  for (std::size_t length = 0; length <= text.size(); ++length) {
    const auto file = path.write("cut", text.substr(0, length));
    std::size_t whole_lines = 0;
    for (std::size_t i = 0; i < length; ++i) whole_lines += text[i] == '\n' ? 1 : 0;
    {
      Journal journal = Journal::resume(file, "id");
      EXPECT_EQ(journal.records().size(), whole_lines == 0 ? 0 : whole_lines - 1) << length;
      journal.append(example(9));
    }
    const auto records = Journal::read(file).records;
    ASSERT_FALSE(records.empty());
    expect_equal(records.back(), example(9));
    EXPECT_EQ(records.size(), std::max<std::size_t>(1, whole_lines)) << length;
  }
}

std::string refusal(const std::filesystem::path& file, std::string_view identity) {
  try {
    (void)Journal::resume(file, identity);
  } catch (const UserError& error) {
    return error.what();
  }
  return "accepted";
}

TEST(Journal, ADamagedLineDoesNotAffectOthers) {
  const test::ScratchPath path;
  write(path.file("whole"), {example(0), example(1), example(2), example(3)});
  std::string text = path.text("whole");
  const std::size_t third = text.find("\n1 ") + 1;
  for (const std::size_t place : {third, third + 10, text.find('\n', third) - 1}) {
    std::string damaged = text;
    damaged[place] ^= 1;
    const auto file = path.write("damaged", damaged);
    const StoredTrials stored = Journal::read(file);
    EXPECT_EQ(stored.damaged.count, 1U);
    EXPECT_EQ(stored.damaged.first, 3U);
    ASSERT_EQ(stored.records.size(), 3U);
    {
      Journal journal = Journal::resume(file, "id");
      EXPECT_EQ(journal.damaged().first, 3U);
      EXPECT_EQ(journal.finished(4), (std::vector<bool>{true, false, true, true}));
      journal.append(example(1));
    }
    const Journal again = Journal::resume(file, "id");
    EXPECT_EQ(again.damaged().count, 0U) << "the damage is reported once";
    ASSERT_EQ(again.records().size(), 4U);
    for (std::uint64_t trial = 0; trial < 4; ++trial) expect_equal(again.records()[trial], example(trial));
  }
}

TEST(Journal, WithoutALineFeedBothLinesAreDamaged) {
  const test::ScratchPath path;
  write(path.file("whole"), {example(0), example(1), example(2)});
  std::string text = path.text("whole");
  text[text.find("\n1 ")] = ' ';
  const Journal journal = Journal::resume(path.write("damaged", text), "id");
  EXPECT_EQ(journal.damaged().count, 1U);
  EXPECT_EQ(journal.finished(3), (std::vector<bool>{false, false, true}));
}

TEST(Journal, WithADamagedFirstLineItCanBeReadButNotResumed) {
  const test::ScratchPath path;
  write(path.file("whole"), {example(0)});
  std::string text = path.text("whole");
  text[text.find("id")] = 'x';
  const auto file = path.write("damaged", text);
  const StoredTrials stored = Journal::read(file);
  EXPECT_EQ(stored.records.size(), 1U);
  EXPECT_EQ(stored.damaged.first, 1U);
  EXPECT_THAT(refusal(file, "id"), HasSubstr("its first line, which identifies the study, is damaged"));
  EXPECT_EQ(path.text("damaged"), text);
}

TEST(Journal, IsResumedOnlyByItsOwnStudy) {
  const test::ScratchPath path;
  write(path.file(), {example(0)});
  EXPECT_EQ(refusal(path.file(), "id"), "accepted");
  EXPECT_THAT(refusal(path.file(), "another"), HasSubstr("belongs to another study"));
  for (const char* text : {"a,b\n1,2\n", "a thesis without a line feed"}) {
    EXPECT_THAT(refusal(path.write("text", text), "id"), HasSubstr("not the journal of a study"));
    EXPECT_EQ(path.text("text"), text);
  }
  EXPECT_THAT(refusal(path.file("none"), "id"), HasSubstr("No such file"));
  EXPECT_THROW((void)Journal::begin(path.file(), "id"), RunError);
}

TEST(Journal, NamesTheDifferenceToTheOtherStudy) {
  const test::ScratchPath path;
  const std::string before = join_hashes({{"config", "0123456789abcdef"}, {"my data.csv", "0123456789abcdef"}});
  const std::string now = join_hashes({{"config", "0123456789abcdef"}, {"my data.csv", "fedcba9876543210"}});
  (void)Journal::begin(path.file(), before);
  EXPECT_THAT(refusal(path.file(), now), HasSubstr("belongs to another study (changed since: my data.csv)"));
}

TEST(Journal, HasOneWriterAtATime) {
  const test::ScratchPath path;
  const Journal journal = Journal::begin(path.file(), "id");
  EXPECT_THAT(refusal(path.file(), "id"), HasSubstr("another process"));
}

}  // namespace
}  // namespace stakemine::study::journal_test
