// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limit_search.hpp"

#include "stakemine/study/journal.hpp"
#include "stakemine/study/limits.hpp"

#include "core/platform/free_memory.hpp"
#include "study/old_formats.hpp"
#include "study/scale/decide/decision.hpp"
#include "study/scale/evaluate/progress.hpp"
#include "study/scale/explain/bottlenecks.hpp"
#include "study/scale/explain/curve_checks.hpp"
#include "study/scale/explain/relief_search.hpp"
#include "study/scale/explain/size_search.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace stakemine::study {
namespace {

// Whether a size has a result and has not diverged. No change of the timing mends a training that diverges.
bool can_be_advised(const SizeLimits& size) {
  return size.outcome && size.outcome != experiment::Outcome::diverged;
}

// Returns the speed-up that the removal of a limit brings; 0 if its interval reaches down to 1.
double significant_gain(const LimitGain& limit) {
  const SpeedFactor& factor = limit.factor;
  const bool may_be_chance = factor.interval && factor.interval->low <= 1;
  return may_be_chance ? 0 : factor.value;
}

bool is_same_change(const Remedy& first, const Remedy& second) {
  return text_of_changes(first.set) == text_of_changes(second.set);
}

void add_new_remedies(const std::vector<Remedy>& remedies, SizeLimits& size) {
  for (const Remedy& remedy : remedies) {
    const auto is_same = [&](const Remedy& listed) { return is_same_change(remedy, listed); };
    if (std::ranges::none_of(size.remedies, is_same)) size.remedies.push_back(remedy);
  }
}

// Copies the round time and the speed-up of this size from a line of the answer: from `own`, which keeps the user's
// machines, or else from the line with more hardware.
void add_advised_means(const Decision& decision, SizeLimits& size) {
  const bool has_own_curve = decision.own && !decision.own->curve.empty();
  const std::optional<DecisionLine>& line = has_own_curve ? decision.own : decision.hardware;
  if (!line) return;
  const auto point = std::ranges::find(line->curve, size.nodes, &CurvePoint::nodes);
  if (point == line->curve.end()) return;
  size.advised_round_s = point->round_s;
  if (point->speed_up > 0) size.advised_speed_up = point->speed_up;
}

// Stores all of an advice but its remedies, in its size and in the decision. The size must already have its remedies.
void add_diagnosis_of_size(SizeAdvice advice, SizeLimits& size, Decision& decision) {
  size.only_faster_miners_help = advice.only_faster_miners_help && size.remedies.empty();
  for (const LimitGain& gain : advice.gains) {
    const bool is_listed = std::ranges::count(size.gains, gain.limit, &LimitGain::limit) > 0;
    if (!is_listed) size.gains.push_back(gain);
  }
  decision.unlisted_changes = advice.unlisted_changes;
  decision.slow_parts = std::move(advice.slow_parts);
}

// Runs the whole search of a study: the decision, the advice, the limits and the longer runs of the curve.
class StudySearch {
 public:
  StudySearch(const ScaleStudy& study, std::span<const TrialRecord> records, const Probes::Simulator* simulator)
      : study_(study), probes_(study, records, simulator) {
    // List the sizes, the largest first.
    for (const std::uint64_t nodes : study.sizes()) {
      const auto size = search_.sizes.emplace(search_.sizes.begin());
      size->nodes = nodes;
    }
  }

  LimitSearch run() && {
    // Describe the sizes as written, and check that small networks (miniatures) can stand in for the large ones.
    for (SizeLimits& size : search_.sizes) describe(size);
    probes_.check_miniature();

    // Seek the advice and make the longer runs side by side.
    together({[this] { advise(); }, [this] { check_curve(); }});

    const bool is_complete = probes_.missing() == 0;
    for (SizeLimits& size : search_.sizes) size.is_complete = is_complete;
    if (!is_complete && !search_.decided) search_.best_so_far = probes_.progress().best();
    return std::move(search_);
  }

 private:
  // Copies the figures of the study's own run of this size, unless that has failed or is missing.
  void describe(SizeLimits& size) {
    const std::optional<Probe> base = probes_.of_curve(size.nodes);
    if (!base) return;
    size.outcome = base->outcome;
    size.lost_share = base->lost_share;
    size.is_decided_by_start = base->is_decided_by_start;
    size.has_untimed_messages = base->has_untimed_messages;
  }

  // Gives the sizes their longer runs, which show whether the short runs of the study mislead.
  void check_curve() {
    auto long_runs = repeat_sizes(study_, probes_);
    for (SizeLimits& size : search_.sizes) size.long_run = long_runs[size.nodes];
  }

  // Decides on the best design, and gives each size its remedies and its limits.
  void advise() {
    if (!study_.options().seeks_advice) return;
    // If no size can be advised, measure the limits and do nothing else.
    const auto largest = std::ranges::find_if(search_.sizes, can_be_advised);
    if (largest == search_.sizes.end()) {
      Evaluator evaluator{study_, probes_, study_.sizes().back()};
      diagnose(evaluator);
      return;
    }

    // Choose the main size: the largest that reaches the study's target, or else the largest that can be advised.
    const auto reaches_target = [this](const SizeLimits& size) {
      const std::optional<Probe> run = probes_.of_curve(size.nodes);
      return run && run->time_to_target_s;
    };
    const auto reaching = std::ranges::find_if(search_.sizes, reaches_target);
    const bool is_target_reached = reaching != search_.sizes.end();
    SizeLimits& main = is_target_reached ? *reaching : *largest;

    Evaluator evaluator{study_, probes_, main.nodes};
    Designs designs{evaluator, limiting_fields(evaluator)};
    if (!evaluator.scorer().has_target()) {
      // Without a target, the sizes as written are the first candidates for the progress display's "best so far".
      for (const std::uint64_t nodes : study_.sizes()) {
        const ScaleDesign as_written{.nodes = nodes};
        designs.offer(as_written, evaluator.on_curve(nodes, {}));
      }
    }

    // Decide, advise the main size, and measure the limits side by side.
    DecisionWithAdvice found;
    SizeAdvice advice;
    together({
        [&] { found = decide(designs); },
        [&] { advice = advise_size(designs, main.nodes); },
        [&] { diagnose(evaluator); },
    });

    // Note in the decision what could not be simulated.
    designs.name_untried(found.decision);
    found.decision.runs_without_memory = probes_.runs_without_memory();
    found.decision.failed_runs = probes_.failed_runs();
    found.decision.spent_share = probes_.simulated_messages() / probes_.budget().total();

    // Give each size its remedies. If any size reaches the target, drop the remedies that reach it under no seed,
    // because it is no use to miss the target sooner.
    const auto misses_target = [](const Remedy& remedy) { return remedy.check->reached == 0; };
    for (SizeLimits& size : search_.sizes) {
      add_new_remedies(found.remedies[size.nodes], size);
      if (&size == &main) add_new_remedies(advice.remedies, size);
      if (is_target_reached) std::erase_if(size.remedies, misses_target);
    }
    add_diagnosis_of_size(std::move(advice), main, found.decision);
    const bool has_all_runs = probes_.missing() == 0;
    if (has_all_runs) conclude(std::move(found));
  }

  // Measures the limits of the largest size, and the effect of noise on each size.
  void diagnose(Evaluator& evaluator) {
    for_each_together(search_.sizes, [&](SizeLimits& size) {
      const bool is_largest = &size == &search_.sizes.front();
      if (is_largest) size.gains = measure_limits(evaluator);
      if (can_be_advised(size)) size.round_s_with_noise = effect_of_noise(evaluator, size.nodes);
    });
  }

  // Stores the decision of a complete search in the result.
  void conclude(DecisionWithAdvice found) {
    const Decision& decision = found.decision;
    for (SizeLimits& size : search_.sizes) {
      add_advised_means(decision, size);
      for (const Untried& untried : decision.too_slow)
        if (untried.nodes == size.nodes) size.skipped.push_back(untried.set);
    }
    if (decision.own) search_.decided = decision.own->design;
    if (decision.hardware) search_.with_hardware = decision.hardware->design;
    search_.peak = found.peak;
    search_.decision = std::make_shared<const Decision>(std::move(found.decision));
  }

  const ScaleStudy& study_;
  Probes probes_;
  LimitSearch search_;
};

}  // namespace

std::string_view name_of(AdviceKind kind) {
  constexpr std::array<std::string_view, 3> kNames{"level", "design", "purchase"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::string_view name_of(AdviceAim aim) {
  constexpr std::array<std::string_view, 3> kNames{"target", "speed", "lost_work"};
  return kNames.at(static_cast<std::size_t>(aim));
}

bool is_source_of_mismatch(std::string_view limit) {
  return limit == name_of(Limit::stake) || limit == name_of(Limit::speed) || limit == "slow miners";
}

const LimitGain* bottleneck_of(std::span<const LimitGain> limits) {
  // Load imbalance has two parts: a mismatch between shares and speeds, and the rounding of shares to whole shards.
  const auto mismatch = std::ranges::find(limits, kMismatchLimit, &LimitGain::limit);
  const auto rounding = std::ranges::find(limits, kRoundingLimit, &LimitGain::limit);
  const auto stragglers = std::ranges::find(limits, kStragglerLimit, &LimitGain::limit);

  // Blame the rounding if its removal gains at least as much as that of the mismatch. Stakes and speeds may then cancel
  // each other. Equal ones help only because they need less rounding, so count these two limits as no gain.
  const bool has_both_parts = mismatch != limits.end() && rounding != limits.end();
  const bool blames_rounding =
      has_both_parts && significant_gain(*rounding) >= std::max(kLeastGain, significant_gain(*mismatch));
  const auto counted_gain = [&](const LimitGain& entry) {
    const bool is_stake_or_speed = entry.limit == name_of(Limit::stake) || entry.limit == name_of(Limit::speed);
    return blames_rounding && is_stake_or_speed ? 0 : significant_gain(entry);
  };

  // Find the limit with the largest gain.
  const auto best = std::ranges::max_element(limits, {}, counted_gain);
  if (best == limits.end() || counted_gain(*best) < kLeastGain) return nullptr;

  // Blame a deadline that explains most of that gain. Other reliefs then gain because they let the work arrive in time.
  const auto deadline = std::ranges::find(limits, kDeadlineLimit, &LimitGain::limit);
  const double main_part = std::max(kLeastGain, std::sqrt(counted_gain(*best)));
  if (deadline != limits.end() && significant_gain(*deadline) >= main_part) return &*deadline;

  // Prefer a cause of the best limit, if it gains nearly as much: stragglers cause a source of mismatch, such a source
  // causes the mismatch, and too few shards cause the rounding.
  const double alike_gain = std::max(kLeastGain, part_of_gain(counted_gain(*best), kAlikeGain));
  const bool stragglers_gain_alike = stragglers != limits.end() && significant_gain(*stragglers) >= alike_gain;
  if (stragglers_gain_alike && is_source_of_mismatch(best->limit)) return &*stragglers;
  for (const LimitGain& entry : limits) {
    const bool explains_mismatch = best == mismatch && is_source_of_mismatch(entry.limit);
    const bool explains_rounding = best == rounding && entry.limit == "too few shards";
    if ((explains_mismatch || explains_rounding) && counted_gain(entry) >= alike_gain) return &entry;
  }
  return &*best;
}

std::vector<SizedRemedy> ranked_remedies(const LimitSearch& search) {
  std::vector<SizedRemedy> all;
  for (const SizeLimits& size : search.sizes)
    for (const Remedy& remedy : size.remedies) all.push_back({size.nodes, &remedy});
  // Sort them by their time to the target. Those without such a time come last, and keep their order.
  const auto time_to_target_s = [](const SizedRemedy& entry) -> double {
    const std::optional<AdviceCheck>& check = entry.remedy->check;
    return check ? check->time_to_target_s.value_or(INFINITY) : INFINITY;
  };
  std::ranges::stable_sort(all, {}, time_to_target_s);
  if (search.decision == nullptr) return all;

  // Move the remedy of each line of the answer to the front. The main line, `own`, moves last and so comes first.
  const Decision& decision = *search.decision;
  for (const std::optional<DecisionLine>* const optional_line :
       {&decision.trade_off, &decision.hardware, &decision.own}) {
    const std::optional<DecisionLine>& line = *optional_line;
    if (!line || !line->remedy) continue;
    const SizedRemedy decided{line->design.nodes, &*line->remedy};
    std::erase_if(all, [&](const SizedRemedy& entry) {
      return entry.nodes == decided.nodes && is_same_change(*entry.remedy, *decided.remedy);
    });
    all.insert(all.begin(), decided);
  }
  return all;
}

bool LimitSearch::is_complete() const {
  return std::ranges::all_of(sizes, &SizeLimits::is_complete);
}

LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer) {
  if (study.base().runtime.clock == experiment::Clock::wall) return {};  // The search needs virtual time.
  // Fix the memory limit first. The free memory must be measured before any run takes a part of it.
  StudyOptions with_memory_limit = options;
  with_memory_limit.memory_limit_bytes = options.memory_limit_bytes.value_or(usable_memory_bytes());
  const Probes::Simulator simulator{journal, with_memory_limit, observer};

  LimitSearch search;
  const auto run_search = [&] { search = StudySearch{study, journal.records(), &simulator}.run(); };
  if (has_parallel_runs(options)) {
    const BatchLimits limits{batch_threads(options.threads), *with_memory_limit.memory_limit_bytes, options.stop};
    with_one_queue(limits, run_search);
  } else {
    run_search();
  }
  journal.sync();
  return search;
}

LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (!has_limit_search(records) || study.base().runtime.clock == experiment::Clock::wall) return {};
  return StudySearch{study, records, /*simulator=*/nullptr}.run();
}

}  // namespace stakemine::study
