// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/byte_source.hpp"

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "core/out_of_memory.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine {
namespace {

constexpr std::size_t kPipeBytes = std::size_t{1} << 20;
constexpr int kWait_ms = 100, kMostWaits = 50;  // for a program that opens a pipe for writing

// O_NONBLOCK: opening a pipe must not wait for a writer, who may never come.
int open_for_reading(const std::string& path) {
  const int number = ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  // Standard input cannot be opened again if it is a socket, or belongs to another user.
  return number < 0 && path == "/dev/stdin" ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) : number;
}

}  // namespace

ByteSource::ByteSource(const std::string& path, Pipes pipes, double memory_bytes)
    : path_(path), file_(nullptr, &std::fclose) {
  struct ::stat about {};
  const int number = open_for_reading(path_);
  if (number >= 0) file_.reset(::fdopen(number, "rb"));
  if (!file_ || ::fstat(number, &about) != 0) fail("opened");
  is_regular_ = S_ISREG(about.st_mode);
  if (is_regular_) size_ = static_cast<std::uint64_t>(about.st_size);
  if (is_regular_ || pipes == Pipes::stream) return;
  std::size_t filled = 0;
  do {
    if (pipes == Pipes::keep_head && filled >= kHeadBytes) return;
    const std::size_t bytes = filled + std::max(filled, kPipeBytes);
    if (static_cast<double>(filled + bytes) > memory_bytes) refuse_size(path_, memory_bytes);
    buffered_.resize(bytes);
    filled += read_once(0, std::span{buffered_}.subspan(filled));
  } while (filled == buffered_.size());
  buffered_.resize(filled);
  size_ = filled;
}

ByteSource::ByteSource(std::string path, std::string content)
    : path_(std::move(path)), file_(nullptr, &std::fclose), size_(content.size()), buffered_(std::move(content)) {}

void ByteSource::refuse_size(const std::string& path, double memory_bytes) {
  throw OutOfMemory<UserError>(fmt::format(
      "{}: sends more data than fit in {:.3g} GB, the memory that may be used; if they end, write them to a file first",
      path, memory_bytes / 1e9));
}

void ByteSource::fail(std::string_view action) const {
  const int reason = errno;
  throw UserError(fmt::format("{}: cannot be {}: {}", path_, action, std::strerror(reason)));
}

std::size_t ByteSource::read(std::uint64_t offset, std::span<char> to) const {
  interruption_point();
  if (is_regular_) return read_once(offset, to);
  const std::size_t begin = std::min<std::uint64_t>(offset, buffered_.size());
  const std::size_t count = std::min(to.size(), buffered_.size() - begin);
  std::copy_n(buffered_.data() + begin, count, to.data());
  return size_ ? count : count + read_once(offset, to.subspan(count));
}

std::size_t ByteSource::read_once(std::uint64_t offset, std::span<char> to) const {
  const int file = ::fileno(file_.get());
  std::size_t filled = 0;
  while (filled < to.size()) {
    const std::span<char> rest = to.subspan(filled);
    if (!is_regular_) {
      const std::size_t count = read_pipe(rest);
      if (count == 0) break;
      filled += count;
      continue;
    }
    const ssize_t count = ::pread(file, rest.data(), rest.size(), static_cast<::off_t>(offset + filled));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) fail("read");
    if (count == 0) break;
    filled += static_cast<std::size_t>(count);
  }
  return filled;
}

std::size_t ByteSource::read_pipe(std::span<char> to) const {
  const int file = ::fileno(file_.get());
  for (int waits = 0;;) {
    interruption_point();
    ::pollfd state{.fd = file, .events = POLLIN, .revents = 0};
    const int ready = ::poll(&state, 1, kWait_ms);
    if (ready <= 0 && (::fcntl(file, F_GETFL) & O_NONBLOCK) == 0) continue;  // A read could not be interrupted.
    const ssize_t count = ::read(file, to.data(), to.size());
    if (count > 0) return static_cast<std::size_t>(count);
    if (count < 0 && errno != EAGAIN && errno != EINTR) fail("read");
    if (count < 0) continue;      // a writer has the pipe open and may take its time
    if (ready > 0) return 0;      // all writers have closed it
    if (++waits == kMostWaits) {  // none has opened it
      throw UserError(
          fmt::format("{}: no program writes to this pipe; start the one that writes to it before stakemine", path_));
    }
  }
}

}  // namespace stakemine
