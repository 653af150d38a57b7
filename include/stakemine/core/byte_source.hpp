// SPDX-License-Identifier: Apache-2.0
/// The bytes of a file, read in pieces.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace stakemine {

/// Reads a regular file at any offset, from several threads at once. A pipe is either read in order by one thread, or
/// read completely at the start and then used like a file. Each read of a regular file sees its current content, so a
/// caller that reads it twice must expect different bytes.
class ByteSource {
 public:
  enum class Pipes {
    stream,
    buffer,
    keep_head,  ///< read in order, but the first kHeadBytes may be read again
  };
  static constexpr std::size_t kHeadBytes = std::size_t{8} << 20;
  /// \param memory_bytes a pipe that is read completely may take so much memory. \throws UserError `PATH: cannot be
  /// opened: REASON`
  explicit ByteSource(const std::string& path, Pipes pipes = Pipes::stream,
                      double memory_bytes = std::numeric_limits<double>::infinity());
  /// Bytes in memory that stand for the file `path`, such as its unpacked content.
  ByteSource(std::string path, std::string content);

  [[nodiscard]] const std::string& path() const { return path_; }
  /// Number of bytes; absent for a pipe that is read in order.
  [[nodiscard]] std::optional<std::uint64_t> size() const { return size_; }
  /// Fills `to` with the bytes from `offset` on (for a pipe that is read in order: with the next bytes). \return number
  /// of bytes read; it is smaller than to.size() only at the end. \throws UserError `PATH: cannot be read: REASON`,
  /// also if no program opens a pipe for writing within some seconds.
  std::size_t read(std::uint64_t offset, std::span<char> to) const;

  /// The data of a pipe take more memory than allowed, or never end. \throws UserError
  [[noreturn]] static void refuse_size(const std::string& path, double memory_bytes);

 private:
  [[nodiscard]] std::size_t read_once(std::uint64_t offset, std::span<char> to) const;
  /// Waits for the next bytes. \return 0 at the end.
  [[nodiscard]] std::size_t read_pipe(std::span<char> to) const;
  [[noreturn]] void fail(std::string_view action) const;

  std::string path_;
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
  std::optional<std::uint64_t> size_;
  bool is_regular_ = false;
  std::string buffered_;  // all bytes, or the head, of anything but a regular file
};

}  // namespace stakemine
