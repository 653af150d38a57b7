// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/radix_sort.hpp"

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
constexpr std::size_t kWorthThreads = 32'768;
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

// Keys have the order of their numbers, but −0 comes before 0.
std::uint64_t sort_key(double number) {
  const auto bits = std::bit_cast<std::int64_t>(number);
  return static_cast<std::uint64_t>(bits) ^ (static_cast<std::uint64_t>(bits >> 63) | kSignBit);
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
bool needs_no_digits(std::span<Entry> entries) {
  return entries.size() <= kSmall ||
         std::ranges::is_sorted(entries, {}, [](const Entry& entry) { return sort_key(entry); });
}

// Sorts `from` with the help of as many `spare` entries. The result is in `to`, which is one of the two.
template <class Entry>
void sort_by_digits(std::span<Entry> from, Entry* spare, Entry* to, const BlockRunner& runner) {
  if (needs_no_digits(from)) return sort_by_insertion(from, to);
  std::uint64_t least = ~std::uint64_t{0}, greatest = 0;
  for (const Entry& entry : from) {
    least = std::min(least, sort_key(entry));
    greatest = std::max(greatest, sort_key(entry));
  }
  const int bits = std::min(kDigitBits, static_cast<int>(std::bit_width(from.size())) + 1);
  const int shift = std::max(0, static_cast<int>(std::bit_width(greatest - least)) - bits);
  const std::size_t digits = ((greatest - least) >> shift) + 1;
  std::array<std::uint32_t, std::size_t{1} << kDigitBits> ends;
  std::fill_n(ends.begin(), digits, 0);
  for (const Entry& entry : from) ++ends[(sort_key(entry) - least) >> shift];
  std::uint32_t sum = 0, largest = 0;
  for (std::uint32_t& count : std::span{ends}.first(digits)) {
    largest = std::max(largest, count);
    sum += std::exchange(count, sum);
  }
  for (const Entry& entry : from) spare[ends[(sort_key(entry) - least) >> shift]++] = entry;
  if (largest <= kSmall) return sort_by_insertion(std::span{spare, from.size()}, to);
  run_blocks(runner, digits, [&](std::size_t digit) {
    const std::size_t first = digit == 0 ? 0 : ends[digit - 1];
    sort_by_digits(std::span{spare + first, spare + ends[digit]}, from.data() + first, to + first, {});
  });
}

template <class Entry>
void sort_entries(std::span<Entry> entries, const BlockRunner& runner) {
  STAKEMINE_ASSERT(entries.size() <= UINT32_MAX, "positions have 32 bits");
  if (entries.size() <= kSmall) return sort_by_insertion(entries, entries.data());
  if (needs_no_digits(entries)) return;
  const auto spare = std::make_unique_for_overwrite<Entry[]>(entries.size());
  sort_by_digits(entries, spare.get(), entries.data(), entries.size() < kWorthThreads ? BlockRunner{} : runner);
}

}  // namespace

void radix_sort(std::vector<KeyedIndex>& entries, const BlockRunner& runner) {
  sort_entries(std::span{entries}, runner);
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
