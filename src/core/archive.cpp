// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/archive.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine {

void Archive::raw(void* bytes, std::size_t count) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 20;
  if (observer_ != nullptr) return;
  if (sink_ && count >= kPieceBytes) {  // Large arrays are passed on without a copy.
    sink_(bytes_);
    bytes_.clear();
    for (std::size_t first = 0; first < count; first += kPieceBytes)
      sink_(std::string_view{static_cast<const char*>(bytes), count}.substr(first, kPieceBytes));
    return;
  }
  if (!reads_) {
    bytes_.append(static_cast<const char*>(bytes), count);
    if (sink_ && bytes_.size() >= kPieceBytes) {
      sink_(bytes_);
      bytes_.clear();
    }
    return;
  }
  if (count > unread_.size())
    throw UserError(
        fmt::format("the saved state is too short: {} bytes are left where {} are needed", unread_.size(), count));
  std::memcpy(bytes, unread_.data(), count);
  unread_.remove_prefix(count);
}

void Archive::transfer(bool& flag) {
  std::uint8_t byte = flag ? 1 : 0;
  plain(Kind::boolean, &byte, 1);
  if (byte > 1) throw UserError(fmt::format("the saved state is invalid: it has {} instead of 0 or 1", byte));
  if (reads_) flag = byte == 1;
}

void Archive::transfer(std::string& text) {
  const std::size_t length = count(text.size(), 1);
  if (reads_) text.resize(length);
  plain(Kind::text, text.data(), length);
}

void Archive::transfer(std::vector<bool>& flags) {
  std::deque<bool> each(flags.begin(), flags.end());
  transfer(each);
  if (reads_) flags.assign(each.begin(), each.end());
}

void Archive::plain(Kind kind, void* value, std::size_t size) {
  observer_ != nullptr ? observer_->value(kind, {static_cast<const char*>(value), size}) : raw(value, size);
}

void Archive::open(Shape shape) {
  if (observer_ != nullptr) observer_->open(shape);
}

void Archive::close() {
  if (observer_ != nullptr) observer_->close();
}

void Archive::write_sorted(const std::vector<const void*>& entries, void (*write)(Archive&, const void*)) {
  std::vector<std::pair<std::string, const void*>> sorted;
  for (const void* entry : entries) {
    Archive alone;
    write(alone, entry);
    sorted.emplace_back(std::move(alone).bytes(), entry);
  }
  std::sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& entry : sorted) write(*this, entry.second);
}

std::size_t Archive::count(std::size_t size, std::size_t minimum_bytes) {
  auto entries = static_cast<std::uint64_t>(size);
  raw(&entries, sizeof entries);
  if (reads_ && entries > unread_.size() / minimum_bytes)
    throw UserError(fmt::format("the saved state is too short for the {} entries that it announces", entries));
  return entries;
}

void Archive::section(std::string_view name) {
  const std::uint64_t mark = hash_text(name);
  std::uint64_t found = mark;
  raw(&found, sizeof found);
  if (found != mark)
    throw UserError(fmt::format("the saved state is invalid: it has no part \"{}\" where one is expected", name));
}

void Archive::finish() {
  if (sink_) sink_(bytes_);
  if (reads_ && !unread_.empty())
    throw UserError(fmt::format("the saved state is too long by {} bytes", unread_.size()));
}

}  // namespace stakemine
