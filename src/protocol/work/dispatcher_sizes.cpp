// SPDX-License-Identifier: Apache-2.0
/// The part of the Dispatcher that finds the size of a chunk, and follows the workers that a policy leaves idle. Asking
/// all of these after each event would take quadratic time.
#include "protocol/work/dispatcher.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {

std::uint64_t Dispatcher::cores_of(const Worker& worker) const {
  const Population& population = parts_.population;
  if (rules_.per_core || population.has_plain_hosts) return 1;
  return static_cast<std::uint64_t>(population.groups[population.group[worker.miner]].host.cores);
}

// Rounding up to the cores of the smallest machine costs no checker any time.
std::uint64_t Dispatcher::largest_chunk() const {
  std::uint64_t cores = UINT32_MAX;
  for (const Worker& worker : workers_) cores = std::min(cores, cores_of(worker));
  return (parts_.extra_work.largest_piece_among(miners_) + cores - 1) / cores * cores;
}

std::uint64_t Dispatcher::size_of_chunk(Worker& worker) {
  const std::uint64_t cores = cores_of(worker), usual = rules_.chunk * cores;
  const std::uint64_t waiting = sizes_ != nullptr ? queue_->shards_to_cut(worker.place) : 0;
  if (waiting == 0) return usual;  // A copy has the size of its original.
  count_presence(worker);          // It may have come back unnoticed.
  const std::uint64_t shards =
      sizes_->chunk({.miner = worker.miner, .cores = cores, .waiting = waiting, .under_way = awaited_, .usual = usual},
                    parts_.book.records(), now_);
  return std::min(shards, shrunk_chunks_.empty() ? largest_chunk_ : shrunk_chunks_[worker.place]);
}

bool Dispatcher::shrink_chunks(const Worker& worker, std::uint64_t missed) {
  if (sizes_ == nullptr) return false;
  shrunk_chunks_.resize(miners_.size(), largest_chunk_);
  shrunk_chunks_[worker.place] = std::min(shrunk_chunks_[worker.place], std::max(cores_of(worker), missed / 2));
  return missed > cores_of(worker);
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
