// SPDX-License-Identifier: Apache-2.0
/// Compares a network of one size with the same network after a change. A *miniature* is a shrunken copy of a large
/// network (miniature.hpp). A *gain* is the factor by which a change makes a network faster.
#pragma once

#include "study/scale/evaluate/evaluator.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::study {

/// Holds what a miniature shows of a change.
struct Preview {
  double gain = 1;      ///< against the unchanged miniature
  double max_gain = 1;  ///< at the real size, whose extremes can only be worse than those of the miniature
};

class Comparison {
 public:
  /// Returns nothing if the unchanged network has no result.
  [[nodiscard]] static std::optional<Comparison> of(Evaluator& evaluator, std::uint64_t nodes);
  /// Returns a comparison whose gain() and saved_share() use the miniature, if the size has one.
  [[nodiscard]] Comparison in_miniature() const;
  /// The same, but gain() uses Length::timing, and thus does not look at what is learned.
  [[nodiscard]] Comparison in_short_runs() const;

  /// Whether the unchanged network does no useful work. Gains then only compare changes with each other.
  [[nodiscard]] bool is_stalled() const { return base_.work <= 0; }

  /// Returns the factor that the change gains under the first seed; 0 if it must not be advised.
  [[nodiscard]] double gain(const Change& change) const;
  /// The mean gain over the study's seeds; absent if no run has a result, or if the network is stalled.
  [[nodiscard]] std::optional<SpeedFactor> factor(const Change& change) const;
  /// The same under the first seed alone.
  [[nodiscard]] std::optional<SpeedFactor> first_factor(const Change& change) const;
  /// Absent if the size has no miniature, or if that has no factor.
  [[nodiscard]] std::optional<Preview> preview(const Change& change) const;
  /// The share of the time that the better of the two changes saves. A change without a result saves nothing.
  [[nodiscard]] double saved_share(const Change& change, const Change& complete) const;
  /// Returns the shortest of a few longer values of a time limit under which as many updates arrive as under the
  /// longest. It is absent unless the network is stalled, and a longer value helps.
  [[nodiscard]] std::optional<FieldChange> lengthened(FieldChange time_limit) const;

  /// Returns the unchanged network under the first seed.
  [[nodiscard]] const Probe& base() const { return base_; }
  [[nodiscard]] Evaluator& evaluator() const { return *evaluator_; }
  [[nodiscard]] std::uint64_t nodes() const { return nodes_; }

 private:
  Comparison(Evaluator& evaluator, std::uint64_t nodes, Probe base)
      : evaluator_(&evaluator), nodes_(nodes), base_(std::move(base)) {}

  [[nodiscard]] std::optional<Probe> run(const Change& change) const;

  Evaluator* evaluator_;
  std::uint64_t nodes_;
  Probe base_;
  // gain() uses runs of this length and fidelity.
  Length length_ = Length::written;
  Fidelity fidelity_ = Fidelity::real;
};

}  // namespace stakemine::study
