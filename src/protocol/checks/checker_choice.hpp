// SPDX-License-Identifier: Apache-2.0
/// Decides which miners compute the copies that verification wants.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// How the checkers of a round are chosen.
enum class CheckerDraw : std::uint8_t {
  identity,         ///< all with the same probability
  stake,            ///< by stake, each copy on its own
  with_repetition,  ///< by stake, and a miner may hold several votes on the same shards
  pieces,           ///< by the CopyDealer
};

/// \param rule may be null. \param miners the number of those that can work.
[[nodiscard]] inline CheckerDraw checker_draw(const ProtocolConfig& protocol, const Verification* rule,
                                              std::uint64_t miners) {
  if (rule == nullptr || rule->most_updates() == 1) return CheckerDraw::identity;
  const bool retries_audits_in_pieces = protocol.pieces && rule->maximum_copies() == 1;  // Audits have no "checkers".
  if (rule->checkers() == Checkers::identity && !retries_audits_in_pieces) return CheckerDraw::identity;
  if (rule->maximum_copies() > miners) return CheckerDraw::with_repetition;
  return protocol.pieces ? CheckerDraw::pieces : CheckerDraw::stake;
}

/// A miner that may be chosen. It is known by its index in a list of these.
struct CheckerCandidate {
  std::uint64_t weight = 0;  ///< its stake, or 1; with 0, it checks nothing
  bool is_available = true;
  bool has_share = true;  ///< whether it has a part in the round's first work
};

/// The candidates that must not get some shards, because they have had them.
using ShardHolders = std::vector<std::uint32_t>;

struct CopyToDeal {
  std::uint64_t shards = 0;
  ShardHolders* holders = nullptr;  ///< grows with each choice
};

struct DealtCopy {
  std::size_t copy = 0;
  std::uint32_t checker = 0;
};

/// Some candidates are *checkers*. The others are the *reserve*, which gets only the copies that no checker may take.
class CheckerChoice {
 public:
  virtual ~CheckerChoice() = default;

  enum class State : std::uint8_t { unavailable, busy, free };
  /// The available candidates are free at first.
  virtual void set_state(std::uint32_t candidate, State state) = 0;

  enum class Among : std::uint8_t { checkers, all };
  /// Chooses among the available candidates. Copies that none may take are missing from the result.
  [[nodiscard]] virtual std::vector<DealtCopy> deal(std::span<const CopyToDeal> copies, Among among) = 0;
  /// Draws a free checker for a backup.
  [[nodiscard]] virtual std::optional<std::uint32_t> draw_free(const ShardHolders& holders) = 0;
  /// Notes that the candidate has got these shards in another way than by deal().
  virtual void add_holder(ShardHolders& holders, std::uint32_t candidate) const { holders.push_back(candidate); }

  /// Whether the free checkers have half of the weight of the available ones.
  [[nodiscard]] virtual bool is_half_free() const = 0;
  /// Whether a copy may then move or get a backup. \param waits_for the holder from whose queue it would move.
  [[nodiscard]] virtual bool may_replace(const ShardHolders& holders, std::optional<std::uint32_t> waits_for) const = 0;
  /// The most backups of a copy, while `open` of `all` copies have not arrived.
  [[nodiscard]] virtual std::uint32_t most_backups(std::size_t open, std::size_t all) const = 0;
};

}  // namespace stakemine::protocol
