// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/work_profile.hpp"

#include "core/platform/busy_time.hpp"
#include "core/platform/single_heap.hpp"
#include "tasks/own/segment_times.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

namespace stakemine::tasks {
namespace {

double sum_of_times(std::span<const double> times_s) {
  return std::accumulate(times_s.begin(), times_s.end(), 0.0);
}

// One pass over all shards.
struct ProfilePass {
  Round round = 1;
  std::vector<double> ranges_s{};
  double merge_s = 0, apply_s = 0;
  double mean_bytes = 0;  // of a result
  double cpu_s = 0;       // of all threads, during the user's calls

  [[nodiscard]] double compute_s() const { return sum_of_times(ranges_s); }
  [[nodiscard]] double total_s() const { return compute_s() + merge_s + apply_s; }
};

double middle_of(const std::vector<ProfilePass>& passes, const auto& value_of) {
  std::vector<double> values;
  for (const ProfilePass& pass : passes) values.push_back(std::invoke(value_of, pass));
  return middle_value(std::move(values));
}

// Adds the CPU time of all threads to the pass. \param measure returns the time of the user's calls, as this does.
double counting_cpu(ProfilePass& pass, const auto& measure) {
  const platform::CpuTimes before = platform::cpu_times();
  const double time_s = measure();
  const platform::CpuTimes after = platform::cpu_times();
  pass.cpu_s += std::min(time_s, after.thread_s - before.thread_s) + after.others_s - before.others_s;
  return time_s;
}

// The share of the time that has moved to another eighth of the shards.
double moved_share(const ProfilePass& first, const ProfilePass& later) {
  constexpr std::size_t kBlocks = 8;
  const double first_s = first.compute_s(), later_s = later.compute_s();
  std::array<double, kBlocks> differences{};
  for (std::size_t range = 0; range < first.ranges_s.size(); ++range)
    differences.at(range * kBlocks / first.ranges_s.size()) +=
        first.ranges_s[range] / first_s - later.ranges_s[range] / later_s;
  double moved = 0;
  for (const double difference : differences) moved += std::abs(difference) / 2;
  return moved;
}

class Profiler {
 public:
  Profiler(const StartedWork& work, std::uint64_t most_held_bytes,
           const std::function<void(const std::string&)>& progress)
      : code_(*work.code), most_held_bytes_(static_cast<double>(most_held_bytes)), progress_(progress) {
    costs_.work = code_.name();
    costs_.options = work.options;
    costs_.shards = code_.shards();
  }

  WorkProfile measure(Round rounds) && {
    constexpr Round kSteps = 3;
    constexpr double kQuickPass_s = 1;
    costs_.state_bytes.push_back(static_cast<double>(code_.state_bytes().size()));
    const platform::BusyTime time;
    const ProfilePass warm_up = pass(std::min(kUsualRanges, costs_.shards));
    const bool is_quick = time.elapsed_s() < kQuickPass_s;
    measure_call();
    for (const std::uint64_t ranges : std::array<std::uint64_t, 5>{1, 4, 16, kUsualRanges, finest_ranges(warm_up)})
      passes_.try_emplace(std::min(ranges, costs_.shards));
    for (Round step = 1; step <= kSteps; ++step) {
      round_ = std::min(step, rounds);
      const bool ends_round = step < rounds || step == kSteps;
      if (is_quick) measure_divisions(*code_.copy());
      measure_divisions(ends_round ? code_ : *code_.copy());
      if (ends_round) costs_.state_bytes.push_back(static_cast<double>(code_.state_bytes().size()));
    }
    enter_medians();
    return {.costs = costs_, .changes = changes_between(fastest_of_each_round()), .cores = cores_at_once()};
  }

 private:
  static constexpr std::uint64_t kUsualRanges = 64;
  static constexpr double kMinNotable_s = 1e-3, kNotableFactor = 1.5;

  ShardResult compute(protocol::ShardRange range, ProfilePass& into) const {
    interruption_point();
    ShardResult result;
    into.ranges_s.push_back(counting_cpu(into, [&] {
      double time_s = 0;
      result = call_users("compute", round_, nullptr, [&] { return code_.timed_compute(range, time_s); });
      return time_s;
    }));
    return result;
  }

  double time_of_s(std::string_view function, ProfilePass& into, const auto& calls) const {
    return counting_cpu(into, [&] {
      const platform::BusyTime time;
      call_users(function, round_, nullptr, calls);
      return time.elapsed_s();
    });
  }

  // Two calls of one shard each take one fixed time more than one call of both.
  void measure_call() {
    constexpr std::uint64_t kMinProbes = 3, kMaxProbes = 15, kShardsPerProbe = 16;
    if (costs_.shards < 2) return;
    progress_("the fixed time of a call");
    const std::uint64_t probes = std::clamp(costs_.shards / kShardsPerProbe, kMinProbes, kMaxProbes);
    std::vector<double> fixed_s, bytes;
    for (std::uint64_t probe = 0; probe < probes; ++probe) {
      const std::uint64_t first = (costs_.shards - 1) * (2 * probe + 1) / (2 * probes);
      ProfilePass calls;
      compute({first, 2}, calls);
      compute({first, 1}, calls);
      bytes.push_back(static_cast<double>(code_.result_bytes(compute({first + 1, 1}, calls)).size()));
      fixed_s.push_back(calls.ranges_s[1] + calls.ranges_s[2] - calls.ranges_s[0]);
    }
    costs_.call_s = std::max(0.0, middle_value(fixed_s));
    sizes_[1] = middle_value(bytes);
  }

  // As many as are possible without much time for calls and merges.
  [[nodiscard]] std::uint64_t finest_ranges(const ProfilePass& usual) const {
    constexpr double kMaxOverhead = 4;
    const auto calls = static_cast<double>(usual.ranges_s.size());
    const double each_s = costs_.call_s + usual.merge_s / calls, shards_s = usual.compute_s() - calls * costs_.call_s;
    std::uint64_t ranges = std::min(WorkCosts::kMaxSegments, costs_.shards);
    while (ranges > kUsualRanges && static_cast<double>(ranges) * each_s > kMaxOverhead * shards_s) ranges /= 2;
    return std::max(ranges, kUsualRanges);
  }

  // As in a run, the results wait for their merge, unless they need much memory.
  ProfilePass pass(std::uint64_t ranges) {
    ProfilePass made{.round = round_};
    merged_.reset();
    std::vector<ShardResult> held;
    double held_bytes = 0;
    ++passes_begun_;
    for (std::uint64_t index = 0; index < ranges; ++index) {
      progress_(fmt::format("pass {}, range {} of {}", passes_begun_, index + 1, ranges));
      ShardResult& result = index == 0 ? merged_ : held.emplace_back();
      result = compute(equal_range(index, ranges, costs_.shards), made);
      const auto bytes = static_cast<double>(code_.result_bytes(result).size());
      made.mean_bytes += bytes / static_cast<double>(ranges);
      held_bytes += bytes;
      if (held.empty() || (held_bytes <= most_held_bytes_ && index + 1 < ranges)) continue;
      made.merge_s += time_of_s("merge", made, [&] {
        for (const ShardResult& next : held) {
          interruption_point();
          code_.merge(merged_, next);
        }
      });
      held.clear();
      held_bytes = 0;
    }
    return made;
  }

  // The divisions take turns, so that a change in the machine's speed meets all of them.
  void measure_divisions(ShardCode& applying) {
    for (auto& [ranges, passes] : passes_) passes.push_back(pass(ranges));
    ProfilePass& last = passes_.at(1).back();
    last.apply_s = time_of_s("apply", last, [&] { applying.apply(merged_, {}); });
  }

  void enter_medians() {
    for (const auto& [ranges, passes] : passes_) {
      costs_.divisions.insert(costs_.divisions.begin(), {ranges, middle_of(passes, &ProfilePass::compute_s),
                                                         middle_of(passes, &ProfilePass::merge_s)});
      sizes_[(costs_.shards + ranges / 2) / ranges] = middle_of(passes, &ProfilePass::mean_bytes);
    }
    for (const auto& [shards, bytes] : sizes_) costs_.result_sizes.push_back({shards, bytes});
    costs_.apply_s = middle_of(passes_.at(1), &ProfilePass::apply_s);
    costs_.call_s =
        std::min(costs_.call_s,
                 middle_of(finest(), [](const ProfilePass& measured) { return middle_value(measured.ranges_s); }));
    std::vector<std::vector<double>> times_s;
    for (const ProfilePass& measured : finest())
      for (double& time_s : times_s.emplace_back(measured.ranges_s)) time_s = std::max(0.0, time_s - costs_.call_s);
    costs_.segments_s = segment_times_s(times_s, costs_.shards);
  }

  [[nodiscard]] const std::vector<ProfilePass>& finest() const { return passes_.begin()->second; }

  // A library may start threads only for long ranges, so each division is judged alone.
  [[nodiscard]] std::optional<double> cores_at_once() const {
    constexpr double kNotableCores = 1.15;
    std::optional<double> most;
    for (const auto& [ranges, passes] : passes_) {
      const double cpu_s = middle_of(passes, &ProfilePass::cpu_s), time_s = middle_of(passes, &ProfilePass::total_s);
      if (cpu_s > kNotableCores * time_s + kMinNotable_s) most = std::max(most.value_or(0), cpu_s / time_s);
    }
    return most;
  }

  [[nodiscard]] std::vector<ProfilePass> fastest_of_each_round() const {
    std::vector<ProfilePass> fastest;
    for (std::size_t index = 0; index < finest().size(); ++index) {
      ProfilePass measured = finest()[index];
      measured.apply_s = passes_.at(1)[index].apply_s;
      if (measured.round > fastest.size()) fastest.push_back(measured);
      if (measured.total_s() < fastest.back().total_s()) fastest.back() = measured;
    }
    return fastest;
  }

  [[nodiscard]] static bool differ(double a, double b, double least) {
    return std::abs(a - b) > least && std::max(a, b) > kNotableFactor * std::min(a, b);
  }

  [[nodiscard]] std::vector<std::string> changes_between(const std::vector<ProfilePass>& passes) const {
    constexpr double kMinNotableBytes = 1000, kNotableShare = 0.25;
    std::vector<std::string> changes;
    const auto compare = [&](const char* what, double least, const auto& value_in) {
      for (std::size_t index = passes.size() - 1; index > 0; --index) {
        if (!differ(value_in(0), value_in(index), least)) continue;
        changes.push_back(fmt::format("{} is {:.3g} in round 1, and {:.3g} in round {}", what, value_in(0),
                                      value_in(index), index + 1));
        return;
      }
    };
    compare("the time in seconds", kMinNotable_s, [&](std::size_t index) { return passes[index].total_s(); });
    compare("the size of a result in bytes", kMinNotableBytes,
            [&](std::size_t index) { return passes[index].mean_bytes; });
    compare("the size of the new state in bytes", kMinNotableBytes,
            [&](std::size_t index) { return costs_.state_bytes[index + 1]; });
    const double moved = moved_share(passes.front(), passes.back());
    if (moved > kNotableShare && moved * passes.front().compute_s() > kMinNotable_s)
      changes.push_back(fmt::format("other shards are the slow ones in round {} than in round 1", passes.size()));
    return changes;
  }

  ShardCode& code_;
  double most_held_bytes_;
  const std::function<void(const std::string&)>& progress_;
  Round round_ = 1;
  unsigned passes_begun_ = 0;
  ShardResult merged_;                                                        // of the latest pass
  std::map<std::uint64_t, std::vector<ProfilePass>, std::greater<>> passes_;  // by their ranges, the finest first
  std::map<std::uint64_t, double> sizes_;                                     // by the length of a range
  WorkCosts costs_;
};

}  // namespace

WorkProfile measure_work(const StartedWork& work, Round rounds, std::uint64_t most_held_bytes,
                         const std::function<void(const std::string&)>& progress) {
  platform::keep_freed_memory();  // As in `run`. Otherwise each call would pay for the pages that the last one
                                  // returned.
  return Profiler{work, most_held_bytes, progress}.measure(rounds);
}

}  // namespace stakemine::tasks
