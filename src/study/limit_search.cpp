// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limit_search.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/study/journal.hpp"

#include "study/candidates.hpp"
#include "study/change_judge.hpp"
#include "study/old_formats.hpp"
#include "study/probes.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>

namespace stakemine::study {
namespace {

// The gain of a change is measured from 1, which is none. These are shares of another gain.
constexpr double kKeptByFewerFields = 0.9, kKeptByModerateValues = 0.95, kAlikeGain = 0.75, kSecondaryGain = 0.25;
constexpr double kClearGain = 2;
constexpr std::size_t kMostRemedies = 3;

double part_of_gain(double gain, double share) {
  return 1 + share * (gain - 1);
}

Candidates joined_changes(std::span<const Candidates> changes) {
  Candidates all;
  for (const Candidates& change : changes) all.insert(all.end(), change.begin(), change.end());
  return all;
}

// Finds few of the parts that together still reach a gain, by halving (QuickXplain; Junker 2004). One part among n
// takes at most 2 log n runs. After its last run, it keeps the parts that it has not examined.
class Narrowing {
 public:
  Narrowing(ChangeJudge& judge, const std::vector<Candidates>& parts, double wanted_gain)
      : judge_(judge), parts_(parts), wanted_gain_(wanted_gain), is_kept_(parts.size(), true) {}

  Candidates run() {
    narrow(0, parts_.size());
    return kept();
  }

 private:
  [[nodiscard]] Candidates kept() const {
    Candidates change;
    for (std::size_t part = 0; part < parts_.size(); ++part)
      if (is_kept_[part]) change.insert(change.end(), parts_[part].begin(), parts_[part].end());
    return change;
  }

  bool try_without(std::size_t begin, std::size_t end) {
    const auto keep = [&](bool is_kept) {
      for (std::size_t part = begin; part < end; ++part) is_kept_[part] = is_kept;
    };
    --runs_left_;
    keep(false);
    if (judge_.gain(kept()) >= wanted_gain_) return true;
    keep(true);
    return false;
  }

  // At least one part of the range is needed.
  void narrow(std::size_t begin, std::size_t end) {
    if (end - begin < 2 || runs_left_ <= 0) return;
    const std::size_t middle = begin + (end - begin) / 2;
    if (!try_without(middle, end)) {
      narrow(middle, end);
      if (try_without(begin, middle)) return;
    }
    narrow(begin, middle);
  }

  ChangeJudge& judge_;
  const std::vector<Candidates>& parts_;
  double wanted_gain_;
  std::vector<bool> is_kept_;
  int runs_left_ = 48;
};

// The search for one size of the network.
class SizeSearch {
 public:
  SizeSearch(const experiment::ExperimentConfig& config, ChangeJudge& judge, SizeLimits& found)
      : config_(config), judge_(judge), found_(found) {}

  void run(bool is_largest) {
    const std::vector<Candidates> limits = limits_to_try();
    if (is_largest) measure_limits(limits);
    advise_single_limits(limits, is_largest ? kSecondaryGain : kAlikeGain);
    advise_combination(limits);
    if (changes_.empty() || (is_largest && (best_gain_ < kClearGain || only_frees_miners()))) advise_faster_miners();
    ranked_ = ranked();
    for (const Change& change : ranked_) {
      Remedy& remedy = found_.remedies.emplace_back(judge_.remedy(change.moderate, change.complete));
      if (change.speeds_up_computing) remedy.limits = {"computing"};
    }
  }

  // Work can follow unequal speeds instead of removing them. This goes before the changes that gain clearly less.
  void advise_work_by_speed() {
    if (found_.outcome == experiment::Outcome::diverged || std::ranges::count(limits_of(config_), Limit::speed) == 0)
      return;
    const Candidates change = of_limit(candidates_of(config_), name_of(Limit::speed));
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
    if (judge_.is_stalled() || found_.outcome == experiment::Outcome::diverged) return;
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
  // Adds one of the numbers to a change, and returns the best result; nothing if none gains enough. For n miners, a
  // number takes the values n^(3/12), n^(4/12), …, n^(9/12), since with √n no parent of two levels has many children.
  Candidates best_balance(const Candidates& first, const Candidates& numbers) {
    const auto with = [&](Candidate number, int twelfths) {
      const double value = std::pow(static_cast<double>(found_.nodes), twelfths / 12.0);
      number.target = std::max(number.field->range.minimum, std::round(round_number(step_at_most(1.1 * value))));
      Candidates change = first;
      change.push_back(std::move(number));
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

  struct Change {
    Candidates complete, moderate;
    double gain = 0;
    bool speeds_up_computing = false;
  };

  // The candidates, grouped by their limits. Unequal stake is a limit only if the stakes differ, and unequal speeds
  // are left to advise_work_by_speed().
  std::vector<Candidates> limits_to_try() {
    const std::vector<Limit> released = limits_of(config_);
    const bool has_stake_limit = std::ranges::find(released, Limit::stake) != released.end();
    std::vector<Candidates> limits;
    for (Candidate& candidate : candidates_of(config_)) {
      if (candidate.limit() == name_of(Limit::stake) && !has_stake_limit) continue;
      if (candidate.limit() == name_of(Limit::speed)) continue;
      if (candidate.kind() == config::Relief::Kind::shortens) {
        std::optional<Candidate> tuned = judge_.tuned(candidate);
        if (!tuned) continue;
        candidate = std::move(*tuned);
      }
      const auto same = std::ranges::find(limits, candidate.limit(), [](const auto& all) { return all[0].limit(); });
      (same == limits.end() ? limits.emplace_back() : *same).push_back(std::move(candidate));
    }
    return limits;
  }

  void measure_limits(const std::vector<Candidates>& limits) {
    const std::vector<Limit> released = limits_of(config_);
    for (const Candidates& limit : limits) {
      const std::string_view name = limit.front().limit();
      if (std::ranges::any_of(released, [&](Limit other) { return name_of(other) == name; })) continue;
      if (const auto factor = judge_.factor(limit)) found_.gains.push_back({std::string{name}, *factor});
    }
  }

  // One field may make the change of a whole limit illegal or harmful. Then its halves are tried.
  Change best_part(const Candidates& change, int depth) {
    const double gain = judge_.gain(change);
    if (gain > 0 || change.size() < 2 || depth == 0 || judge_.is_stalled()) return {change, change, gain};
    const auto middle = change.begin() + std::ssize(change) / 2;
    const Change first = best_part({change.begin(), middle}, depth - 1);
    const Change second = best_part({middle, change.end()}, depth - 1);
    return first.gain >= second.gain ? first : second;
  }

  void advise_single_limits(const std::vector<Candidates>& limits, double least_share) {
    std::vector<Change> tried;
    for (const Candidates& limit : limits) tried.push_back(best_part(limit, 2));
    std::ranges::stable_sort(tried, std::greater<>{}, &Change::gain);
    if (!tried.empty()) best_gain_ = tried.front().gain;
    for (const Change& change : tried)
      if (changes_.size() < kMostRemedies && change.gain >= std::max(kLeastGain, part_of_gain(best_gain_, least_share)))
        advise(change.complete);
  }

  void advise_combination(const std::vector<Candidates>& limits) {
    constexpr double kLeastCombinedGain = 1.25;
    if (best_gain_ >= kClearGain || limits.size() < 2) return;
    const double gain = judge_.gain(joined_changes(limits));
    if (gain < (changes_.empty() ? kLeastCombinedGain : kClearGain * best_gain_)) return;
    best_gain_ = gain;
    advise(Narrowing{judge_, limits, part_of_gain(gain, kKeptByFewerFields)}.run());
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
    advise(speeds);
    changes_.back().speeds_up_computing = true;
  }

  // Makes a change as small as its gain allows: first fewer fields, then values nearer to the present ones.
  void advise(const Candidates& all) {
    std::vector<Candidates> fields;
    for (const Candidate& candidate : all) fields.push_back({candidate});
    const auto wanted = [&](const Candidates& change, double share) {
      return std::max(kLeastGain, part_of_gain(judge_.gain(change), share));
    };
    Change change;
    change.complete = change.moderate = Narrowing{judge_, fields, wanted(all, kKeptByFewerFields)}.run();
    // A field that takes all the time must change by the gain, and one that takes a part of it by much more.
    const double least_factor = judge_.is_stalled() ? 4 : judge_.gain(change.complete);
    for (const double more : {1, 4, 20, 100, 1000}) {
      Candidates moderate = moderated(change.complete, least_factor * more);
      if (judge_.gain(moderate) < wanted(change.complete, kKeptByModerateValues)) continue;
      change.moderate = std::move(moderate);
      break;
    }
    change.gain = judge_.gain(change.moderate);
    changes_.push_back(std::move(change));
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
  std::vector<Change> changes_, ranked_;
  double best_gain_ = 0;
};

LimitSearch search_all_sizes(const ScaleStudy& study, Probes& probes) {
  LimitSearch search;
  for (auto nodes = study.sizes().rbegin(); nodes != study.sizes().rend(); ++nodes) {
    const bool is_largest = search.sizes.empty();
    const std::uint64_t missing_before = probes.missing();
    SizeLimits& found = search.sizes.emplace_back();
    found.nodes = *nodes;
    if (const std::optional<Probe> base = probes.run(*nodes, 0, {})) {
      found.outcome = base->outcome;
      found.lost_share = base->lost_share;
      const experiment::ExperimentConfig config = base_of_size(study, *nodes);
      ChangeJudge judge{probes, *nodes, *base, is_largest ? study.repetitions(*nodes) : 1};
      // No change of the timing mends a training that diverges.
      SizeSearch of_size{config, judge, found};
      if (base->outcome != experiment::Outcome::diverged) of_size.run(is_largest);
      found.is_complete = probes.missing() == missing_before;
      // These runs are optional: a stored study is complete without them.
      if (is_largest && found.is_complete) {
        of_size.advise_work_by_speed();
        of_size.advise_shape();
        of_size.advise_more_parts();
      }
    } else {
      found.is_complete = probes.missing() == missing_before;
    }
  }
  return search;
}

}  // namespace

double LimitSearch::lost_share_with(std::uint64_t nodes) const {
  const auto size = std::ranges::find(sizes, nodes, &SizeLimits::nodes);
  return size == sizes.end() ? 0 : size->lost_share;
}

bool LimitSearch::is_complete() const {
  return std::ranges::all_of(sizes, &SizeLimits::is_complete);
}

LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer) {
  const Probes::Simulator simulator{journal, options, observer};
  Probes probes{study, journal.records(), &simulator};
  LimitSearch search = search_all_sizes(study, probes);
  journal.sync();
  return search;
}

LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (!has_limit_search(records)) return {};
  Probes probes{study, records, nullptr};
  return search_all_sizes(study, probes);
}

}  // namespace stakemine::study
