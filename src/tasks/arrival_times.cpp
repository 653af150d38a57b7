// SPDX-License-Identifier: Apache-2.0
#include "tasks/arrival_times.hpp"

#include "stakemine/core/random.hpp"

#include <memory>

namespace stakemine::tasks {

const Arrivals* arrivals_of(const config::Choice<Task>& task) {
  const auto* const options = task.options_as<SyntheticTask::Options>();
  return options != nullptr && options->arrivals ? &*options->arrivals : nullptr;
}

std::optional<std::uint64_t> listed_requests(const Arrivals& arrivals) {
  if (arrivals.log != nullptr) return arrivals.log->arrival_s.size();
  return arrivals.gap_s ? arrivals.gap_s->length() : std::nullopt;
}

std::vector<VirtualTime> ArrivalTimes::of_round(Round round, VirtualTime begin) const {
  std::vector<VirtualTime> times(requests);
  if (arrivals.log != nullptr) {
    for (std::size_t request = 0; request < times.size(); ++request)
      times[request] = later(begin, duration_from_seconds(arrivals.log->arrival_s[request]));
    return times;
  }
  KeyedRandom random{seed, Purpose::arrivals, 0, round};
  const std::unique_ptr<config::Distribution> gaps = arrivals.gap_s ? arrivals.gap_s->make() : nullptr;
  VirtualTime time = begin;
  for (std::size_t request = 0; request < times.size(); ++request) {
    const double gap_s = gaps != nullptr ? gaps->sample(request, random) : random.exponential() / *arrivals.rate_per_s;
    time = later(time, duration_from_seconds(gap_s));
    times[request] = time;
  }
  return times;
}

}  // namespace stakemine::tasks
