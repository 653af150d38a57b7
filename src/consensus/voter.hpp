// SPDX-License-Identifier: Apache-2.0
/// Decides the votes of an honest validator in one round of agreement: propose, prevote, precommit, commit; if an
/// attempt fails, the phases are repeated with another proposer. This is the voter of Tendermint (Buchman, Kwon and
/// Milosevic 2018, "The latest gossip on BFT consensus", algorithm 1).
#pragma once

#include "consensus/quorum.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::consensus {

/// A digest, and the attempt (from 1) in which it had a quorum of prevotes; 0 if it has had none.
struct ProvenDigest {
  std::uint64_t digest = 0, attempt = 0;
};

/// Not thread-safe; copyable. It does not check the content of proposals: that is up to the holder of the aggregate.
class Voter {
 public:
  /// The digest that it proposes if it is the proposer. \param digest of the aggregate, as the coordinator sent it.
  [[nodiscard]] std::uint64_t propose(std::uint64_t digest) const { return locked_.value_or(digest); }
  /// \param proposal nullopt: none arrived.
  [[nodiscard]] Ballot prevote(const Ballot& proposal) const { return locked_ ? locked_ : proposal; }
  /// Locks on the digest that it precommits. \param prevotes the ballot with a quorum of prevotes; nullopt: none.
  Ballot precommit(const std::optional<Ballot>& prevotes) {
    if (!prevotes || !*prevotes) return std::nullopt;
    return locked_ = *prevotes;
  }

  // These forms know the attempts, so that a proposal can lift an outdated lock (lines 22 to 43 of the algorithm).
  /// \param known the aggregate's digest, or the latest one for which others have shown a quorum of prevotes.
  [[nodiscard]] ProvenDigest propose_proven(const ProvenDigest& known) const {
    return locked_ && locked_in_ >= known.attempt ? ProvenDigest{*locked_, locked_in_} : known;
  }
  /// Votes nil if it is locked on another digest, and the proposal's proof is older than that lock.
  [[nodiscard]] Ballot prevote_proven(const ProvenDigest& proposal) const {
    const bool accepts = !locked_ || locked_ == proposal.digest || proposal.attempt >= locked_in_;
    return accepts ? Ballot{proposal.digest} : std::nullopt;
  }
  Ballot precommit_in(std::uint64_t attempt, const std::optional<Ballot>& prevotes) {
    if (prevotes && *prevotes) locked_in_ = attempt;
    return precommit(prevotes);
  }

  /// Commits the first digest with a quorum; later calls change nothing. \param precommits the ballot with a quorum of
  /// precommits; nullopt: none.
  void commit(const std::optional<Ballot>& precommits) {
    if (precommits && !committed_) committed_ = *precommits;
  }

  [[nodiscard]] const Ballot& locked() const { return locked_; }
  [[nodiscard]] const Ballot& committed() const { return committed_; }

 private:
  Ballot locked_, committed_;
  std::uint64_t locked_in_ = 1;
};

}  // namespace stakemine::consensus
