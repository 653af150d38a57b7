// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/round_spool.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include <cstring>
#include <fstream>
#include <functional>
#include <span>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::experiment {
namespace {

constexpr std::size_t kBufferBytes = std::size_t{256} << 10;

/// Precedes each record. The checksum includes the record's position, so that misplaced records are detected.
struct Head {
  std::uint64_t checksum;
  std::uint64_t length;
};

std::uint64_t checksum_of(std::string_view record, std::uint64_t place) {
  return hash_bytes(std::as_bytes(std::span{record.data(), record.size()}), place);
}

/// Calls `visit` for each record in the first `size` bytes. \throws Error if one is damaged.
template <class Error>
void for_each_record(const std::filesystem::path& file, std::uint64_t size,
                     const std::function<void(const std::string&)>& visit) {
  std::ifstream in{file, std::ios::binary};
  std::string record;
  std::uint64_t number = 1;
  for (std::uint64_t place = 0; place < size; place += sizeof(Head) + record.size(), ++number) {
    Head head{};
    in.read(reinterpret_cast<char*>(&head), sizeof head);
    const bool fits = in && size - place >= sizeof head && head.length <= size - place - sizeof head;
    record.resize(fits ? head.length : 0);
    in.read(record.data(), static_cast<std::streamsize>(record.size()));
    if (!fits || !in || checksum_of(record, place) != head.checksum)
      throw Error(
          fmt::format("{}: round {} is damaged, and rounds.csv cannot be written without it", file.string(), number));
    visit(record);
  }
}

}  // namespace

RoundSpool::~RoundSpool() {
  if (is_checkpointed_ || !descriptor_.is_open()) return;
  std::error_code ignored;
  std::filesystem::remove(file_, ignored);
}

void RoundSpool::open() {
  if (descriptor_.is_open()) return;
  checkpoints_.lock();
  if (bytes_ == 0) ::unlink(file_.c_str());  // a killed process left it
  descriptor_ = FileDescriptor{file_, O_WRONLY | O_CREAT | O_APPEND, "create"};
  if (::ftruncate(descriptor_.number(), static_cast<off_t>(bytes_)) != 0) throw_errno("truncate", file_);
}

void RoundSpool::flush() {
  open();
  descriptor_.write(buffer_);
  bytes_ += buffer_.size();
  buffer_.clear();
}

void RoundSpool::round_finished(const protocol::RoundRecord& record) {
  open();
  Archive archive;
  protocol::RoundRecord copy = record;
  archive(copy);
  const Head head{.checksum = checksum_of(archive.bytes(), bytes_ + buffer_.size()), .length = archive.bytes().size()};
  buffer_.append(reinterpret_cast<const char*>(&head), sizeof head);
  buffer_ += archive.bytes();
  if (buffer_.size() >= kBufferBytes) flush();
}

void RoundSpool::sync() {
  flush();
  descriptor_.sync();
  is_checkpointed_ = true;
}

void RoundSpool::serialize(Archive& archive) {
  if (!archive.reads()) flush();
  archive(bytes_);
  if (!archive.reads()) return;
  is_checkpointed_ = true;
  buffer_.clear();
  descriptor_ = {};  // open() truncates the file to bytes_
  std::error_code error;
  const auto size = std::filesystem::file_size(file_, error);
  if (error || size < bytes_)
    throw UserError(
        fmt::format("{}: rounds are missing: it has {} of {} bytes", file_.string(), error ? 0 : size, bytes_));
  for_each_record<UserError>(file_, bytes_, [](const std::string&) {});
}

void RoundSpool::for_each(const std::function<void(const protocol::RoundRecord&)>& visit) {
  flush();
  for_each_record<RunError>(file_, bytes_, [&](const std::string& bytes) {
    Archive archive{bytes};
    protocol::RoundRecord record;
    archive(record);
    visit(record);
  });
}

}  // namespace stakemine::experiment
