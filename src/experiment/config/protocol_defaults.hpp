// SPDX-License-Identifier: Apache-2.0
/// The defaults of the section "protocol" that follow other sections. Their fields stay absent in the config.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstdint>

namespace stakemine::experiment {

/// Gives a service without `dispatch` its routing by stake, and takes that from a config that is no service any more.
void assume_routing(ExperimentConfig& config);

/// The value of /protocol/dispatch/per_core; false without `dispatch`.
[[nodiscard]] bool fetches_per_core(const ExperimentConfig& config);
/// The value that /protocol/dispatch/per_core has with this queue if it is absent.
[[nodiscard]] bool per_core_by_default(const ExperimentConfig& config, protocol::QueueOrder queue);

/// The value of /protocol/asynchronous/buffer.
[[nodiscard]] std::uint64_t buffer_size(const ExperimentConfig& config);
/// Refuses a buffer in which a robust rule could find no majority.
void check_buffer(const ExperimentConfig& config, config::Reader& reader);

/// Returns the section "protocol" with these defaults filled in. resolved_protocol() adds those of the hardware.
[[nodiscard]] protocol::ProtocolConfig protocol_with_defaults(const ExperimentConfig& config);

}  // namespace stakemine::experiment
