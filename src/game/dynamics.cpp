// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "game/game_study.hpp"
#include "game/strategies.hpp"
#include "game/strategy_line.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <optional>
#include <span>
#include <utility>

namespace stakemine::game {
namespace {

using incentive::DynamicsStatus;
using Alternative = std::shared_ptr<const experiment::ExperimentConfig>;

constexpr int kMostMoves = 12, kMixtureHalvings = 8;
// A race for identities may have no end, and each step makes all further runs slower.
constexpr std::uint64_t kMostGrowth = 32;

class Dynamics {
 public:
  Dynamics(Study& study, std::vector<GainRow>& tried) : study_(study), tried_(tried), paying_(study.honest) {}

  DynamicsReport run(std::vector<Candidate> best) {
    for (const auto& group : study_.rules.miners) state_.strategies.emplace_back(group.name, StrategyReport{});
    for (const auto& group : study_.rules.validators) state_.strategies.emplace_back(group.name, StrategyReport{});
    begin_with_cheats(best);
    visit(*study_.honest);
    // Without a measured strategy, nothing is known about a state.
    for (int move = 0; move < kMostMoves && !best.empty(); ++move) {
      const Candidate* const next = best_response(best);
      if (next == nullptr) {
        report_.status = DynamicsStatus::equilibrium;
        report_.has_small_gains = has_undecided(best);
        break;
      }
      const std::string group = next->deviation.group;
      moves_.push_back(*next);
      make_move(*next);
      if (next->deviation.leaves) {  // The network without these members is not simulated.
        state_.test_accuracy = report_.test_accuracy = state_.score = report_.score = std::nullopt;
        report_.leaving_group = group;
        report_.path.push_back(state_);
        break;
      }
      const auto same = [&](const State& earlier) { return earlier.has_same_strategies(state_); };
      const auto earlier = static_cast<std::size_t>(std::ranges::find_if(report_.path, same) - report_.path.begin());
      const auto setting = study_.make_setting(config_of(played_), paying_);
      visit(*setting);
      if (earlier < moves_.size()) {
        report_.status = DynamicsStatus::cycle;
        look_inside(std::span{moves_}.subspan(earlier));
        break;
      }
      if (!study_.runs.can_run(*setting, kFirstCertifyingSeed)) break;
      if (setting->config.miner_count() > kMostGrowth * study_.rules.miner_count()) break;
      best = search(setting, {});
    }
    return std::move(report_);
  }

 private:
  using Eligible = std::map<std::string, std::vector<std::uint64_t>>;

  // Groups that cheat in the config begin with that strategy, and move only if another one pays more than it does.
  void begin_with_cheats(std::vector<Candidate>& best) {
    std::optional<experiment::ExperimentConfig> honest;
    for (const auto& [group, baseline] : study_.honest->baselines) {
      strategy_of(group).name = kAsConfigured;
      if (!may_move(group) || !baseline->failure.empty()) continue;
      if (!honest) honest = study_.rules;
      make_honest(*honest, group);
    }
    if (!honest) return;
    paying_ = study_.make_setting(std::move(*honest));
    best = search(study_.make_setting(study_.rules, paying_), {});
  }

  [[nodiscard]] bool may_move(const std::string& group) const {
    return std::ranges::any_of(study_.options, [&](const Option& option) { return option.change.group == group; });
  }

  StrategyReport& strategy_of(const std::string& group) {
    return std::ranges::find(state_.strategies, group, [](const auto& entry) { return entry.first; })->second;
  }

  static Played played_of(const Candidate& move) {
    return {move.deviation.strategy, move.deviation.alternative, move.parts};
  }

  // Whether only some members gain, which the config lists.
  static bool moves_members(const Candidate& move) {
    return !move.any_member_gains && !move.gaining.empty() && move.gaining.front().who == Deviators::listed &&
           move.gaining.front().span == 1;
  }

  void make_move(const Candidate& move) {
    const std::string& group = move.deviation.group;
    if (moves_members(move)) {
      for (const Deviation& one : move.gaining) singles_[{group, one.place}] = {one.strategy, one.alternative};
    } else {
      play(group, played_of(move));
      if (!move.any_member_gains && !move.deviation.leaves) report_.has_uncertain_moves = true;
    }
    std::erase_if(singles_, [&](const auto& single) {
      return single.first.first == group && (!moves_members(move) || single.second.strategy == strategy_of(group));
    });
    state_.members.clear();
    for (const auto& [who, played] : singles_) state_.members.push_back({who.first, who.second, played.strategy});
  }

  void play(const std::string& group, const Played& played) {
    strategy_of(group) = played.strategy;
    played_[group] = played.alternative;
    parts_[group] = played.parts;
  }

  [[nodiscard]] bool has_singles(const std::string& group) const {
    return std::ranges::count(state_.members, group, &MemberStrategy::group) > 0;
  }

  void measure_learning(const Setting& setting) {
    const std::uint64_t last = kFirstCertifyingSeed + kSeedsOfMeans;
    report_.test_accuracy = study_.runs.test_accuracy(setting, kFirstCertifyingSeed, last);
    report_.score = study_.runs.score(setting, study_.measure, kFirstCertifyingSeed, last);
  }

  void visit(const Setting& setting) {
    measure_learning(setting);
    state_.test_accuracy = report_.test_accuracy;
    state_.score = report_.score;
    report_.path.push_back(state_);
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
    return std::ranges::any_of(candidates, is_undecided);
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
    for (const auto& [who, single] : singles_)
      experiment::describe_members(config, *single.alternative, who.first, {&who.second, 1});
    return config;
  }

  // Members may also add a deviation to their strategy, or return to honest work. \param eligible the members
  // of a mixed group that may deviate.
  std::vector<Candidate> search(const std::shared_ptr<const Setting>& setting, const Eligible& eligible) {
    SearchTask task{.rules = &study_.rules,
                    .setting = setting,
                    .options = study_.options,
                    .tolerance = study_.rules.game.tolerance,
                    .most_pairs = std::min<std::uint64_t>(256, study_.rules.game.pairs),
                    .eligible = eligible,
                    .goal = SearchGoal::any_gain};
    for (const auto& [group, strategy] : state_.strategies) {
      if (!may_move(group)) continue;
      if (strategy == StrategyReport{} && !eligible.contains(group) && !has_singles(group)) continue;
      for (Option& option : on_top_of(parts_[group], group, study_.options)) task.options.push_back(std::move(option));
      Option& honest = task.options.emplace_back();
      honest.change.name = StrategyReport{}.name;
      honest.change.group = group;
    }
    std::vector<Candidate> found = find_best_strategies(task, study_.runs, tried_);
    // To keep one's strategy is no move.
    for (Candidate& candidate : found)
      if (const Deviation& one = candidate.deviation;
          !eligible.contains(one.group) && !has_singles(one.group) && one.strategy == strategy_of(one.group))
        candidate.measured.gain.verdict = statistics::Verdict::not_profitable;
    return found;
  }

  // Looks for an equilibrium between the strategies of a cycle in which only one group moves.
  void look_inside(std::span<const Candidate> cycle) {
    const std::string& group = cycle.front().deviation.group;
    const auto is_of_others = [&](const Candidate& move) {
      return move.deviation.group != group || moves_members(move);
    };
    if (std::ranges::any_of(cycle, is_of_others)) return;
    if (const auto line = StrategyLine::through(study_, cycle)) {
      try {
        settle_on(*line, cycle);
      } catch (const UserError&) {
        return;  // A number between two legal ones is not legal.
      }
    }
    if (report_.status == DynamicsStatus::cycle && cycle.size() == 2)
      mix(group, played_of(cycle[0]), played_of(cycle[1]));
  }

  // Looks for a number at which nobody gains. The best response to each number says on which side the search continues.
  // If it ends between two neighbours, they are mixed.
  void settle_on(const StrategyLine& line, std::span<const Candidate> cycle) {
    const std::string& group = cycle.front().deviation.group;
    std::vector<config::Value> values;
    for (const Candidate& move : cycle) values.push_back(line.value_of(move.deviation.strategy).value());
    std::ranges::sort(values, {}, &config::Value::number);
    config::Value low = values.front(), high = values.back();
    for (int halving = 0; halving < kMixtureHalvings; ++halving) {
      const auto middle = line.between(low, high);
      if (!middle) {
        if (halving > 0) mix(group, line.at(low), line.at(high));
        return;
      }
      play(group, line.at(*middle));
      const auto setting = study_.make_setting(config_of(played_), paying_);
      const std::vector<Candidate> found = search(setting, {});
      if (found.empty()) return;
      const Candidate* const next = best_response(found);
      if (next == nullptr) {
        visit(*setting);
        report_.status = DynamicsStatus::equilibrium;
        report_.has_small_gains = has_undecided(found);
        return;
      }
      const auto response = line.value_of(next->deviation.strategy);
      if (next->deviation.group != group || !response) return;
      (response->number() > middle->number() ? low : high) = *middle;
    }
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
    KeyedRandom random{study_.rules.seed, Purpose::switching_order};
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
      experiment::describe_members(config, *second.alternative, group, seconds);
      const auto setting = study_.make_setting(std::move(config), paying_);
      const auto change = [&](const std::vector<std::uint64_t>& members, const Played& to) {
        return Deviation{.setting = setting,
                         .alternative = to.alternative,
                         .strategy = to.strategy,
                         .group = group,
                         .with = {},
                         .eligible = members};
      };
      const std::vector<Deviation> changes{change(firsts, second), change(seconds, first)};
      const std::vector<Measured> gains =
          measure(study_.runs, changes,
                  {.looks = {16, 64, 256}, .comparisons = kTestComparisons, .tolerance = study_.rules.game.tolerance});
      if (gains[0].gain.verdict == statistics::Verdict::profitable) {
        low = middle;
      } else if (gains[1].gain.verdict == statistics::Verdict::profitable) {
        high = middle;
      } else {
        if (!is_stable(setting, group, firsts, first) || !is_stable(setting, group, seconds, second)) return;
        const double share = static_cast<double>(middle) / static_cast<double>(size);
        report_.status = DynamicsStatus::mixed_equilibrium;
        report_.mixed_group = group;
        report_.shares = {{first.strategy, 1 - share}, {second.strategy, share}};
        measure_learning(*setting);
        return;
      }
    }
  }

  // Whether no strategy gains for these members of a mixed group, nor for a member of another group.
  bool is_stable(const std::shared_ptr<const Setting>& setting, const std::string& group,
                 const std::vector<std::uint64_t>& members, const Played& played) {
    parts_[group] = played.parts;
    const std::vector<Candidate> found = search(setting, {{group, members}});
    const bool stays = !found.empty() && best_response(found) == nullptr;
    report_.has_small_gains = stays && (report_.has_small_gains || has_undecided(found));
    return stays;
  }

  Study& study_;
  std::vector<GainRow>& tried_;
  std::shared_ptr<const Setting> paying_;  // in which the groups that may move are honest
  State state_;
  std::vector<Candidate> moves_;  // move k leads from state k of the path to state k + 1
  std::map<std::string, Alternative> played_;
  std::map<std::string, std::vector<StrategyPart>> parts_;           // of each group's strategy
  std::map<std::pair<std::string, std::uint64_t>, Played> singles_;  // by group and member; see State::members
  DynamicsReport report_;
};

}  // namespace

DynamicsReport follow_best_responses(Study& study, const std::vector<Candidate>& best, std::vector<GainRow>& tried) {
  return Dynamics{study, tried}.run(best);
}

}  // namespace stakemine::game
