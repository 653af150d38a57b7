// SPDX-License-Identifier: Apache-2.0
#include "study/plan_check.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "study/random_draws.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

bool differ_by_seed(const std::vector<double>& margins) {
  return std::ranges::adjacent_find(margins, std::not_equal_to{}) != margins.end();
}

class AnswerCheck {
 public:
  AnswerCheck(const PlanConfig& plan, const CheckRules& rules, CheckTools tools, PlanResult& result)
      : plan_(&plan), rules_(rules), tools_(std::move(tools)), result_(&result) {
    const double edge = result.fails ? result.fails->number : answer().number;
    for (const PlanAttempt& one : result.attempts)
      learn_from(one, plan.goal == PlanGoal::least ? one.number >= edge : one.number <= edge);
    if (std::ranges::any_of(tools_.margins(answer()), differ_by_seed)) rules_.has_draws = true;
  }

  bool run() && {
    if (!rules_.has_draws && !needs_margin()) return result_->is_confirmed = true;
    const SeedRange first = rules_.has_draws ? SeedRange{plan_->seeds, plan_->seeds} : SeedRange{};
    if (rules_.has_draws && needs_margin()) {
      result_->check = tools_.measure(answer().value, first, Hardware::as_described);
      if (!result_->check) return false;
    }
    const Evidence evidence = confirm(
        first, rules_.most_seeds, [this](SeedRange seeds) { return test(seeds); }, [this] { return retreat(); });
    if (evidence != Evidence::held) return evidence != Evidence::missing;
    result_->unconfirmed.reset();
    if (!is_at_answer()) result_->safer = last_;
    result_->is_confirmed = is_at_answer() && (!rules_.is_before_0_9 || plan_->seeds != 1);
    return true;
  }

 private:
  // Describes how the figure of one condition has varied in the runs so far.
  struct Spread {
    bool varies = false;
    std::optional<double> worst_miss;
  };

  [[nodiscard]] const PlanAttempt& answer() const { return result_->meets.value(); }
  [[nodiscard]] bool is_at_answer() const { return last_.number == answer().number; }
  [[nodiscard]] bool needs_margin() const { return !rules_.is_before_0_9 && is_time_limit_field(plan_->pointer); }

  // A miss tells the size of a rare loss only if it happened by chance, at a value that is about as safe.
  void learn_from(const PlanAttempt& one, bool is_near) {
    const std::vector<std::vector<double>> all = tools_.margins(one);
    spreads_.resize(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!differ_by_seed(all[i])) continue;
      Spread& spread = spreads_[i];
      spread.varies = true;
      if (const auto [least, most] = std::ranges::minmax(all[i]); is_near && least < 0 && most >= 0)
        spread.worst_miss = std::min(least, spread.worst_miss.value_or(0));
    }
  }

  [[nodiscard]] Evidence evidence_for(const std::vector<double>& margins, const Spread& spread) const {
    constexpr std::uint64_t kFewestIfConstant = 3, kFewest = 10, kFewestWithFaults = 40;
    const auto with_at_least = [&](std::uint64_t seeds, Evidence evidence) {
      return margins.size() < std::min(seeds, rules_.most_seeds) ? Evidence::undecided : evidence;
    };
    if (rules_.has_rare_faults)
      return with_at_least(kFewestWithFaults, evidence_despite_rare_losses(margins, spread.worst_miss));
    // Late updates are the rare losses of a time limit, and the slower hardware has made them more frequent already.
    if (needs_margin()) return with_at_least(kMostNewSeeds, Evidence::held);
    if (!spread.varies) return with_at_least(kFewestIfConstant, Evidence::held);
    return with_at_least(kFewest, evidence_despite_rare_losses(margins, spread.worst_miss));
  }

  // Whether only a few seeds have lost anything, and the whole budget would decide if they stayed as rare.
  [[nodiscard]] bool may_yet_hold(const std::vector<double>& margins) const {
    const auto interval = statistics::student_interval(margins);
    if (!interval || 2 * std::ranges::count(margins, std::ranges::max(margins)) <= std::ssize(margins)) return false;
    const double mean = statistics::mean(margins);
    const double share_of_budget = static_cast<double>(margins.size()) / static_cast<double>(rules_.most_seeds);
    return (mean - interval->low) * std::sqrt(share_of_budget) < mean;
  }

  // Judges `last_`. Beyond kMostNewSeeds, only the doubt about a rare loss is worth more runs.
  Evidence judge_last() {
    if (!last_.meets) return Evidence::refuted;
    if (!rules_.has_draws) return Evidence::held;
    const std::vector<std::vector<double>> all = tools_.margins(last_);
    const auto is_undecided = [](const auto& margins) { return evidence_of(margins) == Evidence::undecided; };
    if (std::ranges::any_of(all, is_undecided)) {
      const auto is_hopeless = [&](const auto& margins) { return is_undecided(margins) && !may_yet_hold(margins); };
      return last_.runs.size() >= kMostNewSeeds && std::ranges::any_of(all, is_hopeless) ? Evidence::refuted
                                                                                         : Evidence::undecided;
    }
    if (rules_.is_before_0_9) return Evidence::held;
    Evidence evidence = Evidence::held;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (evidence_for(all[i], spreads_[i]) == Evidence::held) continue;
      evidence = Evidence::undecided;
      lacks_seeds_ = lacks_seeds_ || !differ_by_seed(all[i]);
    }
    return evidence;
  }

  Evidence test(SeedRange seeds) {
    const config::Value& value = tools_.values.back();
    const auto made = tools_.measure(value, seeds, needs_margin() ? Hardware::slower : Hardware::as_described);
    if (!made) return Evidence::missing;
    last_ = *made;
    learn_from(last_, true);
    if (is_at_answer()) (needs_margin() ? result_->slower : result_->check) = last_;
    lacks_seeds_ = false;
    const Evidence evidence = judge_last();
    const bool needs_cause = is_at_answer() && !last_.meets && rules_.has_draws;
    if (!needs_margin() || (evidence != Evidence::held && !needs_cause)) return evidence;
    // Some figures, such as a utilisation, are better on slower hardware. And a miss may be due to these seeds alone.
    const auto as_described = tools_.measure(value, seeds, Hardware::as_described);
    if (!as_described) return Evidence::missing;
    if (is_at_answer() && rules_.has_draws) result_->check = as_described;
    return as_described->meets ? evidence : Evidence::refuted;
  }

  // If no seed has shown any loss, a value further away would not show less.
  bool retreat() {
    if (last_.meets && (!result_->unconfirmed || lacks_seeds_)) result_->unconfirmed = last_;
    result_->lacks_seeds = lacks_seeds_;
    tools_.values.pop_back();
    rejected_.push_back(last_);
    if (tools_.values.empty() && !rules_.is_before_0_9) step_back();
    return !tools_.values.empty() && !lacks_seeds_;
  }

  // A step may have jumped over the safe values, as from a deadline that waits too long to one that loses the work.
  void step_back() {
    constexpr int kMostStepsBack = 3;
    if (++steps_back_ > kMostStepsBack) return;
    std::ranges::sort(rejected_, {}, [this](const PlanAttempt& one) { return std::abs(one.number - answer().number); });
    for (std::size_t i = rejected_.size() - 1; i > 0; --i) {
      tools_.values = tools_.between(rejected_[i - 1], rejected_[i]);
      if (!tools_.values.empty()) return prefer_misses_of(rejected_[i - 1]);
    }
  }

  // A lost message costs ten minutes under a deadline of ten minutes, which says nothing about a short deadline.
  void prefer_misses_of(const PlanAttempt& neighbour) {
    const std::vector<Spread> known = std::exchange(spreads_, {});
    learn_from(neighbour, true);
    for (std::size_t i = 0; i < known.size(); ++i)
      if (!spreads_[i].worst_miss) spreads_[i] = known[i];
  }

  const PlanConfig* plan_;
  CheckRules rules_;
  CheckTools tools_;
  PlanResult* result_;
  std::vector<Spread> spreads_;  // [conditions]
  PlanAttempt last_;
  std::vector<PlanAttempt> rejected_;
  int steps_back_ = 0;
  bool lacks_seeds_ = false;  // whether the seeds of `last_` agree, but are too few
};

}  // namespace

CheckRules CheckRules::of(const experiment::ExperimentConfig& config, const PlanAttempt& answer) {
  // The size of a run stands in for its time, which must not decide a result.
  constexpr double kMostSeeds = 320, kAssignmentsOfValue = 3.2e6;
  double assignments = static_cast<double>(config.miner_count()) * static_cast<double>(config.rounds);
  if (const auto work = work_in(answer.runs.front().further_figures); work && config.protocol.dispatch)
    assignments = std::max(assignments, work->assigned);
  return {.has_draws = has_random_draws(config),
          .has_rare_faults = study::has_rare_faults(config),
          .most_seeds = static_cast<std::uint64_t>(
              std::clamp(kAssignmentsOfValue / assignments, double{kMostNewSeeds}, kMostSeeds))};
}

CheckRules CheckRules::from_journal(std::vector<std::optional<double>> values) {
  values.resize(3);
  const double seeds = values[2] > 0.0 ? std::min(values[2].value_or(0), double{kMostPlanSeeds}) : kMostNewSeeds;
  return {.has_draws = values[0] != 0.0,
          .has_rare_faults = values[1] == 1.0,
          .most_seeds = static_cast<std::uint64_t>(seeds)};
}

std::vector<std::optional<double>> CheckRules::for_journal() const {
  return {has_draws ? 1.0 : 0.0, has_rare_faults ? 1.0 : 0.0, static_cast<double>(most_seeds)};
}

double with_digits(double number, std::uint64_t digits) {
  return std::strtod(fmt::format("{:.{}g}", number, digits).c_str(), nullptr);
}

double with_margin(PlanGoal goal, double limit_s) {
  const double exact = goal == PlanGoal::least ? limit_s / kSlowerSpeed : limit_s * kSlowerSpeed;
  const double step = std::pow(10, std::floor(std::log10(exact)) - 1);
  return with_digits(step * (goal == PlanGoal::least ? std::ceil(exact / step) : std::floor(exact / step)), 2);
}

bool check_answer(const PlanConfig& plan, const CheckRules& rules, CheckTools tools, PlanResult& result) {
  return AnswerCheck{plan, rules, std::move(tools), result}.run();
}

}  // namespace stakemine::study
