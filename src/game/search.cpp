// SPDX-License-Identifier: Apache-2.0
#include "game/search.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

using config::AxisPoint;

// Numbers of pairs in the steps of the search.
constexpr std::uint64_t kFirstPairs = 4, kSecondPairs = 16;
constexpr int kRefinements = 2;
const std::vector<std::uint64_t> kAll;  // see Deviation::eligible

template <class Groups>
bool stakes_differ(const Groups& groups, std::string_view name) {
  return std::ranges::any_of(groups, [&](const auto& group) {
    const std::optional<config::Quantity> stake = group.stake;
    return group.name == name && stake && !stake->is_constant();
  });
}

double gain_of(const Candidate& candidate) {
  double gained = 0, pay = 0;
  for (const Pair& pair : candidate.pairs) {
    if (!pair.failure.empty()) return -HUGE_VAL;
    gained += pair.weight * (pair.deviating - pair.honest);
    pay += pair.weight * pair.pay;
  }
  return pay > 0 ? gained / pay : -HUGE_VAL;
}

bool gains_more(const Candidate* a, const Candidate* b) {
  return gain_of(*a) > gain_of(*b);
}

// Ranks certified candidates by verdict, then by gain, so that an undecided one is not hidden by an unprofitable one.
std::tuple<bool, bool, double> rank_of(const Candidate& candidate) {
  const statistics::PairedGain& gain = candidate.measured.gain;
  return {gain.verdict == statistics::Verdict::profitable, gain.verdict == statistics::Verdict::undecided, gain.gain};
}

class Search {
 public:
  Search(const SearchTask& task, PairedRuns& runs, std::vector<GainRow>& tried)
      : task_(task), options_(task.options), runs_(runs), tried_(tried) {}

  std::vector<Candidate> run() {
    for (std::size_t option = 0; option < options_.size(); ++option) add_option(option);
    for (std::vector<Candidate>& entry : entries_) drop_impossible(entry);
    extend_all(kFirstPairs);
    for (std::vector<Candidate>& entry : entries_) keep_best_quarter(entry);
    extend_all(kSecondPairs);
    for (int refinement = 0; refinement < kRefinements; ++refinement) {
      for (std::vector<Candidate>& entry : entries_) add_neighbours(entry);
      extend_all(kSecondPairs);
    }
    add_identities();
    extend_all(kSecondPairs);
    for (const Candidate& candidate : others_) log(candidate);
    for (const Entry& entry : entries_)
      for (const Candidate& candidate : entry) log(candidate);
    return certify();
  }

 private:
  // The candidates of an option for one kind of member.
  using Entry = std::vector<Candidate>;

  void add_entry(std::size_t option, Deviators who) {
    Entry& entry = entries_.emplace_back();
    for (const auto& points : grid_of(options_[option].change, place_of(option))) add(entry, option, points, who);
  }

  void add_option(std::size_t option) {
    const experiment::ExperimentConfig& config = task_.setting->config;
    const std::string& group = options_[option].change.group;
    add_entry(option, Deviators::random);
    const bool is_equal = !stakes_differ(config.miners, group) && !stakes_differ(config.validators, group);
    if (!is_equal && !options_[option].leaves && !is_large(config, group)) add_entry(option, Deviators::largest);
  }

  [[nodiscard]] std::string place_of(std::size_t option) const {
    return fmt::format("{}: deviation \"{}\"", task_.rules->file, options_[option].change.name);
  }

  // The config's own deviations must be possible in its own network. All others are left out if they are impossible.
  [[nodiscard]] bool is_required(std::size_t option) const {
    return !options_[option].is_built_in && task_.setting->id == 0;
  }

  void add(Entry& entry, std::size_t option, const std::vector<AxisPoint>& points, Deviators who) {
    const experiment::DeviationConfig& change = options_[option].change;
    const std::vector<config::Override> changes = changes_at(change, points);
    auto& alternative = alternatives_[describe(options_[option], points).text() + "/" + change.group];
    try {
      if (alternative == nullptr)
        alternative = std::make_shared<const experiment::ExperimentConfig>(
            with_group_changes(*task_.rules, change.group, changes));
    } catch (const UserError& error) {
      if (!is_required(option)) return;
      throw UserError(fmt::format("{}: {}", place_of(option), error.lines().front()));
    }
    const auto eligible = task_.eligible.find(change.group);
    entry.push_back({.option = option,
                     .points = points,
                     .changes = changes,
                     .deviation = {.setting = task_.setting,
                                   .alternative = alternative,
                                   .strategy = describe(options_[option], points),
                                   .group = change.group,
                                   .with = change.with,
                                   .who = who,
                                   .eligible = eligible == task_.eligible.end() ? kAll : eligible->second,
                                   .leaves = options_[option].leaves,
                                   .attacks = options_[option].attacks},
                     .pairs = {},
                     .measured = {},
                     .any_member_gains = false});
  }

  // A single candidate needs no search, unless it is compared with other behaviours.
  [[nodiscard]] bool needs_search(const Entry& entry) const {
    return entry.size() > 1 || (entry.size() == 1 && options_[entry.front().option].is_built_in);
  }

  // Runs candidates until each has `pairs` pairs.
  void extend_all(std::uint64_t pairs) {
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<Candidate*>> by_length;  // now and afterwards
    for (Entry& entry : entries_)
      for (Candidate& candidate : entry)
        if (needs_search(entry) && candidate.pairs.size() < enough_pairs(candidate.deviation, pairs))
          by_length[{candidate.pairs.size(), enough_pairs(candidate.deviation, pairs)}].push_back(&candidate);
    for (const auto& [lengths, candidates] : by_length) {
      std::vector<Deviation> deviations;
      for (const Candidate* candidate : candidates) deviations.push_back(candidate->deviation);
      const auto found = runs_.run(deviations, lengths.first, lengths.second);
      for (std::size_t i = 0; i < candidates.size(); ++i)
        candidates[i]->pairs.insert(candidates[i]->pairs.end(), found[i].begin(), found[i].end());
    }
    for (Entry& entry : entries_) drop_impossible(entry);
  }

  void drop_impossible(Entry& entry) {
    std::erase_if(entry, [&](const Candidate& candidate) {
      const auto failed = std::ranges::find_if(candidate.pairs, [](const Pair& pair) { return !pair.failure.empty(); });
      if (failed == candidate.pairs.end()) return false;
      if (is_required(candidate.option))
        throw UserError(fmt::format("{}: {}", place_of(candidate.option), failed->failure));
      return true;
    });
  }

  // Lists a candidate with the gain that the search has measured.
  void log(const Candidate& candidate) {
    if (candidate.pairs.empty()) return;
    GainRow& row = tried_.emplace_back(row_of(candidate));
    row.gain = estimate_gain(candidate.deviation, candidate.pairs, {.looks = {}, .tolerance = task_.tolerance}).gain;
    row.pairs = candidate.pairs.size();
    row.is_certified = false;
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
    for (const auto& points : added) add(entry, best.option, points, best.deviation.who);
  }

  // Tries the best built-in behaviour of each group also under several identities.
  void add_identities() {
    std::map<std::pair<std::string, Deviators>, const Candidate*> best;
    for (const Entry& entry : entries_)
      for (const Candidate& candidate : entry) {
        const Option& option = options_[candidate.option];
        if (!option.is_built_in || option.attacks || !changes_behavior(candidate)) continue;
        const Candidate*& most = best[{option.change.group, candidate.deviation.who}];
        if (most == nullptr || gains_more(&candidate, most)) most = &candidate;
      }
    std::vector<std::pair<Option, Deviators>> more;
    for (const auto& [key, candidate] : best) {
      if (std::ranges::find(task_.rules->miners, key.first, &experiment::MinerGroup::name) == task_.rules->miners.end())
        continue;
      Option option = options_[candidate->option];
      option.change.name += "_with_identities";
      for (std::size_t axis = 0; axis < candidate->points.size(); ++axis) {
        option.change.axes[axis].range.reset();
        option.change.axes[axis].values = {candidate->points[axis].changes.front().value};
      }
      config::AxisConfig identities;
      identities.pointer = "/identities";
      identities.values = {2, 8, 32};
      option.change.axes.push_back(std::move(identities));
      more.emplace_back(std::move(option), key.second);
    }
    for (auto& [option, who] : more) {
      options_.push_back(std::move(option));
      add_entry(options_.size() - 1, who);
    }
  }

  std::vector<Candidate> certify() {
    std::vector<Candidate> best;
    for (const Entry& entry : entries_)
      if (!entry.empty()) best.push_back(*std::ranges::max_element(entry, {}, gain_of));
    std::vector<Deviation> deviations;
    for (const Candidate& candidate : best) deviations.push_back(candidate.deviation);
    Precision precision{.looks = {}, .tolerance = task_.tolerance, .width = 0.1};
    for (std::uint64_t look = 64; look <= task_.most_pairs; look *= 4) precision.looks.push_back(look);
    precision.comparisons = deviations.size() * precision.looks.size();
    const std::vector<Measured> measured = measure(runs_, deviations, precision, [&](const auto& so_far) {
      if (task_.found_so_far) task_.found_so_far(choose(best, so_far));
    });
    std::vector<Candidate> chosen = choose(best, measured);
    for (const Candidate& candidate : best)
      if (candidate.measured.failure.empty()) tried_.push_back(row_of(candidate));
    return chosen;
  }

  // Gives the candidates their gains. Returns for each strategy the kind of member that gains more.
  std::vector<Candidate> choose(std::vector<Candidate>& best, const std::vector<Measured>& measured) const {
    std::vector<Candidate> chosen;
    for (std::size_t i = 0; i < best.size(); ++i) {
      best[i].measured = measured[i];
      const Option& option = options_[best[i].option];
      if (!measured[i].failure.empty()) {
        if (!is_required(best[i].option)) continue;
        throw UserError(fmt::format("{}: {}", place_of(best[i].option), measured[i].failure));
      }
      best[i].any_member_gains =
          best[i].deviation.who == Deviators::random && measured[i].gain.verdict == statistics::Verdict::profitable;
      const auto same = std::ranges::find_if(chosen, [&](const Candidate& other) {
        return options_[other.option].change.name == option.change.name &&
               options_[other.option].change.group == option.change.group;
      });
      if (same == chosen.end()) {
        chosen.push_back(best[i]);
      } else if (rank_of(best[i]) > rank_of(*same)) {
        best[i].any_member_gains = best[i].any_member_gains || same->any_member_gains;
        *same = best[i];
      }
    }
    return chosen;
  }

  const SearchTask& task_;
  std::vector<Option> options_;
  PairedRuns& runs_;
  std::vector<GainRow>& tried_;
  std::vector<Entry> entries_;
  std::vector<Candidate> others_;  // candidates that were not among the best
  std::map<std::string, std::shared_ptr<const experiment::ExperimentConfig>> alternatives_;
};

}  // namespace

std::vector<Candidate> find_best_strategies(const SearchTask& task, PairedRuns& runs, std::vector<GainRow>& tried) {
  return Search{task, runs, tried}.run();
}

bool changes_behavior(const Candidate& candidate) {
  return std::ranges::any_of(candidate.changes, [](const auto& change) { return change.path.front() == "behavior"; });
}

void sort_by_gain(std::vector<Candidate>& candidates) {
  std::ranges::stable_sort(candidates, std::greater{}, [](const Candidate& one) { return one.measured.gain.gain; });
}

GainRow row_of(const Candidate& candidate) {
  return {.group = candidate.deviation.group,
          .strategy = candidate.deviation.strategy,
          .member = candidate.deviation.who == Deviators::largest ? "largest" : "random",
          .gain = candidate.measured.gain,
          .pairs = candidate.measured.pairs,
          .network = candidate.deviation.setting->id,
          .is_certified = true,
          .is_best_attack = candidate.deviation.attacks};
}

}  // namespace stakemine::game
