// SPDX-License-Identifier: Apache-2.0
/// Lets today's code read the journals of earlier releases, by supplying what they lack.
#pragma once

#include "stakemine/study/study.hpp"

#include <cstdint>
#include <span>

namespace stakemine::study {

/// Whether the first line of a journal in this format ends with a checksum.
[[nodiscard]] bool has_head_checksum(std::uint64_t format);
/// Whether the records belong to a scaling study that searches for limits.
[[nodiscard]] bool has_limit_search(std::span<const TrialRecord> records);
/// The kind of a note that was stored without one. Only here is a warning recognised by its words.
[[nodiscard]] std::string kind_of_old_note(std::string_view topic, std::string_view text);

}  // namespace stakemine::study
