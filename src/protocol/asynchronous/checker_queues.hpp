// SPDX-License-Identifier: Apache-2.0
/// The copies of an asynchronous run that wait for their checkers.
///
/// The checker is drawn when the copy is queued, so a miner's share of the checks depends neither on its speed nor on
/// its index. A fast miner could then fill the queues of slower checkers without end. So a miner gets no work of its
/// own while kMaxBacklog of its updates wait for a checker to begin (backpressure).
#pragma once

#include "protocol/asynchronous/work_piece.hpp"
#include "protocol/checks/weight_tree.hpp"

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// The miners among which a checker is drawn.
struct CheckerPool {
  std::span<const MinerIndex> working;  ///< have work in the current plan; the others check only if none of these may
  std::function<bool(MinerIndex)> is_working;
  /// Has the weight 1 for each miner that has met its latest deadline, and 0 for the others, who never may check.
  const WeightTree& responsive;
  std::function<bool(MinerIndex)> may_check;
};

class CheckerQueues {
 public:
  /// With a lower limit, miners of equal speed would often be idle.
  static constexpr std::uint32_t kMaxBacklog = 3;

  CheckerQueues(std::uint64_t seed, MinerIndex miners) : seed_(seed), miners_(miners) {}

  /// Draws one of the miners that have not had the piece, each with the same probability. Absent if there is none.
  [[nodiscard]] std::optional<MinerIndex> draw_checker(const WorkPiece& piece, const CheckerPool& pool);
  /// Queues the piece for its checker. Call it once after each successful draw. \param piece has at least one update.
  void push(MinerIndex checker, WorkPiece piece);
  /// Removes the oldest piece that waits for this checker, if there is one.
  [[nodiscard]] std::optional<WorkPiece> pop(MinerIndex checker);

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Whether so many updates of the miner wait that it gets no further work of its own.
  [[nodiscard]] bool has_full_backlog(MinerIndex author) const {
    return !backlogs_.empty() && backlogs_[author] >= kMaxBacklog;
  }
  [[nodiscard]] std::vector<WorkPiece*> pieces();

  void serialize(Archive& archive);

 private:
  std::uint64_t seed_;
  MinerIndex miners_;
  // These two are empty until the first copy. One map for all checkers would miss the cache in each step of a search.
  std::vector<std::map<std::uint64_t, WorkPiece>> queues_;  // [miners] each checker's pieces, by the number of the draw
  std::vector<std::uint32_t> backlogs_;  // [miners] the number of each author's updates that wait for a checker
  std::size_t size_ = 0;
  std::uint64_t draws_ = 0;
};

}  // namespace stakemine::protocol
