// SPDX-License-Identifier: Apache-2.0
/// trace.json: a timeline of a run in simulated time, as Chrome trace events (for Perfetto or chrome://tracing). It has
/// a lane for the rounds, one for faults of the network, and one for each miner. With more than 200 miners there is one
/// lane for each of the first 200 groups instead, with the times of the group's median miner; in asynchronous runs, one
/// for each of the first 200 miners. The lane `waits` has each round's row of waits.csv, and a counter its deepest
/// queue.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include <cstdint>
#include <memory>
#include <ostream>
#include <span>
#include <string>

namespace stakemine::report {

struct TraceLimits {
  std::uint64_t lanes = 200;
  std::uint64_t events = 1'000'000;  ///< about 120 bytes each
};

/// Writes after each round, so that memory does not grow with the number of rounds. The slices of a miner are
/// `assignment`, `result` and `sum` (the messages are on their way), `compute`, and `no assignment` and `no result` if a
/// message does not arrive. In synchronous rounds without chunks, `waiting` (for the other miners) and `idle` (no work
/// in this round) fill the gaps. Assignments that overlap get further lanes, and another one shows when the miner is
/// down. One object serves one run, under the virtual clock.
class Trace final : public protocol::WorkObserver, public protocol::RoundObserver {
 public:
  /// \param out must outlive this.
  explicit Trace(std::ostream& out, const TraceLimits& limits = {});
  ~Trace() override;

  void run_begins(const protocol::RunInfo& run) override;
  [[nodiscard]] bool observes(Round round) override;
  void request_ended(const protocol::EndedRequest& request) override;
  void work_ended(const protocol::EndedWork& work) override;
  [[nodiscard]] bool wants_assignments() const override;
  void round_recorded(std::span<const protocol::AssignmentRecord> assignments,
                      std::span<const protocol::AssignmentRecord> sums) override;
  /// Saves nothing, since the file is written during the run.
  void serialize(Archive&) override {}
  void round_finished(const protocol::RoundRecord& record) override;

  /// Ends the document. Call it once, at the end. \return a description of what was left out, empty if the trace is
  /// complete.
  std::string finish();

 private:
  class Picture;
  std::unique_ptr<Picture> picture_;
};

}  // namespace stakemine::report
