// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/bottlenecks.hpp"

#include "study/scale/explain/relief_search.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

namespace stakemine::study {
namespace {

// Names the last test that a limit has had.
enum class Tested : std::uint8_t { in_miniature, first_seed, all_seeds };

// A limit that may be the bottleneck.
struct Suspect {
  NamedLimit limit;
  std::optional<Limit> of_study{};  // present if the study has planned its own trials without this limit
  Tested tested = Tested::in_miniature;
  std::optional<SpeedFactor> factor{};  // from the last test
  double max_gain = 0;                  // an upper bound, from the first test

  // Whether the limit consists of faults or stragglers, which may not strike under the first seed.
  [[nodiscard]] bool strikes_at_random() const {
    const auto is_random = [](const FieldChange& field) {
      return field.limit() == "faults" || field.path.back() == "slowdown";
    };
    return !of_study && std::ranges::any_of(limit.relief, is_random);
  }
};

// Gives each suspect further tests as long as it may be the bottleneck.
class BottleneckRace {
 public:
  BottleneckRace(const Comparison& comparison, std::vector<Suspect> suspects)
      : comparison_(comparison), evaluator_(comparison.evaluator()), suspects_(std::move(suspects)) {}

  std::vector<LimitGain> run() {
    // Give all suspects their first test, and rank them by the gain that they may have.
    for_each_together(suspects_, [this](Suspect& suspect) { make_first_test(suspect); });
    std::vector<Suspect*> by_gain;
    by_gain.reserve(suspects_.size());
    for (Suspect& suspect : suspects_) by_gain.push_back(&suspect);
    std::ranges::stable_sort(by_gain, std::greater{}, &Suspect::max_gain);

    // Finish the tests of the best suspect that needs any, until none does.
    const auto needs_test = [this](const Suspect* suspect) { return needs_next_test(*suspect); };
    bool has_tested_minor_limits = false;
    while (std::ranges::any_of(by_gain, needs_test)) {
      Suspect* const next = *std::ranges::find_if(by_gain, needs_test);
      while (needs_next_test(*next)) make_next_test(*next);
      // Once a fully tested limit leads, try to exclude the minor ones by a single run.
      const bool has_leader = gain_of_bottleneck() > 1;
      if (has_leader && !has_tested_minor_limits) {
        test_minor_limits_at_once();
        has_tested_minor_limits = true;
      }
    }

    // Leave out the limits whose gains follow from the study's own trials.
    std::erase_if(suspects_,
                  [](const Suspect& suspect) { return suspect.of_study && suspect.tested != Tested::in_miniature; });
    return gains();
  }

 private:
  // Tests a suspect in the miniature, or else at the real size.
  void make_first_test(Suspect& suspect) {
    if (const std::optional<Preview> preview = comparison_.preview(suspect.limit.relief)) {
      suspect.factor = SpeedFactor{preview->gain};
      suspect.max_gain = preview->max_gain;
      return;
    }
    // The miniature gives no answer, so the gain under the first seed serves as the bound.
    make_next_test(suspect);
    suspect.max_gain = suspect.factor ? suspect.factor->value : 0;
    // Run all seeds of a random limit at once, because it needs them in any case.
    if (suspect.strikes_at_random()) make_next_test(suspect);
  }

  // Tests a suspect at the real size: first under one seed, and the next time under all.
  void make_next_test(Suspect& suspect) {
    const bool uses_first_seed = suspect.tested == Tested::in_miniature;  // An untested suspect has this state too.
    suspect.tested = uses_first_seed ? Tested::first_seed : Tested::all_seeds;
    if (suspect.of_study) {
      const std::uint64_t seeds = uses_first_seed ? 1 : evaluator_.study().repetitions(comparison_.nodes());
      suspect.factor = evaluator_.gain_without(*suspect.of_study, seeds);
    } else if (uses_first_seed) {
      suspect.factor = comparison_.first_factor(suspect.limit.relief);
    } else {
      suspect.factor = comparison_.factor(suspect.limit.relief);
    }
  }

  // Whether a suspect waits for its first test at the real size, although its gain in the miniature is far from
  // winning.
  [[nodiscard]] bool seems_minor(const Suspect& suspect) {
    if (suspect.tested != Tested::in_miniature || suspect.strikes_at_random()) return false;
    if (!needs_next_test(suspect)) return false;
    const double gain = suspect.factor->value;
    // Leave out a relief that slows the network down, because it would hide the gains of others in a joint run.
    const bool is_notably_slower = kLeastGain * gain < 1;
    return !is_notably_slower && !may_win_on_all_seeds(gain);
  }

  // Relieves all limits that seem minor in one run at the real size. If they gain little together, none of them is the
  // bottleneck. This saves runs if `max_gain` excludes no limit, as when a miniature is much faster than its network.
  void test_minor_limits_at_once() {
    constexpr std::size_t kMinLimits = 3;
    std::vector<Suspect*> minor;
    Change all_reliefs;
    double best_single_gain = 0;
    for (Suspect& suspect : suspects_) {
      if (!seems_minor(suspect)) continue;
      minor.push_back(&suspect);
      all_reliefs = all_reliefs + suspect.limit.relief;
      best_single_gain = std::max(best_single_gain, suspect.factor->value);
    }
    if (minor.size() < kMinLimits) return;

    // Check in the miniature that the joint gain is an upper bound: no single relief may gain notably more.
    const std::optional<Preview> preview = comparison_.preview(all_reliefs);
    const double joint_gain = preview ? preview->gain : 0;
    if (kLeastGain * joint_gain < best_single_gain) return;

    // If they cannot win even together, lower their upper bounds to their gains in the miniature.
    const std::optional<SpeedFactor> factor = comparison_.first_factor(all_reliefs);
    if (!factor || may_win_on_all_seeds(factor->value)) return;
    for (Suspect* const suspect : minor) suspect->max_gain = suspect->factor->value;
  }

  // Whether a gain under few seeds may reach the bottleneck's gain under all. To allow for chance, it needs only the
  // square root of that gain.
  [[nodiscard]] bool may_win_on_all_seeds(double gain) {
    const double gain_to_beat = std::max(kLeastGain, gain_of_bottleneck());
    return gain >= std::sqrt(gain_to_beat);
  }

  // Whether a suspect has a test left, and may still be the bottleneck.
  [[nodiscard]] bool needs_next_test(const Suspect& suspect) {
    if (suspect.tested == Tested::all_seeds) return false;
    if (suspect.tested == Tested::first_seed) {
      const bool is_unknown = !suspect.factor || suspect.strikes_at_random();
      return is_unknown || may_win_on_all_seeds(suspect.factor->value);
    }
    // The suspect has run only in the miniature. Be lenient with a random one, which may not have struck there.
    if (suspect.strikes_at_random()) return may_win_on_all_seeds(suspect.max_gain);
    // The upper bound of any other one must reach most of the bottleneck's gain.
    const double alike_gain = std::max(kLeastGain, part_of_gain(gain_of_bottleneck(), kAlikeGain));
    return suspect.max_gain >= alike_gain;
  }

  // Returns the gain of the limit that leads so far; 1 as long as that limit has not had all its tests.
  [[nodiscard]] double gain_of_bottleneck() {
    const std::vector<LimitGain> all = gains();
    const LimitGain* const leader = bottleneck_of(all);
    if (leader == nullptr) return 1;
    const auto is_fully_tested_leader = [&](const Suspect& suspect) {
      return suspect.tested == Tested::all_seeds && suspect.limit.name == leader->limit;
    };
    return std::ranges::any_of(suspects_, is_fully_tested_leader) ? leader->factor.value : 1;
  }

  // Lists the suspects that have a factor.
  [[nodiscard]] std::vector<LimitGain> gains() {
    std::vector<LimitGain> all;
    for (const Suspect& suspect : suspects_) {
      if (!suspect.factor) continue;
      LimitGain gain{std::string{suspect.limit.name}, *suspect.factor, overrides_of(suspect.limit.relief)};
      if (suspect.tested == Tested::in_miniature) gain.miniature = evaluator_.miners_of_miniature(comparison_.nodes());
      all.push_back(std::move(gain));
    }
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
  // Suspect the limits for which the study has its own trials, and then all others.
  for (const Limit limit : limits_of(config)) {
    Change relief = change_of_overrides(changes_without(limit, config));
    suspects.push_back({.limit = {name_of(limit), std::move(relief)}, .of_study = limit});
  }
  ReliefSearch reliefs{config, *comparison};
  for (NamedLimit& limit : reliefs.further_limits()) suspects.push_back({.limit = std::move(limit)});
  return BottleneckRace{*comparison, std::move(suspects)}.run();
}

}  // namespace stakemine::study
