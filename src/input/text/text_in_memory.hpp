// SPDX-License-Identifier: Apache-2.0
/// Holds a text that grows in memory while a file is unpacked or converted.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/input/text_file.hpp"

#include "core/interruption.hpp"
#include "core/out_of_memory.hpp"
#include "core/platform/free_memory.hpp"

#include <algorithm>
#include <cstdint>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

namespace stakemine::config {

class TextInMemory {
 public:
  /// \param memory_bytes as in TextRequest.
  TextInMemory(std::string path, std::optional<double> memory_bytes)
      : path_(std::move(path)), memory_bytes_(memory_bytes ? *memory_bytes : usable_memory_bytes()) {}

  /// \throws UserError if a text of this size passes kMostUnpackedBytes or the memory.
  void check_size(std::uint64_t bytes) const {
    if (bytes > kMostUnpackedBytes)
      throw UserError(fmt::format(
          "{}: has more than {} bytes of text, the limit for compressed and converted files; save it as plain CSV in "
          "UTF-8, which may have any size",
          path_, kMostUnpackedBytes));
    if (static_cast<double>(bytes) > memory_bytes_) refuse_memory(bytes);
  }
  /// Makes room for a text of this size. \throws UserError like check_size().
  void reserve(std::uint64_t bytes) {
    check_size(bytes);
    try {
      if (bytes > text_.capacity()) text_.reserve(bytes);
    } catch (const std::bad_alloc&) {
      refuse_memory(bytes);
    }
  }
  void append(std::string_view more) {
    interruption_point();
    reserve(text_.size() + more.size());
    text_.append(more);
  }

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::string_view view() const { return text_; }
  [[nodiscard]] std::string take() { return std::move(text_); }
  [[nodiscard]] TextFile take_file() {
    const std::uint64_t size = text_.size();
    return {std::make_shared<const ByteSource>(path_, take()), size};
  }

 private:
  [[noreturn]] void refuse_memory(std::uint64_t bytes) const {
    throw OutOfMemory<UserError>(fmt::format(
        "{}: its text needs at least {:.3g} GB of memory, more than may be used; save it as plain CSV in UTF-8, which "
        "is read in pieces",
        path_, static_cast<double>(bytes) / 1e9));
  }

  std::string path_;
  double memory_bytes_;
  std::string text_;
};

}  // namespace stakemine::config
