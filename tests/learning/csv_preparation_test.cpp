// SPDX-License-Identifier: Apache-2.0
// CSV files as hospitals have them: texts, dates, missing values, decimal commas.
#include "stakemine/core/error.hpp"
#include "stakemine/learning/csv_profile.hpp"
#include "stakemine/learning/csv_source.hpp"

#include "learning/data/dates.hpp"

#include <cmath>
#include <filesystem>
#include <fstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace stakemine::learning::csv_preparation_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class CsvPreparation : public ::testing::Test {
 protected:
  ~CsvPreparation() override { std::filesystem::remove(path_); }

  // Reads the rows with the label "y"; the column "held" marks the test rows.
  Dataset load(const std::string& text, CsvSource::Options options = {}) {
    std::ofstream(path_, std::ios::binary) << text;
    options.path.path = path_;
    options.label = "y";
    if (text.find("held") != std::string::npos) options.split_column = "held";
    if (!options.split_column) options.test_share = 0;
    return CsvSource{options}.load({});
  }
  std::vector<std::string> problems(const std::string& text, const CsvSource::Options& options = {}) {
    try {
      (void)load(text, options);
    } catch (const UserError& error) {
      std::vector<std::string> lines = error.lines();
      for (std::string& line : lines)
        if (line.starts_with(path_)) line.erase(0, path_.size());
      return lines;
    }
    return {};
  }
  CsvProfile profile(const std::string& text) {
    std::ofstream(path_, std::ios::binary) << text;
    return profile_csv_files({&path_, 1}, {});
  }

  const std::string path_ =
      std::filesystem::temp_directory_path() / ("stakemine-preparation-" + std::to_string(::getpid()));
};

TEST_F(CsvPreparation, EachTextOfTheTrainingRowsIsAFeature) {
  CsvSource::Options options;
  options.text_columns = {"sex"};
  const Dataset data = load("age,sex,y,held\n30,m,a,0\n40,f,b,0\n50,d,a,1\n60,m,b,0\n", options);
  EXPECT_THAT(data.feature_names, ElementsAre("age", "sex=f", "sex=m"));
  EXPECT_THAT(data.features.row(0), ElementsAre(30, 0, 1));
  EXPECT_THAT(data.features.row(1), ElementsAre(40, 1, 0));
  EXPECT_THAT(data.features.row(3), ElementsAre(50, 0, 0)) << "only a test row has this text";
}

TEST_F(CsvPreparation, MeansComeFromTrainingRowsAlone) {
  CsvSource::Options options;
  options.missing = MissingValues::fill;
  options.missing_texts = {"NA"};
  options.text_columns = {"sex"};
  const Dataset data = load("age,sex,y,held\n30,m,a,0\nNA,,b,0\n1000,m,a,1\n,m,a,1\n50,m,b,0\n", options);
  EXPECT_THAT(data.feature_names, ElementsAre("age", "sex=(missing)", "sex=m"));
  EXPECT_THAT(data.features.data, ElementsAre(30, 0, 1, 40, 1, 0, 50, 0, 1, 1000, 0, 1, 40, 0, 1));
  EXPECT_EQ(data.preparation.features[0].if_missing, 40);
  EXPECT_EQ(data.preparation.features[0].filled, 2U);
  options.text_columns = {};
  EXPECT_THAT(problems("age,y,held\n,a,0\n,b,0\n3,b,1\n", options),
              ElementsAre(HasSubstr("has no value in the training rows; add it to \"ignore\"")));
}

TEST_F(CsvPreparation, RowsWithMissingValuesAreLeftOut) {
  CsvSource::Options options;
  options.missing = MissingValues::drop_row;
  options.text_columns = {"sex"};
  const std::string text = "age,sex,y\n30,m,a\n,f,b\n40,,b\n50,f,\n60,f,b\n";
  const Dataset dropped = load(text, options);
  EXPECT_THAT(dropped.features.data, ElementsAre(30, 0, 1, 60, 1, 0));
  EXPECT_THAT(dropped.labels, ElementsAre(0, 1));
  EXPECT_EQ(dropped.preparation.rows_left_out, 3U);
  options.missing = MissingValues::fill;
  EXPECT_EQ(load(text, options).preparation.rows_left_out, 1U) << "the row without a label";
}

TEST_F(CsvPreparation, ReadsOtherSeparatorsDecimalCommasAndDates) {
  CsvSource::Options options;
  options.separator = Separator::semicolon;
  options.decimal_comma = true;
  options.date_columns = {"admitted"};
  options.date_order = DateOrder::day_first;
  const Dataset data = load("bmi;admitted;y\n21,5;2.1.1970;a\n-3;31.12.1969 12:00;b\n", options);
  EXPECT_THAT(data.features.data, ElementsAre(21.5, 1, -3, -0.5));
  EXPECT_THAT(problems("bmi;admitted;y\n1.5;12/31/1999;a\n", options),
              ElementsAre(":2: column \"bmi\": \"1.5\" is not a number",
                          ":2: column \"admitted\": \"12/31/1999\" is not a date in the order of \"date_order\"",
                          HasSubstr("inspect")));
}

TEST_F(CsvPreparation, ReportsAllProblemsAtOnce) {
  EXPECT_THAT(problems("age,sex,y\n30,1,a\nold,m,b\n40,1\n,1,\n50,1,b\n"),
              ElementsAre(":3: column \"age\": \"old\" is not a number", ":3: column \"sex\": \"m\" is not a number",
                          ":4: 2 fields, but the header has 3", ":5: column \"age\": the value is missing",
                          ":5: column \"y\": the label is missing", HasSubstr("inspect")));
}

TEST_F(CsvPreparation, ReportsAColumnOfProblemsInOneLineAndReadsToTheEnd) {
  std::string text = "age,sex,y\n";
  for (int row = 0; row < 100; ++row) text += "old,1,a\n";
  EXPECT_THAT(problems(text + "1,m,b\n"),
              ElementsAre(":2: column \"age\": \"old\" is not a number (and 99 more like it in this column)",
                          ":102: column \"sex\": \"m\" is not a number", HasSubstr("inspect")));
  for (int row = 0; row < 20'000; ++row) text += "old,1,a\n";
  EXPECT_THAT(problems(text + "1,m,b\n"),
              ElementsAre(":2: column \"age\": \"old\" is not a number (and at least 999 more like it in this column)",
                          ":20102: column \"sex\": \"m\" is not a number", HasSubstr("inspect")));
}

TEST_F(CsvPreparation, ReadsWindows1252) {
  CsvSource::Options options;
  options.text_columns = {"größe"};
  options.format = {.encoding = "windows-1252"};
  const Dataset data = load(
      "gr\xF6\xDF"
      "e,y\n\x80,m\xFC"
      "de\nx,b\n",
      options);
  EXPECT_THAT(data.feature_names, ElementsAre("größe=x", "größe=€"));
  EXPECT_THAT(data.class_names, ElementsAre("b", "müde"));
}

TEST(Dates, AreDaysSince1970) {
  double days = 0;
  EXPECT_TRUE(parse_date("2000-02-29", DateOrder::year_first, days));
  EXPECT_EQ(days, 11016);
  EXPECT_TRUE(parse_date("3/1/2000", DateOrder::month_first, days));
  EXPECT_EQ(days, 11017);
  EXPECT_TRUE(parse_date("2024-12-31T06:00:00", DateOrder::year_first, days));
  EXPECT_EQ(days, 20088.25);
  for (const char* text : {"", "2000", "2001-02-29", "2000-13-01", "2000-1-0", "2000-1-1 25:00", "2000-1/1",
                           "2000-1-1x", "-2000-1-1", "2000--1-1", "1-1-2000", "2000-1-1 10", "2000-257-1"})
    EXPECT_FALSE(parse_date(text, DateOrder::year_first, days)) << text;
}

TEST_F(CsvPreparation, ColumnsOfManyNumbersMayHaveMoreTexts) {
  std::string text = "weight,grade\n";
  for (int row = 0; row < 300; ++row)
    text += (row % 4 == 0 ? "unknown" : std::to_string(50 + row)) + (row % 10 == 0 ? ",4a\n" : ",3\n");
  const CsvProfile found = profile(text);
  EXPECT_EQ(found.columns[0].kind, FieldKind::number);
  EXPECT_EQ(found.columns[0].missing, 75U);
  EXPECT_EQ(found.columns[1].kind, FieldKind::text);
  EXPECT_THAT(found.format.missing_texts, ElementsAre("unknown"));
}

TEST_F(CsvPreparation, ProfilesUnknownFiles) {
  std::string text = "id;bmi;seen;sex;empty\n";
  for (int row = 0; row < 100; ++row)
    text += std::to_string(row) + (row == 7 ? ";unknown" : ";2" + std::to_string(row % 10) + ",5") + ";3" +
            std::to_string(row % 2) + ".12.2020;" +
            (row % 3 == 0 ? "f"
             : row == 4   ? "NA"
                          : "m") +
            ";\n";
  const CsvProfile found = profile(text);
  EXPECT_EQ(found.rows, 100U);
  EXPECT_EQ(found.format.separator, Separator::semicolon);
  EXPECT_TRUE(found.format.decimal_comma);
  EXPECT_EQ(found.format.date_order, DateOrder::day_first);
  EXPECT_THAT(found.format.missing_texts, ElementsAre("NA", "unknown"));
  std::vector<FieldKind> kinds;
  std::vector<std::uint64_t> missing;
  for (const ColumnProfile& column : found.columns) {
    kinds.push_back(column.kind);
    missing.push_back(column.missing);
  }
  EXPECT_THAT(kinds,
              ElementsAre(FieldKind::number, FieldKind::number, FieldKind::date, FieldKind::text, FieldKind::number));
  EXPECT_THAT(missing, ElementsAre(0, 1, 0, 1, 100));
  EXPECT_EQ(found.columns[1].least, 20.5);
  EXPECT_EQ(found.columns[1].greatest, 29.5);
  EXPECT_EQ(found.columns[3].values.at("f"), 34U);
}

}  // namespace
}  // namespace stakemine::learning::csv_preparation_test
