// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/comparison.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

std::optional<SpeedFactor> factor_of_pairs(std::span<const ProbePair> pairs) {
  return gives_up_sooner(pairs) ? std::nullopt : mean_factor(pairs);
}

}  // namespace

std::optional<Comparison> Comparison::of(Evaluator& evaluator, std::uint64_t nodes) {
  const std::optional<Probe> base = evaluator.first_run(nodes, {}, Length::own);
  return base ? std::optional{Comparison{evaluator, nodes, *base}} : std::nullopt;
}

Comparison Comparison::in_miniature() const {
  Comparison small = *this;
  small.fidelity_ = Fidelity::miniature;
  return small;
}

Comparison Comparison::in_short_runs() const {
  Comparison quick = in_miniature();
  if (evaluator_->rounds(Length::timing) < evaluator_->rounds(Length::own)) quick.length_ = Length::timing;
  return quick;
}

std::optional<Probe> Comparison::run(const Change& change) const {
  return evaluator_->first_run(nodes_, change, Length::own);
}

double Comparison::gain(const Change& change) const {
  const std::optional<Probe> before = evaluator_->first_run(nodes_, {}, length_, fidelity_);
  const std::optional<Probe> after = evaluator_->first_run(nodes_, change, length_, fidelity_);
  if (!before || !after || !has_not_failed(*before, *after)) return 0;
  const std::array pair{ProbePair{*before, *after}};
  if (loses_work(pair) || (length_ == Length::own && changes_design(change) && learns_less(pair))) return 0;
  return compare(*before, *after).gain;
}

std::optional<SpeedFactor> Comparison::factor(const Change& change) const {
  return is_stalled() ? std::nullopt : factor_of_pairs(evaluator_->pairs_on_curve(nodes_, change));
}

std::optional<SpeedFactor> Comparison::first_factor(const Change& change) const {
  const std::optional<Probe> after = is_stalled() ? std::nullopt : run(change);
  return after ? factor_of_pairs(std::array{ProbePair{base_, *after}}) : std::nullopt;
}

// The bound compares the luckiest seed of the changed miniature with the unluckiest one of the real, unchanged network.
std::optional<Preview> Comparison::preview(const Change& change) const {
  if (is_stalled() || !evaluator_->has_miniature(nodes_)) return std::nullopt;
  const std::vector<ProbePair> small = evaluator_->pairs_in_miniature(nodes_, change);
  const std::optional<SpeedFactor> factor = factor_of_pairs(small);
  if (!factor) return std::nullopt;
  Preview preview{factor->value, factor->value};
  for (const ProbePair& real : evaluator_->pairs_on_curve(nodes_, {}))
    for (const ProbePair& one : small)
      preview.most_gain = std::max(preview.most_gain, compare(real.first, one.second).gain);
  return preview;
}

double Comparison::saved_share(const Change& change, const Change& complete) const {
  const auto time_s = [&](const Change& one, double otherwise_s) {
    const std::optional<Probe> found = evaluator_->first_run(nodes_, one, Length::own, fidelity_);
    return found ? found->time_s : otherwise_s;
  };
  const double before_s = time_s({}, base_.time_s), after_s = time_s(change, before_s);
  return 1 - std::min(after_s, time_s(complete, after_s)) / before_s;
}

std::optional<FieldChange> Comparison::lengthened(FieldChange time_limit) const {
  if (!is_stalled() || time_limit.current <= 0) return std::nullopt;
  const int now = step_at_most(time_limit.current);
  time_limit.target = round_number(now + 40);
  const std::optional<Probe> most = run({time_limit});
  if (!most || most->work <= 0) return std::nullopt;
  for (const int steps : {3, 7, 10, 15, 20, 30, 40}) {
    time_limit.target = round_number(now + steps);
    if (const std::optional<Probe> after = run({time_limit}); after && keeps_everything(*most, *after)) break;
  }
  return time_limit;
}

}  // namespace stakemine::study
