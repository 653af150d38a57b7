// SPDX-License-Identifier: Apache-2.0
#include "core/branched_sum.hpp"

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ranks.hpp"

#include "core/interruption.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <vector>

namespace stakemine {
namespace {

struct Branch {
  IndexRange vectors;
  std::vector<double> sum;

  void serialize(Archive& archive) { archive(vectors, sum); }
};

// Cuts a range of all `count` vectors into subtrees. If it begins within a leaf, the vectors of that leaf stay single,
// because they must be added one after another to what the rank before has begun.
std::vector<Branch> cut_into_branches(IndexRange range, std::size_t count) {
  std::size_t longest = kTreeLeaf;
  while (longest * kMostBranches < range.size()) longest *= 2;
  std::vector<Branch> branches;
  for (std::size_t begin = range.begin; begin < range.end; begin = branches.back().vectors.end) {
    std::size_t length = longest;
    while (length > kTreeLeaf && (begin % length != 0 || std::min(begin + length, count) > range.end)) length /= 2;
    if (begin % kTreeLeaf != 0) length = 1;
    branches.push_back({{begin, std::min(begin + length, range.end)}, {}});
  }
  return branches;
}

void sum_branch(Branch& branch, std::size_t width, const AddVector& add) {
  const auto add_own = [&](std::size_t index, std::span<double> sum) { add(branch.vectors.begin + index, sum); };
  branch.sum.resize(width);
  if (branch.vectors.size() > kTreeLeaf) return tree_sum(branch.vectors.size(), branch.sum, add_own);
  interruption_point();
  for (std::size_t index = 0; index < branch.vectors.size(); ++index) add_own(index, branch.sum);  // a single leaf
}

void join_last_two(std::vector<Branch>& branches) {
  Branch& left = branches[branches.size() - 2];
  const Branch& right = branches.back();
  for (std::size_t i = 0; i < left.sum.size(); ++i) left.sum[i] += right.sum[i];
  left.vectors.end = right.vectors.end;
  branches.pop_back();
}

// Appends the next branch to the sums of all earlier vectors, and joins the subtrees that are then complete.
void append_branch(std::vector<Branch>& joined, Branch branch) {
  joined.push_back(std::move(branch));
  if (joined.back().vectors.begin % kTreeLeaf != 0) join_last_two(joined);
  while (joined.size() > 1 && joined[joined.size() - 2].vectors.size() == joined.back().vectors.size())
    join_last_two(joined);
}

}  // namespace

void branched_sum(std::size_t count, std::span<double> out, const BlockRunner& runner, const AddVector& add) {
  if (!runner) return tree_sum(count, out, add);
  branched_sum(Division::evenly(Ranks::single(), count), out, runner, add);
}

void branched_sum(const Division& vectors, std::span<double> out, const BlockRunner& runner, const AddVector& add) {
  Ranks& ranks = vectors.ranks();
  const std::size_t own = ranks.own(), last = ranks.count() - 1;
  std::vector<Branch> branches = cut_into_branches(vectors.own(), vectors.of(last).end);
  // Without threads and other ranks, a branch is summed when it is needed, so that few sums are in memory at once.
  const bool is_sequential = !runner && last == 0;
  if (!is_sequential)
    run_blocks(runner, branches.size(), [&](std::size_t block) { sum_branch(branches[block], out.size(), add); });

  std::vector<Branch> joined;
  if (own > 0) Archive{ranks.exchange({}, {}, {own - 1, own}).front()}(joined);
  for (Branch& branch : branches) {
    if (is_sequential) sum_branch(branch, out.size(), add);
    append_branch(joined, std::move(branch));
  }
  Archive message;
  if (own < last) {
    message(joined);
    ranks.exchange(std::move(message).bytes(), {own + 1, own + 2}, {});
    return Archive{ranks.broadcast({}, last)}.numbers(out);
  }
  while (joined.size() > 1) join_last_two(joined);
  if (joined.empty()) {
    std::ranges::fill(out, 0.0);
  } else {
    std::ranges::copy(joined.front().sum, out.begin());
  }
  if (last == 0) return;
  message.numbers(out);
  (void)ranks.broadcast(std::move(message).bytes(), last);
}

}  // namespace stakemine
