// SPDX-License-Identifier: Apache-2.0
#include "report/store/stored_files.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/stored_run.hpp"

#include "report/example_result.hpp"
#include "report/scratch_folder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

namespace stakemine::report::stored_files_test {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;

class StoredRunFiles : public testing::Test {
 protected:
  StoredRunFiles() {
    Manifest manifest = begin_manifest({"stakemine", "run", "not UTF-8: \xFF"});
    manifest.inputs = {{"data.csv", "0123456789abcdef"}};
    write_run_directory(run_, Overwrite::refuse, example_result(), "{}", manifest);
  }
  void replace(const char* name, const std::string& from, const std::string& to) const {
    std::string text = file_text(run_ / name);
    const std::size_t place = text.find(from);
    ASSERT_NE(place, std::string::npos) << name;
    write_text(run_ / name, text.replace(place, from.size(), to));
  }

  ScratchFolder folder_;
  std::filesystem::path run_ = folder_.path() / "run";
};

TEST_F(StoredRunFiles, HaveNoChangesAtFirst) {
  EXPECT_THAT(describe_changes(run_), IsEmpty());
  const Manifest manifest = read_manifest(run_ / "manifest.json");
  EXPECT_EQ(manifest.inputs, (std::vector<NamedHash>{{"data.csv", "0123456789abcdef"}}));
  write_text(run_ / "report.html", "rendered again");
  EXPECT_THAT(describe_changes(run_), IsEmpty()) << "a new page is no change";
}

TEST_F(StoredRunFiles, AreReportedIfChanged) {
  write_text(run_ / "rounds.csv", file_text(run_ / "rounds.csv") + "\n");
  std::filesystem::remove(run_ / "miners.csv");
  EXPECT_THAT(describe_changes(run_), ElementsAre(EndsWith("run/rounds.csv: was changed after it was written"),
                                                  EndsWith("run/miners.csv: is missing")));
}

TEST_F(StoredRunFiles, IncludeTheManifestItself) {
  replace("manifest.json", "\"threads\": ", "\"threads\": 1");
  EXPECT_THAT(describe_changes(run_), ElementsAre(HasSubstr("manifest.json: was changed")));
}

TEST_F(StoredRunFiles, MustNotBePipes) {
  std::filesystem::remove(run_ / "rounds.csv");
  ASSERT_EQ(::mkfifo((run_ / "rounds.csv").c_str(), 0600), 0);
  EXPECT_THROW((void)describe_changes(run_), UserError);
}

class Trials final : public study::Study {
 public:
  [[nodiscard]] std::uint64_t cell_count() const override { return 10; }
  [[nodiscard]] std::uint64_t trial_count() const override { return 20; }
  [[nodiscard]] study::Trial trial(std::uint64_t index) const override {
    return {.cell = index / 2, .repetition = index % 2, .seed = 7 + index % 2};
  }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t) const override { return {}; }
  [[nodiscard]] study::Figures measure(const study::Trial&, const experiment::ExperimentConfig&,
                                       const experiment::RunResult&) const override {
    return {};
  }
};

std::vector<study::TrialRecord> records(std::uint64_t from, std::uint64_t until) {
  std::vector<study::TrialRecord> all;
  for (; from < until; ++from) all.emplace_back().trial = from;
  return all;
}

TEST(DescribeDamage, ListsTheMissingRuns) {
  const Trials study;
  EXPECT_EQ(describe_damage("j", {}, study, records(0, 3), "to be run again"), "");
  EXPECT_EQ(describe_damage("j", {.count = 1, .first = 3}, study, records(1, 20), "to be run again"),
            "j: 1 line is damaged, the first is line 3; there is no result of 1 run, to be run again: cell 0 seed 7");
  EXPECT_THAT(
      describe_damage("j", {.count = 9, .first = 3}, study, records(0, 11), "to be run again"),
      EndsWith("9 lines are damaged, the first is line 3; there is no result of 9 runs, to be run again: cell 5 "
               "seed 8, cell 6 seed 7, cell 6 seed 8, cell 7 seed 7, cell 7 seed 8, and 4 more"));
  EXPECT_THAT(describe_damage("j", {.count = 1, .first = 3}, study, records(0, 20), ""), EndsWith("no result is lost"));
  EXPECT_THROW((void)describe_damage("j", {}, study, records(20, 21), ""), UserError);
}

}  // namespace
}  // namespace stakemine::report::stored_files_test
