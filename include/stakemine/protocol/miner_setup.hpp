// SPDX-License-Identifier: Apache-2.0
/// An image or input that each miner fetches before its first shard, and keeps until it fails (/task/setup).
#pragma once

#include "stakemine/config/forward.hpp"

namespace stakemine::protocol {

struct MinerSetup {
  double size_bytes = 0;
  double time_s = 0;  ///< after the download

  static const config::ObjectDescription& description();
};

}  // namespace stakemine::protocol
