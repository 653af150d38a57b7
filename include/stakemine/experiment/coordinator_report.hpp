// SPDX-License-Identifier: Apache-2.0
/// The load of the coordinator, and what its handing out of chunks does.
#pragma once

#include <cstdint>
#include <optional>

namespace stakemine::experiment {

/// Use of the hub's link in each direction.
struct HubUse {
  std::uint64_t bytes_to_nodes = 0, bytes_to_hub = 0;
  double utilisation_to_nodes = 0, utilisation_to_hub = 0;  ///< used share of its bandwidth over the whole run
  std::optional<double> huge_to_nodes{}, huge_to_hub{};     ///< the bytes, if they exceed 2^63
};

struct CoordinatorReport {
  double messages_per_s = 0;            ///< that it sends and receives, over the whole run
  std::optional<double> utilisation{};  ///< the share of the time that they take; absent without a time for messages
};

struct DispatchReport {
  std::uint64_t chunks = 0;  ///< with copies
  std::uint64_t stolen_shards = 0, backup_shards = 0;
  /// The share that goes to other miners than in proportion to their first stakes: Σ |share − share of stake| / 2.
  /// Absent without any work or pay.
  std::optional<double> work_moved{}, pay_moved{};
};

}  // namespace stakemine::experiment
