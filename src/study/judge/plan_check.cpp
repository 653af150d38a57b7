// SPDX-License-Identifier: Apache-2.0
#include "study/judge/plan_check.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

class ValueSource final : public CandidateSource {
 public:
  ValueSource(const StoredRules& rules, CheckTools tools, PlanResult& result)
      : rules_(rules), tools_(std::move(tools)), result_(&result) {}

  bool run(const PlanConfig& plan) && {
    // A bad run shows the cost of a rare loss only if its value is about as safe as the answer.
    const double edge = result_->fails.value_or(answer()).number;
    for (const PlanAttempt& one : result_->attempts) {
      const bool is_near = plan.goal == PlanGoal::least ? one.number >= edge : one.number <= edge;
      judge_.learn_spread(sample(one));
      if (is_near) judge_.learn_misses(sample(one));
    }
    if (std::ranges::any_of(sample(answer()).constraints, &Constraint::varies)) rules_.is_stochastic = true;
    const SeedRange seeds = rules_.is_stochastic ? SeedRange{plan.seeds, plan.seeds} : SeedRange{};
    const bool is_complete =
        rules_.has_old_judge ? decide_as_old_judge(judge_, *this, seeds) : judge_.decide(*this, seeds) && repeat_best();
    result_->ruling = tests_.front().ruling;
    result_->is_confirmed = result_->ruling == Ruling::confirmed;
    result_->slower = tests_.front().slower;
    if (rules_.is_stochastic) result_->check = tests_.front().described;
    const Test* const best = best_tested(tests_);
    if (best == nullptr || result_->is_confirmed) return is_complete;
    const bool is_other = best != tests_.data();
    (is_other && best->ruling >= Ruling::same_draws ? result_->safer : result_->unconfirmed) = best->judged();
    result_->lacks_seeds = best->ruling == Ruling::rare_fault;
    result_->advised_ruling = best->ruling;
    if (is_other) result_->advised = best->described.value_or(best->judged());
    return is_complete;
  }

 private:
  struct Test {
    std::optional<PlanAttempt> described, slower;
    Ruling ruling = Ruling::untested;
    SeedRange seeds{};

    [[nodiscard]] const PlanAttempt& judged() const { return slower ? *slower : *described; }
  };

  [[nodiscard]] const PlanAttempt& answer() const { return *result_->meets; }
  [[nodiscard]] Sample sample(const PlanAttempt& one) const {
    return sample_of(*tools_.goal, design_of(*tools_.goal, one));
  }
  JudgeRules rules() override { return static_cast<const JudgeRules&>(rules_); }
  void record(Ruling ruling) override { tests_.back().ruling = ruling; }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    const std::optional<PlanAttempt> made = tools_.measure(tools_.values.back(), seeds, hardware);
    if (!made) return std::nullopt;
    tests_.back().seeds = seeds;
    if (hardware == Hardware::as_described) tests_.back().described = made;
    if (hardware == Hardware::slower) tests_.back().slower = made;
    return sample(*made);
  }

  // A value that fails in longer runs is not replaced, because the user may mean a short job. Returns false if a run
  // is missing.
  bool repeat_best() {
    const Test* const best = best_tested(tests_);
    if (best == nullptr) return true;
    result_->long_run = tools_.repeat(best->judged().value, rules_.is_stochastic ? best->seeds : SeedRange{});
    if (result_->long_run == nullptr) return true;
    tests_[static_cast<std::size_t>(best - tests_.data())].ruling = result_->long_run->revised(best->ruling);
    return !result_->long_run->lacks_runs;
  }

  bool fall_back() override {
    if (tools_.values.size() == 1 && !step_back()) return false;
    tools_.values.pop_back();
    tests_.emplace_back();
    return true;
  }

  // Adds a value between two rejected ones, because a step may have jumped over all safe values. For example, one
  // deadline may wait too long, and the next one may lose the work.
  bool step_back() {
    constexpr int kMostStepsBack = 3;
    if (++steps_back_ > kMostStepsBack) return false;
    std::vector<PlanAttempt> rejected;
    for (const Test& test : tests_) rejected.push_back(test.judged());
    std::ranges::sort(rejected, {}, [this](const PlanAttempt& one) { return std::abs(one.number - answer().number); });
    for (std::size_t i = rejected.size() - 1; i > 0; --i)
      if (const std::vector<config::Value> middle = tools_.between(rejected[i - 1], rejected[i]); !middle.empty()) {
        tools_.values.insert(tools_.values.begin(), middle.front());
        // The cost of a miss depends on the value: a lost message delays a round by the whole deadline. So the judge
        // takes its misses from the rejected neighbour of the new value.
        judge_.prefer_misses(sample(rejected[i - 1]));
        return true;
      }
    return false;
  }

  StoredRules rules_;
  CheckTools tools_;
  PlanResult* result_;
  Judge judge_;
  std::vector<Test> tests_{1};  // the answer's first
  int steps_back_ = 0;
};

}  // namespace

bool check_answer(const PlanConfig& plan, const StoredRules& rules, CheckTools tools, PlanResult& result) {
  return ValueSource{rules, std::move(tools), result}.run(plan);
}

}  // namespace stakemine::study
