// SPDX-License-Identifier: Apache-2.0
#include "core/radix_sort.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <memory>
#include <utility>

namespace stakemine {
namespace {

constexpr int kDigitBits = 11;
constexpr std::size_t kSmall = 24;  // Smaller parts are sorted faster by insertion.
constexpr std::size_t kWorthThreads = 32'768, kSortBlockEntries = 16'384, kMostSortBlocks = 128;
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

// Keys have the order of their numbers, but −0 comes before 0.
std::uint64_t sort_key(double number) {
  const auto bits = std::bit_cast<std::int64_t>(number);
  return static_cast<std::uint64_t>(bits) ^ (static_cast<std::uint64_t>(bits >> 63) | kSignBit);
}
std::uint64_t sort_key(std::uint32_t index) {
  return index;
}
std::uint64_t sort_key(const KeyedIndex& entry) {
  return entry.key;
}

// `to` may be the beginning of `from`.
template <class Entry>
void sort_by_insertion(std::span<Entry> from, Entry* to) {
  for (std::size_t i = 0; i < from.size(); ++i) {
    const Entry entry = from[i];
    std::size_t place = i;
    for (; place > 0 && sort_key(to[place - 1]) > sort_key(entry); --place) to[place] = to[place - 1];
    to[place] = entry;
  }
}

template <class Entry>
void move_sorted(std::span<Entry> from, Entry* to) {
  if (to != from.data()) std::ranges::copy(from, to);
}

template <class Entry>
bool needs_no_digits(std::span<Entry> entries) {
  return entries.size() <= kSmall ||
         std::ranges::is_sorted(entries, {}, [](const Entry& entry) { return sort_key(entry); });
}

struct KeyRange {
  std::uint64_t least = ~std::uint64_t{0}, greatest = 0;

  void include(KeyRange other) { *this = {std::min(least, other.least), std::max(greatest, other.greatest)}; }
};

template <class Entry>
KeyRange key_range(std::span<Entry> entries) {
  KeyRange range;
  for (const Entry& entry : entries) range.include({sort_key(entry), sort_key(entry)});
  return range;
}

// The most significant digit in which the keys of a range differ.
struct LeadingDigit {
  LeadingDigit(KeyRange range, int bits)
      : least(range.least),
        shift(static_cast<std::size_t>(std::max(0, static_cast<int>(std::bit_width(range.greatest - least)) - bits))),
        values(((range.greatest - least) >> shift) + 1) {}
  [[nodiscard]] std::size_t of(const auto& entry) const { return (sort_key(entry) - least) >> shift; }

  std::uint64_t least;
  std::size_t shift, values;
};

using DigitCounts = std::array<std::uint32_t, std::size_t{1} << kDigitBits>;

// Sorts `from` with the help of as many `spare` entries. The result is in `to`, which is one of the two.
template <class Entry>
void sort_by_digits(std::span<Entry> from, Entry* spare, Entry* to) {
  if (from.size() <= kSmall) return sort_by_insertion(from, to);
  if (needs_no_digits(from)) return move_sorted(from, to);
  const LeadingDigit digit{key_range(from), std::min(kDigitBits, static_cast<int>(std::bit_width(from.size())) + 1)};
  DigitCounts counts;
  const std::span ends = std::span{counts}.first(digit.values);
  std::ranges::fill(ends, 0);
  for (const Entry& entry : from) ++ends[digit.of(entry)];
  std::uint32_t sum = 0, largest = 0;
  for (std::uint32_t& count : ends) {
    largest = std::max(largest, count);
    sum += std::exchange(count, sum);
  }
  for (const Entry& entry : from) spare[ends[digit.of(entry)]++] = entry;
  if (digit.shift == 0) return move_sorted(std::span{spare, from.size()}, to);
  if (largest <= kSmall) return sort_by_insertion(std::span{spare, from.size()}, to);
  for (std::uint32_t first = 0; const std::uint32_t end : ends) {
    if (end > first) sort_by_digits(std::span{spare + first, spare + end}, from.data() + first, to + first);
    first = end;
  }
}

// Copies the entries to `to` in the order of their leading digits. Returns the part of `to` for each digit.
template <class Entry>
std::vector<std::span<Entry>> split_in_parallel(std::span<Entry> from, Entry* to, const BlockRunner& runner) {
  const std::size_t blocks = std::min(kMostSortBlocks, from.size() / kSortBlockEntries);
  const auto entries_of = [&](std::size_t block) {
    return from.first(from.size() * (block + 1) / blocks).subspan(from.size() * block / blocks);
  };
  std::vector<KeyRange> ranges(blocks);
  runner(blocks, [&](std::size_t block) { ranges[block] = key_range(entries_of(block)); });
  for (const KeyRange range : ranges) ranges.front().include(range);
  const LeadingDigit digit{ranges.front(), kDigitBits};
  std::vector<DigitCounts> places(blocks);
  runner(blocks, [&](std::size_t block) {
    for (const Entry& entry : entries_of(block)) ++places[block][digit.of(entry)];
  });
  std::vector<std::span<Entry>> parts;
  for (std::uint32_t value = 0, sum = 0; value < digit.values; ++value) {
    for (DigitCounts& counts : places) sum += std::exchange(counts[value], sum);
    parts.emplace_back(to + places.front()[value], to + sum);
  }
  runner(blocks, [&](std::size_t block) {
    for (const Entry& entry : entries_of(block)) to[places[block][digit.of(entry)]++] = entry;
  });
  return parts;
}

// Does the same as sort_by_digits(). A few outliers can leave most entries in one part, so threads share large parts.
template <class Entry>
void sort_in_parallel(std::span<Entry> from, Entry* spare, Entry* to, const BlockRunner& runner) {
  if (!runner || from.size() < kWorthThreads || needs_no_digits(from)) return sort_by_digits(from, spare, to);
  const std::vector<std::span<Entry>> parts = split_in_parallel(from, spare, runner);
  const auto is_large = [&](std::span<Entry> part) { return part.size() > from.size() / 4; };
  const auto sort = [&](std::span<Entry> part, const BlockRunner& part_runner) {
    const std::ptrdiff_t first = part.data() - spare;
    sort_in_parallel(part, from.data() + first, to + first, part_runner);
  };
  runner(parts.size(), [&](std::size_t part) {
    if (!is_large(parts[part])) sort(parts[part], {});
  });
  for (const std::span<Entry> part : parts)
    if (is_large(part)) sort(part, runner);
}

template <class Entry>
void sort_entries(std::span<Entry> entries, const BlockRunner& runner) {
  STAKEMINE_ASSERT(entries.size() <= UINT32_MAX, "positions have 32 bits");
  if (entries.size() <= kSmall) return sort_by_insertion(entries, entries.data());
  if (needs_no_digits(entries)) return;
  const auto spare = std::make_unique_for_overwrite<Entry[]>(entries.size());
  sort_in_parallel(entries, spare.get(), entries.data(), runner);
}

}  // namespace

void radix_sort(std::vector<KeyedIndex>& entries, const BlockRunner& runner) {
  sort_entries(std::span{entries}, runner);
}

void sort_indices(std::span<std::uint32_t> indices, const BlockRunner& runner) {
  sort_entries(indices, runner);
}

void sort_numbers(std::vector<double>& numbers) {
  for (double& number : numbers) number += 0.0;  // −0 + 0 = 0
  sort_entries(std::span{numbers}, {});
}

std::vector<KeyedIndex> ascending_keys(std::span<const double> numbers) {
  std::vector<KeyedIndex> entries(numbers.size());
  for (std::size_t i = 0; i < numbers.size(); ++i)
    entries[i] = {sort_key(numbers[i] + 0.0), static_cast<std::uint32_t>(i)};
  radix_sort(entries);
  return entries;
}

std::vector<std::uint32_t> ascending_order(std::span<const double> numbers) {
  const std::vector<KeyedIndex> entries = ascending_keys(numbers);
  std::vector<std::uint32_t> order(entries.size());
  std::ranges::transform(entries, order.begin(), &KeyedIndex::index);
  return order;
}

}  // namespace stakemine
