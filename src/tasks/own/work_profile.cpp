// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/work_profile.hpp"

#include "core/platform/busy_time.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

namespace stakemine::tasks {
namespace {

double middle_value(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

double sum_of_times(std::span<const double> times_s) {
  return std::accumulate(times_s.begin(), times_s.end(), 0.0);
}

// One pass over all shards.
struct ProfilePass {
  std::vector<double> ranges_s{};
  double merge_s = 0, apply_s = 0;
  double mean_bytes = 0;  // of a result
  ShardResult merged{};

  [[nodiscard]] double total_s() const { return sum_of_times(ranges_s) + merge_s + apply_s; }
};

// The share of the time that has moved to another eighth of the shards.
double moved_share(const ProfilePass& first, const ProfilePass& later) {
  constexpr std::size_t kBlocks = 8;
  const double first_s = sum_of_times(first.ranges_s), later_s = sum_of_times(later.ranges_s);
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
  Profiler(const StartedWork& work, const std::function<void(const std::string&)>& progress)
      : code_(*work.code), progress_(progress) {
    costs_.work = code_.name();
    costs_.options = work.options;
    costs_.shards = code_.shards();
  }

  WorkProfile measure(Round rounds) && {
    constexpr Round kMostRounds = 3;
    costs_.state_bytes.push_back(static_cast<double>(code_.state_bytes().size()));
    measure_call();
    std::vector<ProfilePass> passes{measure_divisions()};
    sizes_[costs_.shards] = static_cast<double>(code_.result_bytes(passes.front().merged).size());
    for (apply(passes.back()); round_ < std::min(rounds, kMostRounds); apply(passes.back())) {
      ++round_;
      passes.push_back(pass(passes.front().ranges_s.size()));
    }
    WorkProfile profile{.costs = {}, .changes = changes_between(passes)};
    combine_rounds(passes);
    for (const auto& [shards, bytes] : sizes_) costs_.result_sizes.push_back({shards, bytes});
    profile.costs = std::move(costs_);
    return profile;
  }

 private:
  static constexpr double kLeastNotable_s = 1e-3, kNotableFactor = 1.5;

  struct Call {
    ShardResult result;
    double time_s = 0, bytes = 0;
  };

  // A miner also needs time to serialise its result.
  [[nodiscard]] Call call(protocol::ShardRange range) const {
    interruption_point();
    Call made;
    made.result = call_users("compute", round_, nullptr, [&] { return code_.timed_compute(range, made.time_s); });
    const platform::BusyTime time;
    made.bytes = static_cast<double>(code_.result_bytes(made.result).size());
    made.time_s += time.elapsed_s();
    return made;
  }

  // Two calls of one shard each take one fixed time more than one call of both. The first of all fills lazy caches.
  void measure_call() {
    constexpr std::uint64_t kMostProbes = 15, kShardsPerProbe = 32;
    if (costs_.shards < 2) return;
    progress_("the fixed time of a call");
    (void)call({0, 1});
    const std::uint64_t probes = std::clamp<std::uint64_t>(costs_.shards / kShardsPerProbe, 1, kMostProbes);
    std::vector<double> fixed_s, bytes;
    for (std::uint64_t probe = 0; probe < probes; ++probe) {
      const protocol::ShardRange area = equal_range(probe, probes, costs_.shards);
      const std::uint64_t first = area.first + (area.count - 2) / 2;
      const double both_s = call({first, 2}).time_s, one_s = call({first, 1}).time_s;
      const Call other = call({first + 1, 1});
      fixed_s.push_back(one_s + other.time_s - both_s);
      bytes.push_back(other.bytes);
    }
    costs_.call_s = std::max(0.0, middle_value(fixed_s));
    sizes_[1] = middle_value(bytes);
  }

  // As in a run, the results wait for their merge, unless they need much memory.
  ProfilePass pass(std::uint64_t ranges) {
    constexpr double kMostHeldBytes = 128 << 20;
    ProfilePass made;
    std::vector<ShardResult> held;
    double held_bytes = 0;
    ++passes_;
    for (std::uint64_t index = 0; index < ranges; ++index) {
      progress_(fmt::format("pass {}, range {} of {}", passes_, index + 1, ranges));
      Call next = call(equal_range(index, ranges, costs_.shards));
      made.ranges_s.push_back(next.time_s);
      made.mean_bytes += next.bytes / static_cast<double>(ranges);
      held.push_back(std::move(next.result));
      held_bytes += next.bytes;
      if (held_bytes <= kMostHeldBytes && index + 1 < ranges) continue;
      merge_all(std::exchange(held, {}), made);
      held_bytes = 0;
    }
    return made;
  }

  void merge_all(std::vector<ShardResult> results, ProfilePass& into) const {
    const platform::BusyTime time;
    for (ShardResult& result : results) {
      interruption_point();
      if (into.merged == nullptr) {
        into.merged = std::move(result);
      } else {
        call_users("merge", round_, nullptr, [&] { code_.merge(into.merged, std::exchange(result, nullptr)); });
      }
    }
    into.merge_s += time.elapsed_s();
  }

  // Returns the finest pass. It has as many ranges as are possible without much time for calls and merges.
  ProfilePass measure_divisions() {
    constexpr std::uint64_t kUsualRanges = 64;
    constexpr double kCheap_s = 0.5, kMostOverhead = 4;
    const std::uint64_t usual = std::min(kUsualRanges, costs_.shards);
    ProfilePass finest = pass(usual);
    if (finest.total_s() < kCheap_s) finest = pass(usual);  // The first pass also pays for cold caches.
    for (const std::uint64_t ranges : {2U, 8U})
      if (ranges < usual) enter(pass(ranges));
    enter(finest);
    const double each_s = costs_.call_s + finest.merge_s / static_cast<double>(usual);
    const double shards_s = sum_of_times(finest.ranges_s) - static_cast<double>(usual) * costs_.call_s;
    std::uint64_t ranges = std::min(WorkCosts::kMostSegments, costs_.shards);
    while (ranges > usual && static_cast<double>(ranges) * each_s > kMostOverhead * shards_s) ranges /= 2;
    if (ranges <= usual) return finest;
    finest = pass(ranges);
    enter(finest);
    return finest;
  }

  void enter(const ProfilePass& made) {
    const std::uint64_t ranges = made.ranges_s.size();
    costs_.divisions.push_back({ranges, sum_of_times(made.ranges_s), made.merge_s});
    sizes_[(costs_.shards + ranges / 2) / ranges] = made.mean_bytes;
  }

  // The coordinator also needs time to serialise the state.
  void apply(ProfilePass& made) {
    const platform::BusyTime time;
    call_users("apply", round_, nullptr, [&] { code_.apply(std::exchange(made.merged, nullptr), {}); });
    costs_.state_bytes.push_back(static_cast<double>(code_.state_bytes().size()));
    made.apply_s = time.elapsed_s();
  }

  [[nodiscard]] static bool differ(double a, double b, double least) {
    return std::abs(a - b) > least && std::max(a, b) > kNotableFactor * std::min(a, b);
  }

  [[nodiscard]] std::vector<std::string> changes_between(const std::vector<ProfilePass>& passes) const {
    constexpr double kLeastNotableBytes = 1000, kNotableShare = 0.25;
    std::vector<std::string> changes;
    const auto compare = [&](const char* what, double least, const auto& value_in) {
      for (std::size_t index = passes.size() - 1; index > 0; --index) {
        if (!differ(value_in(0), value_in(index), least)) continue;
        changes.push_back(fmt::format("{} is {:.3g} in round 1, and {:.3g} in round {}", what, value_in(0),
                                      value_in(index), index + 1));
        return;
      }
    };
    compare("the time in seconds", kLeastNotable_s, [&](std::size_t index) { return passes[index].total_s(); });
    compare("the size of a result in bytes", kLeastNotableBytes,
            [&](std::size_t index) { return passes[index].mean_bytes; });
    compare("the size of the new state in bytes", kLeastNotableBytes,
            [&](std::size_t index) { return costs_.state_bytes[index + 1]; });
    const double moved = moved_share(passes.front(), passes.back());
    if (moved > kNotableShare && moved * sum_of_times(passes.front().ranges_s) > kLeastNotable_s)
      changes.push_back(fmt::format("other shards are the slow ones in round {} than in round 1", passes.size()));
    return changes;
  }

  // Medians over the rounds leave out a single disturbance.
  void combine_rounds(const std::vector<ProfilePass>& passes) {
    const auto middle = [&](const auto& value_of) {
      std::vector<double> values;
      for (const ProfilePass& one : passes) values.push_back(value_of(one));
      return middle_value(std::move(values));
    };
    costs_.apply_s = middle([](const ProfilePass& one) { return one.apply_s; });
    for (std::size_t range = 0; range < passes.front().ranges_s.size(); ++range)
      costs_.segments_s.push_back(middle([&](const ProfilePass& one) { return one.ranges_s[range]; }));
    costs_.call_s = std::min(costs_.call_s, middle_value(costs_.segments_s));
    for (double& segment_s : costs_.segments_s) segment_s = std::max(0.0, segment_s - costs_.call_s);

    // The other divisions are known for the first round only. If that is unlike the others, they change in proportion.
    const auto follow = [&](double MeasuredDivision::*time_s, double usual_s) {
      const double first_s = costs_.divisions.back().*time_s;
      if (first_s > 0 && differ(first_s, usual_s, kLeastNotable_s))
        for (MeasuredDivision& division : costs_.divisions) std::invoke(time_s, division) *= usual_s / first_s;
      costs_.divisions.back().*time_s = usual_s;
    };
    follow(&MeasuredDivision::compute_s, middle([](const ProfilePass& one) { return sum_of_times(one.ranges_s); }));
    follow(&MeasuredDivision::merge_s, middle([](const ProfilePass& one) { return one.merge_s; }));
  }

  ShardCode& code_;
  const std::function<void(const std::string&)>& progress_;
  Round round_ = 1;
  unsigned passes_ = 0;
  std::map<std::uint64_t, double> sizes_;  // by the length of a range
  WorkCosts costs_;
};

}  // namespace

WorkProfile measure_work(const StartedWork& work, Round rounds,
                         const std::function<void(const std::string&)>& progress) {
  return Profiler{work, progress}.measure(rounds);
}

}  // namespace stakemine::tasks
