// SPDX-License-Identifier: Apache-2.0
/// Presents a change to the judge (judge/judge.hpp), for the promises and for the advice of `scale`.
#pragma once

#include "study/judge/judge.hpp"
#include "study/scale/evaluate/evaluator.hpp"

#include <functional>
#include <optional>

namespace stakemine::study {

/// Whether the field is a time limit whose `target` decides its value. A field with a `set` has fixed values instead.
[[nodiscard]] bool can_be_lengthened(const FieldChange& field);

/// Adds one constraint to those of its question: the time limits keep their useful work on slower hardware. If the
/// change fails because of its time limits, the test lengthens them, and the judge rules again.
class Evaluator::JudgedChange final : public CandidateSource {
 public:
  /// Measures the present change. It may set `is_tight`.
  using Question = std::function<std::optional<Sample>(SeedRange)>;

  /// \param messages of one run. \param max_seeds unless the budget allows fewer.
  JudgedChange(Evaluator& evaluator, std::uint64_t nodes, Change& change, SeedRange first, double messages,
               std::uint64_t max_seeds);

  [[nodiscard]] Ruling decide(Question question);
  JudgeRules rules() override { return rules_; }

  bool is_tight = false;  ///< the time limits lose work even on the config's own hardware

 private:
  void record(Ruling ruling) override { ruling_ = ruling; }
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override;
  bool fall_back() override;

  Evaluator& evaluator_;
  std::uint64_t nodes_;
  Change& change_;
  SeedRange seeds_;
  JudgeRules rules_;
  Question question_;
  Ruling ruling_ = Ruling::untested;
  int steps_ = 0;  // how often the time limits were lengthened
};

}  // namespace stakemine::study
