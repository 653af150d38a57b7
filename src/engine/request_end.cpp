// SPDX-License-Identifier: Apache-2.0
#include "engine/request_end.hpp"

#include "core/tie_rank.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stakemine::engine {
namespace {

VirtualTime time_of_quorum(std::uint64_t quorum, std::span<const VirtualTime> arrivals) {
  std::vector<VirtualTime> times(arrivals.begin(), arrivals.end());
  const auto last = times.begin() + static_cast<std::ptrdiff_t>(quorum) - 1;
  std::nth_element(times.begin(), last, times.end());
  return *last;
}

struct Met {
  VirtualTime time;
  std::uint64_t responses;  // that may count
};

Met meet_condition(const ScatterRequest& request, std::span<const VirtualTime> arrivals, Met latest) {
  const bool breaks_ties = request.condition->breaks_ties();
  std::vector<std::pair<VirtualTime, std::uint64_t>> order;
  for (std::uint64_t index = 0; index < arrivals.size(); ++index)
    if (arrivals[index] < latest.time) order.emplace_back(arrivals[index], index);
  std::ranges::sort(order, {}, [&](const auto& arrival) {
    return std::pair{arrival.first,
                     breaks_ties ? tie_rank(request.tie_seed, request.targets[arrival.second]) : arrival.second};
  });
  for (std::uint64_t taken = 0; taken < order.size(); ++taken)
    if (request.condition->is_met_by(order[taken].second))
      return {order[taken].first, breaks_ties ? taken + 1 : latest.responses};
  return latest;
}

}  // namespace

RequestEnd find_request_end(const OpenRequest& open, std::span<const VirtualTime> arrivals, VirtualTime deadline) {
  const ScatterRequest& request = open.request;
  Met met{deadline, open.quorum()};
  if (open.quorum() < arrivals.size()) met.time = std::min(met.time, time_of_quorum(open.quorum(), arrivals));
  if (request.condition != nullptr) met = meet_condition(request, arrivals, met);
  RequestEnd end{.time = met.time};
  if (end.time == deadline) return end;
  std::uint64_t wanted = met.responses;
  for (std::uint64_t index = 0; index < arrivals.size(); ++index) {
    if (arrivals[index] < end.time) --wanted;
    if (arrivals[index] == end.time) end.at_end.push_back(index);
  }
  if (end.at_end.size() <= wanted) return end;
  std::ranges::nth_element(end.at_end, end.at_end.begin() + static_cast<std::ptrdiff_t>(wanted), {},
                           [&](std::uint64_t index) { return tie_rank(request.tie_seed, request.targets[index]); });
  end.at_end.resize(wanted);
  std::sort(end.at_end.begin(), end.at_end.end());
  return end;
}

}  // namespace stakemine::engine
