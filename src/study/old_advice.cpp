// SPDX-License-Identifier: Apache-2.0
#include "study/old_advice.hpp"

#include "stakemine/core/error.hpp"

#include "study/design_search.hpp"
#include "study/relief_search.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>

namespace stakemine::study {
namespace {

class OldSearch {
 public:
  OldSearch(const experiment::ExperimentConfig& config, ChangeJudge& judge, SizeLimits& found)
      : config_(config), judge_(judge), found_(found), reliefs_(config, judge, kAnyFactor) {}

  void run(bool is_largest) {
    if (is_largest) found_.gains = reliefs_.measure_limits();
    reliefs_.search(is_largest);
    changes_ = reliefs_.changes();
    best_gain_ = reliefs_.best_gain();
    if (changes_.empty() || (is_largest && (best_gain_ < kClearGain || only_frees_miners()))) advise_faster_miners();
    ranked_ = ranked();
    for (const Change& change : ranked_) {
      Remedy& remedy = found_.remedies.emplace_back(judge_.remedy(change.moderate, change.complete));
      if (!change.limit.empty()) remedy.limits = {std::string{change.limit}};
    }
  }

  // Work can follow unequal speeds instead of removing them. This goes before the changes that gain clearly less.
  void advise_work_by_speed() {
    const Candidates change = reliefs_.work_by_speed();
    const double gain = change.empty() ? 0 : judge_.gain(change);
    if (gain < kLeastGain) return;
    const auto gains_less = [&](const Change& other) { return other.gain < part_of_gain(gain, kAlikeGain); };
    const auto place = std::ranges::find_if(ranked_, gains_less) - ranked_.begin();
    found_.remedies.insert(found_.remedies.begin() + place, judge_.remedy(change, change));
    found_.only_faster_miners_help = false;
  }

  // More parts, such as servers, can take the place of a larger capacity. They get the factor that it has needed.
  void advise_more_parts() {
    for (Candidate parts : multipliers_of(config_)) {
      const auto is_of_its_limit = [&](const Change& change) {
        return of_limit(change.moderate, parts.limit()).size() == change.moderate.size();
      };
      const auto advised = std::ranges::find_if(ranked_, is_of_its_limit);
      if (advised == ranked_.end()) continue;
      double factor = 1;
      for (const Candidate& one : advised->moderate)
        if (one.current > 0) factor = std::max(factor, one.target / one.current);
      parts.target = std::min(std::ceil(factor * parts.current), parts.field->range.maximum);
      if (judge_.gain({parts}) >= kLeastGain) found_.remedies.push_back(judge_.remedy({parts}, advised->complete));
    }
  }

  // Looks for a better shape of a tree. Where the coordinator's link is a limit, it looks for a tree.
  void advise_shape() {
    if (judge_.is_stalled()) return;
    const std::optional<Candidate> tree = tree_instead_of_hub(config_);
    const bool tries_tree = tree && std::ranges::any_of(ranked_, [&](const Change& change) {
                              return !of_limit(change.moderate, tree->limit()).empty();
                            });
    const Candidates first = tries_tree ? Candidates{*tree} : Candidates{};
    Candidates best;
    try {
      best =
          best_balance(first, balanced_numbers_of(tries_tree ? with_overrides(config_, overrides_of(first)) : config_));
    } catch (const UserError&) {
      return;  // A tree does not support this config.
    }
    if (best.empty()) return;
    Remedy& remedy = found_.remedies.emplace_back(judge_.remedy(best, best));
    remedy.limits.resize(1);
  }

 private:
  static constexpr double kAnyFactor = std::numeric_limits<double>::infinity();

  // Adds one of the numbers to a change, and returns the best result; nothing if none gains enough.
  Candidates best_balance(const Candidates& first, const Candidates& numbers) {
    const auto with = [&](const Candidate& number, int twelfths) {
      Candidates change = first;
      change.push_back(balanced(number, found_.nodes, twelfths));
      return change;
    };
    Candidates best;
    // A new tree that does not help in its usual shape is not worth more runs.
    if (!first.empty() && judge_.gain(with(numbers.front(), 6)) < kLeastGain) return best;
    for (const Candidate& number : numbers)
      for (int twelfths = 3; twelfths <= 9; ++twelfths)
        if (judge_.gain(with(number, twelfths)) > (best.empty() ? kLeastGain : judge_.gain(best)))
          best = with(number, twelfths);
    return best;
  }

  // Whether the best change only takes other load off the miners. Their speed may then be the larger limit.
  [[nodiscard]] bool only_frees_miners() const {
    const Candidates speeds = faster_miners(config_);
    return !speeds.empty() && std::ranges::all_of(changes_.front().complete, [&](const Candidate& candidate) {
      return candidate.limit() == speeds.front().limit() && candidate.kind() == config::Relief::Kind::becomes;
    });
  }

  // Faster computers help nearly every network, so they must gain far more than the best other change.
  void advise_faster_miners() {
    constexpr double kFarMore = 5;
    const Candidates speeds = faster_miners(config_);
    const double gain = judge_.gain(speeds);
    if (gain < (changes_.empty() ? kLeastGain : kFarMore * best_gain_)) return;
    found_.only_faster_miners_help = changes_.empty();
    best_gain_ = gain;
    changes_.push_back(reliefs_.smallest(speeds, kAnyFactor));
    changes_.back().limit = "computing";
  }

  // The smallest of the changes that gain about as much as the best one, and then those that gain less.
  std::vector<Change> ranked() {
    std::ranges::stable_sort(changes_, std::greater<>{}, &Change::gain);
    auto winner = changes_.begin();
    for (auto other = changes_.begin(); other != changes_.end(); ++other)
      if (other->gain >= part_of_gain(best_gain_, kAlikeGain) && size_of(other->moderate) < size_of(winner->moderate))
        winner = other;
    return {winner, changes_.end()};
  }

  const experiment::ExperimentConfig& config_;
  ChangeJudge& judge_;
  SizeLimits& found_;
  ReliefSearch reliefs_;
  std::vector<Change> changes_, ranked_;
  double best_gain_ = 0;
};

}  // namespace

void find_old_advice(const experiment::ExperimentConfig& config, const Probes& probes, ChangeJudge& judge,
                     SizeLimits& found, bool is_largest) {
  const std::uint64_t missing_before = probes.missing();
  OldSearch search{config, judge, found};
  search.run(is_largest);
  found.is_complete = probes.missing() == missing_before;
  // 0.3.0 did not make these runs.
  if (!is_largest || !found.is_complete) return;
  search.advise_work_by_speed();
  search.advise_shape();
  search.advise_more_parts();
}

}  // namespace stakemine::study
