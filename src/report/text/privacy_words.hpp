// SPDX-License-Identifier: Apache-2.0
/// Answers the three questions that a hospital asks before it joins a network: what the coordinator learns about a
/// patient, what protection costs, and what happens when others drop out.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::report {

/// What epsilon means; empty if the task has no records.
[[nodiscard]] std::string guarantee_text(const experiment::PrivacyReport& privacy);
/// Costs in accuracy, bytes and time, and the rounds that were given up.
[[nodiscard]] std::string protection_text(const experiment::Summary& summary);
/// The records that the coordinator can read; empty if the task has no records.
[[nodiscard]] std::string leakage_text(const experiment::PrivacyReport& privacy);

/// Number of rounds in which secure aggregation gave up.
[[nodiscard]] std::uint64_t rounds_given_up(const experiment::Summary& summary);

/// One sentence for each of the three questions.
[[nodiscard]] std::vector<std::string> privacy_sentences(const experiment::Summary& summary);

}  // namespace stakemine::report
