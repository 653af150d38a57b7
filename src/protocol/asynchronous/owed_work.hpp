// SPDX-License-Identifier: Apache-2.0
/// Work of an asynchronous run that another miner must repeat: it has timed out, or verification wants a copy. The next
/// miner that is free takes the oldest piece that it has not had yet, before it gets work of its own.
///
/// A copy uses the version of the model from which the original update was computed. Once verification has reached a
/// decision, the update and its copies together fill one slot in the buffer.
#pragma once

#include "protocol/asynchronous/pending_updates.hpp"
#include "protocol/books/ended_assignment.hpp"

#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace stakemine::protocol {

/// Some shards on one model, with the updates that have arrived for them.
struct WorkPiece {
  struct Copy {
    EndedAssignment ended;
    UpdateHandle update;  ///< null for an honest copy, which equals the true value of the first one

    void serialize(Archive& archive) { archive(ended, update); }
  };
  ShardRange shards{};
  std::uint64_t finished_rounds = 0;  ///< when the first of the updates was ordered
  double draw = 0;                    ///< for the verification
  std::vector<Copy> copies{};
  std::vector<MinerIndex> asked{};

  void serialize(Archive& archive) { archive(shards, finished_rounds, draw, copies, asked); }
};

class OwedWork {
 public:
  /// \param parts, \param round must outlive this.
  OwedWork(const RunParts& parts, const RoundState& round) : parts_(parts), round_(round) {}

  /// Whether the config asks for copies.
  [[nodiscard]] bool has_copies() const { return most_copies() > 1; }
  [[nodiscard]] bool is_used() const { return has_copies() || parts_.setup.protocol.reassign > 0; }
  /// Gives the miner a piece, if there is one for it.
  [[nodiscard]] const WorkPiece* give_to(MinerIndex miner);
  /// The piece on which the miner works; null if that is its own work.
  [[nodiscard]] const WorkPiece* of(MinerIndex miner) const;
  /// Takes it back. If there is none, the miner's own assignment with this tag begins a new one.
  [[nodiscard]] WorkPiece take_from(MinerIndex miner, ShardRange shards, std::uint64_t tag);
  /// Keeps the piece for another miner if it needs one. \return a piece that gets no further update, if there is one.
  [[nodiscard]] std::optional<WorkPiece> pass_on(WorkPiece piece);
  /// All updates that still wait for copies.
  [[nodiscard]] std::vector<WorkPiece::Copy*> held_copies();

  void serialize(Archive& archive) { archive(waiting_, given_); }

 private:
  [[nodiscard]] std::uint32_t most_copies() const;
  [[nodiscard]] bool needs_another(const WorkPiece& piece) const;

  const RunParts& parts_;
  const RoundState& round_;
  std::deque<WorkPiece> waiting_;
  std::map<MinerIndex, WorkPiece> given_;
};

}  // namespace stakemine::protocol
