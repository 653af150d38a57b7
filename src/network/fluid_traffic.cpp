// SPDX-License-Identifier: Apache-2.0
#include "network/fluid_traffic.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <tuple>
#include <utility>

namespace stakemine::network {
namespace {

bool begins_later(const Flow& a, const Flow& b) {
  return std::tie(a.begins, a.source, a.sequence) > std::tie(b.begins, b.source, b.sequence);
}

}  // namespace

void FluidTraffic::add(const Flow& flow) {
  STAKEMINE_ASSERT(seconds(flow.begins) >= system_.now_s(), "a flow must not begin in the past");
  waiting_.push_back(flow);
  ids_.set(flow.handle, kWaiting);
  std::ranges::push_heap(waiting_, begins_later);
}

double FluidTraffic::next_s() {
  const double finish_s = system_.next_finish_s();
  return waiting_.empty() ? finish_s : std::min(finish_s, seconds(waiting_.front().begins));
}

VirtualTime FluidTraffic::next() {
  return rounded_flow_time(next_s());
}

void FluidTraffic::run_until(VirtualTime until, std::vector<FlowEnd>& ended) {
  const double until_s = std::min(kLastFlowTime_s, seconds(until));
  for (double event_s = next_s(); event_s < until_s; event_s = next_s()) {
    interruption_point();
    finished_.clear();
    system_.advance(event_s, finished_);
    for (const FluidSystem::Id id : finished_) {
      const Running& flow = running_[id];
      ended.push_back({rounded_flow_time(event_s), flow.source, flow.sequence, flow.handle});
      ids_.set(std::exchange(running_[id].handle, kEnded), kEnded);
    }
    begin_due();
  }
}

void FluidTraffic::index_flows() {
  ids_.build();
  for (FluidSystem::Id id = 0; id < running_.size(); ++id)
    if (running_[id].handle != kEnded) ids_.set(running_[id].handle, id);
  for (const Flow& flow : waiting_) ids_.set(flow.handle, kWaiting);
}

double FluidTraffic::stop(std::uint32_t handle, VirtualTime until) {
  if (!ids_.is_built()) index_flows();
  const FluidSystem::Id id = ids_.find(handle);
  if (id == kEnded) return 0;
  if (id == kWaiting || id == kStoppedEarly) {
    ids_.set(handle, kStoppedEarly);
    return std::numeric_limits<double>::infinity();
  }
  // Flows that end exactly at `until` belong to the next run_until(), so the time stays just before it.
  const double time_s = std::nextafter(std::min(kLastFlowTime_s, seconds(until)), 0.0);
  if (time_s > system_.now_s()) system_.advance(time_s, finished_);
  return system_.drop_rest(id);
}

void FluidTraffic::begin_due() {
  while (!waiting_.empty() && seconds(waiting_.front().begins) <= system_.now_s()) {
    std::ranges::pop_heap(waiting_, begins_later);
    Flow& flow = waiting_.back();
    if (ids_.is_built() && ids_.find(flow.handle) == kStoppedEarly) flow.activity.work = 0;
    const FluidSystem::Id id = system_.start(flow.activity);
    if (id >= running_.size()) running_.resize(id + 1);
    running_[id] = {flow.source, flow.handle, flow.sequence};
    ids_.set(flow.handle, id);
    waiting_.pop_back();
  }
}

}  // namespace stakemine::network
