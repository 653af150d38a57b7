// SPDX-License-Identifier: Apache-2.0
/// The words that other programs and papers use for keys and members. They only serve the hints of errors.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// The names that may be meant by an unknown one, the likeliest first. Not all of them need exist.
[[nodiscard]] std::vector<std::string> synonyms_of(std::string_view name);

/// Whether a key, such as "type" or "strategy", says only that something is chosen. It may stand in any section.
[[nodiscard]] bool is_word_for_choice(std::string_view name);

/// Whether a key, such as "max_share" or "stake_cap", asks for a limit on one miner's share.
[[nodiscard]] bool is_name_of_cap(std::string_view name);

/// "numRounds" gives "rounds", and "min_stake" gives "minimum_stake".
[[nodiscard]] std::string in_style_of_keys(std::string_view name);

}  // namespace stakemine::config
