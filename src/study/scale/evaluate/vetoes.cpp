// SPDX-License-Identifier: Apache-2.0
// Tests whether `scale` must reject a change, whatever its effective time.
#include "study/scale/evaluate/evaluator.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// A test begins with so many seeds. A large run has so many checks that these often leave no doubt.
constexpr std::uint64_t kSeedsOfFirstTest = 4;

// Whether the changed config divides the shards among several groups by a built-in rule that is not random.
bool may_depend_on_order(const experiment::ExperimentConfig& config, const Change& change) {
  if (config.miners.size() < 2 || change.empty()) return false;
  const std::vector<config::Override> set = overrides_of(change);
  const auto new_rule = std::ranges::find(set, std::vector<std::string>{"allocation", "type"}, &config::Override::path);
  // Look at the rule that the change sets, which is a built-in one, or else at the written rule.
  if (new_rule != set.end()) {
    const auto rule = stake::Apportionment::family().choose(new_rule->value.string());
    return !rule.make()->is_random();
  }
  const stake::AllocationConfig allocation = config.allocation_or_default();
  return allocation.rule.info().is_built_in && !allocation.rule.make()->is_random();
}

// Holds for each seed by how much a figure differs between two networks.
struct Differences {
  double tolerance = 0;
  std::vector<double> values{};

  [[nodiscard]] bool mean_exceeds_tolerance() const {
    return !values.empty() && std::abs(statistics::mean(values)) > tolerance;
  }
  // Whether the whole confidence interval of the mean lies beyond the tolerance.
  [[nodiscard]] bool clearly_exceeds_tolerance() const {
    const std::optional<statistics::Interval> interval = statistics::student_interval(values);
    return interval && (interval->low > tolerance || interval->high < -tolerance);
  }
};

}  // namespace

bool Evaluator::may_veto(const Change& change) const {
  return trains_model_ || has_cheats_ || may_depend_on_order(study_.base(), change);
}

bool Evaluator::is_vetoed(std::uint64_t nodes, const Change& change) {
  if (depends_on_order(nodes, change)) return true;
  if (scorer_.has_target()) return false;  // A target measures the quality itself.
  return harms_model(nodes, change) || adds_wrong_work(nodes, change);
}

bool Evaluator::depends_on_order(std::uint64_t nodes, const Change& change) {
  if (!may_depend_on_order(study_.base(), change)) return false;
  return differs_when_reversed(nodes, change) && !differs_when_reversed(nodes, {});
}

// Whether the effective time or the wrong share clearly changes if the groups of miners are reversed. Each miner then
// has other random draws, so a difference must be more than chance.
bool Evaluator::differs_when_reversed(std::uint64_t nodes, const Change& change) {
  constexpr double kTimeOfFailure = 1e99;  // replaces an infinite time
  const auto log_of_time = [&](const Probe& run) {
    const double effective_time = scorer_.effective_time({&run, 1});
    return std::log(std::min(kTimeOfFailure, effective_time));
  };
  constexpr double kToleratedFactor = kGainPerChange;  // A smaller difference would not even justify a change.
  // Try a few seeds first, and all of them only if these leave a doubt.
  for (const std::uint64_t seeds : {kSeedsOfFirstTest, kSeedsOfVeto}) {
    const auto runs_in = [&](GroupOrder order) {
      return try_seeds(nodes, change, {seeds_of_veto(seeds), rounds(Length::screening), Fidelity::miniature, order});
    };
    const auto runs = map_together(std::array{GroupOrder::as_written, GroupOrder::reversed}, runs_in);
    // Compare the times by their logarithms, so that the tolerance is a factor.
    Differences log_times{.tolerance = std::log(kToleratedFactor)};
    Differences wrong_shares{.tolerance = kToleratedWrongShare};
    for (std::size_t seed = 0; seed < seeds; ++seed) {
      const std::optional<Probe>& written = runs[0][seed];
      const std::optional<Probe>& reversed = runs[1][seed];
      if (!written || !reversed) continue;
      log_times.values.push_back(log_of_time(*reversed) - log_of_time(*written));
      wrong_shares.values.push_back(wrong_share_of(*reversed) - wrong_share_of(*written));
    }
    if (log_times.clearly_exceeds_tolerance() || wrong_shares.clearly_exceeds_tolerance()) return true;
    const bool is_in_doubt = log_times.mean_exceeds_tolerance() || wrong_shares.mean_exceeds_tolerance();
    if (!is_in_doubt) return false;
  }
  return false;
}

// Whether whole runs with the change fail, or give a worse model than those without it.
bool Evaluator::harms_model(std::uint64_t nodes, const Change& change) {
  if (!trains_model_) return false;
  const auto is_worse_under = [&](SeedRange seeds) {
    const auto runs_with = [&](const Change& variant) { return run(nodes, variant, {seeds, whole_rounds_}); };
    const auto runs = map_together(std::array{Change{}, change}, runs_with);
    const std::vector<Probe>& before = runs[0];
    const std::vector<Probe>& after = runs[1];
    return std::isinf(scorer_.effective_time(after)) || scorer_.learns_less(before, after);
  };
  // Test the search's seeds. This also tells whether the config as written fails.
  if (is_worse_under({.first = 0, .count = kSearchSeeds})) return true;
  // Test a real change under further seeds: those of the first lap of a race.
  return !change.empty() && is_worse_under(seeds_of_race(kSeedsOfLap));
}

// Whether the change clearly adds more than kToleratedWrongShare to the share of the work that is of no use.
bool Evaluator::adds_wrong_work(std::uint64_t nodes, const Change& change) {
  if (change.empty()) return false;
  // Without cheats, go on only if the screening shows wrong work. That is honest work which validators or a rule of
  // aggregation have rejected.
  if (!has_cheats_) {
    const double wrong_share = mean_of_runs(screen(nodes, change), wrong_share_of);
    if (wrong_share <= kToleratedWrongShare) return false;
  }
  const auto pairs_under = [&](std::uint64_t seeds) {
    return pairs(nodes, change, {seeds_of_veto(seeds), rounds(Length::screening), Fidelity::miniature});
  };
  // If runs take long, let a few seeds decide when their interval lies on one side of the tolerance.
  if (has_slow_runs_) {
    const std::vector<double> added_shares = added_wrong_shares(pairs_under(kSeedsOfFirstTest));
    const std::optional<statistics::Interval> interval = statistics::student_interval(added_shares);
    const bool is_clear = interval && !interval->contains(kToleratedWrongShare);
    if (is_clear) return interval->low > kToleratedWrongShare;
  }
  return has_more_wrong_work(pairs_under(kSeedsOfVeto));
}

}  // namespace stakemine::study
