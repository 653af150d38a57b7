// SPDX-License-Identifier: Apache-2.0
/// Transfers on a FluidSystem. Each starts at a known time, and the fluid model determines its end.
#pragma once

#include "stakemine/core/time.hpp"

#include "network/fluid_system.hpp"
#include "network/handle_index.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::network {

inline constexpr double kLastFlowTime_s = 9.2e9;  ///< the end of virtual time

/// Rounds to the nanosecond; kNever from the end of virtual time on.
[[nodiscard]] inline VirtualTime rounded_flow_time(double time_s) {
  return time_s < kLastFlowTime_s ? VirtualTime{duration_from_seconds(time_s)} : kNever;
}

/// One transfer. Flows at equal times are ordered by (source, sequence), which is unique.
struct Flow {
  VirtualTime begins{};  ///< arrival at the links; not kNever
  std::uint32_t source = 0;
  std::uint64_t sequence = 0;
  std::uint32_t handle = 0;  ///< chosen by the caller
  std::uint32_t lane = 0;    ///< only for sharing/lane_traffic.hpp
  Activity activity;         ///< its uses must not change or move until it has ended

  void serialize(Archive& archive) { archive(begins, source, sequence, handle); }
};

struct FlowEnd {
  VirtualTime time{};  ///< rounded to the nanosecond
  std::uint32_t source = 0;
  std::uint64_t sequence = 0;
  std::uint32_t handle = 0;

  void serialize(Archive& archive) { archive(time, source, sequence, handle); }
};

/// The results are a function of the flows alone. They do not depend on the order of add() or on the steps of
/// run_until().
class Traffic {
 public:
  virtual ~Traffic() = default;

  /// Adds a flow that begins at or after the time of the last run_until().
  virtual void add(const Flow& flow) = 0;
  /// Processes all events before `until`, and appends the flows that end. Their rounded end may equal `until`.
  virtual void run_until(VirtualTime until, std::vector<FlowEnd>& ended) = 0;
  /// Drops the remaining work of a flow, which then ends at `until`, or when it begins. Returns that work: 0 if the
  /// flow has just ended, and at least its whole work if it has not begun. \param until of the last run_until().
  virtual double stop(std::uint32_t handle, VirtualTime until) = 0;
  /// Lower bound on the next end; kNever if no flow ends before the end of virtual time.
  [[nodiscard]] virtual VirtualTime next() = 0;
  /// Forgets all flows, and sets the time to 0.
  virtual void rewind() = 0;
  /// Saves or restores all flows. \param activity_of returns the activity of the flow with a handle.
  virtual void serialize(Archive& archive, const std::function<Activity(std::uint32_t)>& activity_of) = 0;
};

class FluidTraffic final : public Traffic {
 public:
  /// \param capacities must outlive this.
  explicit FluidTraffic(std::span<const double> capacities) : capacities_(capacities), system_(capacities) {}

  void add(const Flow& flow) override;
  void run_until(VirtualTime until, std::vector<FlowEnd>& ended) override;
  double stop(std::uint32_t handle, VirtualTime until) override;
  [[nodiscard]] VirtualTime next() override;
  void rewind() override { *this = FluidTraffic{capacities_}; }
  void serialize(Archive& archive, const std::function<Activity(std::uint32_t)>& activity_of) override {
    archive(system_, waiting_, running_);
    for (Flow& flow : waiting_) flow.activity = activity_of(flow.handle);
    if (archive.reads()) ids_ = {};
  }

 private:
  struct Running {
    std::uint32_t source = 0, handle = 0;
    std::uint64_t sequence = 0;
  };
  static constexpr std::uint32_t kEnded = HandleIndex::kNone, kWaiting = kEnded - 1, kStoppedEarly = kEnded - 2;

  [[nodiscard]] double next_s();
  void begin_due();
  void index_flows();

  std::span<const double> capacities_;
  FluidSystem system_;
  std::vector<Flow> waiting_;     ///< a heap
  std::vector<Running> running_;  ///< by FluidSystem::Id; the handle of an unused entry is kEnded
  std::vector<FluidSystem::Id> finished_;
  HandleIndex ids_;  ///< by handle: the FluidSystem::Id, or one of the constants above
};

}  // namespace stakemine::network
