// SPDX-License-Identifier: Apache-2.0
#include "stakemine/aggregation/pre_aggregator.hpp"

#include "aggregation/pre/pre_aggregators.hpp"
#include "aggregation/row_kernels.hpp"
#include "aggregation/screening.hpp"
#include "config/member_calls.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::aggregation {
namespace {

PreparedRows finite_rows(const Aggregator::Checked& updates) {
  PreparedRows out;
  const std::size_t count = updates.rows.count() - updates.rejected.size();
  out.rows = Matrix(count, updates.rows.columns());
  auto next_rejected = updates.rejected.begin();
  for (std::size_t row = 0; row < updates.rows.count(); ++row) {
    if (next_rejected != updates.rejected.end() && *next_rejected == row) {
      ++next_rejected;
      continue;
    }
    copy_row(updates.rows, row, out.rows.row(out.weights.size()));
    out.weights.push_back(updates.weights[row]);
    out.origin.push_back(row);
    out.used_shares.push_back(1.0);
    out.senders.push_back(updates.senders.empty() ? static_cast<MinerIndex>(row) : updates.senders[row]);
  }
  out.updates = updates.rows.count();
  out.total_weight = updates.total_weight;
  out.hostile_weight = updates.hostile_weight;
  out.random = updates.random;
  out.hostile = updates.hostile;
  out.ratings = updates.ratings;
  out.tie_seed = updates.tie_seed;
  return out;
}

std::string apply_all(const PreAggregation& steps, PreparedRows& rows) {
  for (const auto& step : steps)
    if (std::string refusal = step->apply(rows); !refusal.empty()) return refusal;
  return {};
}

class WithSteps final : public Aggregator {
 public:
  WithSteps(PreAggregation steps, std::unique_ptr<Aggregator> rule)
      : steps_(std::move(steps)), rule_(std::move(rule)) {}
  [[nodiscard]] bool has_memory() const override { return rule_->has_memory(); }
  [[nodiscard]] bool uses_ratings() const override {
    return std::ranges::any_of(steps_, [](const auto& step) { return step->uses_ratings(); });
  }

 private:
  // The base class checks the limits with the weight before the steps, the rule with the weight after them.
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override {
    PreparedRows prepared = finite_rows(updates);
    out.refusal = apply_all(steps_, prepared);
    out.selected = std::move(prepared.selected);
    if (out.refused()) return;
    Aggregate combined = rule_->try_aggregate({.rows = prepared.rows.view(),
                                               .weights = prepared.weights,
                                               .hostile = {.amount = prepared.hostile_weight},
                                               .senders = prepared.senders,
                                               .round = updates.round,
                                               .random = prepared.random,
                                               .runner = updates.runner,
                                               .diagnostics = updates.diagnostics,
                                               .parameters = updates.parameters},
                                              memory);
    out.result = std::move(combined.result);
    out.alpha = std::move(combined.alpha);
    if (!combined.used_shares.empty() && !prepared.used_shares.empty()) {
      out.used_shares.assign(updates.rows.count(), 0.0);
      for (std::size_t row = 0; row < prepared.used_shares.size(); ++row)
        out.used_shares[prepared.origin[row]] = prepared.used_shares[row] * combined.used_shares[row];
    }
    out.refusal = std::move(combined.refusal);
  }

  PreAggregation steps_;
  std::unique_ptr<Aggregator> rule_;
};

}  // namespace

std::string PreAggregator::apply(PreparedRows& rows) const {
  STAKEMINE_ASSERT(rows.rows.rows == rows.weights.size(), "one weight for each row");
  std::string refusal = config::call_member(*this, [&] { return do_apply(rows); });
  if (refusal.empty() && rows.rows.rows != rows.weights.size())
    config::refuse_result(*this, "left {} rows and {} weights; expected one weight for each row", rows.rows.rows,
                          rows.weights.size());
  rows.total_weight = tree_sum(rows.weights);
  return refusal;
}

Prepared prepare(const PreAggregation& steps, const Updates& updates) {
  const Screening screening = screen(updates);
  Prepared out{
      .rows = finite_rows(screening.checked(updates)), .rejected = screening.rejected, .refusal = screening.refusal};
  if (out.refusal.empty()) out.refusal = apply_all(steps, out.rows);
  return out;
}

std::unique_ptr<Aggregator> with_steps(PreAggregation steps, std::unique_ptr<Aggregator> rule) {
  if (steps.empty()) return rule;
  return std::make_unique<WithSteps>(std::move(steps), std::move(rule));
}

const config::Family<PreAggregator>& PreAggregator::family() {
  using config::member;
  static const config::Family<PreAggregator> all{
      "pre_aggregation",
      "Steps that change updates before the rule combines them. The weights of the updates add up to W, of which F is "
      "assumed to be hostile.",
      {
          member<NearestNeighborMixing, PreAggregator>(
              "nearest_neighbor_mixing",
              "Replaces each update by the mean of the updates nearest to it. The mean includes the update itself, and "
              "has a total weight of W − F. Use: It helps if honest updates differ much, and 2F < W.",
              "Allouah et al. 2023, arXiv:2302.01772"),
          member<Bucketing, PreAggregator>(
              "bucketing",
              "Averages small groups of updates, in random order. For n updates, the rule gets the mean update and the "
              "mean weight of each of the ⌈n / `size`⌉ buckets. Use: It helps if honest updates differ much, and 2F < "
              "W. But a hostile update spoils its bucket.",
              "Karimireddy et al. 2022, arXiv:2006.09365"),
          member<NormClipping, PreAggregator>(
              "norm_clipping",
              "Shortens updates that are longer than a radius. Use: It helps if a reasonable length is known.",
              "Sun et al. 2019, arXiv:1911.07963"),
          member<AdaptiveNormClipping, PreAggregator>(
              "adaptive_norm_clipping",
              "Shortens the longest updates to the next length; the assumed hostile weight determines how many. It "
              "selects the longest updates, up to a total weight of ⌊(2F/W)(W − F)⌋, and clips them to the length of "
              "the longest remaining update. Use: It helps if no reasonable length is known.",
              "Allouah et al. 2024, arXiv:2405.14432"),
          member<BestRated, PreAggregator>(
              "best_rated",
              "Keeps the updates of the miners that validators rate best. `byzantine_share` then refers to the kept "
              "updates. Use: It helps if validators rate well.",
              "Lidin et al. 2025, arXiv:2505.21684"),
      }};
  return all;
}

}  // namespace stakemine::aggregation
