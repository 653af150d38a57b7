// SPDX-License-Identifier: Apache-2.0
/// Diagnoses one size of a network: what each setting, levelling or purchase gains alone. A *levelling* brings the
/// worst group, link or region up to the others, and a *purchase* makes hardware faster for all. A *relief* is the
/// change that removes a limit. Of a ProposedChange, `moderate` is what is advised, and `complete` is the full relief.
#pragma once

#include "study/scale/evaluate/designs.hpp"

namespace stakemine::study {

/// Finds the shared links that limit the largest size, and the time limits within which none of its updates arrives.
[[nodiscard]] LimitingFields limiting_fields(Evaluator& evaluator);

struct SizeAdvice {
  std::vector<Remedy> remedies{};  ///< the confirmed ones first, and then by effective time
  std::vector<LimitGain> gains{};  ///< of the time limits, if they are too short
  std::map<std::string, std::vector<std::string>> slow_parts{};  ///< as in Decision
  std::uint64_t unlisted_changes = 0;                            ///< as in Decision
  bool only_faster_miners_help = false;
};
/// Finds the changes that gain alone at this size, and confirms them on new seeds.
[[nodiscard]] SizeAdvice advise_size(Designs& designs, std::uint64_t nodes);

/// Returns the time of a round without and with noise in the miners' speeds; nothing unless it differs notably.
[[nodiscard]] std::optional<BeforeAndAfter> effect_of_noise(Evaluator& evaluator, std::uint64_t nodes);

}  // namespace stakemine::study
