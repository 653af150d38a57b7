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

// Turns a trip into one number for each column. Most times are stored as differences from a neighbouring time. These
// are often equal, so their differences need no bytes. The two lowest bits of the first number are flags.
TripWords words_of(const RoundTrip& trip) {
  return {std::uint64_t{trip.miner} * 4 + (trip.holds_author ? 2 : 0) + (trip.has_arrived ? 1 : 0),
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

// The inverse of words_of().
RoundTrip trip_of_words(const TripWords& words) {
  const auto [miner_and_flags, tag, first, count, bytes, response_bytes, sent, to_departure, to_miner, to_ready, held,
              since_done, since_return, ended] = words;
  const auto time = [](std::uint64_t word) { return std::bit_cast<VirtualTime>(word); };
  return {.miner = static_cast<MinerIndex>(miner_and_flags / 4),
          .has_arrived = (miner_and_flags & 1U) != 0,
          .holds_author = (miner_and_flags & 2U) != 0,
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

// Returns the number of bytes of a word without its leading zero bytes.
std::size_t significant_bytes_of(std::uint64_t word) {
  const auto leading_zero_bits = static_cast<std::size_t>(std::countl_zero(word));
  return kWordBytes - leading_zero_bits / 8;
}

}  // namespace

void TripLog::pack_latest() {
  std::array<TripWords, kTripsInBlock> rows;
  std::ranges::transform(latest_, rows.begin(), words_of);

  // Find the smallest and the largest number of each column.
  TripWords smallest = rows.front();
  TripWords largest = rows.front();
  for (const TripWords& row : rows) {
    for (std::size_t column = 0; column < row.size(); ++column) {
      smallest[column] = std::min(smallest[column], row[column]);
      largest[column] = std::max(largest[column], row[column]);
    }
  }

  // Write each column: its smallest number, the width of its differences in bytes, and the differences.
  constexpr std::size_t kExtraRows = 2;  // room for the smallest numbers, the widths and the padding
  std::array<std::uint8_t, (kTripsInBlock + kExtraRows) * sizeof(TripWords)> bytes;
  std::uint8_t* end = bytes.data();
  const auto write = [&end](std::uint64_t word, std::size_t width) {
    std::memcpy(end, &word, kWordBytes);  // The next call overwrites the bytes beyond `width`.
    end += width;
  };
  for (std::size_t column = 0; column < smallest.size(); ++column) {
    const std::size_t width = significant_bytes_of(largest[column] - smallest[column]);
    write(smallest[column], kWordBytes);
    write(width, 1);
    if (width == 0) continue;
    for (const TripWords& row : rows) write(row[column] - smallest[column], width);
  }
  write(0, kWordBytes);  // Pad the block, because the reader loads whole words, also for the last value.

  const bool have_arrived = std::ranges::all_of(latest_, &RoundTrip::has_arrived);
  blocks_.push_back({.last_end = latest_.back().ended, .have_all_arrived = have_arrived, .bytes = {bytes.data(), end}});
  latest_.clear();
}

const std::vector<RoundTrip>& TripLog::trips_of(std::size_t block) const {
  if (block == blocks_.size()) return latest_;
  if (block == unpacked_block_) return unpacked_;
  unpacked_block_ = block;
  const std::uint8_t* next = blocks_[block].bytes.data();
  const auto read = [&next](std::size_t width) {
    std::uint64_t word = 0;
    std::memcpy(&word, next, kWordBytes);
    next += width;
    if (width == kWordBytes) return word;
    const std::uint64_t low_bytes = (std::uint64_t{1} << (8 * width)) - 1;
    return word & low_bytes;
  };
  // Read each column: its smallest number, the width of its differences in bytes, and the differences.
  std::array<TripWords, kTripsInBlock> rows;
  for (std::size_t column = 0; column < rows.front().size(); ++column) {
    const std::uint64_t smallest = read(kWordBytes);
    const std::uint64_t width = read(1);
    for (TripWords& row : rows) row[column] = smallest + read(width);
  }
  unpacked_.resize(kTripsInBlock);
  std::ranges::transform(rows, unpacked_.begin(), trip_of_words);
  return unpacked_;
}

RoundTrip TripLog::operator[](std::size_t index) const {
  return trips_of(index / kTripsInBlock)[index % kTripsInBlock];
}

std::size_t TripLog::ended_before(VirtualTime time) const {
  // Find the first trip that has not ended before the time: first its block, and then its position there.
  const auto found_block = std::ranges::lower_bound(blocks_, time, {}, &Block::last_end);
  const auto block = static_cast<std::size_t>(found_block - blocks_.begin());
  const std::vector<RoundTrip>& trips = trips_of(block);
  const auto found_trip = std::ranges::lower_bound(trips, time, {}, &RoundTrip::ended);
  return kTripsInBlock * block + static_cast<std::size_t>(found_trip - trips.begin());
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
