// SPDX-License-Identifier: Apache-2.0
/// Laws between runs: how a change of a config must change its result, or must not. laws.cpp states their exceptions.
#pragma once

#include "system/random/laws/law_runner.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace stakemine::test {

struct LawCase {
  const LawRunner& runner;
  const LawRun& base;    ///< of a random config
  std::uint64_t number;  ///< of the case; it chooses among the forms of a law
};

struct Law {
  std::string_view name;
  /// \throws LawIsBroken, LawDoesNotApply
  void (*check)(const LawCase& law_case);
};

/// Cutting work or stake into parts must not change the answer (laws_of_parts.cpp).
void chunks_change_only_times(const LawCase& law_case);
void splitting_a_stake_changes_nothing(const LawCase& law_case);

/// A config that is known to have no random draws must not depend on its seed (laws_of_chance.cpp).
void exact_config_has_one_time(const LawCase& law_case);
void alike_rounds_have_one_time(const LawCase& law_case);

[[nodiscard]] std::span<const Law> laws();

}  // namespace stakemine::test
