// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/comparison.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

// Returns the mean gain; nothing if the changed network may be faster only because it gives up sooner.
std::optional<SpeedFactor> factor_of_pairs(std::span<const ProbePair> pairs) {
  if (gives_up_sooner(pairs)) return std::nullopt;
  return mean_factor(pairs);
}

}  // namespace

std::optional<Comparison> Comparison::of(Evaluator& evaluator, std::uint64_t nodes) {
  const std::optional<Probe> base = evaluator.first_run(nodes, {}, Length::written);
  if (!base) return std::nullopt;
  return Comparison{evaluator, nodes, *base};
}

Comparison Comparison::in_miniature() const {
  Comparison small = *this;
  small.fidelity_ = Fidelity::miniature;
  return small;
}

Comparison Comparison::in_short_runs() const {
  Comparison quick = in_miniature();
  // Keep the written length unless the short runs really have fewer rounds.
  if (evaluator_->rounds(Length::timing) < evaluator_->rounds(Length::written)) quick.length_ = Length::timing;
  return quick;
}

std::optional<Probe> Comparison::run(const Change& change) const {
  return evaluator_->first_run(nodes_, change, Length::written);
}

double Comparison::gain(const Change& change) const {
  const std::optional<Probe> before = evaluator_->first_run(nodes_, {}, length_, fidelity_);
  const std::optional<Probe> after = evaluator_->first_run(nodes_, change, length_, fidelity_);
  if (!before || !after) return 0;
  const bool has_good_outcome = has_not_failed(*before, *after);
  if (!has_good_outcome) return 0;
  const std::array pair{ProbePair{*before, *after}};
  if (loses_work(pair)) return 0;
  // Reject a new design that gives a worse model. Only runs with the config's rounds can show that.
  const bool may_harm_model = length_ == Length::written && changes_design(change);
  if (may_harm_model && learns_less(pair)) return 0;
  return compare(*before, *after).gain;
}

std::optional<SpeedFactor> Comparison::factor(const Change& change) const {
  if (is_stalled()) return std::nullopt;
  return factor_of_pairs(evaluator_->pairs_on_curve(nodes_, change));
}

std::optional<SpeedFactor> Comparison::first_factor(const Change& change) const {
  if (is_stalled()) return std::nullopt;
  const std::optional<Probe> after = run(change);
  if (!after) return std::nullopt;
  return factor_of_pairs(std::array{ProbePair{base_, *after}});
}

std::optional<Preview> Comparison::preview(const Change& change) const {
  if (is_stalled() || !evaluator_->has_miniature(nodes_)) return std::nullopt;
  const std::vector<ProbePair> miniature_pairs = evaluator_->pairs_in_miniature(nodes_, change);
  const std::optional<SpeedFactor> factor = factor_of_pairs(miniature_pairs);
  if (!factor) return std::nullopt;

  // Bound the gain by comparing the best seed of the changed miniature with the worst of the real, unchanged network.
  Preview preview{.gain = factor->value, .max_gain = factor->value};
  for (const ProbePair& real_pair : evaluator_->pairs_on_curve(nodes_, {})) {
    const Probe& unchanged = real_pair.first;
    for (const ProbePair& miniature_pair : miniature_pairs) {
      const Probe& changed = miniature_pair.second;
      preview.max_gain = std::max(preview.max_gain, compare(unchanged, changed).gain);
    }
  }
  return preview;
}

double Comparison::saved_share(const Change& change, const Change& complete) const {
  const auto time_with = [&](const Change& variant, double fallback_s) {
    const std::optional<Probe> result = evaluator_->first_run(nodes_, variant, Length::written, fidelity_);
    return result ? result->time_s : fallback_s;
  };
  const double before_s = time_with({}, base_.time_s);
  const double changed_s = time_with(change, before_s);
  const double complete_s = time_with(complete, changed_s);
  return 1 - std::min(changed_s, complete_s) / before_s;
}

std::optional<FieldChange> Comparison::lengthened(FieldChange time_limit) const {
  // The values come from the series of round numbers 1, 1.25, ..., 10, 12.5, ... A *step* is an index into it.
  constexpr int kMaxAddedSteps = 40;  // Ten steps are a factor of ten.
  if (!is_stalled() || time_limit.current <= 0) return std::nullopt;

  // Test whether the longest value helps at all.
  const int written_step = step_at_most(time_limit.current);
  time_limit.target = round_number(written_step + kMaxAddedSteps);
  const std::optional<Probe> with_longest = run({time_limit});
  if (!with_longest || with_longest->work <= 0) return std::nullopt;

  // Take the first value that keeps as much work.
  for (const int added_steps : {3, 7, 10, 15, 20, 30, kMaxAddedSteps}) {
    time_limit.target = round_number(written_step + added_steps);
    const std::optional<Probe> after = run({time_limit});
    if (after && keeps_everything(*with_longest, *after)) break;
  }
  return time_limit;
}

}  // namespace stakemine::study
