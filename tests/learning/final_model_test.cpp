// SPDX-License-Identifier: Apache-2.0
// How good a trained model is, and how it is stored and applied.
#include "stakemine/core/error.hpp"
#include "stakemine/learning/classifier_scores.hpp"
#include "stakemine/learning/csv_source.hpp"
#include "stakemine/learning/holder_scores.hpp"
#include "stakemine/learning/new_rows.hpp"
#include "stakemine/learning/trained_model.hpp"

#include "learning/placement/miner_held_placements.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace stakemine::learning::final_model_test {
namespace {

using ::testing::DoubleNear;
using ::testing::ElementsAre;
using ::testing::Optional;

constexpr double kRounding = 1e-14;

// The expected numbers are those of scikit-learn 1.2.1 for the same labels and probabilities.
TEST(ClassifierScores, EqualScikitLearnForTwoClasses) {
  const std::vector<std::uint32_t> labels{0, 0, 0, 0, 0, 1, 1, 1, 1, 0, 1, 0};
  Matrix outputs{labels.size(), 2};
  const double probabilities[] = {.1, .4, .35, .8, .2, .9, .4, .35, .7, .5, .6, .05};
  for (std::size_t row = 0; row < labels.size(); ++row) {
    outputs.row(row)[0] = 1 - probabilities[row];
    outputs.row(row)[1] = probabilities[row];
  }
  const std::vector<std::string> names{"benign", "malignant"};
  const ClassifierScores scores = score_classifier(outputs.view(), labels, names, {});
  EXPECT_EQ(scores.positive, "malignant");
  EXPECT_THAT(scores.figures.auc, Optional(DoubleNear(0.7714285714285715, kRounding)));  // with ties
  EXPECT_NEAR(scores.figures.precision, 0.75, kRounding);
  EXPECT_NEAR(scores.figures.sensitivity, 0.6, kRounding);
  EXPECT_NEAR(scores.figures.specificity, 0.8571428571428571, kRounding);
  EXPECT_NEAR(scores.figures.f1, 0.6666666666666665, kRounding);
  EXPECT_THAT(scores.classes[0].predicted, ElementsAre(6, 1));
  EXPECT_THAT(scores.classes[1].predicted, ElementsAre(2, 3));
}

TEST(ClassifierScores, EqualScikitLearnsMacroAveragesForSeveralClasses) {
  const std::vector<std::uint32_t> labels{0, 1, 2, 2, 1, 0, 0, 1, 2, 0, 1, 1, 0};
  Matrix outputs{labels.size(), 3};
  outputs.data = {6, 3, 1, 2, 5, 3, 1, 2, 7, 4, 3, 3, 1, 8, 1, 3, 4, 3, 7, 2,
                  1, 3, 3, 4, 2, 2, 6, 5, 4, 1, 2, 6, 2, 6, 2, 2, 8, 1, 1};
  const std::vector<std::string> names{"a", "b", "c"};
  const ClassifierScores scores = score_classifier(outputs.view(), labels, names, {});
  EXPECT_EQ(scores.positive, "");
  EXPECT_THAT(scores.figures.auc, Optional(DoubleNear(0.8736111111111112, kRounding)));
  EXPECT_NEAR(scores.figures.precision, 0.6944444444444443, kRounding);
  EXPECT_NEAR(scores.figures.sensitivity, 0.6888888888888888, kRounding);
  EXPECT_NEAR(scores.figures.specificity, 0.8416666666666667, kRounding);
  EXPECT_NEAR(scores.figures.f1, 0.6868686868686867, kRounding);
  EXPECT_THAT(scores.classes[1].predicted, ElementsAre(1, 3, 1));
  EXPECT_THAT(scores.classes[1].figures.auc, Optional(DoubleNear(0.7875, kRounding)));
}

TEST(ClassifierScores, AveragesIgnoreClassesThatOccurNowhere) {
  Matrix outputs{4, 4};
  outputs.data = {5, 3, 1, 1, 6, 2, 1, 1, 1, 2, 6, 1, 7, 1, 1, 1};
  const std::vector<std::string> names{"a", "b", "c", "d"};
  const ClassifierScores scores = score_classifier(outputs.view(), std::vector<std::uint32_t>{0, 1, 0, 1}, names, {});
  EXPECT_NEAR(scores.figures.precision, 0.1111111111111111, kRounding);
  EXPECT_NEAR(scores.figures.sensitivity, 0.16666666666666666, kRounding);
  EXPECT_NEAR(scores.figures.f1, 0.13333333333333333, kRounding);
  EXPECT_FALSE(scores.classes[3].figures.auc);
}

class StoredModel : public ::testing::Test {
 protected:
  StoredModel() { std::filesystem::create_directory(folder_); }
  ~StoredModel() override { std::filesystem::remove_all(folder_); }

  std::string write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name, std::ios::binary) << text;
    return folder_ / name;
  }
  // 40 patients of two hospitals; the column "held" marks every fourth as a test row.
  static std::string patients() {
    std::string text = "age;sex;seen;clinic;y;held\n";
    for (int row = 0; row < 40; ++row)
      text += fmt::format("{};{};{}.3.2020;{};{};{}\n", row % 7 == 3 ? "" : fmt::format("{},5", 20 + row),
                          row % 3 == 0 ? "f" : "m", 1 + row % 28, row % 2 == 0 ? "Bergen" : "Aachen",
                          row < 20 ? "ill" : "well", row % 4 == 3 ? 1 : 0);
    return text;
  }
  static CsvSource::Options options(const std::string& file) {
    CsvSource::Options options;
    options.path.path = file;
    options.label = "y";
    options.separator = Separator::semicolon;
    options.decimal_comma = true;
    options.date_order = DateOrder::day_first;
    options.text_columns = {"sex"};
    options.date_columns = {"seen"};
    options.split_column = "held";
    options.missing = MissingValues::fill;
    options.divide_by = 10;
    options.standardize = true;
    return options;
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("stakemine-stored-model-" + std::to_string(::getpid()));
};

TEST_F(StoredModel, PredictsAFileAsItPredictedTheSameRowsBefore) {
  const std::string file = write("patients.csv", patients());
  const Dataset data = CsvSource{options(file)}.load({.placement_column = "clinic"});
  for (const char* name : {"softmax_regression", "linear_svm", "multilayer_perceptron"}) {
    const auto choice = Model::family().choose(name);
    const auto model = choice.make();
    const ModelShape shape{.features = data.features.columns, .classes = 2};
    std::vector<double> parameters(model->parameter_count(shape));
    for (std::size_t i = 0; i < parameters.size(); ++i) parameters[i] = 0.1 * static_cast<double>(i % 7) - 0.3;
    Matrix expected{data.rows(), 2};
    ModelScratch scratch;
    model->predict(shape, parameters, data.all(), scratch, expected.data);
    const Evaluation evaluation = model->evaluate(shape, parameters, data.all(), scratch);
    std::uint64_t correct = 0;
    for (std::size_t row = 0; row < data.rows(); ++row)
      correct += (expected.row(row)[1] > expected.row(row)[0] ? 1U : 0U) == data.labels[row] ? 1 : 0;
    EXPECT_EQ(correct, evaluation.correct);

    std::ofstream out(folder_ / "model.json");
    write_trained_model(
        out, {.model = choice, .classes = data.class_names, .preparation = data.preparation, .parameters = parameters});
    out.close();
    const Predictions found = predict_rows(read_trained_model(folder_ / "model.json"), {file}, {});
    ASSERT_EQ(found.outputs.rows, data.rows());
    for (std::size_t row = 0; row < data.rows(); ++row)
      EXPECT_THAT(found.outputs.row(data.source_rows[row]), ::testing::ElementsAreArray(expected.row(row))) << name;
  }
}

TEST_F(StoredModel, NamesTheOrderOfItsWeightsAndItsLayers) {
  const Dataset data = CsvSource{options(write("patients.csv", patients()))}.load({.placement_column = "clinic"});
  const std::uint64_t features = data.features.columns;
  const auto text_of = [&](const char* name) {
    const auto choice = Model::family().choose(name);
    const std::vector<double> parameters(choice.make()->parameter_count({.features = features, .classes = 2}));
    std::ostringstream text;
    write_trained_model(
        text,
        {.model = choice, .classes = data.class_names, .preparation = data.preparation, .parameters = parameters});
    return text.str();
  };
  const TrainedModel linear = read_trained_model(write("linear.json", text_of("softmax_regression")));
  EXPECT_EQ(linear.order, WeightOrder::input_by_input);
  EXPECT_EQ(linear.layers, (std::vector<LayerShape>{{features, 2, true}}));
  std::string text = text_of("multilayer_perceptron");
  const TrainedModel deep = read_trained_model(write("deep.json", text));
  EXPECT_EQ(deep.order, WeightOrder::output_by_output);
  EXPECT_EQ(deep.layers, (std::vector<LayerShape>{{features, 32, true}, {32, 2, true}}));
  const std::string own = "output_by_output";
  text.replace(text.find(own), own.size(), "input_by_input");
  EXPECT_THROW((void)read_trained_model(write("other.json", text)), UserError);
}

TEST_F(StoredModel, RowsWithAMissingValueThatHasNoSubstituteGetNoPrediction) {
  const std::string file = write("patients.csv", "x,y\n1,a\n2,b\n3,a\n");
  CsvSource::Options plain;
  plain.path.path = file;
  plain.label = "y";
  plain.test_share = 0;
  const Dataset data = CsvSource{plain}.load({});
  const TrainedModel trained{.model = Model::family().choose("softmax_regression"),
                             .classes = data.class_names,
                             .preparation = data.preparation,
                             .parameters = {1, 0, 0, 0}};
  const Predictions found = predict_rows(trained, {write("new.csv", "id,x\n7,5\n8,\n")}, {});
  EXPECT_THAT(found.has_values, ElementsAre(true, false));
  EXPECT_THROW((void)predict_rows(trained, {write("other.csv", "id,z\n7,5\n")}, {}), UserError);
}

TEST_F(StoredModel, EachNamedMinerIsMeasuredOnItsOwnTestRows) {
  const std::string file = write("patients.csv", patients());
  Dataset data = CsvSource{options(file)}.load({.placement_column = "clinic"});
  const Partition partition = ColumnPlacement{{.column = "clinic"}}.place(data, {.seed = 1, .miners = 2});
  EXPECT_THAT(partition.names, ElementsAre("Aachen", "Bergen"));
  const auto model = Model::family().choose("softmax_regression").make();
  std::vector<double> parameters(2 * (data.features.columns + 1));
  parameters[parameters.size() - 2] = 1;  // a bias for the class "ill"
  const std::vector<HolderScores> scores = score_holders(*model, parameters, data, partition, {});
  // Test rows have odd numbers, so all are of Aachen; 5 of 10 are ill.
  EXPECT_EQ(scores[0].rows, 10U);
  EXPECT_EQ(scores[0].test_rows, 10U);
  EXPECT_THAT(scores[0].rows_of_class, ElementsAre(5, 5));
  EXPECT_THAT(scores[0].accuracy, Optional(0.5));
  EXPECT_EQ(scores[1].rows, 20U);
  EXPECT_EQ(scores[1].test_rows, 0U);
  EXPECT_FALSE(scores[1].accuracy);
}

}  // namespace
}  // namespace stakemine::learning::final_model_test
