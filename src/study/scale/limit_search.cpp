// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limit_search.hpp"

#include "stakemine/core/free_memory.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/limits.hpp"

#include "engine/thread_limits.hpp"
#include "study/old_formats.hpp"
#include "study/runs/random_draws.hpp"
#include "study/scale/decide/decision.hpp"
#include "study/scale/explain/bottlenecks.hpp"
#include "study/scale/explain/curve_checks.hpp"
#include "study/scale/explain/relief_search.hpp"
#include "study/scale/explain/size_search.hpp"
#include "study/scale/search_with_progress.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace stakemine::study {
namespace {

// No change of the timing mends a training that diverges.
bool can_be_advised(const SizeLimits& size) {
  return size.outcome && size.outcome != experiment::Outcome::diverged;
}

bool is_same_change(const Remedy& one, const Remedy& other) {
  return text_of_changes(one.set) == text_of_changes(other.set);
}

void add_new_remedies(const std::vector<Remedy>& remedies, SizeLimits& size) {
  for (const Remedy& remedy : remedies)
    if (std::ranges::none_of(size.remedies, std::bind_front(is_same_change, std::cref(remedy))))
      size.remedies.push_back(remedy);
}

void add_advised_means(const Decision& decision, SizeLimits& size) {
  const std::optional<DecisionLine>& line =
      decision.own && !decision.own->curve.empty() ? decision.own : decision.hardware;
  if (!line) return;
  const auto point = std::ranges::find(line->curve, size.nodes, &CurvePoint::nodes);
  if (point == line->curve.end()) return;
  size.advised_round_s = point->round_s;
  if (point->speed_up > 0) size.advised_speed_up = point->speed_up;
}

class StudySearch {
 public:
  StudySearch(const ScaleStudy& study, std::span<const TrialRecord> records, const Probes::Simulator* simulator)
      : study_(study), probes_(study, records, simulator) {
    for (const std::uint64_t nodes : study.sizes()) search_.sizes.emplace(search_.sizes.begin())->nodes = nodes;
  }

  LimitSearch run() && {
    for (SizeLimits& size : search_.sizes) describe(size);
    probes_.check_miniature();
    together({[this] { advise(); }, [this] { check_curve(); }});
    for (SizeLimits& size : search_.sizes) size.is_complete = probes_.missing() == 0;
    if (probes_.missing() > 0 && !search_.decided) search_.best_so_far = probes_.progress().best();
    return std::move(search_);
  }

 private:
  void describe(SizeLimits& size) {
    const std::optional<Probe> base = probes_.of_curve(size.nodes);
    if (!base) return;
    size.outcome = base->outcome;
    size.lost_share = base->lost_share;
    size.is_decided_by_start = base->is_decided_by_start;
    size.has_untimed_messages = base->has_untimed_messages;
  }

  void check_curve() {
    auto long_runs = repeat_sizes(study_, probes_);
    for (SizeLimits& size : search_.sizes) size.long_run = long_runs[size.nodes];
  }

  void advise() {
    if (!study_.options().seeks_advice) return;
    const auto largest = std::ranges::find_if(search_.sizes, can_be_advised);
    if (largest == search_.sizes.end()) {
      Evaluator evaluator{study_, probes_, study_.sizes().back()};
      diagnose(evaluator);
      return;
    }
    const auto reaching = std::ranges::find_if(search_.sizes, [this](const SizeLimits& size) {
      return probes_.of_curve(size.nodes).value_or(Probe{}).time_to_target_s.has_value();
    });
    SizeLimits& main = reaching == search_.sizes.end() ? *largest : *reaching;
    Evaluator evaluator{study_, probes_, main.nodes};
    Designs designs{evaluator, limiting_fields(evaluator)};
    if (!evaluator.scorer().has_target())
      for (const std::uint64_t nodes : study_.sizes()) designs.offer({nodes}, evaluator.on_curve(nodes, {}));
    DecisionWithAdvice found;
    SizeAdvice advice;
    together({[&] { found = decide(designs); }, [&] { advice = advise_size(designs, main.nodes); },
              [&] { diagnose(evaluator); }});
    designs.name_untried(found.decision);
    found.decision.runs_without_memory = probes_.runs_without_memory();
    found.decision.failed_runs = probes_.failed_runs();
    for (SizeLimits& size : search_.sizes) {
      add_new_remedies(found.remedies[size.nodes], size);
      if (&size == &main) add_new_remedies(advice.remedies, size);
      // If another size reaches the target, it is no use to miss it sooner.
      if (reaching != search_.sizes.end())
        std::erase_if(size.remedies, [](const Remedy& one) { return one.check->reached == 0; });
    }
    main.only_faster_miners_help = advice.only_faster_miners_help && main.remedies.empty();
    for (const LimitGain& gain : advice.gains)
      if (std::ranges::count(main.gains, gain.limit, &LimitGain::limit) == 0) main.gains.push_back(gain);
    found.decision.unlisted_changes = advice.unlisted_changes;
    found.decision.slow_parts = std::move(advice.slow_parts);
    if (probes_.missing() == 0) conclude(std::move(found));
  }

  void diagnose(Evaluator& evaluator) {
    for_each_together(search_.sizes, [&](SizeLimits& size) {
      if (&size == search_.sizes.data()) size.gains = measure_limits(evaluator);
      if (can_be_advised(size)) size.round_s_with_noise = effect_of_noise(evaluator, size.nodes);
    });
  }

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
  const auto gain = [](const LimitGain& one) {
    return one.factor.interval && one.factor.interval->low <= 1 ? 0 : one.factor.value;
  };
  const auto mismatch = std::ranges::find(limits, kMismatchLimit, &LimitGain::limit);
  const auto rounding = std::ranges::find(limits, kRoundingLimit, &LimitGain::limit);
  // If stakes and speeds cancel each other, equal ones help only because their shares are rounded less.
  const bool is_rounding =
      mismatch != limits.end() && rounding != limits.end() && gain(*rounding) >= std::max(kLeastGain, gain(*mismatch));
  const auto merit = [&](const LimitGain& one) {
    return is_rounding && (one.limit == name_of(Limit::stake) || one.limit == name_of(Limit::speed)) ? 0 : gain(one);
  };
  const auto best = std::ranges::max_element(limits, {}, merit);
  if (best == limits.end() || merit(*best) < kLeastGain) return nullptr;
  const double alike = std::max(kLeastGain, part_of_gain(merit(*best), kAlikeGain));
  const auto stragglers = std::ranges::find(limits, kStragglerLimit, &LimitGain::limit);
  if (stragglers != limits.end() && is_source_of_mismatch(best->limit) && gain(*stragglers) >= alike)
    return &*stragglers;
  const auto specific = std::ranges::find_if(limits, [&](const LimitGain& one) {
    const bool explains =
        best == mismatch ? is_source_of_mismatch(one.limit) : best == rounding && one.limit == "too few shards";
    return explains && merit(one) >= alike;
  });
  return specific != limits.end() ? &*specific : &*best;
}

std::vector<SizedRemedy> ranked_remedies(const LimitSearch& search) {
  std::vector<SizedRemedy> all;
  for (const SizeLimits& size : search.sizes)
    for (const Remedy& remedy : size.remedies) all.push_back({size.nodes, &remedy});
  std::ranges::stable_sort(all, {}, [](const SizedRemedy& one) {
    return one.remedy->check.value_or(AdviceCheck{}).time_to_target_s.value_or(INFINITY);
  });
  if (search.decision == nullptr) return all;
  for (const auto* const line : {&search.decision->trade_off, &search.decision->hardware, &search.decision->own}) {
    if (!*line || !(*line)->remedy) continue;
    const SizedRemedy first{(*line)->design.nodes, &*(*line)->remedy};
    std::erase_if(all, [&](const SizedRemedy& one) {
      return one.nodes == first.nodes && is_same_change(*one.remedy, *first.remedy);
    });
    all.insert(all.begin(), first);
  }
  return all;
}

double LimitSearch::lost_share_with(std::uint64_t nodes) const {
  const auto size = std::ranges::find(sizes, nodes, &SizeLimits::nodes);
  return size == sizes.end() ? 0 : size->lost_share;
}

bool LimitSearch::is_complete() const {
  return std::ranges::all_of(sizes, &SizeLimits::is_complete);
}

LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer) {
  return search_with_progress(study, journal, options, [&](const SearchProgress& progress, std::uint64_t nodes) {
    if (observer) observer(progress.share(), nodes);
  });
}

LimitSearch search_with_progress(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                                 const SearchProgress::Observer& observer) {
  if (study.base().runtime.clock == experiment::Clock::wall) return {};
  StudyOptions fixed = options;  // The free memory must be measured before any run takes a part of it.
  fixed.memory_limit_bytes = options.memory_limit_bytes.value_or(usable_memory_bytes());
  const Probes::Simulator simulator{journal, fixed, observer};
  LimitSearch search;
  const auto seek = [&] { search = StudySearch{study, journal.records(), &simulator}.run(); };
  if (has_parallel_runs(options)) {
    with_one_queue({batch_threads(options.threads), *fixed.memory_limit_bytes, options.stop}, seek);
  } else {
    std::optional<engine::DedicatedThread> for_runs;
    if (batch_threads(options.threads) == 1 && !has_users_code(study.base())) for_runs.emplace();
    seek();
  }
  journal.sync();
  return search;
}

LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (!has_limit_search(records) || study.base().runtime.clock == experiment::Clock::wall) return {};
  return StudySearch{study, records, nullptr}.run();
}

}  // namespace stakemine::study
