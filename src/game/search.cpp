// SPDX-License-Identifier: Apache-2.0
#include "game/search.hpp"

#include "stakemine/core/error.hpp"

#include "game/certify.hpp"
#include "game/members.hpp"
#include "game/range_ends.hpp"
#include "game/strategies.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

using config::AxisPoint;

constexpr int kRefinements = 2;
const std::vector<std::uint64_t> kAll;  // see Deviation::eligible

bool gains_more(const Candidate* a, const Candidate* b) {
  return gain_of(*a) > gain_of(*b);
}

Deviation members_of_kind(Deviators who) {
  Deviation members;
  members.who = who;
  return members;
}

bool differ_only_on(std::size_t axis, const Candidate& a, const Candidate& b) {
  for (std::size_t other = 0; other < a.points.size(); ++other)
    if ((a.points[other].label == b.points[other].label) == (other == axis)) return false;
  return true;
}

class Search {
 public:
  Search(const SearchTask& task, PairedRuns& runs, std::vector<GainRow>& tried)
      : task_(task), options_(task.options), runs_(runs), tried_(tried) {}

  std::vector<Candidate> run() {
    for (std::size_t option = 0; option < options_.size(); ++option) add_option(option);
    measure_new();
    for (Entry& entry : entries_) keep_best_quarter(entry);
    measure_rivals();
    for (int refinement = 0; refinement < kRefinements; ++refinement) {
      for (Entry* entry : promising_entries()) add_neighbours(*entry);
      measure_new();
      measure_rivals();
    }
    if (task_.derives_options) add_identities();
    measure_new();
    measure_rivals();
    const std::size_t usual = entries_.size(), logged = tried_.size(), set_aside = others_.size();
    std::vector<Candidate> chosen = widen_and_certify();
    // A gain by chance must not be the reason why the rest was not searched.
    const auto seemed_to_gain = [&](const Option& option) { return has_gain(option.change.group); };
    if (std::ranges::none_of(chosen, is_profitable) && std::ranges::any_of(options_, seemed_to_gain)) {
      trusts_first_pairs_ = false;
      entries_.resize(usual);
      others_.resize(set_aside);
      tried_.resize(logged);
      chosen = widen_and_certify();
    }
    drop_impossible(chosen);
    for (Candidate& one : chosen)
      if (one.deviation.has_place() && is_profitable(one) && one.gaining.empty()) one.gaining = {one.deviation};
    for (Candidate& one : chosen)
      if (task_.goal == SearchGoal::table && task_.setting->id == 0 && is_profitable(one)) widen_gain(one);
    report_impossible(chosen);
    return chosen;
  }

 private:
  // The candidates of an option for one kind of member.
  using Entry = std::vector<Candidate>;

  std::vector<Candidate> widen_and_certify() {
    for (Entry& entry : entries_) widen(entry);
    try_extremes();
    for (const Candidate& candidate : others_) log_search(candidate, tried_);
    std::vector<Candidate> best;
    for (const Entry& entry : entries_) {
      for (const Candidate& candidate : entry) log_search(candidate, tried_);
      if (!entry.empty()) best.push_back(*std::ranges::max_element(entry, {}, gain_of));
    }
    return certify(task_, std::move(best), runs_, tried_);
  }

  void add_entry(std::size_t option, const Deviation& members) {
    Entry& entry = entries_.emplace_back();
    for (const auto& points : grid_of(options_[option].change, place_of(option))) add(entry, option, points, members);
  }

  void add_option(std::size_t option) {
    const experiment::ExperimentConfig& config = task_.setting->config;
    const std::string& group = options_[option].change.group;
    add_entry(option, members_of_kind(Deviators::random));
    if (stakes_differ(config, group) && !options_[option].leaves && !is_large(config, group))
      add_entry(option, members_of_kind(Deviators::largest));
  }

  [[nodiscard]] std::string place_of(std::size_t option) const {
    return fmt::format("{}: deviation \"{}\"", task_.rules->file, options_[option].change.name);
  }

  // The config's own deviations must be possible in its own network. All others are left out if they are impossible.
  [[nodiscard]] bool is_required(std::size_t option) const {
    return !options_[option].is_built_in && task_.setting->id == 0;
  }

  void refuse(std::size_t option, const std::string& reason) {
    if (is_required(option)) throw UserError(fmt::format("{}: {}", place_of(option), reason));
    reasons_.emplace(option, reason);
  }

  void add(Entry& entry, std::size_t option, const std::vector<AxisPoint>& points, const Deviation& members) {
    const experiment::DeviationConfig& change = options_[option].change;
    const std::vector<StrategyPart> parts = parts_of(options_[option], points);
    const StrategyPart whole = joined(parts);
    auto& alternative = alternatives_[whole.strategy.text() + "/" + change.group];
    try {
      if (alternative == nullptr)
        alternative = std::make_shared<const experiment::ExperimentConfig>(
            with_group_changes(*task_.rules, change.group, whole.changes));
    } catch (const UserError& error) {
      return refuse(option, error.lines().front());
    }
    const auto eligible = task_.eligible.find(change.group);
    entry.push_back({.option = option,
                     .points = points,
                     .changes = whole.changes,
                     .deviation = {.setting = baseline_of(task_.setting, change.group),
                                   .alternative = alternative,
                                   .strategy = whole.strategy,
                                   .group = change.group,
                                   .with = whole.with,
                                   .who = members.who,
                                   .eligible = eligible == task_.eligible.end() ? kAll : eligible->second,
                                   .leaves = options_[option].leaves,
                                   .attacks = options_[option].attacks,
                                   .place = members.place,
                                   .span = members.span,
                                   .property = members.property,
                                   .region = members.region},
                     .pairs = {},
                     .measured = {},
                     .any_member_gains = false,
                     .parts = parts,
                     .axes = options_[option].is_derived ? std::vector<config::AxisConfig>{} : change.axes,
                     .is_derived = options_[option].is_derived});
  }

  // A single candidate needs no search, unless it is compared with other deviations.
  [[nodiscard]] bool needs_search(const Entry& entry) const {
    if (entry.size() != 1) return !entry.empty();
    return options_[entry.front().option].is_built_in || task_.goal == SearchGoal::any_gain;
  }

  void extend_all(const std::vector<Entry*>& entries, std::uint64_t pairs) {
    std::vector<Candidate*> candidates;
    for (Entry* entry : entries)
      for (Candidate& candidate : *entry) candidates.push_back(&candidate);
    extend(runs_, candidates, pairs, task_.tolerance);
    for (Entry* entry : entries) drop_impossible(*entry);
  }

  void measure_new() {
    std::vector<Entry*> entries;
    for (Entry& entry : entries_)
      if (needs_search(entry)) entries.push_back(&entry);
    extend_all(entries, kFirstPairs);
  }

  // Gives more pairs to the candidates among which the search must still choose.
  void measure_rivals() {
    std::vector<Entry*> entries = promising_entries();
    std::erase_if(entries, [](const Entry* entry) { return entry->size() < 2; });
    extend_all(entries, task_.goal == SearchGoal::table ? kSecondPairs : kSecondPairs / 2);
  }

  // Leaves out the entries that clearly lose. If one gain is enough, it also leaves out those that are clearly behind.
  [[nodiscard]] std::vector<Entry*> promising_entries() {
    double reached = -HUGE_VAL;
    for (const Entry& entry : entries_)
      for (const Candidate& candidate : entry)
        if (task_.goal == SearchGoal::any_gain && is_profitable(candidate))
          reached = std::max(reached, candidate.measured.gain.interval.low);
    const auto may_lead = [&](const Candidate& one) {
      return !clearly_loses(one) && one.measured.gain.interval.high >= reached;
    };
    std::vector<Entry*> entries;
    for (Entry& entry : entries_)
      if (std::ranges::any_of(entry, may_lead)) entries.push_back(&entry);
    return entries;
  }

  void drop_impossible(std::vector<Candidate>& candidates) {
    std::erase_if(candidates, [&](const Candidate& candidate) {
      if (candidate.measured.failure.empty()) return false;
      reasons_.erase(candidate.option);  // A candidate that has run says more than one that the config refuses.
      refuse(candidate.option, candidate.measured.failure);
      return true;
    });
  }

  void report_impossible(const std::vector<Candidate>& chosen) const {
    if (task_.impossible == nullptr) return;
    const std::string file = task_.rules->file + ": ";
    for (const auto& [option, reason] : reasons_)
      if (!options_[option].is_derived && std::ranges::count(chosen, option, &Candidate::option) == 0)
        task_.impossible->push_back({options_[option].change.group, options_[option].change.name,
                                     reason.substr(reason.starts_with(file) ? file.size() : 0)});
  }

  void keep_best_quarter(Entry& entry) {
    if (entry.size() < 2) return;
    std::ranges::stable_sort(entry, [](const Candidate& a, const Candidate& b) { return gains_more(&a, &b); });
    // The next best stay as neighbours, without further runs.
    const std::size_t kept = (entry.size() + 3) / 4;
    for (std::size_t i = kept; i < entry.size(); ++i) others_.push_back(entry[i]);
    entry.resize(kept);
  }

  // Adds the points halfway between the best candidate and its neighbours on each axis.
  void add_neighbours(Entry& entry) {
    if (entry.empty()) return;
    const Candidate best = *std::ranges::max_element(entry, {}, gain_of);
    std::vector<const Candidate*> known;
    for (const Candidate& candidate : entry) known.push_back(&candidate);
    for (const Candidate& other : others_)
      if (other.option == best.option && other.deviation.who == best.deviation.who) known.push_back(&other);
    std::vector<std::vector<AxisPoint>> added;
    for (std::size_t axis = 0; axis < best.points.size(); ++axis) {
      const AxisPoint& own = best.points[axis];
      if (!own.number) continue;
      const AxisPoint *below = nullptr, *above = nullptr;
      for (const Candidate* candidate : known) {
        const AxisPoint& other = candidate->points[axis];
        if (!other.number) continue;
        if (*other.number < *own.number && (below == nullptr || *other.number > *below->number)) below = &other;
        if (*other.number > *own.number && (above == nullptr || *other.number < *above->number)) above = &other;
      }
      for (const AxisPoint* neighbour : {below, above}) {
        if (neighbour == nullptr) continue;
        const config::AxisConfig& described = options_[best.option].change.axes[axis];
        const auto middle = config::halfway(described, own.changes.front().value, neighbour->changes.front().value);
        if (!middle) continue;
        config::AxisConfig single;
        single.pointer = described.pointer;
        single.values = {*middle};
        added.push_back(best.points);
        added.back()[axis] = config::make_axis(single, place_of(best.option)).points.front();
      }
    }
    for (const auto& points : added) add(entry, best.option, points, best.deviation);
  }

  [[nodiscard]] bool takes_identities(const Candidate& candidate) const {
    const Option& option = options_[candidate.option];
    return option.is_built_in && !option.is_derived && option.base.empty() &&
           changes_behavior(candidate) &&
           std::ranges::count(task_.rules->miners, option.change.group, &experiment::MinerGroup::name) > 0;
  }

  // The first axes keep the values of `fixed`.
  [[nodiscard]] Option with_identities(std::size_t behavior, const std::vector<AxisPoint>& fixed,
                                       std::vector<config::Value> numbers) const {
    Option option = options_[behavior];
    option.change.name += "_with_identities";
    option.is_derived = true;
    for (std::size_t axis = 0; axis < fixed.size(); ++axis) {
      option.change.axes[axis].range.reset();
      option.change.axes[axis].values = {fixed[axis].changes.front().value};
    }
    option.change.axes.emplace_back().pointer = "/identities";
    option.change.axes.back().values = std::move(numbers);
    return option;
  }

  // Returns the candidate one step beyond the end of an axis, with its first pairs.
  std::optional<Candidate> step_beyond(const Candidate& end, std::size_t axis) {
    Entry next;
    if (const auto points = beyond_end(options_[end.option], end.points, axis))
      add(next, end.option, *points, end.deviation);
    extend_all({&next}, kFirstPairs);
    return next.empty() ? std::nullopt : std::optional{std::move(next.front())};
  }

  // Returns the candidates at an end of the axis that beat the others along it.
  [[nodiscard]] Entry leaders_at_end(const Entry& entry, std::size_t axis) const {
    Entry leaders;
    for (const Candidate& end : entry) {
      const auto is_as_good = [&](const Candidate& other) {
        return differ_only_on(axis, end, other) && gain_of(other) + task_.tolerance >= gain_of(end);
      };
      if (beyond_end(options_[end.option], end.points, axis) && std::ranges::none_of(entry, is_as_good))
        leaders.push_back(end);
    }
    return leaders;
  }

  // While nothing gains, a range grows as long as its end does best. Only values that seem to gain join the entry.
  void widen(Entry& entry) {
    for (std::size_t axis = 0; !entry.empty() && axis < entry.front().points.size(); ++axis)
      for (Candidate end : leaders_at_end(entry, axis))
        for (bool rises = true; rises && !has_gain(end.deviation.group);) {
          std::optional<Candidate> next = step_beyond(end, axis);
          if (!next) break;
          if (gain_of(*next) > task_.tolerance) extend(runs_, std::array{&*next}, kSecondPairs, task_.tolerance);
          rises = gain_of(*next) > gain_of(end) + task_.tolerance;
          (gain_of(*next) > task_.tolerance ? entry : others_).push_back(*next);
          end = std::move(*next);
        }
  }

  // A certain gain at the end of a range is followed as long as it grows by a tenth.
  void widen_gain(Candidate& chosen) {
    constexpr double kGrowth = 1.1;
    constexpr std::uint64_t kMostPairs = 64;
    std::optional<Candidate> widest;
    double gain = gain_of(chosen);
    for (std::size_t axis = 0; axis < chosen.points.size(); ++axis)
      while (std::optional<Candidate> next = step_beyond(widest.value_or(chosen), axis)) {
        log_search(*next, tried_);
        if (gain_of(*next) <= kGrowth * gain) break;
        gain = gain_of(*next);
        widest = std::move(next);
      }
    if (!widest) return;
    SearchTask alone = task_;
    alone.goal = SearchGoal::any_gain;
    alone.most_pairs = std::min(task_.most_pairs, kMostPairs);
    alone.found_so_far = {};
    const Candidate certified = certify(alone, {*widest}, runs_, tried_).front();
    if (is_profitable(certified) && gains_more(&certified, &chosen)) chosen.widened = row_of(certified);
  }

  // Whether a strategy of the group, or of this option of it, gains so clearly that others cannot change the verdict.
  [[nodiscard]] bool has_gain(const std::string& group, std::optional<std::size_t> option = {}) const {
    if (!trusts_first_pairs_) return false;
    for (const Entry& entry : entries_)
      for (const Candidate& one : entry) {
        const statistics::Interval& interval = one.measured.gain.interval;
        const bool is_sure = one.pairs.size() >= kSecondPairs / 2 || interval.low > interval.high / 2;
        if (one.deviation.group == group && option.value_or(one.option) == one.option && is_profitable(one) && is_sure)
          return true;
      }
    return false;
  }

  [[nodiscard]] std::vector<Deviation> extremes_in(const std::string& group) const {
    std::vector<Deviation> extremes = extreme_members(*task_.rules, group, runs_.seed_of(0), runs_.seed_of(1));
    const Setting& setting = *task_.setting;
    if (setting.config.network.make()->places().size() > 1 && runs_.can_run(setting, 0))
      std::ranges::move(members_by_region(setting.config, group, runs_.profits(setting, group, 0)),
                        std::back_inserter(extremes));
    return extremes;
  }

  // A mean hides that the slowest or the dearest member gains. Identities make a slash smaller, so two members also try
  // each behaviour with them: the smallest has least to lose, and the largest gets back most of the pay that it loses.
  void add_extremes_of(const Entry entry) {
    if (entry.empty() || entry.front().deviation.who != Deviators::random) return;
    const Candidate& best = *std::ranges::max_element(entry, {}, gain_of);
    const std::string& group = best.deviation.group;
    if (task_.goal == SearchGoal::any_gain && has_gain(group)) return;
    const auto [known, is_new] = extremes_.try_emplace(group);
    if (is_new && best.deviation.eligible.empty()) known->second = extremes_in(group);
    const std::vector<Deviation>& extremes = known->second;
    if ((changes_behavior(best) || best.deviation.leaves) && !best.deviation.attacks && !has_gain(group, best.option))
      for (const Deviation& members : extremes) add_entry(best.option, members);
    if (!task_.derives_options || !takes_identities(best) || has_gain(group)) return;
    options_.push_back(with_identities(best.option, {}, {4, 32}));
    // The gain may stay flat until the identities outnumber the shards, so no trend need lead to large numbers.
    if (!best.deviation.attacks) options_.back().change.axes.back().values.emplace_back(256);
    // The ends of a range suffice beside identities.
    for (config::AxisConfig& axis : options_.back().change.axes)
      if (axis.range) axis.range->count = 2;
    const bool has_smallest = !extremes.empty() && extremes.front().who == Deviators::by_stake;
    add_entry(options_.size() - 1, has_smallest ? extremes.front() : best.deviation);
    if (has_smallest && !is_large(*task_.rules, group)) add_entry(options_.size() - 1, members_of_kind(Deviators::largest));
  }

  // Only those that seem to gain are certified.
  void try_extremes() {
    const std::size_t usual = entries_.size();
    for (std::size_t index = 0; index < usual; ++index)
      if (!entries_[index].empty() && !entries_[index].front().is_derived) add_extremes_of(entries_[index]);
    std::vector<Entry*> added;
    for (Entry& entry : std::span{entries_}.subspan(usual)) added.push_back(&entry);
    extend_all(added, kFirstPairs);
    const auto loses = [&](const Candidate& one) { return gain_of(one) <= task_.tolerance; };
    std::vector<Candidate*> gaining;
    for (Entry* entry : added)
      for (Candidate& one : *entry)
        if (!loses(one)) gaining.push_back(&one);
    extend(runs_, gaining, kSecondPairs, task_.tolerance);
    for (Entry* entry : added) {
      // Attacks save no work, so more identities only bring their losses nearer to 0.
      if (!std::ranges::all_of(*entry, [&](const Candidate& one) { return one.deviation.attacks && loses(one); }))
        widen(*entry);
      std::ranges::copy_if(*entry, std::back_inserter(others_), loses);
      std::erase_if(*entry, loses);
    }
  }

  // Tries the best built-in behaviour of each group also under several identities.
  void add_identities() {
    std::map<std::pair<std::string, Deviators>, const Candidate*> best;
    for (const Entry& entry : entries_)
      for (const Candidate& candidate : entry) {
        const Option& option = options_[candidate.option];
        if (option.attacks || !takes_identities(candidate)) continue;
        const Candidate*& most = best[{option.change.group, candidate.deviation.who}];
        if (most == nullptr || gains_more(&candidate, most)) most = &candidate;
      }
    std::vector<std::pair<Option, Deviators>> more;
    for (const auto& [key, candidate] : best) {
      more.emplace_back(with_identities(candidate->option, candidate->points, {2, 8, 32}), key.second);
    }
    for (auto& [option, who] : more) {
      options_.push_back(std::move(option));
      add_entry(options_.size() - 1, members_of_kind(who));
    }
  }

  const SearchTask& task_;
  std::vector<Option> options_;
  PairedRuns& runs_;
  std::vector<GainRow>& tried_;
  std::vector<Entry> entries_;
  std::vector<Candidate> others_;  // candidates that were not among the best
  std::map<std::string, std::shared_ptr<const experiment::ExperimentConfig>> alternatives_;
  std::map<std::string, std::vector<Deviation>> extremes_;  // by group
  std::map<std::size_t, std::string> reasons_;  // by option: why an impossible candidate was left out
  bool trusts_first_pairs_ = true;
};

}  // namespace

std::vector<Candidate> find_best_strategies(const SearchTask& task, PairedRuns& runs, std::vector<GainRow>& tried) {
  return Search{task, runs, tried}.run();
}

bool is_profitable(const Candidate& candidate) {
  return candidate.measured.failure.empty() && candidate.measured.gain.verdict == statistics::Verdict::profitable;
}

bool is_undecided(const Candidate& candidate) {
  return candidate.measured.failure.empty() && candidate.measured.gain.verdict == statistics::Verdict::undecided;
}

bool changes_behavior(const Candidate& candidate) {
  return std::ranges::any_of(candidate.changes, [](const auto& change) { return change.path.front() == "behavior"; });
}

void sort_by_gain(std::vector<Candidate>& candidates) {
  std::ranges::stable_sort(candidates, std::greater{}, [](const Candidate& one) { return one.measured.gain.gain; });
}

GainRow row_of(const Candidate& candidate) {
  std::vector<std::string> gaining;
  for (const Deviation& deviation : candidate.gaining) gaining.push_back(member_name(deviation));
  return {.group = candidate.deviation.group,
          .strategy = candidate.deviation.strategy,
          .member = member_name(candidate.deviation),
          .gain = candidate.measured.gain,
          .pairs = candidate.measured.pairs,
          .network = candidate.deviation.setting->id,
          .is_certified = true,
          .is_best_attack = candidate.deviation.attacks,
          .is_of_mean_pay = candidate.measured.is_of_mean_pay,
          .members_tried = candidate.members_tried,
          .gaining_members = std::move(gaining)};
}

}  // namespace stakemine::game
