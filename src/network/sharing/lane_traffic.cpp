// SPDX-License-Identifier: Apache-2.0
#include "network/sharing/lane_traffic.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"
#include "network/link_clock.hpp"
#include "network/monotone_queue.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

namespace stakemine::network {
namespace {

class LaneTraffic final : public Traffic {
 public:
  LaneTraffic(const SharedRoutes& routes, const std::function<StreamPath(std::size_t)>& path_of)
      : links_(make_shared_links(routes)) {
    lanes_.reserve(routes.narrowest.size());
    for (std::size_t lane = 0; lane < routes.narrowest.size(); ++lane) {
      const Activity activity = path_of(lane).activity;
      lanes_.push_back(
          {.flow_bound = activity.bound, .narrowest = routes.narrowest[lane], .penalty = activity.penalty});
    }
  }

  void add(const Flow& flow) override {
    STAKEMINE_ASSERT(seconds(flow.begins) >= now_s_, "a flow must not begin in the past");
    if (flow.handle >= waiting_.size()) waiting_.resize(flow.handle + 1);
    waiting_[flow.handle] = {{flow.source, flow.handle, flow.sequence}, flow.activity.work, flow.lane};
    begins_.push(LinkClock::key_of(flow.begins), flow.handle);
  }

  void run_until(VirtualTime until, std::vector<FlowEnd>& ended) override {
    const double until_s = std::min(kLastFlowTime_s, seconds(until));
    for (;;) {
      interruption_point();
      const double end_s = links_->next_end_s(), event_s = std::min(end_s, next_begin_s());
      if (event_s >= until_s) return;
      links_->advance(now_s_ = event_s);
      if (end_s == event_s) {
        end_first_flow(links_->first_to_end(), ended);
      } else {
        begin_due_flows();
      }
    }
  }

  // A running flow becomes the first of its lane, with nothing left to do.
  double stop(std::uint32_t handle, VirtualTime until) override {
    Waiting& flow = waiting_[handle];
    Lane& lane = lanes_[flow.lane];
    const auto behind = behind_.extract({flow.lane, flow.amount, flow.name.source, flow.name.sequence, handle});
    if (!behind && (lane.flows == 0 || lane.first.handle != handle)) return std::exchange(flow.amount, 0);
    links_->advance(now_s_ = std::min(kLastFlowTime_s, seconds(until)));
    const double done = lane.first_end - std::max(0.0, links_->stop(flow.lane));
    if (behind) put_behind(std::exchange(lane.first, flow.name), std::exchange(lane.first_end, flow.amount));
    start_stream(flow.lane, 0);
    return (std::exchange(lane.first_end, done) - done) / lane.penalty;
  }

  VirtualTime next() override { return rounded_flow_time(std::min(links_->next_end_s(), next_begin_s())); }

  // A flow that would end after the end of virtual time is still there.
  void rewind() override {
    for (std::uint32_t lane = 0; busy_lanes_ > 0; ++lane) {
      if (std::exchange(lanes_[lane].flows, 0U) == 0) continue;
      links_->stop(lane);
      --busy_lanes_;
    }
    begins_.clear();
    behind_.clear();
    links_->rewind();
    now_s_ = 0;
  }

  void serialize(Archive& archive, const std::function<Activity(std::uint32_t)>&) override {
    archive(*links_, waiting_, begins_, behind_, busy_lanes_, now_s_);
    for (Lane& lane : lanes_) archive(lane.flows, lane.first, lane.first_end);
  }

 private:
  struct Name {
    std::uint32_t source = 0, handle = 0;
    std::uint64_t sequence = 0;
  };
  struct Waiting {
    Name name{};
    double amount = 0;  // its bytes until it begins, its end while it is in `behind_`, and 0 when it has ended
    std::uint32_t lane = 0;

    void serialize(Archive& archive) { archive(name, amount, lane); }
  };
  // Ends are counted as needs, from the moment when the lane became busy.
  struct Lane {
    double flow_bound = 0, narrowest = 0, penalty = 1;
    double first_end = 0;
    Name first{};
    std::uint32_t flows = 0;
  };
  using Behind = std::tuple<std::uint32_t, double, std::uint32_t, std::uint64_t, std::uint32_t>;  // lane, end, name

  [[nodiscard]] double next_begin_s() {
    return begins_.empty() ? std::numeric_limits<double>::infinity() : seconds(LinkClock::time_of(begins_.front().key));
  }

  void start_stream(std::uint32_t index, double need) {
    const Lane& lane = lanes_[index];
    const auto flows = static_cast<double>(lane.flows);
    links_->start(index, {.weight = flows / lane.penalty,
                          .level = std::min(lane.flow_bound, lane.narrowest / flows) * lane.penalty,
                          .need = need});
  }

  void begin_due_flows() {
    due_.clear();
    for (; next_begin_s() == now_s_; begins_.pop()) due_.push_back(waiting_[begins_.front().item]);
    std::sort(due_.begin(), due_.end(), [](const Waiting& a, const Waiting& b) {
      return std::tie(a.name.source, a.name.sequence) < std::tie(b.name.source, b.name.sequence);
    });
    for (const Waiting& flow : due_) begin_flow(flow.lane, flow.name, flow.amount);
  }

  void begin_flow(std::uint32_t index, Name name, double bytes) {
    interruption_point();
    Lane& lane = lanes_[index];
    const double need = bytes * lane.penalty;
    if (++lane.flows == 1) {
      ++busy_lanes_;
      lane.first = name;
      lane.first_end = need;
      start_stream(index, need);
      return;
    }
    const double left = std::max(0.0, links_->stop(index));
    double end = lane.first_end + (need - left);
    if (need < left) {
      std::swap(name, lane.first);
      std::swap(end, lane.first_end);
    }
    put_behind(name, end);
    start_stream(index, std::min(need, left));
  }

  void put_behind(const Name& name, double end) {
    waiting_[name.handle].amount = end;
    behind_.emplace(waiting_[name.handle].lane, end, name.source, name.sequence, name.handle);
  }

  void end_first_flow(std::uint32_t index, std::vector<FlowEnd>& ended) {
    Lane& lane = lanes_[index];
    links_->stop(index);
    ended.push_back({rounded_flow_time(now_s_), lane.first.source, lane.first.sequence, lane.first.handle});
    waiting_[lane.first.handle].amount = 0;
    if (--lane.flows == 0) {
      --busy_lanes_;
      return;
    }
    const auto next = behind_.lower_bound({index, -std::numeric_limits<double>::infinity(), 0, 0, 0});
    const double ended_at = lane.first_end;
    std::tie(std::ignore, lane.first_end, lane.first.source, lane.first.sequence, lane.first.handle) = *next;
    behind_.erase(next);
    start_stream(index, lane.first_end - ended_at);
  }

  std::unique_ptr<SharedLinks> links_;
  std::vector<Lane> lanes_;
  std::vector<Waiting> waiting_;  // by handle
  MonotoneQueue begins_;          // of the waiting flows
  std::vector<Waiting> due_;
  std::set<Behind> behind_;  // the running flows that are not the first of their lane
  std::size_t busy_lanes_ = 0;
  double now_s_ = 0;
};

}  // namespace

std::unique_ptr<Traffic> make_lane_traffic(std::span<const double> capacities, std::size_t lanes,
                                           const std::function<StreamPath(std::size_t)>& path_of) {
  if (lanes >= 2 * kMinSharedStreams)
    if (const auto routes = find_shared_routes(capacities, lanes, path_of))
      return std::make_unique<LaneTraffic>(*routes, path_of);
  return std::make_unique<FluidTraffic>(capacities);
}

}  // namespace stakemine::network
