// SPDX-License-Identifier: Apache-2.0
/// Determines the kind and the penalty of each offence, and the round in which it began. Downtime and missed votes are
/// judged at the end of an epoch, and are dated to the first miss in that epoch.
#pragma once

#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class OffenceBook {
 public:
  /// \param parts must outlive this.
  explicit OffenceBook(RunParts& parts);

  struct Judged {
    std::vector<incentive::Offence> slashed;  ///< in the order of their kinds
    std::vector<std::uint32_t> offenders;     ///< whether or not they are slashed
  };
  /// Call it once for each round, before the payroll settles it.
  [[nodiscard]] Judged judge(const RoundState& round);
  void serialize(Archive& archive) { archive(first_miss_, votes_); }

 private:
  struct Votes {
    std::uint64_t due = 0, missed = 0;
    Round first_miss = 0;
    void serialize(Archive& archive) { archive(due, missed, first_miss); }
  };
  /// Returns the offence with the share of the stake that the config slashes for its kind.
  [[nodiscard]] incentive::Offence with_penalty(const RoundOffence& offence, Round round) const;
  /// Notes the round of each miner's first miss in the epoch, and counts the due and the missed votes of each
  /// validator.
  void count_misses(const RoundState& round);
  /// These two end an epoch. They add the miners and the validators that have missed too much to `judged`.
  void judge_downtime(Round round, Judged& judged);
  void judge_votes(Judged& judged);

  RunParts& parts_;
  incentive::SlashingConfig penalties_;
  // [miners] the round of the first miss in this epoch, or 0. It is empty unless stake can be withdrawn, because the
  // date only decides which withdrawn stake is slashed.
  std::vector<Round> first_miss_;
  std::vector<Votes> votes_;  // [validators] in this epoch; empty unless missed votes are slashed
};

}  // namespace stakemine::protocol
