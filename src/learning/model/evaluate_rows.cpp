// SPDX-License-Identifier: Apache-2.0
#include "learning/model/evaluate_rows.hpp"

#include "stakemine/core/archive.hpp"

#include "core/branched_sum.hpp"
#include "learning/model/block_sum.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::learning {
namespace {

void add(Evaluation& to, const Evaluation& from) {
  to.loss_sum += from.loss_sum;
  to.correct += from.correct;
  to.squared_error_sum += from.squared_error_sum;
  to.rows += from.rows;
}

}  // namespace

std::size_t rows_per_branch(std::size_t rows) {
  std::size_t length = kBlockRows * kTreeLeaf;  // one leaf of the models' summation tree, or a power of two of them
  while (length * kMostBranches < rows) length *= 2;
  return length;
}

Evaluation evaluate_rows(const Model& model, const ModelShape& shape, std::span<const double> parameters,
                         const LabelledRows& rows, const BlockRunner& runner, const Division& division) {
  const std::size_t length = rows_per_branch(rows.size());
  std::vector<Evaluation> branches((rows.size() + length - 1) / length);
  const Division divided = division.by_owner(branches.size(), [&](std::size_t branch) { return branch * length; });
  run_blocks(runner, divided.own().size(), [&](std::size_t block) {
    const std::size_t branch = divided.own().begin + block;
    thread_local ModelScratch scratch;
    const std::size_t begin = branch * length;
    branches[branch] =
        model.evaluate(shape, parameters, rows.range(begin, std::min(rows.size(), begin + length)), scratch);
  });
  divided.share([&](std::size_t branch, Archive& archive) {
    Evaluation& sums = branches[branch];
    archive(sums.loss_sum, sums.correct, sums.squared_error_sum, sums.rows);
  });
  for (std::size_t step = 1; step < branches.size(); step *= 2)
    for (std::size_t left = 0; left + step < branches.size(); left += 2 * step)
      add(branches[left], branches[left + step]);
  return branches.empty() ? Evaluation{} : branches[0];
}

}  // namespace stakemine::learning
