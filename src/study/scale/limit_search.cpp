// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limit_search.hpp"

#include "stakemine/core/free_memory.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/limits.hpp"

#include "study/judge/useful_work.hpp"
#include "study/old_formats.hpp"
#include "study/scale/curve_checks.hpp"
#include "study/scale/decision.hpp"
#include "study/scale/relief_search.hpp"
#include "study/scale/size_search.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace stakemine::study {
namespace {

// Adds a caution to advice whose time limit is too short for one of the smaller sizes, and names the largest of those.
void check_time_limits(Remedy& remedy, std::span<const SizeLimits> smaller_sizes, Probes& probes) {
  const auto cuts_off = [](const config::Override& one) {
    return one.path.back() == "deadline" || one.path.back() == "wait";
  };
  if (std::ranges::none_of(remedy.set, cuts_off)) return;
  for (const SizeLimits& size : smaller_sizes) {
    if (!can_be_advised(size)) continue;
    const std::optional<Probe> after = probes.run({size.nodes, 0, remedy.set});
    if (!after || shortfall_of(after->work, probes.of_curve(size.nodes)->work) <= kToleratedShortfall) continue;
    const std::string amount = after->work > 0 ? "Over a tenth" : "All";
    const char* const unit = size.nodes == 1 ? " node." : " nodes.";
    add_caution(remedy, amount + " of the work is lost with " + std::to_string(size.nodes) + unit);
    return;
  }
}

class StudySearch {
 public:
  StudySearch(const ScaleStudy& study, std::span<const TrialRecord> records, const Probes::Simulator* simulator)
      : study_(study), probes_(study, records, simulator) {
    for (const std::uint64_t nodes : study.sizes()) search_.sizes.emplace(search_.sizes.begin())->nodes = nodes;
  }

  LimitSearch run() && {
    for (SizeLimits& size : search_.sizes) {
      size.is_complete = true;
      step(&StudySearch::describe, size);
    }
    if (main_ == nullptr) main_ = search_.sizes.data();
    std::vector<std::function<void()>> parts;
    for (SizeLimits& size : search_.sizes) parts.emplace_back([&] { step(&StudySearch::advise, size); });
    parts.emplace(parts.begin() + 1, [this] { step(&StudySearch::check_curve, search_.sizes.front()); });
    together(parts);
    if (study_.options().seeks_advice && !target_of(study_)) step(&StudySearch::conclude, search_.sizes.front());
    return std::move(search_);
  }

 private:
  // A size is incomplete if a step for it lacks a run.
  void step(void (StudySearch::*work)(SizeLimits&), SizeLimits& size) {
    const std::uint64_t missing_before = probes_.missing();
    (this->*work)(size);
    if (probes_.missing() > missing_before) size.is_complete = false;
  }

  [[nodiscard]] bool gets_advice(const SizeLimits& size) const {
    return study_.options().seeks_advice && can_be_advised(size);
  }

  void describe(SizeLimits& size) {
    const std::optional<Probe> base = probes_.of_curve(size.nodes);
    if (!base) return;
    size.outcome = base->outcome;
    size.lost_share = base->lost_share;
    size.is_decided_by_start = base->is_decided_by_start;
    size.has_untimed_messages = base->has_untimed_messages;
    if (main_ == nullptr && base->time_to_target_s) main_ = &size;
  }

  void check_curve(SizeLimits& /*largest*/) {
    auto long_runs = repeat_sizes(study_, probes_);
    for (SizeLimits& size : search_.sizes) size.long_run = long_runs[size.nodes];
    if (study_.options().seeks_advice && !target_of(study_)) search_.peak = seek_peak(study_, search_, probes_);
  }

  void advise(SizeLimits& size) {
    const bool is_largest = &size == search_.sizes.data(), is_main = &size == main_;
    if (is_largest) probes_.run_limit_trials();
    if (!gets_advice(size)) return;
    search_size(study_, probes_, is_largest ? SizeRole::largest : is_main ? SizeRole::main : SizeRole::other, size);
    // If another size reaches the target, it is no use to miss it sooner.
    if (probes_.of_curve(main_->nodes).value_or(Probe{}).time_to_target_s)
      std::erase_if(size.remedies, [](const Remedy& one) { return one.check->reached == 0; });
    if (is_main && !size.remedies.empty()) try_on_smaller_sizes();
  }

  void try_on_smaller_sizes() {
    const std::span sizes{main_, search_.sizes.data() + search_.sizes.size()};
    for_each_together(sizes, [this](SizeLimits& size) {
      if (!gets_advice(size)) return;
      const std::optional<Scenario> advised =
          measure_scenario(study_, probes_, size.nodes, main_->remedies.front().set);
      if (!advised) return;
      size.advised_round_s = advised->round_s;
      if (advised->speed_up > 0) size.advised_speed_up = advised->speed_up;
    });
    for (Remedy& remedy : main_->remedies) check_time_limits(remedy, sizes.subspan(1), probes_);
  }

  void conclude(SizeLimits& /*largest*/) {
    if (const std::optional<Decision> decision = decide(study_, search_, probes_))
      search_.decision = std::make_shared<const Decision>(*decision);
  }

  const ScaleStudy& study_;
  Probes probes_;
  LimitSearch search_;
  SizeLimits* main_ = nullptr;  // the largest size that reaches the target, or else the largest of all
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
  if (study.base().runtime.clock == experiment::Clock::wall) return {};
  StudyOptions fixed = options;  // The free memory must be measured before any run takes a part of it.
  fixed.memory_limit_bytes = options.memory_limit_bytes.value_or(usable_memory_bytes());
  const Probes::Simulator simulator{journal, fixed, observer};
  LimitSearch search;
  const auto seek = [&] { search = StudySearch{study, journal.records(), &simulator}.run(); };
  if (has_parallel_runs(options)) {
    with_one_queue({batch_threads(options.threads), *fixed.memory_limit_bytes, options.stop}, seek);
  } else {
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
