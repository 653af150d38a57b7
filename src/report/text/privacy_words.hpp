// SPDX-License-Identifier: Apache-2.0
/// Answers the three questions that a hospital asks before it joins a network: what the coordinator learns about a
/// patient, what protection costs, and what happens when others drop out.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <string>

namespace stakemine::report {

/// What epsilon means; empty if the task has no records.
[[nodiscard]] std::string guarantee_text(const experiment::PrivacyReport& privacy);
/// Costs in accuracy, bytes and time, and the rounds that were given up.
[[nodiscard]] std::string protection_text(const experiment::Summary& summary);
/// The records that the coordinator can read; empty if the task has no records.
[[nodiscard]] std::string leakage_text(const experiment::PrivacyReport& privacy);

/// A sentence with epsilon and the cost in the measure that fits the task; empty if neither is known.
[[nodiscard]] std::string protection_sentence(const experiment::Summary& summary);
/// A sentence about the records that the coordinator can read; empty if the task has no records.
[[nodiscard]] std::string reading_sentence(const experiment::PrivacyReport& privacy);
/// A sentence about miners that drop out.
[[nodiscard]] std::string drop_outs_sentence(const experiment::Summary& summary);

}  // namespace stakemine::report
