// SPDX-License-Identifier: Apache-2.0
// The task of a hospital's engineer: from a clinical CSV file to predictions for new patients.
#include "support/program.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::hospital_test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;

// A German export: semicolons, decimal commas, dates, texts and missing values. Old patients with much inflammation
// die more often.
std::string clinical_csv(int rows) {
  std::ostringstream out;
  out << "Patient_ID;Klinik;Alter;Geschlecht;Aufnahme;CRP;Verlauf\n";
  std::uint64_t state = 7;
  const auto draw = [&](std::uint64_t below) {
    state = state * 6364136223846793005U + 1442695040888963407U;
    return static_cast<int>((state >> 33U) % below);
  };
  const char* const clinics[] = {"Aachen", "Bonn", "Celle", "Dessau"};
  for (int row = 0; row < rows; ++row) {
    const int clinic = std::min(draw(4), draw(4)), age = 20 + draw(70), tenths = draw(2000);
    const bool died = age * 20 + tenths + draw(400) > 2500;
    out << row << ';' << clinics[clinic] << ';' << age << ';' << (draw(2) == 0 ? "m" : "w") << ';' << 1 + draw(28)
        << '.' << 1 + draw(12) << ".2023;";
    if (draw(12) > 0) out << tenths / 10 << ',' << tenths % 10;
    out << ';' << (died ? "Tod" : "entlassen") << '\n';
  }
  return std::move(out).str();
}

// What somebody wrote who had read the README and the errors of the first attempt.
constexpr const char* kConfig = R"({
  "seed": 1,
  "rounds": 60,
  "task": {
    "type": "learning",
    "data": {
      "type": "csv",
      "path": "patients.csv",
      "separator": ";",
      "decimal_comma": true,
      "label": "Verlauf",
      "ignore": ["Patient_ID"],
      "text_columns": ["Geschlecht"],
      "date_columns": ["Aufnahme"],
      "date_order": "day_first",
      "missing": "fill",
      "standardize": true
    },
    "placement": {"type": "column", "column": "Klinik"},
    "training": {"type": "federated_averaging", "learning_rate": 1}
  },
  "miners": [{"name": "clinics", "count": 4}]
})";

TEST(Hospital, ErrorsLeadFromTheFirstConfigToOneThatWorks) {
  const ScratchFolder folder;
  (void)folder.write("patients.csv", clinical_csv(600));
  EXPECT_LE(std::count(kConfig, kConfig + std::string_view{kConfig}.size(), '\n') + 1, 25);
  json config = json::parse(kConfig);
  const auto validate = [&] { return run_program({"validate", folder.write("network.json", config.dump())}); };
  json& data = config["task"]["data"];
  data = {{"type", "csv"}, {"path", "patients.csv"}, {"label", "Verlauf"}};
  EXPECT_THAT(validate().err, HasSubstr("its fields are separated by \";\""));
  const Outcome problems = validate();
  EXPECT_EQ(problems.status, 2);
  EXPECT_THAT(problems.err, AllOf(HasSubstr("patients.csv:2: column \"Geschlecht\""), HasSubstr("column \"Aufnahme\""),
                                  HasSubstr("column \"CRP\": the value is missing"), HasSubstr("stakemine inspect")));
  data = json::parse(kConfig)["task"]["data"];
  config["miners"][0]["count"] = 3;
  EXPECT_THAT(validate().err, HasSubstr("\"Klinik\" has 4 values"));
  config["miners"][0]["count"] = 4;
  EXPECT_EQ(validate().status, 0);
}

TEST(Hospital, TrainsOnItsFileAndPredictsNewPatients) {
  const ScratchFolder folder;
  const std::string patients = folder.write("patients.csv", clinical_csv(600));
  const std::string run = (folder / "run").string();
  const Outcome trained = run_program({"run", folder.write("network.json", kConfig), "--out", run});
  ASSERT_EQ(trained.status, 0) << trained.err;
  const json summary = json::parse(read_file(folder / "run" / "summary.json"));
  EXPECT_GT(summary["test_accuracy"], 0.85);
  EXPECT_EQ(summary["scores"]["positive"], "Tod");
  EXPECT_GT(summary["scores"]["auc"], 0.93);
  EXPECT_THAT(summary["task"], HasSubstr("missing values filled"));
  EXPECT_THAT(read_file(folder / "run" / "miners.csv"), AllOf(HasSubstr(",Aachen,"), HasSubstr(",Dessau,")));

  const Outcome predicted = run_program({"predict", run, patients});
  ASSERT_EQ(predicted.status, 0) << predicted.err;
  EXPECT_THAT(predicted.out, testing::StartsWith("row,prediction,probability_Tod,probability_entlassen\n1,"));
  std::istringstream real{clinical_csv(600)}, found{predicted.out};
  std::string patient, prediction;
  int rows = 0, right = 0;
  std::getline(real, patient);
  std::getline(found, prediction);
  while (std::getline(real, patient) && std::getline(found, prediction)) {
    ++rows;
    right += prediction.find("," + patient.substr(patient.rfind(';') + 1) + ",") != std::string::npos ? 1 : 0;
  }
  EXPECT_EQ(rows, 600);
  EXPECT_GT(right, 510);
  EXPECT_EQ(predicted.err, "");
  EXPECT_GT(summary["data_by_miner"][0]["test_auc"], 0.9);

  const std::string unusual = folder.write("new.csv", clinical_csv(0) + "P7;Bonn;5000;W;1.2.2023;3,5;\n");
  const Outcome warned = run_program({"predict", run, unusual, "--id", "Patient_ID"});
  EXPECT_THAT(warned.out, HasSubstr("\n1,P7,"));
  EXPECT_THAT(warned.err, AllOf(HasSubstr("no training row has the text \"W\""), HasSubstr("\"Alter\": row 1 is")));
}

TEST(Hospital, InspectWarnsOfLaboratoryValuesThatItCannotRead) {
  std::ostringstream csv;
  csv << "Diagnose;CRP;Laktat;Leukozyten;Verstorben\n";
  for (int row = 0; row < 200; ++row)
    csv << row % 3 << ';' << (row % 9 == 0 ? "<5" : std::to_string(row % 70) + ",5") << ';'
        << (row % 8 == 0 ? "fehlt" : std::to_string(row % 40) + ",1") << ";4." << 100 + row << ';' << row % 2 << '\n';
  const ScratchFolder folder;
  const Outcome inspected =
      run_program({"inspect", folder.write("laboratory.csv", csv.str()), "--format", "decimal_comma=true"});
  EXPECT_THAT(inspected.err, AllOf(HasSubstr("guess that \"Verstorben\""), HasSubstr("\"<5\" looks like a limit")));
  EXPECT_FALSE(json::parse(inspected.out)["task"]["data"].contains("text_columns"));
}

TEST(Hospital, TheLossOnTestRowsIsTheMeanOverTheClinicsWithoutThePenalty) {
  const ScratchFolder folder;
  (void)folder.write("patients.csv", clinical_csv(600));
  json config = json::parse(kConfig);
  config["task"]["model"] = {{"type", "softmax_regression"}, {"l2", 0.1}};
  const Outcome run = run_program(
      {"run", folder.write("network.json", config.dump()), "--json", "--quiet", "--out", (folder / "run").string()});
  ASSERT_EQ(run.status, 0) << run.err;
  const json summary = json::parse(run.out);
  double sum = 0, rows = 0;
  for (const json& clinic : summary["data_by_miner"]) {
    rows += clinic["test_rows"].get<double>();
    sum += clinic["test_rows"].get<double>() * clinic["test_loss"].get<double>();
  }
  EXPECT_EQ(rows, 150);
  EXPECT_NEAR(summary["metrics"]["test_loss"], sum / rows, 1e-12);
}

TEST(Hospital, InspectPrintsAConfigThatRunsAsItIs) {
  const ScratchFolder folder;
  const Outcome inspected = run_program({"inspect", folder.write("patients.csv", clinical_csv(600))});
  ASSERT_EQ(inspected.status, 0) << inspected.err;
  EXPECT_THAT(inspected.err, AllOf(HasSubstr("600 rows"), HasSubstr("ignored: names the rows"), HasSubstr("w (")));
  const json config = json::parse(inspected.out);
  EXPECT_EQ(config["task"]["placement"]["column"], "Klinik");
  EXPECT_EQ(config["task"]["data"]["label"], "Verlauf");
  const std::string network = folder.write("network.json", inspected.out);
  EXPECT_EQ(run_program({"validate", network}).status, 0);
  const Outcome run = run_program({"run", network, "--out", (folder / "run").string(), "--json", "--quiet"});
  ASSERT_EQ(run.status, 0) << run.err;
  EXPECT_GT(json::parse(run.out)["test_accuracy"], 0.8);

  const Outcome other = run_program({"inspect", (folder / "patients.csv").string(), "--label", "CRP"});
  EXPECT_EQ(json::parse(other.out)["task"]["model"], "linear_regression");
  EXPECT_EQ(run_program({"validate", folder.write("network.json", other.out)}).status, 0);
}

// The program in the documentation must give the same predictions as ours.
TEST(Hospital, TenLinesOfPythonReadTheModel) {
  const ScratchFolder folder;
  const std::string text = read_file(std::string{STAKEMINE_SOURCE_DIR} + "/docs/learning/models-and-training.md");
  const std::size_t begin = text.find("```python\n") + 10;
  const std::string program = text.substr(begin, text.find("```", begin) - begin);
  EXPECT_LE(std::ranges::count(program, '\n'), 10);
  std::string csv = clinical_csv(200);
  std::ranges::replace(csv, ',', '.');
  std::ranges::replace(csv, ';', ',');
  (void)folder.write("patients.csv", csv);
  json config = json::parse(kConfig);
  json& data = config["task"]["data"];
  for (const char* key : {"separator", "decimal_comma", "date_columns", "date_order"}) data.erase(key);
  data["ignore"] = {"Patient_ID", "Aufnahme"};
  const std::string network = folder.write("network.json", config.dump());
  ASSERT_EQ(run_program({"run", network, "--out", (folder / "run").string(), "--quiet"}).status, 0);
  const std::string ours = run_program({"predict", (folder / "run").string(), (folder / "patients.csv").string()}).out;
  (void)folder.write("read_model.py", program);
  const std::string command = "cd " + folder.path().string() + " && cp run/model.json . && python3 read_model.py > out";
  ASSERT_EQ(std::system(command.c_str()), 0);
  std::istringstream theirs{read_file(folder / "out")}, expected{ours};
  std::string line, other;
  std::getline(expected, other);
  int rows = 0;
  for (; std::getline(theirs, line) && std::getline(expected, other); ++rows) {
    std::ranges::replace(line, ',', ' ');
    std::ranges::replace(other, ',', ' ');
    std::istringstream left{line}, right{other};
    std::string name, row, prediction;
    double a = 0, b = -1;
    left >> name >> a;
    right >> row >> prediction >> b;
    ASSERT_EQ(name, prediction);
    ASSERT_NEAR(a, b, 1e-9);
  }
  EXPECT_EQ(rows, 200);
}

TEST(Hospital, InspectKeepsCodesOfWhichManyAreNumbers) {
  std::ostringstream csv;
  csv << "icd,died\n";
  for (int row = 0; row < 300; ++row) csv << (row % 30 < 18 ? "4" : "V") << row % 30 << ',' << row % 7 % 2 << '\n';
  const ScratchFolder folder;
  const Outcome outcome = run_program({"inspect", folder.write("codes.csv", csv.str()), "--label", "died"});
  EXPECT_EQ(outcome.status, 0);
  EXPECT_THAT(outcome.out + outcome.err, testing::ContainsRegex("icd +(text|categor)"));
}

TEST(Hospital, APrivateRunThatFailsDoesNotBlameThePrivacyBudget) {
  const ScratchFolder folder;
  const Outcome outcome = run_program({"run", STAKEMINE_SOURCE_DIR "/configs/private-clinics.json", "--set",
                                       "/network/link/latency=100000000", "--out", (folder / "run").string()});
  EXPECT_EQ(outcome.status, 1);
  EXPECT_THAT(outcome.out + outcome.err, testing::Not(HasSubstr("budget is spent")));
  EXPECT_THAT(json::parse(read_file(folder / "run" / "summary.json")).value("failure", ""), HasSubstr("292 years"));
}

TEST(Hospital, OnlyTheMinersOfARoundNeedMemoryForTheirDistances) {
  const ScratchFolder folder;
  json config = json::parse(R"({"seed": 1, "rounds": 1, "miners": [{"name": "a", "count": 20000}],
    "task": {"type": "learning", "placement": "iid", "training": {"type": "federated_averaging"},
             "data": {"type": "make_classification", "n_samples": 24000, "n_features": 4, "test_share": 0.1}},
    "aggregation": "krum", "runtime": {"memory_limit": "1 GB"}})");
  EXPECT_THAT(run_program({"validate", folder.write("all.json", config.dump())}).err, HasSubstr("/aggregation"));
  config["task"]["training"]["clients_per_round"] = 20;
  EXPECT_EQ(run_program({"validate", folder.write("few.json", config.dump())}).status, 0);
}

}  // namespace
}  // namespace stakemine::test::hospital_test
