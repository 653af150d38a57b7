// SPDX-License-Identifier: Apache-2.0
/// Presents a change to confirm() (judge/confirm.hpp), for the promises and for the advice of `scale`.
#pragma once

#include "study/judge/confirm.hpp"
#include "study/scale/evaluate/evaluator.hpp"

#include <functional>
#include <optional>

namespace stakemine::study {

/// Whether the field is a time limit whose `target` decides its value. A field with a `set` has fixed values instead.
[[nodiscard]] bool can_be_lengthened(const FieldChange& field);

/// Adds one constraint to those of its question: the time limits keep their useful work on slower hardware. If the
/// change fails because of its time limits, the test lengthens them, and the judge rules again.
class Evaluator::JudgedChange final : public Candidate {
 public:
  struct Question {
    /// Measures the present change. It may set `is_tight`.
    std::function<std::optional<Sample>(SeedRange)> measure;
    /// Gets the ruling on the new seeds.
    std::function<LongerRuns(Ruling)> repeat_for_longer;
    std::function<NoisyRuns()> repeat_with_noise = [] { return NoisyRuns{}; };
  };

  /// \param messages of one run. \param max_seeds unless the budget allows fewer.
  JudgedChange(Evaluator& evaluator, std::uint64_t nodes, Change& change, SeedRange first, double messages,
               std::uint64_t max_seeds);

  [[nodiscard]] Doubts decide(Question question);
  JudgeRules rules() override { return rules_; }

  bool is_tight = false;  ///< the time limits lose work even on the config's own hardware

 private:
  void record(Ruling ruling) override { ruling_ = ruling; }
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override;
  bool fall_back() override;
  Ruling settle() override { return ruling_; }
  LongerRuns repeat_for_longer() override { return question_.repeat_for_longer(ruling_); }
  NoisyRuns repeat_with_noise() override { return question_.repeat_with_noise(); }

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
