// SPDX-License-Identifier: Apache-2.0
/// A POSIX file that closes itself and throws an exception when an operation fails.
#pragma once

#include <filesystem>
#include <string_view>
#include <utility>

namespace stakemine {

/// \throws RunError "cannot ACTION PATH: REASON", where REASON describes errno.
[[noreturn]] void throw_errno(std::string_view action, const std::filesystem::path& path);

/// Holds no file after it was moved from. Not thread-safe.
class FileDescriptor {
 public:
  FileDescriptor() = default;
  /// \param flags flags of open(2); O_CLOEXEC is added, and O_NOFOLLOW to O_CREAT, so that another user's symbolic link
  /// cannot decide which file is written. \param action the verb for the error message. \param mode of a new file,
  /// before the umask. \throws RunError
  FileDescriptor(const std::filesystem::path& path, int flags, std::string_view action = "open",
                 unsigned mode = 0666);
  /// Holds no file if `path` cannot be opened; errno then has the reason.
  [[nodiscard]] static FileDescriptor try_open(const std::filesystem::path& path, int flags, unsigned mode = 0666);
  ~FileDescriptor();
  FileDescriptor(FileDescriptor&& other) noexcept
      : path_(std::move(other.path_)), number_(std::exchange(other.number_, -1)) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept;

  [[nodiscard]] bool is_open() const { return number_ >= 0; }
  [[nodiscard]] int number() const { return number_; }
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

  /// Writes all of `text`, with several system calls if needed. \throws RunError
  void write(std::string_view text) const;
  /// Writes the file's content and size to the disk, but not its time stamps (fdatasync). \throws RunError
  void sync() const;
  /// Tries to take an exclusive lock (flock), which is held until the file is closed. \return false if another process
  /// holds it (errno is EWOULDBLOCK) or the file system has no locks (errno has the reason).
  [[nodiscard]] bool try_lock() const;
  /// Closes the file like the destructor, but reports failures. \throws RunError
  void close();

 private:
  std::filesystem::path path_;
  int number_ = -1;
};

}  // namespace stakemine
