// SPDX-License-Identifier: Apache-2.0
// Learning data and new rows as users save them: what is guessed, what is doubted, and what reads alike.
#include "stakemine/learning/csv_proposal.hpp"
#include "stakemine/learning/csv_source.hpp"
#include "stakemine/learning/new_rows.hpp"

#include "input/packed_bytes.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/dates.hpp"
#include "learning/data/idx_source.hpp"
#include "learning/data/libsvm_source.hpp"
#include "support/input_lines.hpp"

#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::learning::users_tables_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Cell = std::function<std::string(int row)>;

bool is_sick(int row) {
  return row * 7 % 5 < 2;
}

// 60 rows: this column, "bmi", and the label.
std::string table_with(const std::string& name, const Cell& cell, const std::string& label = "outcome") {
  std::string text = fmt::format("{},bmi,{}\n", name, label);
  for (int row = 0; row < 60; ++row)
    text += fmt::format("{},{}.5,{}\n", cell(row), 20 + row * 11 % 23, is_sick(row) ? "sick" : "well");
  return text;
}

std::string one_of_three(int row) {
  return std::string{"abc"}.substr(static_cast<std::size_t>(row % 3), 1);
}

class UsersTables : public ::testing::Test {
 protected:
  CsvProposal propose(const std::string& text) { return propose_learning({.file = input.write(text)}); }
  Dataset load(const std::string& text, const DataRequest& request = {}) {
    options.path.path = input.write(text);
    options.label = "outcome";
    options.test_share = 0;
    return CsvSource{options}.load(request);
  }
  Dataset libsvm(const std::string& bytes) {
    LibsvmSource::Options of_file;
    of_file.path.path = input.write(bytes);
    of_file.test_share = 0;
    return LibsvmSource{of_file}.load({});
  }

  test::InputLines input;
  CsvSource::Options options;
};

TEST_F(UsersTables, AColumnThatGivesTheLabelAwayIsLeftOutOrNamed) {
  const std::string opposite = table_with("healthy", [](int row) { return is_sick(row) ? "0" : "1"; });
  EXPECT_EQ(propose(opposite).reasons_to_ignore[0], "gives the label away");
  (void)load(opposite);
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "healthy" alone tells "outcome")"));
  EXPECT_FALSE(propose(table_with("kind", [](int row) {
                 return (is_sick(row) ? "s" : "w") + one_of_three(row);
               })).is_feature(0));
  EXPECT_THAT(
      propose(table_with("bed", [](int row) { return std::to_string((is_sick(row) ? 500 : 100) + row); })).doubts,
      ElementsAre(HasSubstr(R"(column "bed" alone tells)")));
  const CsvProposal harmless = propose(table_with("healthy", one_of_three));
  EXPECT_TRUE(harmless.is_feature(0));
  EXPECT_THAT(harmless.doubts, IsEmpty());
}

TEST_F(UsersTables, NamesOfRowsAreIgnored) {
  EXPECT_FALSE(propose(table_with("SubjectId", [](int row) { return std::to_string(row * 37 % 101); })).is_feature(0));
  EXPECT_FALSE(propose(table_with("tube", [](int row) { return "K" + std::to_string(row); })).is_feature(0));
  EXPECT_TRUE(propose(table_with("lipid", [](int row) { return std::to_string(row * 37 % 101); })).is_feature(0));
}

TEST_F(UsersTables, WholeNamesAndTheLastColumnComeBeforeWeakMatches) {
  EXPECT_EQ(propose(table_with("marital_status", one_of_three, "illness")).label, 2U);
  EXPECT_EQ(propose(table_with("Label", one_of_three, "illness")).label, 0U);
  const Cell digit = [](int row) { return std::to_string(row % 4); };
  for (const char* const name : {"hospital_days", "days_in_hospital", "reward", "parasite"})
    EXPECT_FALSE(propose(table_with(name, digit)).holder) << name;
  EXPECT_EQ(propose(table_with("SiteID", digit)).miners, 4U);
}

TEST_F(UsersTables, TextsThatMayMeanMissingAreKeptOrNamed) {
  const CsvProposal signs = propose("x,class\n1,+\n2,-\n2,+\n1,-\n");
  EXPECT_EQ(signs.profile.columns[1].values.size(), 2U);
  EXPECT_FALSE(signs.has_missing);
  EXPECT_EQ(propose("x,class\n1,None\n2,Mild\n2,Severe\n").profile.columns[1].values.size(), 3U);
  EXPECT_THAT(propose(table_with("site", [](int row) { return row % 4 == 0 ? "NA" : one_of_three(row); })).doubts,
              Contains(HasSubstr(R"(column "site": "NA" counts as missing, so 15 of 60 rows are left out)")));
  (void)load(table_with("age", [](int row) { return std::to_string(row == 7 ? -9 : 30 + row % 9); }));
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "age": -9 is far from its other numbers)"));
}

TEST_F(UsersTables, TwoSpellingsOfAValueGetAWarning) {
  for (const char* const labels : {"1,sick\n2,Sick\n", "1,sant\u00E9\n2,sante\u0301\n"}) {
    (void)load(std::string{"x,outcome\n"} + labels);
    EXPECT_THAT(input.notes(), HasSubstr("count as two values")) << labels;
  }
  (void)load("x,outcome\n1,A+\n2,A-\n");
  EXPECT_EQ(input.notes(), "");
}

TEST_F(UsersTables, RecordsThatAreNoRowsLeaveNoGapInAnyPart) {
  options.text_columns = {"sex"};
  const Dataset clean = load("x,sex,outcome\n1,f,a\n2,m,b\n3,m,a\n4,f,b\n");
  for (const std::size_t bytes : {1U, 9U, 1000U}) {
    const Dataset joined =
        load("x, sex, outcome\n1, f, a\n,,\n2, m, b \nx,sex,outcome\n3,m,a\n \n4,f,b\n", {.block_bytes = bytes});
    EXPECT_EQ(joined.features.data, clean.features.data);
    EXPECT_EQ(joined.labels, clean.labels);
  }
}

TEST_F(UsersTables, FeaturesThatDoNotFitNameTheFileAndTheNeed) {
  EXPECT_THAT(test::InputLines::error_of([] { return allocate_rows("rows.csv", 50'000, 5000, 1e9); }),
              HasSubstr("rows.csv: 50000 rows of 5000 features need 2 GB"));
}

TEST(WrittenDates, HaveManyForms) {
  for (const char* const text :
       {"2024-03-31T18:00:00Z", "2024-03-31 20:00:00.000+02:00", "2024-03-31T13:00-0500", "31/3/24 6:00 PM",
        "31-Mar-2024 18:00", "Sunday, March 31st, 2024 6:00:00 pm UTC", "31. März 2024 18:00", "31MAR2024 18:00"}) {
    double days = 0;
    EXPECT_TRUE(parse_date(text, DateOrder::day_first, days)) << text;
    EXPECT_EQ(days, 19813.75) << text;
  }
  double days = 0;
  for (const char* const text : {"1.2.3", "31 Foo 2024", "March 2024", "1/1/2024 13:00 PM", "1/1/2024 10:00 Mars"})
    EXPECT_FALSE(parse_date(text, DateOrder::day_first, days)) << text;
}

TEST_F(UsersTables, TheDatesOfAFileDecideTheirOrderOrGetAWarning) {
  options.date_columns = {"seen"};
  EXPECT_THAT(load("seen,outcome\n1/2/1970,a\n1/13/1970,b\n").features.data, ElementsAre(1, 12));
  EXPECT_EQ(input.notes(), "");
  const std::string doubtful = "seen,outcome\n1/2/1970,a\n3/1/1970,b\n";
  EXPECT_THAT(load(doubtful).features.data, ElementsAre(31, 2));
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "seen": dates such as "1/2/1970" fit several orders)"));
  EXPECT_THAT(propose(doubtful).doubts, ElementsAre(HasSubstr("read with the day first")));
}

TEST_F(UsersTables, NewRowsMayHaveAnotherFormThanTheTrainingRows) {
  options.date_columns = {"seen"};
  options.text_columns = {"sex"};
  options.missing = MissingValues::fill;
  const std::string text = "x,seen,sex,outcome\n1.5,1970-01-20,f,a\n,1970-01-02,m,b\n";
  const Dataset data = load(text);
  TrainedModel trained{.model = Model::family().choose("softmax_regression"),
                       .classes = data.class_names,
                       .preparation = data.preparation,
                       .parameters = {0.1, 0.2, 0.3, 0.1, 0.5, 0.1, 0.7, 0.2, 0, 0}};
  const std::vector<double> expected = predict_rows(trained, {input.write(text)}, {}).outputs.data;
  EXPECT_EQ(predict_rows(trained, {input.write("Sex;X;Seen\nf;1,5;20.1.1970\nm;NA;2.1.1970\n")}, {}).outputs.data,
            expected);
  for (Feature& feature : trained.preparation.features) {  // as 0.2.0 stored a file with a space after each comma
    feature.column.insert(0, " ");
    if (!feature.text.empty()) feature.text.insert(0, " ");
  }
  std::ostringstream stored;
  write_trained_model(stored, trained);
  trained = read_trained_model(input.write(stored.str()));
  EXPECT_EQ(predict_rows(trained, {input.write(text)}, {}).outputs.data, expected);
}

TEST_F(UsersTables, LibsvmFilesMayBeCompressedAndHaveQueries) {
  EXPECT_THAT(libsvm(test::gzipped("1 qid:3 1:2\n2 qid:3 2:4\n")).features.data, ElementsAre(2, 0, 0, 4));
  const auto error = [&](const std::string& bytes) {
    return test::InputLines::error_of([&] { return libsvm(bytes); });
  };
  EXPECT_THAT(error("1 1:2\n1:0.9 2:1\n"), HasSubstr(R"(:2: "1:0.9" is not a label)"));
  EXPECT_THAT(error("1,3 1:2\n"), HasSubstr(R"(:1: "1,3" is not a label)"));
  EXPECT_THAT(error("1 0:2 1:1\n"), HasSubstr(R"(set "first_index" to 0)"));
  EXPECT_THAT(error("BZh91AY&SY"), HasSubstr("compressed with bzip2"));
  EXPECT_THAT(error(std::string(std::size_t{65} << 20, '1')), HasSubstr("more than 67108864 bytes"));
}

TEST_F(UsersTables, AnIdxFileWithoutItsChecksumIsRefused) {
  using std::string_literals::operator""s;
  test::InputLines other;
  const std::string labels = test::gzipped("\0\0\x08\1\0\0\0\2\0\1"s);
  IdxSource::Options of_files;
  of_files.images.path = other.write("\0\0\x08\2\0\0\0\2\0\0\0\1\5\6"s);
  of_files.test_share = 0;
  of_files.labels.path = input.write(labels.substr(0, labels.size() - 8));
  EXPECT_THAT(test::InputLines::error_of([&] { return IdxSource{of_files}.load({}); }),
              HasSubstr("ends early, or is damaged"));
}

}  // namespace
}  // namespace stakemine::learning::users_tables_test
