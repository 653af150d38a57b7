// SPDX-License-Identifier: Apache-2.0
/// Counts votes by stake, as one observer sees them: the stake for each digest, whether one has a quorum, and who voted
/// twice. There is one tally per round and phase (prevote, precommit). Castro and Liskov 1999, "Practical Byzantine
/// fault tolerance"; by stake, Buchman, Kwon and Milosevic 2018, "The latest gossip on BFT consensus".
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::consensus {

/// The content of a vote: the digest of an aggregate, or nullopt ("nil"): no acceptable proposal arrived in time.
using Ballot = std::optional<std::uint64_t>;

/// Two contradicting votes of one voter: evidence for slashing.
struct Equivocation {
  std::uint32_t voter;
  Ballot first, second;
  [[nodiscard]] bool operator==(const Equivocation&) const = default;
};

enum class VoteOutcome {
  counted,
  repeated,    ///< the same vote again: a duplicated message
  equivocated  ///< different from the voter's first vote, which alone counts
};

/// A ballot has a quorum if 3 · held > 2 · total stake, exactly. Two quorums for different ballots share more than a
/// third of the stake, so if at most a third votes twice, no two observers find different quorums. Not thread-safe.
class QuorumTally {
 public:
  /// \param stake [voters], in units.
  explicit QuorumTally(std::span<const std::uint64_t> stake);

  /// Adds a vote. A voter's first vote counts, later ones don't. \param voter < voters. O(log ballots).
  VoteOutcome add(std::uint32_t voter, Ballot ballot);

  /// The ballot (a digest, or nil) that has a quorum; nullopt if there is none. Without any stake there is none.
  [[nodiscard]] const std::optional<Ballot>& quorum() const { return quorum_; }
  /// The stake of the voters whose first vote was for this ballot.
  [[nodiscard]] std::uint64_t held(const Ballot& ballot) const;
  /// The stake of all who have voted.
  [[nodiscard]] std::uint64_t voted() const { return voted_; }
  [[nodiscard]] std::uint64_t total() const { return total_; }
  /// Whether some ballot can still reach a quorum.
  [[nodiscard]] bool is_open() const;
  /// One entry for each voter that equivocated, in the order of detection.
  [[nodiscard]] std::span<const Equivocation> equivocations() const { return equivocations_; }

 private:
  [[nodiscard]] bool is_quorum(std::uint64_t held) const;

  std::vector<std::uint64_t> stake_;
  std::vector<std::optional<Ballot>> votes_;
  std::vector<std::uint8_t> has_equivocated_;
  std::map<Ballot, std::uint64_t> held_;
  std::optional<Ballot> quorum_;
  std::vector<Equivocation> equivocations_;
  std::uint64_t total_ = 0, voted_ = 0;
};

}  // namespace stakemine::consensus
