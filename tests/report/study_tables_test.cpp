// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/study_tables.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/study_directory.hpp"

#include "report/scratch_folder.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::study_tables_test {
namespace {

using testing::HasSubstr;

StudyResult example() {
  StudyResult study;
  study.axes = {"rule"};
  study.cells = {{"a,b"}, {"c"}};
  study.measures = {"time"};
  study.trials = {{0, 0, 7}, {0, 1, 8}, {1, 0, 7}, {1, 1, 8}};
  study.records.resize(4);
  for (std::uint64_t i = 0; i < 4; ++i) {
    study.records[i].trial = i;
    study.records[i].digest = "d" + std::to_string(i);
    study.values.push_back({1.5 + static_cast<double>(i)});
    study.records[i].cost.wall_s = 0.25;
  }
  study.records[3].failure = "no data";
  study.records[3].digest.clear();
  study.values[3] = {std::nullopt};
  study.baseline = 0;
  study.summaries = study::summarise_cells(study.trials, study.records, study.values, 2, 1, study.baseline, 7);
  return study;
}

template <class Write>
std::string written(const Write& write) {
  std::ostringstream out;
  write(out, example());
  return std::move(out).str();
}

TEST(StudyTables, HaveOneRowPerTrial) {
  EXPECT_EQ(written(write_trials_csv),
            "rule,repetition,seed,digest,time\n\"a,b\",0,7,d0,1.5\n\"a,b\",1,8,d1,2.5\nc,0,7,d2,3.5\nc,1,8,,\n");
  EXPECT_EQ(written(write_times_csv),
            "rule,repetition,wall_s,cpu_s,peak_memory_bytes\n\"a,b\",0,0.25,,\n\"a,b\",1,0.25,,\n"
            "c,0,0.25,,\nc,1,0.25,,\n");
  EXPECT_EQ(written(write_failures_csv), "rule,repetition,seed,failure\nc,1,8,no data\n");
  EXPECT_EQ(failure_count(example()), 1U);
}

TEST(StudyTables, HaveOneSummaryRowPerCellAndMeasure) {
  std::istringstream lines{written(write_summary_csv)};
  std::string head, first, second;
  std::getline(lines, head);
  std::getline(lines, first);
  std::getline(lines, second);
  EXPECT_EQ(
      head,
      "rule,measure,count,mean,median,deviation,student_low,student_high,bootstrap_low,bootstrap_high,pairs,"
      "difference,difference_student_low,difference_student_high,difference_bootstrap_low,difference_bootstrap_high");
  EXPECT_THAT(first, testing::StartsWith("\"a,b\",time,2,2,2,0.7071067811865476,0.083458"));
  EXPECT_EQ(second, "c,time,1,3.5,3.5,,,,,,1,2,,,,");
}

TEST(StudyDirectory, RefusesFoldersWithoutAStudy) {
  const ScratchFolder folder;
  const auto refused = [&](const std::filesystem::path& path, StudyStart start) {
    try {
      const StudyDirectory directory{path, start};
      return std::string{"accepted"};
    } catch (const UserError& error) {
      return std::string{error.what()};
    }
  };
  std::filesystem::create_directory(folder.path() / "mine");
  EXPECT_EQ(refused(folder.path() / "mine", StudyStart::fresh), "accepted") << "it is empty";
  write_text(folder.path() / "mine" / "thesis.tex", "years");
  EXPECT_THAT(refused(folder.path() / "mine", StudyStart::fresh), HasSubstr("exists already"));
  for (const StudyStart start : {StudyStart::replace, StudyStart::resume})
    EXPECT_THAT(refused(folder.path() / "mine", start), HasSubstr("not the folder of a study"));
  EXPECT_EQ(refused(folder.path() / "new", StudyStart::resume), "accepted");
  EXPECT_FALSE(std::filesystem::exists(folder.path() / "new")) << "an unused folder is removed";
}

TEST(StudyDirectory, HasOneWriterAtATime) {
  const ScratchFolder folder;
  const auto path = folder.path() / "study";
  {
    StudyDirectory one{path, StudyStart::fresh};
    for (const StudyStart start : {StudyStart::fresh, StudyStart::replace, StudyStart::resume})
      EXPECT_THROW(StudyDirectory(path, start), InUseError);
    (void)one.open({{"config", "id"}});
    for (const StudyStart start : {StudyStart::fresh, StudyStart::replace, StudyStart::resume})
      EXPECT_THROW(StudyDirectory(path, start), InUseError);
  }
  EXPECT_EQ(ScratchFolder::names_in(path), std::set<std::string>{kJournalName});
  EXPECT_THROW(StudyDirectory(path, StudyStart::fresh), UserError);
}

TEST(StudyDirectory, KeepsFilesOfTheUserWhenItStartsAgain) {
  const ScratchFolder folder;
  const auto path = folder.path() / "study";
  {
    StudyDirectory study{path, StudyStart::fresh};
    (void)study.open({{"config", "id"}});
    study.write("sweep.csv", [](std::ostream& out) { out << "old"; });
  }
  write_text(path / "notes", "mine");
  write_text(path / "sweep.csv.partial-1-0", "half");
  StudyDirectory study{path, StudyStart::replace};
  (void)study.open({{"config", "another"}});
  EXPECT_EQ(ScratchFolder::names_in(path), (std::set<std::string>{kJournalName, "notes", OwnedFolder::kMark}));
  EXPECT_THAT(file_text(path / kJournalName), HasSubstr("another"));
}

TEST(StudyDirectory, DoesNotTouchAJournalOfAnotherProgram) {
  const ScratchFolder folder;
  for (const char* text : {"years", "stakemine of mine"}) {
    write_text(folder.path() / kJournalName, text);
    for (const StudyStart start : {StudyStart::replace, StudyStart::resume})
      EXPECT_THROW(StudyDirectory(folder.path(), start), UserError);
    EXPECT_EQ(file_text(folder.path() / kJournalName), text);
  }
}

TEST(StudyDirectory, FindsTheNextOrLastNumber) {
  const ScratchFolder folder;
  EXPECT_EQ(numbered_directory(folder.path(), "s", StudyStart::resume), folder.path() / "s-1");
  for (const char* name : {"s-1", "s-2"}) std::filesystem::create_directory(folder.path() / name);
  EXPECT_EQ(numbered_directory(folder.path(), "s", StudyStart::fresh), folder.path() / "s-3");
  EXPECT_EQ(numbered_directory(folder.path(), "s", StudyStart::resume), folder.path() / "s-2");
}

TEST(StudyDirectory, KeepsTheOldFileIfWritingFails) {
  const ScratchFolder folder;
  StudyDirectory directory{folder.path() / "study", StudyStart::fresh};
  const auto journal = directory.open({});
  directory.write("a.csv", [](std::ostream& out) { out << "one"; });
  EXPECT_THROW(directory.write("a.csv",
                               [](std::ostream& out) {
                                 out << "half";
                                 throw RunError("the disk is full");
                               }),
               RunError);
  EXPECT_EQ(file_text(folder.path() / "study" / "a.csv"), "one");
  std::filesystem::create_directory(folder.path() / "study" / "folder");
  EXPECT_THROW(directory.write("folder", [](std::ostream&) {}), UserError);
  EXPECT_EQ(ScratchFolder::names_in(folder.path() / "study"),
            (std::set<std::string>{"a.csv", "folder", kJournalName, OwnedFolder::kMark, ".stakemine-written"}));
  directory.write("a.csv", [](std::ostream& out) { out << "two"; });
  EXPECT_EQ(file_text(folder.path() / "study" / "a.csv"), "two");
}

}  // namespace
}  // namespace stakemine::report::study_tables_test
