// SPDX-License-Identifier: Apache-2.0
// Confirms (judge/confirm.hpp) that a design with fewer nodes is nearly as fast as the fastest one. Spare machines
// insure against stragglers and crashes, so a mean of a few runs does not suffice.
#include "experiment/summary/chance_faults.hpp"
#include "study/scale/evaluate/evaluator.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// Returns one effective time for each run. They vary as the times of the runs do, and their mean is that of all runs.
std::vector<double> effective_times_by_seed(std::span<const Probe> runs, const Scorer& scorer) {
  const auto time_of = [&](const Probe& run) { return scorer.has_target() ? run.time_s : run.round_s.value_or(0); };
  const double scale = scorer.effective_time(runs) / mean_of_runs(runs, time_of);
  std::vector<double> times;
  for (const Probe& run : runs) times.push_back(scale * time_of(run));
  return times;
}

std::size_t successes_among(std::span<const Probe> runs) {
  const auto reaches_target = [](const Probe& run) { return run.time_to_target_s.has_value(); };
  return static_cast<std::size_t>(std::ranges::count_if(runs, reaches_target));
}

bool gives_worse_results(std::span<const Probe> smaller, std::span<const Probe> fastest, const Scorer& scorer) {
  if (scorer.has_target()) return successes_among(smaller) < successes_among(fastest);
  return scorer.learns_less(fastest, smaller) || has_more_wrong_work(paired_runs(fastest, smaller));
}

}  // namespace

class Evaluator::SmallerDesign final : public Candidate {
 public:
  SmallerDesign(Evaluator& evaluator, const SizedChange& smaller, const SizedChange& fastest, std::uint64_t rounds)
      : evaluator_(evaluator), designs_{smaller, fastest}, rounds_(rounds) {}

  // Returns the ratio of the effective times, if it is confirmed.
  std::optional<double> test() && {
    constexpr std::uint64_t kMaxSeeds = 24;
    constexpr std::uint64_t kFewestForInterval = 2;
    const auto is_exact = [this](const SizedChange& design) {
      return evaluator_.is_exact(design.nodes, design.change, Fidelity::real);
    };
    rules_.is_stochastic = !std::ranges::all_of(designs_, is_exact);
    const double messages =
        static_cast<double>(rounds_) * evaluator_.messages_of_round(designs_[1].nodes, designs_[1].change);
    const std::uint64_t first_seeds = std::max(kFewestForInterval, evaluator_.seeds_of_lap(messages));
    rules_.max_seeds = kMaxSeeds;
    if (is_large(evaluator_.study_)) {
      const double affordable = std::min(double{kMaxSeeds}, evaluator_.budget().of_extras() / messages);
      rules_.max_seeds = std::max(first_seeds, static_cast<std::uint64_t>(affordable));
    }

    Judge judge;
    const Doubts doubts = study::confirm(*this, evaluator_.seeds_of_race(first_seeds), judge);
    // A fault that has struck none of the runs is too rare to be worth spare machines.
    const bool is_near = doubts.ruling >= Ruling::rare_fault && !doubts.is_transient && !doubts.lacks_runs;
    return is_near ? std::optional{slowdown_} : std::nullopt;
  }

 private:
  JudgeRules rules() override { return rules_; }
  void record(Ruling ruling) override { ruling_ = ruling; }
  bool fall_back() override { return false; }
  Ruling settle() override { return ruling_; }
  NoisyRuns repeat_with_noise() override { return {}; }  // The promise has that test.

  std::optional<Sample> measure(SeedRange seeds, Hardware /*hardware*/) override {
    constexpr std::uint64_t kMinSeedsUnderNoise = 12;
    ruling_ = Ruling::untested;
    const auto runs = map_together(designs_, [&](const SizedChange& design) {
      return evaluator_.race_runs(design.nodes, design.change, rounds_, seeds.count);
    });
    const std::vector<Probe>& smaller = runs[0];
    const std::vector<Probe>& fastest = runs[1];
    const Scorer& scorer = evaluator_.scorer();
    slowdown_ = scorer.effective_time(smaller) / scorer.effective_time(fastest);
    if (!std::isfinite(slowdown_) || slowdown_ == 0) return std::nullopt;

    Constraint is_near{.holds = slowdown_ <= kNearlyAsFast, .slack = kNearlyAsFast - slowdown_};
    const std::vector<double> smaller_times = effective_times_by_seed(smaller, scorer);
    const std::vector<double> fastest_times = effective_times_by_seed(fastest, scorer);
    const double unit = statistics::mean(fastest_times);
    Sample sample;
    for (std::size_t seed = 0; seed < smaller.size(); ++seed) {
      is_near.margins.push_back((kNearlyAsFast * fastest_times[seed] - smaller_times[seed]) / unit);
      sample.runs.push_back(smaller[seed].facts);
    }
    sample.constraints = {is_near, Constraint{.holds = !gives_worse_results(smaller, fastest, scorer)}};
    // A few seeds often miss the long rounds that a fault or a long shard causes.
    const bool varies = statistics::standard_deviation(fastest_times).value_or(0) > kNotableDrift * unit;
    if (varies || experiment::has_chance_faults(evaluator_.study_.base())) sample.min_seeds = kMinSeedsUnderNoise;
    return sample;
  }

  // Outages build up, and asynchronous miners fall out of step, so more machines may gain only later.
  LongerRuns repeat_for_longer() override {
    const experiment::ExperimentConfig& config = evaluator_.study_.base();
    const bool may_drift = !config.faults.churn.empty() || config.protocol.is_asynchronous();
    if (ruling_ < Ruling::rare_fault || !may_drift) return {};
    const auto factors = map_together(designs_, [this](const SizedChange& design) {
      const std::shared_ptr<const LongRun> longer = evaluator_.longer_runs(design.nodes, design.change);
      return longer != nullptr ? longer->throughput_factor() : 1;
    });
    const double later_slowdown = slowdown_ * factors[1] / factors[0];
    return {.changes_answer = !(later_slowdown <= kNearlyAsFast * (1 + kNotableDrift))};
  }

  Evaluator& evaluator_;
  std::array<SizedChange, 2> designs_;  // the smaller one, and the fastest
  std::uint64_t rounds_;
  JudgeRules rules_{.is_at_boundary = false};
  Ruling ruling_ = Ruling::untested;
  double slowdown_ = 0;
};

std::optional<double> Evaluator::slowdown_if_near(const SizedChange& smaller, const SizedChange& fastest,
                                                  std::uint64_t rounds) {
  return SmallerDesign{*this, smaller, fastest, rounds}.test();
}

}  // namespace stakemine::study
