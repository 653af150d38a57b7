// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/coordinator_machine.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/memory.hpp"

#include "protocol/work/chunk_queues.hpp"

#include <limits>

#include <fmt/core.h>

namespace stakemine::experiment {

CoordinatorMachine::CoordinatorMachine(const ExperimentConfig& config, FaultyNetwork& faulty,
                                       protocol::ProtocolSetup& setup)
    : carrier_{.messages = faulty.of_messages(), .nodes = faulty.of_miners(), .tallies = &faulty.faults_by_request()} {
  // A tree has the queues of all its parents, also that of the coordinator. Only validators are reached directly.
  if (config.exchange.is_tree() && config.validators.empty()) return;
  carrier_.message_time = config.protocol.message_time();
  const bool can_be_late = config.protocol.deadline_s || !config.validators.empty();
  if (carrier_.message_time > Duration{0}) carrier_.queue_times = &times_.emplace(setup.population->latency_s.size());
  if (can_be_late) setup.queue_times = carrier_.queue_times;
  setup.carrier = &carrier_;
}

engine::Transport& CoordinatorMachine::connect(network::Network& links, engine::Transport& inner) {
  carrier_.links = &links;
  if (carrier_.message_time == Duration{0}) return inner;
  return transport_.emplace(inner, carrier_.message_time, carrier_.queue_times);
}

void check_chunks(const ExperimentConfig& config, const protocol::Population& population,
                  const protocol::Workload& workload) {
  if (!config.protocol.dispatch) return;
  // A miner has a queue and open messages. A chunk has entries in the plan, the books and the history, and an update
  // that attackers may need twice.
  constexpr double kMinerBytes = 1500, kChunkBytes = 400, kNumberBytes = 16, kUsableShare = 0.8;
  const std::uint64_t chunks = protocol::most_chunks(config.protocol, workload.shards(), config.miner_count());
  const protocol::DispatchConfig& rules = *config.protocol.dispatch;
  double open_chunks = 0;
  for (const protocol::PopulationGroup& group : population.groups)
    open_chunks += static_cast<double>(protocol::workers_of(rules, group.host.cores, workload.shards())) * group.count *
                   (1 + rules.prefetch);
  const double bytes =
      kMinerBytes * open_chunks +
      static_cast<double>(chunks) * (kChunkBytes + kNumberBytes * static_cast<double>(workload.update_size()));
  const double limit = config.runtime.memory_limit_bytes.value_or(
      kUsableShare * free_memory_bytes().value_or(std::numeric_limits<double>::infinity()));
  if (bytes <= limit && open_chunks < 0x1p32) return;
  const auto in_gigabytes = [](double size) {
    return size < 1e11 ? fmt::format("{:.3g} GB", size / 1e9) : fmt::format("{:.0f} GB", size / 1e9);
  };
  throw UserError(
      fmt::format("{}: /protocol/dispatch/chunk: up to {} chunks in a round would need about {} of memory, and {} may "
                  "be used; choose larger chunks, or fewer backups or miners{}",
                  config.file, chunks, in_gigabytes(bytes), in_gigabytes(limit),
                  rules.per_core || rules.prefetch > 0 ? ", or remove per_core and prefetch" : ""));
}

}  // namespace stakemine::experiment
