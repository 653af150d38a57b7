// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/protocol/protocol_config.hpp"

namespace stakemine::protocol {

const config::ObjectDescription& DispatchConfig::description() {
  static const auto described =
      config::Description<DispatchConfig>(
          "dispatch",
          "The allocation fills a queue for each miner. A miner gets one chunk at a time, and the next one when its "
          "response arrives. The deadline applies to each chunk.")
          .field("chunk", &DispatchConfig::chunk, "Number of shards in a chunk, for each core of its miner.",
                 {.range = config::between(1, 1e9)})
          .field("steal", &DispatchConfig::steal,
                 "Whether a miner whose queue is empty gets shards from the end of the longest queue.")
          .field("backups", &DispatchConfig::backups,
                 "Maximum number of further copies of a chunk. If no shard waits, a free miner gets a copy of the "
                 "oldest open chunk. The first response counts and is paid.",
                 {.range = config::between(0, 64)})
          .field("probe", &DispatchConfig::probe,
                 "Whether an overdue miner is sent empty messages, and gets work again when it answers one. Otherwise "
                 "it gets no more work in this round.");
  return described;
}

}  // namespace stakemine::protocol
