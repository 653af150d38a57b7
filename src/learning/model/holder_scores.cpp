// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/holder_scores.hpp"

#include "stakemine/learning/classifier_scores.hpp"

#include "learning/data/row_block.hpp"

#include <algorithm>

namespace stakemine::learning {

std::vector<HolderScores> score_holders(const Model& model, std::span<const double> parameters, const Dataset& data,
                                        const Partition& partition, const BlockRunner& runner,
                                        const DecisionRule& rule) {
  std::vector<HolderScores> scores(partition.names.size());
  std::vector<std::vector<std::uint32_t>> test_rows(scores.size());
  for (std::uint32_t row = 0; row < partition.test_holders.size(); ++row)
    if (const std::uint32_t miner = partition.test_holders[row]; miner != Partition::kNobody)
      test_rows[miner].push_back(row);
  const std::size_t classes = data.class_names.size();
  const ModelShape shape{.features = data.features.columns, .classes = std::max<std::size_t>(1, classes)};
  run_blocks(runner, scores.size(), [&](std::size_t miner) {
    HolderScores& own = scores[miner];
    const RowRange held = partition.held[miner];
    own.name = partition.names[miner];
    own.rows = held.size();
    own.test_rows = test_rows[miner].size();
    own.rows_of_class.resize(classes);
    own.test_rows_of_class.resize(classes);
    if (classes > 0)
      for (std::uint32_t row = held.begin; row < held.end; ++row) ++own.rows_of_class[data.labels[row]];
    if (own.test_rows == 0) return;
    RowBlock block;
    ModelScratch scratch;
    const LabelledRows rows = block.gather(data.test(), test_rows[miner]);
    for (const std::uint32_t label : rows.labels) ++own.test_rows_of_class[label];
    if (classes == 2) {
      Matrix outputs{rows.size(), classes};
      model.predict(shape, parameters, rows, scratch, outputs.data);
      own.auc = area_under_curve(outputs.view(), rows.labels, rule.positive);
      if (rule.threshold) own.accuracy = rule.accuracy(outputs.view(), rows.labels);
    }
    const Evaluation evaluation = model.evaluate(shape, parameters, rows, scratch);
    own.loss = evaluation.mean_loss();
    if (model.target() == Target::classes) {
      own.accuracy = own.accuracy.value_or(evaluation.accuracy());
    } else {
      own.rmse = evaluation.rmse();
    }
  });
  return scores;
}

}  // namespace stakemine::learning
