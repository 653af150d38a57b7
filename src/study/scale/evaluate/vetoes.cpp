// SPDX-License-Identifier: Apache-2.0
// Tests whether `scale` must reject a change, whatever its score.
#include "study/scale/evaluate/evaluator.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// A large run has so many checks that a few seeds often leave no doubt.
constexpr std::uint64_t kFirstLook = 4;

bool may_depend_on_order(const experiment::ExperimentConfig& config, const Change& change) {
  if (config.miners.size() < 2 || change.empty()) return false;
  const std::vector<config::Override> set = overrides_of(change);
  const auto rounding = std::ranges::find(set, std::vector<std::string>{"allocation", "type"}, &config::Override::path);
  if (rounding != set.end())
    return !stake::Apportionment::family().choose(rounding->value.string()).make()->is_random();
  const stake::AllocationConfig allocation = config.allocation_or_default();
  return allocation.rule.info().is_built_in && !allocation.rule.make()->is_random();
}

// Holds for each seed by how much a figure differs between two networks.
struct Differences {
  double tolerance = 0;
  std::vector<double> values{};

  [[nodiscard]] bool may_exceed_tolerance() const {
    return !values.empty() && std::abs(statistics::mean(values)) > tolerance;
  }
  [[nodiscard]] bool exceeds_tolerance() const {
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
  return !scorer_.has_target() && (harms_model(nodes, change) || adds_wrong_work(nodes, change));
}

bool Evaluator::depends_on_order(std::uint64_t nodes, const Change& change) {
  return may_depend_on_order(study_.base(), change) && differs_when_reversed(nodes, change) &&
         !differs_when_reversed(nodes, {});
}

// Each miner has other random draws in the reversed network, so a difference must be more than chance.
bool Evaluator::differs_when_reversed(std::uint64_t nodes, const Change& change) {
  constexpr double kFailure = 1e99;
  const auto logarithm_of_cost = [&](const Probe& run) {
    return std::log(std::min(kFailure, scorer_.effective_time({&run, 1})));
  };
  for (const std::uint64_t seeds : {kFirstLook, kSeedsOfVeto}) {
    const auto runs = map_together(std::array{GroupOrder::as_written, GroupOrder::reversed}, [&](GroupOrder order) {
      return try_seeds(nodes, change, {seeds_of_veto(seeds), rounds(Length::screening), Fidelity::miniature, order});
    });
    Differences costs{std::log(kGainPerChange)};
    Differences wrong_shares{kToleratedWrongShare};
    for (std::size_t seed = 0; seed < seeds; ++seed) {
      const std::optional<Probe>& written = runs[0][seed];
      const std::optional<Probe>& reversed = runs[1][seed];
      if (!written || !reversed) continue;
      costs.values.push_back(logarithm_of_cost(*reversed) - logarithm_of_cost(*written));
      wrong_shares.values.push_back(wrong_share_of(*reversed) - wrong_share_of(*written));
    }
    if (costs.exceeds_tolerance() || wrong_shares.exceeds_tolerance()) return true;
    if (!costs.may_exceed_tolerance() && !wrong_shares.may_exceed_tolerance()) return false;
  }
  return false;
}

bool Evaluator::harms_model(std::uint64_t nodes, const Change& change) {
  const auto is_worse = [&](SeedRange seeds) {
    const auto runs = map_together(std::array{Change{}, change}, [&](const Change& one) {
      return run(nodes, one, {seeds, whole_rounds_});
    });
    return std::isinf(scorer_.effective_time(runs[1])) || scorer_.learns_less(runs[0], runs[1]);
  };
  return trains_model_ && (is_worse({0, kSearchSeeds}) || (!change.empty() && is_worse(seeds_of_race(kSeedsOfLap))));
}

// Without cheats, work can still be of no use if validators or a rule of aggregation reject it.
bool Evaluator::adds_wrong_work(std::uint64_t nodes, const Change& change) {
  if (change.empty()) return false;
  if (!has_cheats_ && mean_of_runs(screen(nodes, change), wrong_share_of) <= kToleratedWrongShare) return false;
  const auto tested = [&](std::uint64_t seeds) {
    return pairs(nodes, change, {seeds_of_veto(seeds), rounds(Length::screening), Fidelity::miniature});
  };
  if (has_dear_runs_)
    if (const std::optional<statistics::Interval> added =
            statistics::student_interval(added_wrong_shares(tested(kFirstLook)));
        added && !added->contains(kToleratedWrongShare))
      return added->low > kToleratedWrongShare;
  return has_more_wrong_work(tested(kSeedsOfVeto));
}

}  // namespace stakemine::study
