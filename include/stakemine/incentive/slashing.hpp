// SPDX-License-Identifier: Apache-2.0
/// Slashing: offenders lose stake. Each offence takes its own fraction plus a correlated part, which grows with the
/// stake of all recent offenders: a single mistake costs little, a coordinated attack costs everything. The formula is
/// Ethereum's (consensus specifications, Bellatrix, 2022: a fixed part at once, and three times the share of stake
/// slashed within 8192 epochs); there the two parts are taken at different times, here together.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/core/archive.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::incentive {

struct SlashingOptions {
  double correlation = 3;     ///< ≥ 0; factor of the offenders' share of all stake; 0: no correlated part
  std::uint64_t window = 36;  ///< rounds, ≥ 1, including the current one
  static const config::ObjectDescription& description();
};

enum class OffenceKind : std::uint8_t { invalid_result, wrong_result, equivocation, downtime, missed_votes, forgery };
/// The keys of their penalties in a config, by OffenceKind.
inline constexpr std::array<std::string_view, 6> kOffenceNames{"invalid_result", "wrong_result", "equivocation",
                                                               "downtime", "missed_votes", "forgery"};

/// An offence and its penalty.
struct Offence {
  std::uint32_t offender = 0;
  double fraction = 0;  ///< share of the offender's stake, in [0, 1]
  OffenceKind kind = OffenceKind::invalid_result;
  std::uint64_t round = 0;  ///< in which it began; stake that was withdrawn in an earlier round is not slashed
};

/// Keeps the offenders' stake of the window. Not thread-safe; copyable.
class Slashing {
 public:
  /// \throws UserError naming the option.
  explicit Slashing(const SlashingOptions& options);

  /// Settles the offences of one round, before its rewards. T is the sum of stakes before this round's slashes. W is
  /// the stake of all offenders in the window, including this round; each is counted once, with its stake at its
  /// latest offence. An offence takes
  ///   ⌊stake · min(1, fraction + correlation · W / T)⌋
  /// of the offender's remaining stake; several offences of one offender are applied one after another. The order of
  /// different offenders does not matter. \param round not lower than in the last call. \param[in,out] stakes [miners],
  /// in units; reduced by the slashes. \returns the stake that each offence took; the caller decides where it goes.
  /// O(miners + offences · log offences).
  std::vector<std::uint64_t> settle(std::uint64_t round, std::span<const Offence> offences,
                                    std::span<std::uint64_t> stakes);

  void serialize(Archive& archive) { archive(at_fault_, last_round_, correlated_part_); }

  /// correlation · W / T at the last settlement.
  [[nodiscard]] double correlated_part() const { return correlated_part_; }

 private:
  struct AtFault {
    std::uint64_t round;
    double stake;

    void serialize(Archive& archive) { archive(round, stake); }
  };

  SlashingOptions options_;
  std::map<std::uint32_t, AtFault> at_fault_;  // by offender
  std::uint64_t last_round_ = 0;
  double correlated_part_ = 0;
};

}  // namespace stakemine::incentive
