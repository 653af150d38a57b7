// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/round_results.hpp"

#include "core/out_of_memory.hpp"
#include "core/platform/busy_time.hpp"
#include "core/platform/now_ns.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>

namespace stakemine::tasks {

using protocol::MinerShards;

void RoundResults::begin_round(Round round) {
  const std::scoped_lock lock{mutex_};
  round_ = round;
  merged_.reset();
  merged_ranges_.clear();
  entries_.clear();
  held_bytes_ = 0;
}

RoundResults::Entry RoundResults::make(const MinerShards& part) {
  interruption_point();
  const ShardCode& code = *setup_.code;
  Entry entry;
  const std::int64_t began_ns = now_ns();
  entry.result = call_users("compute", round_, &part, [&] {
    return setup_.measures_time ? code.timed_compute(part.shards, entry.busy_s) : code.compute(part.shards);
  });
  const double took_s = 1e-9 * static_cast<double>(now_ns() - began_ns);
  entry.figures = call_users("serialize", round_, &part,
                             [&] { return setup_.fingerprints->of_result(code, entry.result, part.shards); });
  if (!setup_.measures_time) return entry;
  const std::scoped_lock lock{mutex_};
  observed_.compute_s += entry.busy_s;
  observed_.waited_s += took_s - entry.busy_s;
  observed_.shards += static_cast<double>(part.shards.count);
  return entry;
}

void RoundResults::note_imbalance() {
  const std::scoped_lock lock{mutex_};
  double total_s = 0, slowest_s = 0, shards = 0, most_shards = 0;
  for (const auto& [range, entry] : entries_) {
    total_s += entry.busy_s;
    slowest_s = std::max(slowest_s, entry.busy_s);
    shards += static_cast<double>(range.second);
    most_shards = std::max(most_shards, static_cast<double>(range.second));
  }
  if (shards > 0) observed_.imbalance_s += std::max(0.0, slowest_s - total_s * most_shards / shards);
}

void RoundResults::keep(const MinerShards& part, Entry entry) {
  const std::scoped_lock lock{mutex_};
  Entry& kept = entries_.try_emplace(entries_.end(), key_of(part), Entry{entry.figures, nullptr, entry.busy_s})->second;
  if (kept.figures.hash != entry.figures.hash && observed_.unequal_at.empty())
    observed_.unequal_at = location_of_work(round_, part);
  largest_bytes_ = std::max({largest_bytes_, entry.figures.bytes, std::uint64_t{1}});
  if (kept.result != nullptr || entry.result == nullptr) return;
  held_bytes_ += entry.figures.bytes;
  kept = std::move(entry);
}

ShardResult RoundResults::take(const MinerShards& part) {
  const std::scoped_lock lock{mutex_};
  const auto found = entries_.find(key_of(part));
  if (found == entries_.end() || found->second.result == nullptr) return nullptr;
  Entry& entry = found->second;
  held_bytes_ -= entry.figures.bytes;
  ShardResult result = std::move(entry.result);
  if (part.update && *part.update != entry.figures.hash) result.reset();  // Another copy was accepted.
  return result;
}

bool RoundResults::is_full() const {
  const std::scoped_lock lock{mutex_};
  return held_bytes_ > setup_.most_held_bytes;
}

Fingerprint RoundResults::compute(const MinerShards& part) {
  Entry entry = make(part);
  const Fingerprint figures = entry.figures;
  // The order of the threads decides what is dropped, but all ranks must hold the same results.
  if (setup_.ranks->count() == 1 && is_full()) entry.result.reset();
  keep(part, std::move(entry));
  return figures;
}

std::optional<Fingerprint> RoundResults::known(protocol::ShardRange shards) const {
  const std::scoped_lock lock{mutex_};
  const auto found = entries_.find({shards.first, shards.count});
  return found != entries_.end() ? std::optional{found->second.figures} : std::nullopt;
}

// The first batch of a run is small, because the size of a result is not known yet.
std::span<const MinerShards> RoundResults::next_batch(std::span<const MinerShards>& rest) const {
  constexpr std::uint64_t kMin = 16, kMax = 4096, kBatchesHeld = 4;
  const std::scoped_lock lock{mutex_};
  const std::uint64_t fitting = largest_bytes_ == 0 ? 0 : setup_.most_held_bytes / kBatchesHeld / largest_bytes_;
  const auto batch = rest.first(std::min<std::size_t>(rest.size(), std::clamp(fitting, kMin, kMax)));
  rest = rest.subspan(batch.size());
  return batch;
}

// Exceptions are shared like results, so that all ranks end with the same one.
void RoundResults::compute_batch(std::span<const MinerShards> batch) {
  if (batch.empty()) return;
  std::vector<double> sizes;
  for (const MinerShards& part : batch) sizes.push_back(static_cast<double>(part.shards.count));
  const Division division = Division::by_weight(*setup_.ranks, sizes);
  std::vector<Entry> made(batch.size());
  std::vector<std::string> faults(batch.size());
  std::vector<std::uint8_t> lacks_memory(batch.size());
  run_blocks(setup_.runner, division.own().size(), [&](std::size_t block) {
    const std::size_t index = division.own().begin + block;
    try {
      made[index] = make(batch[index]);
    } catch (const WorkFault& fault) {
      faults[index] = fault.what();
      lacks_memory[index] = is_lack_of_memory(fault) ? 1 : 0;
    }
  });
  division.share([&](std::size_t index, Archive& archive) {
    Entry& entry = made[index];
    std::string bytes = entry.result != nullptr ? setup_.code->result_bytes(entry.result) : "";
    archive(faults[index], lacks_memory[index], bytes, entry.figures.hash, entry.figures.bytes);
    if (archive.reads() && faults[index].empty()) entry.result = setup_.code->read_result(bytes);
  });
  for (std::size_t index = 0; index < batch.size(); ++index) {
    if (lacks_memory[index] != 0) throw OutOfMemory<WorkFault>{faults[index]};
    if (!faults[index].empty()) throw WorkFault{faults[index]};
    keep(batch[index], std::move(made[index]));
  }
}

void RoundResults::compute_all(std::vector<MinerShards> parts) {
  std::erase_if(parts, [&](const MinerShards& part) { return known(part.shards).has_value(); });
  std::ranges::stable_sort(parts, {}, key_of);
  parts.erase(std::ranges::unique(parts, {}, key_of).begin(), parts.end());
  std::size_t released = 0;
  for (std::span<const MinerShards> rest = parts; !rest.empty();) {
    compute_batch(next_batch(rest));
    if (merged_ == nullptr && !is_full()) continue;
    const std::size_t computed = parts.size() - rest.size();
    merge_ahead(std::span{parts}.subspan(released, computed - released));
    released = computed;
  }
}

void RoundResults::merge_ahead(std::span<const MinerShards> parts) {
  for (const MinerShards& part : parts) {
    const ShardResult result = take(part);
    if (merged_ranges_.empty() || part.shards.first >= merged_ranges_.back().first + merged_ranges_.back().second)
      append(part, result);
  }
}

void RoundResults::append(const MinerShards& part, const ShardResult& result) {
  interruption_point();
  if (merged_ == nullptr) {
    merged_ = result;
  } else {
    call_users("merge", round_, &part, [&] { setup_.code->merge(merged_, result); });
  }
  merged_ranges_.push_back(key_of(part));
}

ShardResult RoundResults::merge(std::span<const MinerShards> accepted, double& merge_s) {
  if (setup_.measures_time) note_imbalance();
  if (std::ranges::mismatch(merged_ranges_, accepted, {}, {}, key_of).in1 != merged_ranges_.end()) {
    merged_.reset();
    merged_ranges_.clear();
  }
  const bool is_over_limit = is_full();
  for (auto rest = accepted.subspan(merged_ranges_.size()); !rest.empty();) {
    const auto batch = next_batch(rest);
    std::vector<ShardResult> held;
    std::vector<MinerShards> dropped;
    for (const MinerShards& part : batch)
      if (held.emplace_back(take(part)) == nullptr) dropped.push_back(part);
    const std::int64_t began_ns = now_ns();
    compute_batch(dropped);
    if (is_over_limit) {
      observed_.computed_again += dropped.size();
      observed_.computed_again_s += 1e-9 * static_cast<double>(now_ns() - began_ns);
    }
    for (std::size_t index = 0; index < batch.size(); ++index)
      if (held[index] == nullptr) held[index] = take({.shards = batch[index].shards});
    const platform::BusyTime time;
    for (std::size_t index = 0; index < batch.size(); ++index) append(batch[index], held[index]);
    if (setup_.measures_time) merge_s += time.elapsed_s();
  }
  merged_ranges_.clear();
  return std::exchange(merged_, nullptr);
}

}  // namespace stakemine::tasks
