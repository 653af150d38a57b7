// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/bottlenecks.hpp"

#include "study/scale/explain/relief_search.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

namespace stakemine::study {
namespace {

enum class Tested : std::uint8_t { in_miniature, first_seed, all_seeds };

struct Suspect {
  NamedLimit limit;
  std::optional<Limit> of_study{};  // if the study has its own trials without it
  Tested tested = Tested::in_miniature;
  std::optional<SpeedFactor> factor{};
  double most_gain = 0;  // after the first test

  // Faults and stragglers may not strike under the first seed.
  [[nodiscard]] bool is_by_chance() const {
    return !of_study && std::ranges::any_of(limit.relief, [](const FieldChange& one) {
      return one.limit() == "faults" || one.path.back() == "slowdown";
    });
  }
};

class BottleneckRace {
 public:
  BottleneckRace(const Comparison& comparison, std::vector<Suspect> suspects)
      : comparison_(comparison), evaluator_(comparison.evaluator()), suspects_(std::move(suspects)) {}

  std::vector<LimitGain> run() {
    std::vector<Suspect*> by_gain = map_together(suspects_, [this](Suspect& one) {
      make_first_test(one);
      return &one;
    });
    std::ranges::stable_sort(by_gain, std::greater{}, &Suspect::most_gain);
    const auto is_open = [this](const Suspect* one) { return needs_next_test(*one); };
    for (bool had_leader = false; std::ranges::any_of(by_gain, is_open);) {
      Suspect& next = **std::ranges::find_if(by_gain, is_open);
      while (needs_next_test(next)) make_next_test(next);
      if (gain_of_bottleneck() > 1 && !std::exchange(had_leader, true)) test_minor_limits_at_once();
    }
    std::erase_if(suspects_, [](const Suspect& one) { return one.of_study && one.tested != Tested::in_miniature; });
    return gains();
  }

 private:
  void make_first_test(Suspect& one) {
    if (const std::optional<Preview> preview = comparison_.preview(one.limit.relief)) {
      one.factor = SpeedFactor{preview->gain};
      one.most_gain = preview->most_gain;
      return;
    }
    make_next_test(one);
    one.most_gain = one.factor ? one.factor->value : 0;
    if (one.is_by_chance()) make_next_test(one);  // Its runs need not wait.
  }

  void make_next_test(Suspect& one) {
    const bool is_first = one.tested == Tested::in_miniature;
    one.tested = is_first ? Tested::first_seed : Tested::all_seeds;
    if (one.of_study) {
      const std::uint64_t seeds = is_first ? 1 : evaluator_.study().repetitions(comparison_.nodes());
      one.factor = evaluator_.gain_without(*one.of_study, seeds);
    } else {
      one.factor = is_first ? comparison_.first_factor(one.limit.relief) : comparison_.factor(one.limit.relief);
    }
  }

  // If a miniature is much faster than its network, its bounds exclude no limit. One run at the real size then removes
  // all that seem minor. None of them gains more alone, unless they spoil each other, which the miniature would show.
  void test_minor_limits_at_once() {
    constexpr std::size_t kMinLimits = 3;
    std::vector<Suspect*> minor;
    Change all;
    double largest = 0;
    for (Suspect& one : suspects_) {
      if (one.tested != Tested::in_miniature || one.is_by_chance() || !needs_next_test(one)) continue;
      if (kLeastGain * one.factor->value < 1 || may_win_on_all_seeds(one.factor->value)) continue;
      minor.push_back(&one);
      all = all + one.limit.relief;
      largest = std::max(largest, one.factor->value);
    }
    if (minor.size() < kMinLimits || kLeastGain * comparison_.preview(all).value_or(Preview{0}).gain < largest) return;
    if (const std::optional<SpeedFactor> factor = comparison_.first_factor(all);
        factor && !may_win_on_all_seeds(factor->value))
      for (Suspect* const one : minor) one->most_gain = one->factor->value;
  }

  // The square root is half of a gain on a logarithmic scale. The other seeds may make up for that much.
  [[nodiscard]] bool may_win_on_all_seeds(double gain) {
    return gain >= std::sqrt(std::max(kLeastGain, gain_of_bottleneck()));
  }

  [[nodiscard]] bool needs_next_test(const Suspect& one) {
    if (one.tested == Tested::all_seeds) return false;
    if (one.tested == Tested::first_seed)
      return !one.factor || one.is_by_chance() || may_win_on_all_seeds(one.factor->value);
    if (one.is_by_chance()) return may_win_on_all_seeds(one.most_gain);
    return one.most_gain >= std::max(kLeastGain, part_of_gain(gain_of_bottleneck(), kAlikeGain));
  }

  // Returns 1 as long as the leader has not had all its tests.
  [[nodiscard]] double gain_of_bottleneck() {
    const std::vector<LimitGain> all = gains();
    const LimitGain* const leader = bottleneck_of(all);
    const auto is_settled_leader = [&](const Suspect& one) {
      return one.tested == Tested::all_seeds && one.limit.name == leader->limit;
    };
    return leader != nullptr && std::ranges::any_of(suspects_, is_settled_leader) ? leader->factor.value : 1;
  }

  [[nodiscard]] std::vector<LimitGain> gains() {
    std::vector<LimitGain> all;
    for (const Suspect& one : suspects_)
      if (one.factor)
        all.push_back({std::string{one.limit.name}, *one.factor, overrides_of(one.limit.relief),
                       one.tested == Tested::in_miniature ? evaluator_.miners_of_miniature(comparison_.nodes()) : 0});
    return all;
  }

  const Comparison& comparison_;
  Evaluator& evaluator_;
  std::vector<Suspect> suspects_;
};

}  // namespace

std::vector<LimitGain> measure_limits(Evaluator& evaluator) {
  const ScaleStudy& study = evaluator.study();
  const std::optional<Comparison> comparison = Comparison::of(evaluator, study.sizes().back());
  if (!comparison) return {};
  const experiment::ExperimentConfig config = base_of_size(study, comparison->nodes());
  std::vector<Suspect> suspects;
  for (const Limit limit : limits_of(config))
    suspects.push_back({{name_of(limit), change_of_overrides(changes_without(limit, config))}, limit});
  for (NamedLimit& limit : ReliefSearch{config, *comparison}.further_limits()) suspects.push_back({std::move(limit)});
  return BottleneckRace{*comparison, std::move(suspects)}.run();
}

}  // namespace stakemine::study
