// SPDX-License-Identifier: Apache-2.0
// From one file, or one for each hospital, to the answer who gains from joining.
#include "support/program.hpp"

#include <array>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::joining_commands_test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct Patient {
  std::string hospital;
  int age = 0, pulse = 0;
  std::string sex, died;
};

// About one in ten dies, and most of them are old.
std::vector<Patient> patients() {
  std::uint64_t state = 3;
  const auto draw = [&](std::uint64_t below) {
    state = state * 6364136223846793005U + 1442695040888963407U;
    return static_cast<int>((state >> 33U) % below);
  };
  std::vector<Patient> all;
  for (int row = 0; row < 1500; ++row) {
    Patient patient{.hospital = "east", .age = 20 + draw(70), .pulse = 50 + draw(80), .sex = "m", .died = "no"};
    if (row >= 900) patient.hospital = row < 1300 ? "north" : "west";
    if (draw(2) == 0 || row == 900) patient.sex = "f";
    if (2 * patient.age + patient.pulse + draw(60) > 295) patient.died = "yes";
    all.push_back(patient);
  }
  return all;
}

// \param form has {0} for the hospital, then age, pulse, sex and died. \param only empty: all hospitals.
std::string table(std::string_view form, std::string_view only = "") {
  std::string text = fmt::format(fmt::runtime(form), "hospital", "age", "pulse", "sex", "died") + "\n";
  for (const Patient& patient : patients())
    if (only.empty() || patient.hospital == only)
      text += fmt::format(fmt::runtime(form), patient.hospital, patient.age, patient.pulse, patient.sex, patient.died) +
              "\n";
  return text;
}

constexpr std::string_view kAllColumns = "{0},{1},{2},{3},{4}";

class JoiningCommands : public testing::Test {
 protected:
  // Runs the config that `inspect` proposes for the files.
  Outcome inspect_and_run(std::vector<std::string> files, const std::string& name) {
    files.insert(files.begin(), "inspect");
    const Outcome inspected = run_program(files);
    EXPECT_EQ(inspected.status, 0) << inspected.err;
    Outcome run = run_program({"run", write(name + ".json", inspected.out), "--out", at(name)});
    EXPECT_EQ(run.status, 0) << run.err;
    return run;
  }
  [[nodiscard]] std::string write(const std::string& name, const std::string& text) const {
    return folder_.write(name, text);
  }
  [[nodiscard]] std::string at(const std::string& name) const { return (folder_ / name).string(); }

 private:
  ScratchFolder folder_;
};

TEST_F(JoiningCommands, ThreeOfThemSayWhoGainsAndFindMostDeaths) {
  const std::string file = write("patients.csv", table(kAllColumns));
  EXPECT_THAT(inspect_and_run({file}, "run").out,
              AllOf(HasSubstr("together than alone"), testing::ContainsRegex("west +[0-9]+ +[0-9]+ +0\\.[^\n]* to "),
                    HasSubstr("clearly better"), HasSubstr("threshold")));
  EXPECT_THAT(read_file(at("run/miners.csv")),
              HasSubstr("test_accuracy_alone,test_rmse_alone,test_loss_alone,test_auc_alone,test_accuracy_pooled,"));
  std::istringstream predicted{run_program({"predict", at("run"), file}).out};
  std::string line;
  std::getline(predicted, line);
  int deaths = 0;
  int found = 0;
  for (const Patient& patient : patients()) {
    std::getline(predicted, line);
    deaths += patient.died == "yes" ? 1 : 0;
    found += patient.died == "yes" && line.find(",yes,") != std::string::npos ? 1 : 0;
  }
  EXPECT_GT(found, 0.7 * deaths);

  const std::string page = read_file(at("run/report.html"));
  std::filesystem::remove(at("run/report.html"));
  EXPECT_EQ(run_program({"report", at("run")}).status, 0);
  EXPECT_TRUE(read_file(at("run/report.html")) == page);
}

TEST_F(JoiningCommands, TheCurvesAgreeWithTheScores) {
  (void)inspect_and_run({write("patients.csv", table(kAllColumns))}, "run");
  const json scores = json::parse(read_file(at("run/summary.json")))["scores"];
  const std::vector<double> across = scores["roc"]["false_positive_rate"];
  const std::vector<double> up = scores["roc"]["sensitivity"];
  double area = 0;
  for (std::size_t i = 1; i < up.size(); ++i) area += (across[i] - across[i - 1]) * (up[i] + up[i - 1]) / 2;
  EXPECT_LE(up.size(), 101U);
  EXPECT_NEAR(area, scores["auc"].get<double>(), 0.003);
  const json& groups = scores["risk_groups"];
  ASSERT_EQ(groups["rows"].size(), 10U);
  for (const std::string rate : {"predicted", "observed"}) {
    double sum = 0;
    for (std::size_t i = 0; i < 10; ++i) sum += groups["rows"][i].get<double>() * groups[rate][i].get<double>();
    EXPECT_NEAR(sum / 375, scores[rate + "_rate"].get<double>(), 1e-12);
  }
}

TEST_F(JoiningCommands, OneFileForEachHospitalEqualsAllInOne) {
  (void)inspect_and_run({write("patients.csv", table(kAllColumns))}, "one");
  (void)inspect_and_run(
      {write("east.csv", table(kAllColumns, "east")), write("north.csv", table("{4};{3};{2};{1}", "north")),
       write("west.csv", table("{2},{4},{1},{3}", "west"))},
      "three");
  EXPECT_EQ(read_file(at("three/miners.csv")), read_file(at("one/miners.csv")));
  EXPECT_EQ(run_program({"predict", at("three"), at("north.csv")}).out,
            run_program({"predict", at("one"), at("north.csv")}).out);
}

TEST_F(JoiningCommands, AMissingColumnIsNamedWithItsFile) {
  const std::string whole = write("east.csv", table("{1},{2},{3},{4}", "east"));
  const std::string lacking = write("west.csv", table("{1},{3},{4}", "west"));
  for (const auto& files : {std::array{whole, lacking}, std::array{lacking, whole}}) {
    const Outcome inspected = run_program({"inspect", files[0], files[1]});
    EXPECT_THAT(inspected.err, HasSubstr("column \"pulse\" is ignored, because it is missing in " + lacking));
    EXPECT_EQ(run_program({"validate", write("network.json", inspected.out)}).status, 0);
    const Outcome refused = run_program({"validate", at("network.json"), "--set", "/task/data/ignore=[]"});
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.err, HasSubstr("west.csv: has no column \"pulse\""));
  }
  EXPECT_THAT(run_program({"validate", at("network.json"), "--set", R"(/task/data/ignore=["plse"])"}).err,
              HasSubstr("no file has a column \"plse\""));
  const Outcome unlabelled = run_program({"inspect", whole, write("north.csv", table("{1},{2},{3}", "north"))});
  EXPECT_EQ(unlabelled.status, 2);
  EXPECT_THAT(unlabelled.err, HasSubstr("north.csv: has no column \"died\""));
}

TEST_F(JoiningCommands, FilesWithTheSameNameAreToldApartByTheirFolders) {
  std::vector<std::string> files{"inspect"};
  for (const std::string hospital : {"east", "west"}) {
    std::filesystem::create_directory(at(hospital));
    files.push_back(write(hospital + "/export.csv", table(kAllColumns, hospital)));
  }
  EXPECT_THAT(run_program(files).err, HasSubstr("Each file is a miner: east/export, west/export."));
  EXPECT_THAT(run_program({"inspect", files[1], files[1]}).err, HasSubstr("list each file once"));
}

TEST_F(JoiningCommands, InspectProposesOnlyWhatFits) {
  const auto proposed = [&](std::string_view form, const std::string& label) {
    return run_program({"inspect", write("rows.csv", table(form)), "--label", label}).out;
  };
  EXPECT_THAT(proposed("{1},{2},{4}", "died"), AllOf(Not(HasSubstr("compare")), HasSubstr("threshold")));
  EXPECT_THAT(proposed(kAllColumns, "sex"), AllOf(HasSubstr("compare"), Not(HasSubstr("threshold"))));
}

TEST_F(JoiningCommands, AKillDuringTheComparisonLeavesNoTrace) {
  (void)inspect_and_run({write("patients.csv", table(kAllColumns))}, "whole");
  std::vector<std::string> run{"run", at("whole.json"), "--out", at("killed"), "--checkpoint-every", "0"};
  EXPECT_NE(run_until({"rename:2", at("killed.checkpoints/compare")}, SIGKILL, run).status, 0);
  run.emplace_back("--resume");
  EXPECT_EQ(run_program(run).status, 0);
  EXPECT_EQ(read_file(at("killed/miners.csv")), read_file(at("whole/miners.csv")));
}

}  // namespace
}  // namespace stakemine::test::joining_commands_test
