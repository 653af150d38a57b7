// SPDX-License-Identifier: Apache-2.0
#include "study/judge/plan_check.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// Offers the values of one field to the judge: first the answer, and then ever safer ones.
class ValueSource final : public CandidateSource {
 public:
  ValueSource(const StoredRules& rules, CheckTools tools, PlanResult& result)
      : rules_(rules), tools_(std::move(tools)), result_(&result) {}

  // Tests the answer, and stores the ruling in the result. Returns false if a run is missing.
  bool run(const PlanConfig& plan) && {
    learn_from_search(plan.goal);
    const bool varies_by_seed = std::ranges::any_of(sample(answer()).constraints, &Constraint::varies);
    if (varies_by_seed) rules_.is_stochastic = true;
    // Take as many new seeds as the search has used. If the seed does not matter, reuse the search's first seed.
    SeedRange seeds{.first = 0, .count = 1};
    if (rules_.is_stochastic) seeds = {.first = plan.seeds, .count = plan.seeds};

    const bool is_complete = ask_judge(seeds);
    store_test_of_answer();
    if (!result_->is_confirmed) store_advice();
    return is_complete;
  }

 private:
  // Holds the latest runs of one value, and the ruling on them.
  struct Test {
    std::optional<PlanAttempt> described;  // on Hardware::as_described
    std::optional<PlanAttempt> slower;     // on Hardware::slower
    Ruling ruling = Ruling::untested;
    SeedRange seeds{};

    // The runs on slower hardware, if the value had any, and otherwise those on the described hardware.
    [[nodiscard]] const PlanAttempt& judged() const { return slower ? *slower : *described; }
  };

  [[nodiscard]] const PlanAttempt& answer() const { return *result_->meets; }
  [[nodiscard]] Sample sample(const PlanAttempt& attempt) const {
    return sample_of(*tools_.goal, design_of(*tools_.goal, attempt));
  }
  JudgeRules rules() override { return static_cast<const JudgeRules&>(rules_); }
  void record(Ruling ruling) override { tests_.back().ruling = ruling; }

  // Shows the attempts of the search to the judge. It learns which figures vary by seed (the spread), and by how much
  // an unlucky run can violate a condition (the misses).
  void learn_from_search(PlanGoal direction) {
    // Take misses only from the answer's failing neighbour and from safer values. The misses of riskier values would
    // overstate those of the answer.
    const double boundary = result_->fails.value_or(answer()).number;
    for (const PlanAttempt& attempt : result_->attempts) {
      const double value = attempt.number;
      const bool is_safe_enough = direction == PlanGoal::least ? value >= boundary : value <= boundary;
      judge_.learn_spread(sample(attempt));
      if (is_safe_enough) judge_.learn_misses(sample(attempt));
    }
  }

  // Tests values until one holds, and repeats the best one for longer. Returns false if a run is missing.
  bool ask_judge(SeedRange seeds) {
    // A journal from before 0.10.0 has only the runs that the judge of its release asked for.
    if (rules_.has_old_judge) return decide_as_old_judge(judge_, *this, seeds);
    const bool has_all_runs = judge_.decide(*this, seeds);
    if (!has_all_runs) return false;
    return check_best_in_longer_runs();
  }

  // Copies the ruling on the search's answer, and the runs behind that ruling, to the result.
  void store_test_of_answer() {
    const Test& test = tests_.front();  // `tests_` is in the order of testing, and the answer is tested first.
    result_->ruling = test.ruling;
    result_->is_confirmed = test.ruling == Ruling::confirmed;
    result_->slower = test.slower;
    // Store the runs on the config's own hardware as the check under new seeds. If the seed does not matter, the test
    // has reused the search's first seed, so there is no such check.
    if (rules_.is_stochastic) result_->check = test.described;
  }

  // Stores the best value that was tested, for an answer that is not confirmed. It may be the answer itself.
  void store_advice() {
    const Test* const best = best_tested(tests_);
    if (best == nullptr) return;  // Each value has failed its test, or lacks runs.
    const bool is_other_value = best != &tests_.front();
    // Offer it as a safer value if it has passed its test, and otherwise as an unconfirmed one. With `same_draws` it
    // has passed too, although a rule of the user may have ignored the seeds.
    const bool has_passed = best->ruling == Ruling::confirmed || best->ruling == Ruling::same_draws;
    if (is_other_value && has_passed) {
      result_->safer = best->judged();
    } else {
      result_->unconfirmed = best->judged();
    }
    result_->lacks_seeds = best->ruling == Ruling::rare_fault;
    result_->advised_ruling = best->ruling;
    // The advice shows the runs on the described hardware, whereas judged() prefers those on slower hardware.
    if (is_other_value) result_->advised = best->described.value_or(best->judged());
  }

  // Runs the present value, and keeps these runs in its test.
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    const std::optional<PlanAttempt> attempt = tools_.measure(tools_.values.back(), seeds, hardware);
    if (!attempt) return std::nullopt;
    Test& test = tests_.back();
    test.seeds = seeds;
    if (hardware == Hardware::as_described) test.described = attempt;
    if (hardware == Hardware::slower) test.slower = attempt;
    return sample(*attempt);
  }

  // Repeats the best value for longer, and revises its ruling if it fails there. The value is not replaced, because
  // the user may mean a short job. Returns false if a run is missing.
  bool check_best_in_longer_runs() {
    const Test* const best = best_tested(tests_);
    if (best == nullptr) return true;
    const SeedRange seeds = rules_.is_stochastic ? best->seeds : SeedRange{};
    result_->long_run = tools_.repeat(best->judged().value, seeds);
    if (result_->long_run == nullptr) return true;  // The value needs or allows no longer run.
    const auto index_of_best = static_cast<std::size_t>(best - tests_.data());
    tests_[index_of_best].ruling = result_->long_run->revised(best->ruling);
    return !result_->long_run->lacks_runs;
  }

  // Drops the present value, which is the last of `tools_.values`, and begins the test of the next one. Returns false
  // if there is none.
  bool fall_back() override {
    const bool is_last_value = tools_.values.size() == 1;
    if (is_last_value) {
      const bool has_new_value = add_value_between_rejected();
      if (!has_new_value) return false;
    }
    tools_.values.pop_back();
    tests_.emplace_back();
    return true;
  }

  // Adds a value between two rejected ones, because a step may have jumped over all safe values. For example, one
  // deadline may wait too long, and the next one may lose the work. Returns whether it has added one.
  bool add_value_between_rejected() {
    constexpr int kMaxAddedValues = 3;
    ++added_values_;
    if (added_values_ > kMaxAddedValues) return false;

    std::vector<PlanAttempt> rejected;
    for (const Test& test : tests_) rejected.push_back(test.judged());
    const auto distance_from_answer = [this](const PlanAttempt& attempt) {
      return std::abs(attempt.number - answer().number);
    };
    std::ranges::sort(rejected, {}, distance_from_answer);

    // Try the gaps between neighbours, from the furthest one towards the answer.
    for (std::size_t i = rejected.size() - 1; i > 0; --i) {
      const PlanAttempt& nearer = rejected[i - 1];
      const PlanAttempt& further = rejected[i];
      const std::vector<config::Value> middle = tools_.between(nearer, further);
      if (middle.empty()) continue;
      // Put it below the present value on the stack, so that it is next when fall_back() drops that one.
      tools_.values.insert(tools_.values.begin(), middle.front());
      // Let the judge estimate the cost of an unlucky run (a miss) from the new value's neighbour. That cost depends on
      // the value: a lost message delays a round by the whole deadline.
      judge_.prefer_misses(sample(nearer));
      return true;
    }
    return false;
  }

  StoredRules rules_;
  CheckTools tools_;
  PlanResult* result_;
  Judge judge_;
  std::vector<Test> tests_{1};  // begins with the test of the answer, and ends with that of the present value
  int added_values_ = 0;
};

}  // namespace

bool check_answer(const PlanConfig& plan, const StoredRules& rules, CheckTools tools, PlanResult& result) {
  return ValueSource{rules, std::move(tools), result}.run(plan);
}

}  // namespace stakemine::study
