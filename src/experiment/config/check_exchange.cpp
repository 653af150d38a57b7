// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/check_config.hpp"
#include "experiment/config/refusals.hpp"

#include <fmt/core.h>

namespace stakemine::experiment {

void check_exchange(const ExperimentConfig& config, config::Reader& reader) {
  if (!config.exchange.compression.empty() && !config.task.make()->sends_model_updates())
    refuse(reader, "/exchange/compression",
           "has no effect, because the updates of this task have a fixed size; choose the task \"learning\", or "
           "remove it (a synthetic task has /task/result_size instead)");
  if (config.exchange.compresses_downloads() && !config.task.make()->sends_model_updates())
    refuse(reader, "/exchange/download_compression",
           R"(has no effect, because this task sends no model; choose the task "learning" or "timing", or remove it)");
  const auto* const gossip = config.exchange.pattern.options_as<network::GossipOptions>();
  if (gossip != nullptr && gossip->formation == network::GossipFormation::grid &&
      gossip->places() < config.miner_count())
    refuse(reader, "/exchange/dimensions",
           fmt::format("gives a grid of {} places for {} miners; raise it, or \"size\"", gossip->places(),
                       config.miner_count()));
}

}  // namespace stakemine::experiment
