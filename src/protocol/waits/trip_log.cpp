// SPDX-License-Identifier: Apache-2.0
// A block has one column for each member of its trips. A column has its smallest number, and then the differences from
// that, in as few bytes as the largest needs (frame of reference; Goldstein, Ramakrishnan and Shaft 1998).
#include "protocol/waits/trip_log.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr std::size_t kWordBytes = sizeof(std::uint64_t);
using TripWords = std::array<std::uint64_t, sizeof(RoundTrip) / kWordBytes>;
static_assert(std::endian::native == std::endian::little, "the low bytes of a number come first");

std::uint64_t word_of(VirtualTime time) {
  return std::bit_cast<std::uint64_t>(time);
}

// Neighbouring times are often equal, so their differences need no bytes.
TripWords words_of(const RoundTrip& trip) {
  return {std::uint64_t{trip.miner} * 2 + (trip.has_arrived ? 1 : 0),
          trip.tag,
          trip.shards.first,
          trip.shards.count,
          trip.bytes,
          trip.response_bytes,
          word_of(trip.sent),
          word_of(trip.departed) - word_of(trip.sent),
          word_of(trip.reached) - word_of(trip.sent),
          word_of(trip.ready) - word_of(trip.reached),
          std::bit_cast<std::uint64_t>(trip.held),
          word_of(trip.ended) - word_of(trip.done),
          word_of(trip.ended) - word_of(trip.returned),
          word_of(trip.ended)};
}

RoundTrip trip_of_words(const TripWords& words) {
  const auto [miner, tag, first, count, bytes, response_bytes, sent, to_departure, to_miner, to_ready, held, since_done,
              since_return, ended] = words;
  const auto time = [](std::uint64_t word) { return std::bit_cast<VirtualTime>(word); };
  return {.miner = static_cast<MinerIndex>(miner / 2),
          .has_arrived = miner % 2 == 1,
          .tag = tag,
          .shards = {first, count},
          .bytes = bytes,
          .response_bytes = response_bytes,
          .sent = time(sent),
          .departed = time(sent + to_departure),
          .reached = time(sent + to_miner),
          .ready = time(sent + to_miner + to_ready),
          .held = std::bit_cast<Duration>(held),
          .done = time(ended - since_done),
          .returned = time(ended - since_return),
          .ended = time(ended)};
}

}  // namespace

void TripLog::pack_latest() {
  std::array<TripWords, kTripsInBlock> rows;
  std::ranges::transform(latest_, rows.begin(), words_of);
  TripWords least = rows.front(), most = rows.front();
  for (const TripWords& row : rows)
    for (std::size_t column = 0; column < row.size(); ++column) {
      least[column] = std::min(least[column], row[column]);
      most[column] = std::max(most[column], row[column]);
    }
  std::array<std::uint8_t, (kTripsInBlock + 2) * sizeof(TripWords)> bytes;
  std::uint8_t* end = bytes.data();
  const auto write = [&end](std::uint64_t word, std::size_t width) {
    std::memcpy(end, &word, kWordBytes);
    end += width;
  };
  for (std::size_t column = 0; column < least.size(); ++column) {
    const std::size_t width = kWordBytes - static_cast<std::size_t>(std::countl_zero(most[column] - least[column])) / 8;
    write(least[column], kWordBytes);
    write(width, 1);
    if (width == 0) continue;
    for (const TripWords& row : rows) write(row[column] - least[column], width);
  }
  write(0, kWordBytes);  // The reader loads whole words, also for the last value.
  blocks_.push_back({latest_.back().ended, std::ranges::all_of(latest_, &RoundTrip::has_arrived), {bytes.data(), end}});
  latest_.clear();
}

const std::vector<RoundTrip>& TripLog::trips_of(std::size_t block) const {
  if (block == blocks_.size()) return latest_;
  if (std::exchange(unpacked_block_, block) == block) return unpacked_;
  const std::uint8_t* next = blocks_[block].bytes.data();
  const auto read = [&next](std::size_t width) {
    std::uint64_t word = 0;
    std::memcpy(&word, std::exchange(next, next + width), kWordBytes);
    return width == kWordBytes ? word : word & ((std::uint64_t{1} << (8 * width)) - 1);
  };
  std::array<TripWords, kTripsInBlock> rows;
  for (std::size_t column = 0; column < rows.front().size(); ++column) {
    const std::uint64_t least = read(kWordBytes), width = read(1);
    for (TripWords& row : rows) row[column] = least + read(width);
  }
  unpacked_.resize(kTripsInBlock);
  std::ranges::transform(rows, unpacked_.begin(), trip_of_words);
  return unpacked_;
}

RoundTrip TripLog::operator[](std::size_t index) const {
  return trips_of(index / kTripsInBlock)[index % kTripsInBlock];
}

std::size_t TripLog::ended_before(VirtualTime time) const {
  const auto block =
      static_cast<std::size_t>(std::ranges::lower_bound(blocks_, time, {}, &Block::last_end) - blocks_.begin());
  const std::vector<RoundTrip>& trips = trips_of(block);
  return kTripsInBlock * block +
         static_cast<std::size_t>(std::ranges::lower_bound(trips, time, {}, &RoundTrip::ended) - trips.begin());
}

bool TripLog::have_all_arrived() const {
  return std::ranges::all_of(blocks_, &Block::have_all_arrived) &&
         std::ranges::all_of(latest_, &RoundTrip::has_arrived);
}

void TripLog::clear() {
  blocks_.clear();
  latest_.clear();
  unpacked_block_ = kNoBlock;
}

void TripLog::serialize(Archive& archive) {
  archive(blocks_, latest_);
  unpacked_block_ = kNoBlock;
}

}  // namespace stakemine::protocol
