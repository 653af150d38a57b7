// SPDX-License-Identifier: Apache-2.0
/// The file recording.csv, from which `stress --replay` repeats a run that has failed.
#pragma once

#include "protocol/live/recording.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::stress {

/// How one run of a test differs from the config.
struct RunVariation {
  bool is_batched = false;                    ///< requests travel in batches, and the run must equal virtual time
  double pace = 0;                            ///< as in protocol::Recording
  std::optional<std::uint64_t> fault_seed{};  ///< for with_random_faults()
  std::optional<std::uint64_t> pause_seed{};  ///< for NodePauses; a replay does not need it
};

[[nodiscard]] std::string recording_text(const RunVariation& variation, const protocol::Recording& recording);
/// Replaces the entries of the recording. \throws UserError with the number of a line that is not legal.
[[nodiscard]] RunVariation read_recording(std::string_view text, protocol::Recording& recording);

}  // namespace stakemine::stress
