// SPDX-License-Identifier: Apache-2.0
/// Work of an asynchronous run that another miner must repeat: it has timed out, or verification wants a copy. A copy
/// waits for a checker that is drawn at random. Work that has timed out goes to the next free miner that has not had it
/// yet, and so does a copy for which no checker can be drawn. A miner does both before it gets work of its own.
///
/// A copy uses the version of the model from which the original update was computed. Once verification has reached a
/// decision, the update and its copies together fill one slot in the buffer.
#pragma once

#include "protocol/asynchronous/checker_queues.hpp"

#include <deque>
#include <optional>
#include <unordered_map>
#include <vector>

namespace stakemine::protocol {

class OwedWork {
 public:
  /// \param parts, \param round must outlive this.
  OwedWork(const RunParts& parts, const RoundState& round)
      : parts_(parts), round_(round), checks_(parts.setup.seed, parts.population.size()) {}

  /// Whether the config asks for copies.
  [[nodiscard]] bool has_copies() const { return most_copies() > 1; }
  /// Whether the config asks for copies or for retries.
  [[nodiscard]] bool is_used() const { return has_copies() || parts_.setup.protocol.reassign > 0; }
  /// Gives the miner a piece, if there is one for it.
  [[nodiscard]] const WorkPiece* give_to(MinerIndex miner);
  /// The piece on which the miner works; null if that is its own work.
  [[nodiscard]] const WorkPiece* of(MinerIndex miner) const;
  /// Takes back the piece on which the miner works. If it works on its own assignment, which has these shards and this
  /// tag, returns a new piece for that.
  [[nodiscard]] WorkPiece take_from(MinerIndex miner, ShardRange shards, std::uint64_t tag);
  /// Queues the piece if a further miner must compute it. Returns a piece that gets no further update: this one if it
  /// is finished, or an older one that is given up.
  [[nodiscard]] std::optional<WorkPiece> pass_on(WorkPiece piece);
  /// Takes back the copies that wait for a miner that cannot check now.
  void release_copies(MinerIndex checker);
  /// Whether draw_checkers() must be called before the current event ends.
  [[nodiscard]] bool needs_draws() const { return !undrawn_.empty() || !to_wake_.empty(); }
  /// Draws a checker for each copy that has none. Returns the miners that may have work now: these checkers, and the
  /// miners whose backlog has shrunk.
  [[nodiscard]] std::vector<MinerIndex> draw_checkers(const CheckerPool& pool);
  [[nodiscard]] bool has_full_backlog(MinerIndex miner) const { return checks_.has_full_backlog(miner); }
  /// Whether the miner checks an update whose author has a full backlog.
  [[nodiscard]] bool holds_author(MinerIndex checker) const {
    const WorkPiece* const piece = given_.empty() ? nullptr : of(checker);
    return piece != nullptr && !piece->copies.empty() && has_full_backlog(piece->author());
  }
  /// All updates that still wait for copies.
  [[nodiscard]] std::vector<WorkPiece::Copy*> held_copies();

  void serialize(Archive& archive) { archive(waiting_, checks_, given_); }

 private:
  [[nodiscard]] std::uint32_t most_copies() const;
  /// Whether a further miner must compute the piece, as a retry or as a copy.
  [[nodiscard]] bool needs_another(const WorkPiece& piece) const;
  /// Removes the checker's oldest copy, and lists its author to be woken, because the author's backlog has shrunk.
  [[nodiscard]] std::optional<WorkPiece> pop_copy(MinerIndex checker);
  /// Removes the oldest waiting piece that the miner has not had yet.
  [[nodiscard]] std::optional<WorkPiece> pop_waiting(MinerIndex miner);

  const RunParts& parts_;
  const RoundState& round_;
  std::deque<WorkPiece> waiting_;                    // pieces that any miner may take
  CheckerQueues checks_;                             // pieces that wait for their drawn checker
  std::unordered_map<MinerIndex, WorkPiece> given_;  // by the miner that works on it

  // These two are empty between events.
  std::vector<WorkPiece> undrawn_;  // copies that have no checker yet
  std::vector<MinerIndex> to_wake_;
};

}  // namespace stakemine::protocol
