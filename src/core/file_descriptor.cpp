// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/file_descriptor.hpp"

#include "stakemine/core/error.hpp"

#include "core/platform/platform.hpp"
#include "core/write_error.hpp"

#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/file.h>
#include <unistd.h>

namespace stakemine {
namespace {

std::string describe_errno(std::string_view action, const std::filesystem::path& path) {
  const int reason = errno;
  return fmt::format("cannot {} {}: {}", action, path.string(), std::strerror(reason));
}

}  // namespace

void throw_errno(std::string_view action, const std::filesystem::path& path) {
  throw RunError(describe_errno(action, path));
}

void throw_write_error(std::string_view action, const std::filesystem::path& path) {
  throw WriteError(describe_errno(action, path));
}

FileDescriptor FileDescriptor::try_open(const std::filesystem::path& path, int flags, unsigned mode) {
  FileDescriptor file;
  file.path_ = path;
  const int always = (flags & O_CREAT) != 0 ? O_CLOEXEC | O_NOFOLLOW : O_CLOEXEC;
  file.number_ = ::open(path.c_str(), flags | always, mode);
  return file;
}

FileDescriptor::FileDescriptor(const std::filesystem::path& path, int flags, std::string_view action, unsigned mode)
    : FileDescriptor(try_open(path, flags, mode)) {
  if (number_ < 0) throw_errno(action, path_);
}

FileDescriptor::~FileDescriptor() {
  if (number_ >= 0) ::close(number_);
}

FileDescriptor& FileDescriptor::operator=(FileDescriptor&& other) noexcept {
  std::swap(path_, other.path_);
  std::swap(number_, other.number_);
  return *this;
}

void FileDescriptor::write(std::string_view text) const {
  constexpr std::size_t kLargeBytes = std::size_t{128} << 10;
  const bool is_large = text.size() >= kLargeBytes;
  while (!text.empty()) {
    const ssize_t written = ::write(number_, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw_write_error("write", path_);
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  // The disk starts to write now, so that sync() waits less. This is only a hint; sync() reports the errors.
  if (is_large) platform::start_writing(number_);
}

void FileDescriptor::sync() const {
  if (!platform::sync_content(number_)) throw_write_error("sync", path_);
}

bool FileDescriptor::try_lock() const {
  return ::flock(number_, LOCK_EX | LOCK_NB) == 0;
}

void FileDescriptor::close() {
  if (::close(std::exchange(number_, -1)) != 0) throw_errno("close", path_);
}

}  // namespace stakemine
