// SPDX-License-Identifier: Apache-2.0
#include "learning/data/proposal_trial.hpp"

#include "core/interruption.hpp"
#include "learning/model/linear_regression.hpp"
#include "learning/model/softmax_regression.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// The gradients of a rare outcome are small. With the usual rate, the risks would stay far too high.
constexpr double kUsualRate = 0.1, kRateOfRareOutcomes = 0.5;
constexpr std::array kLargerRates{0.5, 1.0};
constexpr std::uint64_t kUsualRounds = 100, kMaxProposedRounds = 2000;
// Rows times parameters in one round of a trial. All its rounds together then take about two seconds at most.
constexpr std::size_t kMaxWorkOfRound = std::size_t{1} << 19, kMinTrialRows = 16;

// A smaller rate gets more rounds, so that the model comes as far.
std::uint64_t rounds_for(double rate) {
  const double rounds = std::min(static_cast<double>(kUsualRounds) * kUsualRate / rate, double{kMaxProposedRounds});
  return std::max(kUsualRounds, static_cast<std::uint64_t>(std::llround(rounds)));
}

Dataset copy_of_rows(const Dataset& data, const std::vector<std::size_t>& rows) {
  Dataset copy;
  copy.features = Matrix{rows.size(), data.features.columns};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::ranges::copy(data.features.row(rows[i]), copy.features.row(i).begin());
    if (!data.labels.empty()) copy.labels.push_back(data.labels[rows[i]]);
    if (!data.targets.empty()) copy.targets.push_back(data.targets[rows[i]]);
  }
  return copy;
}

// The largest eigenvalue of the rows' second moments, with the bias, by power iteration. Gradient descent on squared
// errors diverges if the rate times this curvature is above 2 (Bishop 1995, Neural networks for pattern
// recognition, 7.5).
double curvature_of(ConstMatrix features) {
  constexpr int kIterations = 20;
  const LinearRegression model{{}};
  const std::vector<double> zeros(features.rows);
  std::vector<double> direction(features.columns + 1), image(direction.size());
  KeyedRandom random{0, Purpose::shard_shuffle};
  for (double& number : direction) number = static_cast<double>(random.below(2001)) - 1000.5;
  ModelScratch scratch;
  double length = 1;
  for (int iteration = 0; iteration < kIterations && length > 0; ++iteration) {
    interruption_point();
    model.gradient_sum({.features = features.columns, .classes = 1}, direction,
                       {.features = features, .labels = {}, .targets = zeros}, scratch, image);
    length = std::sqrt(std::inner_product(image.begin(), image.end(), image.begin(), 0.0));
    std::ranges::transform(image, direction.begin(), [&](double number) { return number / length; });
  }
  return length / static_cast<double>(features.rows);
}

double largest_curvature_of_holders(const Dataset& data) {
  std::map<std::string_view, std::vector<std::size_t>> rows_of_holders;
  for (std::size_t row = 0; row < data.train_count; ++row) rows_of_holders[data.placement_values[row]].push_back(row);
  double largest = 0;
  for (const auto& [holder, rows] : rows_of_holders)
    largest = std::max(largest, curvature_of(copy_of_rows(data, rows).all().features));
  return largest;
}

// The largest of 0.1, 0.05, 0.02, 0.01 and so on that is stable, with a margin for other rows than those of the sample.
double stable_rate(double curvature) {
  constexpr double kMaxProduct = 1.5, kLastDivisor = 1e9;
  double divisor = 10;
  for (std::size_t step = 0; curvature > kMaxProduct * divisor && divisor < kLastDivisor; ++step)
    divisor *= step % 3 == 1 ? 2.5 : 2;
  return 1 / divisor;
}

struct TrialDescent {
  double rate = kUsualRate;
  std::vector<double> parameters{};
  double loss = 0;          // on the training rows, at the end
  bool is_settled = false;  // The loss fell, also in the last rounds.
};

class TrialTrainer {
 public:
  TrialTrainer(const Model& model, const Dataset& sample)
      : model_(model),
        sample_(sample),
        shape_{.features = sample.features.columns, .classes = std::max<std::size_t>(1, sample.class_names.size())} {
    const std::size_t count = std::min(sample.train_count, kMaxWorkOfRound / model.parameter_count(shape_));
    std::vector<std::size_t> chosen;
    for (std::size_t i = 0; i < count; ++i) chosen.push_back(i * sample.train_count / count);
    rows_ = copy_of_rows(sample, chosen);
  }

  [[nodiscard]] bool has_enough_rows() const { return rows_.rows() >= std::min(kMinTrialRows, sample_.train_count); }
  // With fewer rows, a smaller loss on them may come from learning them by heart.
  [[nodiscard]] bool has_plenty_of_rows() const { return rows_.rows() >= 10 * shape_.features && rows_.rows() >= 200; }
  [[nodiscard]] double curvature() const { return curvature_of(rows_.all().features); }

  TrialDescent descend(double rate) {
    constexpr double kRounding = 1e-9;
    const std::uint64_t rounds = rounds_for(rate);
    TrialDescent descent{.rate = rate, .parameters = std::vector<double>(model_.parameter_count(shape_))};
    descent.loss = model_.evaluate(shape_, descent.parameters, rows_.all(), scratch_).mean_loss();
    const double slack = kRounding * descent.loss, step = rate / static_cast<double>(rows_.rows());
    std::vector<double> gradient(descent.parameters.size());
    descent.is_settled = true;
    for (std::uint64_t round = 1; round <= rounds; ++round) {
      interruption_point();
      model_.gradient_sum(shape_, descent.parameters, rows_.all(), scratch_, gradient);
      for (std::size_t i = 0; i < gradient.size(); ++i) descent.parameters[i] -= step * gradient[i];
      if (round > 2 && round != rounds / 2 && round + 2 < rounds) continue;
      const double loss = model_.evaluate(shape_, descent.parameters, rows_.all(), scratch_).mean_loss();
      descent.is_settled = descent.is_settled && loss <= descent.loss + slack;
      descent.loss = loss;
    }
    return descent;
  }

  // Compares the model with the best constant answer, row by row.
  ProposalTrial judge(const TrialDescent& descent) {
    constexpr double kMinTestRows = 10;  // Fewer do not show how much the errors vary.
    const std::vector<double> guess = guessing_parameters();
    const std::size_t most_rows = kMinTrialRows * kMaxWorkOfRound / guess.size();
    const LabelledRows test = sample_.test().range(0, std::min(sample_.test().size(), most_rows));
    const auto count = static_cast<double>(test.size());
    double trained_sum = 0;
    double guess_sum = 0;
    double squared_gains = 0;
    for (std::size_t row = 0; row < test.size(); ++row) {
      const double trained = model_.evaluate(shape_, descent.parameters, test.range(row, row + 1), scratch_).loss_sum;
      const double guessed = model_.evaluate(shape_, guess, test.range(row, row + 1), scratch_).loss_sum;
      trained_sum += trained;
      guess_sum += guessed;
      squared_gains += (guessed - trained) * (guessed - trained);
    }
    const double gain = (guess_sum - trained_sum) / count;
    const double standard_error = std::sqrt(std::max(0.0, squared_gains / count - gain * gain) / (count - 1));
    const auto error = [&](double sum) { return test.targets.empty() ? sum / count : std::sqrt(2 * sum / count); };
    return {.training_rows = rows_.rows(),
            .test_rows = test.size(),
            .error = error(trained_sum),
            .error_of_guess = error(guess_sum),
            .is_gain_clear = count >= kMinTestRows && gain > 2 * standard_error};
  }

 private:
  // Both models have their biases last. These give the mean of the training rows, or the shares of their classes.
  [[nodiscard]] std::vector<double> guessing_parameters() const {
    std::vector<double> parameters(model_.parameter_count(shape_));
    const std::span<double> biases = std::span{parameters}.last(shape_.classes);
    const LabelledRows train = sample_.train();
    for (const double target : train.targets) biases.front() += target / static_cast<double>(train.size());
    for (const std::uint32_t label : train.labels) biases[label] += 1;
    if (train.targets.empty())
      for (double& bias : biases) bias = std::log(bias + 0.5);
    return parameters;
  }

  const Model& model_;
  const Dataset& sample_;
  ModelShape shape_;
  Dataset rows_;
  ModelScratch scratch_;
};

// The loss of a classifier is flatter than its bound, so only a trial shows which rate suits it.
TrialDescent descend_for_classes(TrialTrainer& trainer, double usual_rate, double safe_rate) {
  constexpr double kClearlyLess = 0.9;
  TrialDescent best = trainer.descend(usual_rate);
  if (!best.is_settled) return trainer.descend(safe_rate);
  for (const double rate : kLargerRates) {
    if (rate <= usual_rate || !trainer.has_plenty_of_rows()) continue;
    TrialDescent faster = trainer.descend(rate);
    if (!faster.is_settled || faster.loss > kClearlyLess * best.loss) break;
    best = std::move(faster);
  }
  return best;
}

// In a comparison, each holder also trains alone. The rows of a small one may need a far smaller rate than all rows.
double rate_for_holders(const Dataset& sample, double rate_of_all, CsvProposal& proposal) {
  constexpr double kMinRate = kUsualRate * kUsualRounds / kMaxProposedRounds;
  const double rate = std::min(rate_of_all, stable_rate(largest_curvature_of_holders(sample)));
  if (rate == rate_of_all || rate >= 0.99 * kMinRate) return rate;
  proposal.compares = false;
  proposal.doubts.push_back(fmt::format(
      R"(the config has no "compare", because a miner that trains alone needs a learning rate of {} or less; with it, )"
      "set that rate and many more rounds",
      rate));
  return rate_of_all;
}

}  // namespace

void try_proposal(const Dataset& sample, CsvProposal& proposal) {
  const LinearRegression regression{{}};
  const SoftmaxRegression classifier{{}};
  TrialTrainer trainer{proposal.predicts_number ? static_cast<const Model&>(regression) : classifier, sample};
  double curvature = curvature_of(sample.train().features);
  if (trainer.has_enough_rows()) curvature = std::max(curvature, trainer.curvature());
  // The curvature of the softmax loss is at most half that of the squared error (Böhning 1992).
  double rate = stable_rate(proposal.predicts_number ? curvature : curvature / 2);
  if (proposal.predicts_number && proposal.compares) rate = rate_for_holders(sample, rate, proposal);
  if (trainer.has_enough_rows()) {
    const TrialDescent descent =
        proposal.predicts_number
            ? trainer.descend(rate)
            : descend_for_classes(trainer, proposal.has_rare_outcome ? kRateOfRareOutcomes : kUsualRate, rate);
    rate = descent.rate;
    if (sample.test().size() > 0) proposal.trial = trainer.judge(descent);
  }
  proposal.learning_rate = rate;
  proposal.rounds = rounds_for(rate);
}

}  // namespace stakemine::learning
