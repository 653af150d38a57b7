// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"

#include "game/game_study.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <optional>
#include <utility>

namespace stakemine::game {
namespace {

using incentive::DynamicsStatus;
using Alternative = std::shared_ptr<const experiment::ExperimentConfig>;

constexpr int kMostMoves = 12, kMixtureHalvings = 8;

// Returns the index of the only parameter in which two different strategies differ; nothing if they differ in more.
std::optional<std::size_t> differing_parameter(const StrategyReport& a, const StrategyReport& b) {
  for (std::size_t i = 0; i < std::min(a.parameters.size(), b.parameters.size()); ++i) {
    StrategyReport changed = a;
    changed.parameters[i] = b.parameters[i];
    if (changed == b) return i;
  }
  return std::nullopt;
}

class Dynamics {
 public:
  Dynamics(Study& study, std::vector<GainRow>& tried) : study_(study), tried_(tried) {}

  DynamicsReport run(std::vector<Candidate> best) {
    for (const auto& group : study_.rules.miners) state_.strategies.emplace_back(group.name, StrategyReport{});
    for (const auto& group : study_.rules.validators) state_.strategies.emplace_back(group.name, StrategyReport{});
    visit(*study_.honest);
    for (int move = 0; move < kMostMoves; ++move) {
      const Candidate* const next = best_response(best);
      if (next == nullptr) {
        report_.status = DynamicsStatus::equilibrium;
        report_.has_small_gains = has_undecided(best);
        return std::move(report_);
      }
      const std::string group = next->deviation.group;
      const StrategyReport before = strategy_of(group);
      const Alternative old = played_[group];
      strategy_of(group) = next->deviation.strategy;
      if (next->deviation.leaves) {  // Nobody of the group is left to respond.
        state_.test_accuracy = report_.test_accuracy = std::nullopt;
        report_.leaving_group = group;
        report_.path.push_back(state_);
        return std::move(report_);
      }
      played_[group] = next->deviation.alternative;
      const bool returns =
          std::ranges::any_of(report_.path, [&](const State& earlier) { return earlier.has_same_strategies(state_); });
      const auto setting = study_.make_setting(config_of(played_), study_.honest);
      visit(*setting);
      if (returns) {
        report_.status = DynamicsStatus::cycle;
        if (alternates() && !settles_between(*next, before))
          mix(group, {before, old}, {strategy_of(group), played_[group]});
        return std::move(report_);
      }
      if (!study_.runs.can_run(*setting, kFirstCertifyingSeed)) break;
      best = search(setting, {});
    }
    return std::move(report_);
  }

 private:
  struct Played {
    StrategyReport strategy;
    Alternative alternative;  // null: the group's own description
  };

  StrategyReport& strategy_of(const std::string& group) {
    return std::ranges::find(state_.strategies, group, [](const auto& entry) { return entry.first; })->second;
  }

  void visit(const Setting& setting) {
    state_.test_accuracy =
        study_.runs.test_accuracy(setting, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
    report_.path.push_back(state_);
    report_.test_accuracy = state_.test_accuracy;
  }

  static const Candidate* best_response(const std::vector<Candidate>& candidates) {
    const Candidate* best = nullptr;
    for (const Candidate& candidate : candidates)
      if (candidate.measured.gain.verdict == statistics::Verdict::profitable &&
          (best == nullptr || candidate.measured.gain.gain > best->measured.gain.gain))
        best = &candidate;
    return best;
  }

  static bool has_undecided(const std::vector<Candidate>& candidates) {
    return std::ranges::any_of(candidates, [](const Candidate& candidate) {
      return candidate.measured.gain.verdict == statistics::Verdict::undecided;
    });
  }

  [[nodiscard]] experiment::ExperimentConfig config_of(const std::map<std::string, Alternative>& played) const {
    experiment::ExperimentConfig config = study_.rules;
    const auto describe = [&](auto& groups, auto list) {
      for (std::size_t i = 0; i < groups.size(); ++i)
        if (const auto own = played.find(groups[i].name); own != played.end() && own->second != nullptr)
          groups[i] = ((*own->second).*list)[i];
    };
    describe(config.miners, &experiment::ExperimentConfig::miners);
    describe(config.validators, &experiment::ExperimentConfig::validators);
    return config;
  }

  // Members may also return to their own description.
  std::vector<Candidate> search(const std::shared_ptr<const Setting>& setting,
                                const std::vector<StrategyReport>& excluded) {
    SearchTask task{.rules = &study_.rules,
                    .setting = setting,
                    .options = study_.options,
                    .tolerance = study_.rules.game.tolerance,
                    .most_pairs = std::min<std::uint64_t>(256, study_.rules.game.pairs)};
    for (const auto& [group, strategy] : state_.strategies) {
      if (strategy == StrategyReport{}) continue;
      Option& honest = task.options.emplace_back();
      honest.change.name = StrategyReport{}.name;
      honest.change.group = group;
    }
    std::vector<Candidate> found = find_best_strategies(task, study_.runs, tried_);
    std::erase_if(found, [&](const Candidate& candidate) {
      return candidate.deviation.strategy == strategy_of(candidate.deviation.group) ||
             std::ranges::find(excluded, candidate.deviation.strategy) != excluded.end();
    });
    return found;
  }

  // Whether the last three states are A, B, A.
  [[nodiscard]] bool alternates() const {
    const std::vector<State>& path = report_.path;
    return path.size() >= 3 && path[path.size() - 3].has_same_strategies(path.back());
  }

  // If two strategies differ in one number, looks between them for a value at which nobody gains. The best response to
  // each value says on which side the search continues. Returns whether it has found an equilibrium.
  bool settles_between(const Candidate& last, const StrategyReport& before) {
    const std::string& group = last.deviation.group;
    StrategyReport strategy = last.deviation.strategy;
    const auto axis = differing_parameter(strategy, before);
    if (!axis || last.option >= study_.options.size()) return false;
    const auto& axes = study_.options[last.option].change.axes;
    auto& [pointer, value] = strategy.parameters[*axis];
    const auto described = std::ranges::find(axes, pointer, &config::AxisConfig::pointer);
    config::Value low = value, high = before.parameters[*axis].second;
    if (described == axes.end() || !low.is_number() || !high.is_number()) return false;
    if (low.number() > high.number()) std::swap(low, high);
    for (int halving = 0; halving < kMixtureHalvings; ++halving) {
      const auto middle = value_between(*described, low, high);
      if (!middle || !middle->is_number()) break;
      value = *middle;
      std::vector<config::Override> changes = last.changes;
      for (config::Override& change : changes)
        if (config::pointer_of(change.path) == pointer) change.value = value;
      std::map<std::string, Alternative> played = played_;
      played[group] =
          std::make_shared<const experiment::ExperimentConfig>(with_group_changes(study_.rules, group, changes));
      const auto setting = study_.make_setting(config_of(played), study_.honest);
      strategy_of(group) = strategy;
      const std::vector<Candidate> found = search(setting, {});
      const Candidate* const next = best_response(found);
      if (next == nullptr) {
        visit(*setting);
        report_.status = DynamicsStatus::equilibrium;
        report_.has_small_gains = has_undecided(found);
        return true;
      }
      if (next->deviation.group != group || differing_parameter(strategy, next->deviation.strategy) != axis) break;
      const config::Value& response = next->deviation.strategy.parameters[*axis].second;
      if (!response.is_number()) break;
      (response.number() > value.number() ? low : high) = value;
    }
    strategy_of(group) = last.deviation.strategy;
    return false;
  }

  // Looks for shares of two strategies at which members of neither gain by changing to the other.
  void mix(const std::string& group, const Played& first, const Played& second) {
    const std::uint64_t size = study_.runs
                                   .joined_shares(*study_.honest, group, Deviators::smallest_first,
                                                  kFirstCertifyingSeed, kFirstCertifyingSeed + 1)
                                   .size() -
                               1;
    std::vector<std::uint64_t> order(size);
    std::iota(order.begin(), order.end(), std::uint64_t{0});
    KeyedRandom random{study_.rules.seed, Purpose::bootstrap, std::uint64_t{1} << 43};  // no other draw has this key
    shuffle(std::span{order}, random);
    std::uint64_t low = 0, high = size;  // numbers of members that play the second strategy
    for (int halving = 0; halving < kMixtureHalvings && high - low > 1; ++halving) {
      const std::uint64_t middle = low + (high - low) / 2;
      std::vector<std::uint64_t> seconds(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(middle));
      std::vector<std::uint64_t> firsts(order.begin() + static_cast<std::ptrdiff_t>(middle), order.end());
      std::ranges::sort(seconds);
      std::ranges::sort(firsts);
      std::map<std::string, Alternative> played = played_;
      played[group] = first.alternative;
      experiment::ExperimentConfig config = config_of(played);
      const Alternative to_first = first.alternative ? first.alternative : own_description();
      const Alternative to_second = second.alternative ? second.alternative : own_description();
      experiment::describe_members(config, *to_second, group, seconds);
      const auto setting = study_.make_setting(std::move(config), study_.honest);
      const std::vector<Deviation> changes{{.setting = setting,
                                            .alternative = to_second,
                                            .strategy = second.strategy,
                                            .group = group,
                                            .with = {},
                                            .eligible = firsts},
                                           {.setting = setting,
                                            .alternative = to_first,
                                            .strategy = first.strategy,
                                            .group = group,
                                            .with = {},
                                            .eligible = seconds}};
      const std::vector<Measured> gains =
          measure(study_.runs, changes,
                  {.looks = {16, 64, 256}, .comparisons = kTestComparisons, .tolerance = study_.rules.game.tolerance});
      if (gains[0].gain.verdict == statistics::Verdict::profitable) {
        low = middle;
      } else if (gains[1].gain.verdict == statistics::Verdict::profitable) {
        high = middle;
      } else {
        if (best_response(search(setting, {first.strategy, second.strategy})) != nullptr) return;
        const double share = static_cast<double>(middle) / static_cast<double>(size);
        report_.status = DynamicsStatus::mixed_equilibrium;
        report_.mixed_group = group;
        report_.shares = {{first.strategy, 1 - share}, {second.strategy, share}};
        report_.test_accuracy =
            study_.runs.test_accuracy(*setting, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
        return;
      }
    }
  }

  Alternative own_description() const { return std::make_shared<const experiment::ExperimentConfig>(study_.rules); }

  Study& study_;
  std::vector<GainRow>& tried_;
  State state_;
  std::map<std::string, Alternative> played_;
  DynamicsReport report_;
};

}  // namespace

DynamicsReport follow_best_responses(Study& study, const std::vector<Candidate>& best, std::vector<GainRow>& tried) {
  return Dynamics{study, tried}.run(best);
}

}  // namespace stakemine::game
