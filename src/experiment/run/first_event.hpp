// SPDX-License-Identifier: Apache-2.0
/// Finds the first event that differs between two runs.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "engine/event_log.hpp"

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>

namespace stakemine::experiment {

struct EventSearch {
  std::optional<engine::EventDifference> difference;  ///< with an index that counts from the beginning of the runs
  std::string reason;                                 ///< short reason if no difference was found
};

/// Runs both configs in virtual time up to the end of `round` and compares their events since the end of round − 2.
/// \param round the first round whose digests differ, ≥ 1. Takes as long as both runs up to that round, and 72 bytes
/// for each event of about two rounds; gives up if there are more than 20 million. \throws the same errors as
/// simulate(), and Interrupted if `stop` is requested.
[[nodiscard]] EventSearch find_first_event(ExperimentConfig left, ExperimentConfig right, std::uint64_t round,
                                           const std::stop_token& stop = {});

}  // namespace stakemine::experiment
