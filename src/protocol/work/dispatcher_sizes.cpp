// SPDX-License-Identifier: Apache-2.0
/// The part of the Dispatcher that finds the size of a chunk, and follows the workers that a policy leaves idle. Asking
/// all of these after each event would take quadratic time.
#include "protocol/work/dispatcher.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {

std::uint64_t Dispatcher::size_of_chunk(Worker& worker) {
  const Population& population = parts_.population;
  const auto cores =
      static_cast<std::uint64_t>(rules_.per_core ? 1 : population.groups[population.group[worker.miner]].host.cores);
  const std::uint64_t usual = rules_.chunk * cores;
  if (sizes_ == nullptr || queue_->waiting_shards() == 0) return usual;  // A copy has the size of its original.
  count_presence(worker);                                                // It may have come back unnoticed.
  return sizes_->chunk({.miner = worker.miner,
                        .cores = cores,
                        .waiting = queue_->waiting_shards(),
                        .under_way = awaited_,
                        .usual = usual},
                       parts_.book.records(), now_);
}

void Dispatcher::count_presence(Worker& worker) {
  const bool counts = !worker.is_overdue && !worker.is_away && !parts_.presence.has_left(worker.miner, now_);
  if (std::exchange(worker.is_counted, counts) != counts) sizes_->count_worker(worker.miner, counts ? 1 : -1);
}

void Dispatcher::pass_over(std::uint32_t index) {
  change_state(workers_[index], [](Worker& worker) { worker.is_passed_over = true; });
  passed_over_.push_back(index);
}

void Dispatcher::ask_again() {
  if (queue_->is_settled() || queue_->waiting_shards() == 0 || (awaited_ > 0 && !sizes_->has_lost_much_weight()))
    return;
  std::vector<std::uint32_t> asked = std::exchange(passed_over_, {});
  std::ranges::sort(asked);
  for (const std::uint32_t index : asked) {
    change_state(workers_[index], [](Worker& worker) { worker.is_passed_over = false; });
    list(index);
  }
  employ_idle_workers();
}

void Dispatcher::refuse_unsent_shards() const {
  if (passed_over_.empty() || queue_->is_settled() || queue_->waiting_shards() == 0) return;
  sizes_->fail(fmt::format(
      "gave each free miner a chunk of 0, although {} shards wait and no chunk is under way; expected at least 1",
      queue_->waiting_shards()));
}

}  // namespace stakemine::protocol
