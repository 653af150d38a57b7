// SPDX-License-Identifier: Apache-2.0
/// One request to one node on real threads. The record owns the result, so a node that is late writes nothing that the
/// coordinator has given to somebody else.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/workload.hpp"

#include <atomic>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::protocol {

struct LiveErrand {
  // Set before it is sent:
  std::uint32_t node = 0;
  std::uint64_t tag = 0, bytes = 0, response_bytes = 0;
  engine::Travelling travelling = engine::Travelling::both;
  std::optional<network::TcpConnections> tcp;  ///< absent: as in a usual round
  /// Decides how long the node is busy; nothing: it does not respond. The end of the wait never interrupts this.
  std::function<std::optional<Duration>(VirtualTime arrival)> serve;
  bool is_served_by_node = true;  ///< false: `serve` uses the coordinator's state, and runs on its thread
  std::function<void(std::vector<double>& values)> compute;  ///< follows on the node's thread; may be null
  /// Called at most once on the coordinator's thread, also after the wait has ended.
  std::function<void(const LiveErrand& errand, VirtualTime arrival)> on_response;

  // Written by the coordinator:
  std::uint64_t id = 0;
  std::optional<std::uint32_t> leader;  ///< the node that has sent it, if the network has leaders and faults
  /// When the request was sent, when it left the coordinator's queue, and when it reached the node.
  VirtualTime sent{}, departed{}, began{};
  VirtualTime done = kNever;             ///< when the work ended; kNever if the wait ended before that was known
  std::uint8_t copies = 0, replies = 0;  ///< of the request: those in the node's mailbox so far, and those handled
  std::uint8_t responses = 0;            ///< copies that have arrived
  std::int64_t posted_ns = 0;            ///< real time at which it reached the node's mailbox
  bool is_collected = false;             ///< the coordinator has taken over what the node has written
  bool is_under_way = false;             ///< a response may still arrive
  std::atomic<bool> is_cancelled{false};

  // Written by the node. The coordinator reads them once the state is `finished`.
  std::int64_t started_ns = 0;   ///< real time at which a thread took it; also valid after withdraw()
  std::optional<Duration> busy;  ///< the result of `serve`
  std::vector<double> values;    ///< the result of `compute`
  bool has_computed = false;
  std::optional<std::string> memory_before;  ///< of the miner, if computing changes it and it can be saved
  std::exception_ptr failure;

  enum class State : std::uint32_t { waiting, serving, computing, finished, dropped };
  std::atomic<State> state{State::waiting};

  enum class Step : std::uint8_t { before_serving, before_computing, after_computing };
  /// The node's side. It does nothing for a second copy of the request, or after the wait has ended.
  void run(Workload& workload, const std::function<void(Step)>& on_step);
  /// Computes to the end, in a replay.
  void compute_again(Workload& workload);
  /// Gives the miner the memory that it had before. No other computation of it may have begun since.
  void undo(Workload& workload) const;
  /// Keeps the node from beginning, or waits until `serve` has returned. \return whether it had begun.
  [[nodiscard]] bool withdraw();

 private:
  /// Fills `memory_before`, so that undo() can restore it.
  void save_memory(Workload& workload);
  void compute_unless_cancelled(Workload& workload);
  void enter(State next);
};

}  // namespace stakemine::protocol
