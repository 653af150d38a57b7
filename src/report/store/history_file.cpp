// SPDX-License-Identifier: Apache-2.0
#include "report/store/history_file.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>

#include <fcntl.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kHistoryPieceBytes = std::size_t{256} << 10U;

std::filesystem::path history_path(const experiment::Checkpoints& checkpoints) {
  return checkpoints.folder() / "run.history";
}

void append_digits(std::string& text, std::uint64_t number) {
  std::array<char, 20> digits{};
  text.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
}

// Writes the exact decimal number of seconds.
void append_time(std::string& text, VirtualTime time) {
  constexpr std::uint64_t kTicksOfSecond = 1'000'000'000;
  const auto nanoseconds = static_cast<std::uint64_t>(time.time_since_epoch().count());
  append_digits(text, nanoseconds / kTicksOfSecond);
  if (nanoseconds % kTicksOfSecond == 0) return;
  const std::size_t point = text.size();
  append_digits(text, kTicksOfSecond + nanoseconds % kTicksOfSecond);  // The leading 1 keeps the zeros after the point.
  text[point] = '.';
  while (text.back() == '0') text.pop_back();
}

}  // namespace

HistoryFile::HistoryFile(experiment::Checkpoints* checkpoints, const Layout& layout)
    : checkpoints_(checkpoints),
      layout_(layout),
      buffer_("round,miner,first_shard,shards,sent_s,began_s,done_s,arrived_s,ended_s,outcome") {
  buffer_ += layout.has_setups ? ",setup_s\n" : "\n";
}

HistoryFile::~HistoryFile() {
  if (!descriptor_.is_open() || experiment::Checkpoints::exist_in(checkpoints_->folder())) return;
  ::unlink(descriptor_.path().c_str());
}

bool HistoryFile::exists_beside(const experiment::Checkpoints& checkpoints) {
  std::error_code ignored;
  return std::filesystem::exists(history_path(checkpoints), ignored);
}

void HistoryFile::assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) {
  for (const protocol::AssignmentRecord& record : records) {
    for (const std::uint64_t number : {round, std::uint64_t{record.miner}, record.shards.first, record.shards.count}) {
      append_digits(buffer_, number);
      buffer_ += ',';
    }
    for (const VirtualTime time : {record.sent, record.began, record.done, record.arrived, record.ended}) {
      if (time != kNever) append_scaled(time);
      buffer_ += ',';
    }
    buffer_ += protocol::kWorkOutcomeNames.at(static_cast<std::size_t>(record.outcome));
    if (layout_.has_setups) {
      buffer_ += ',';
      append_scaled(VirtualTime{record.setup_wait});
    }
    buffer_ += '\n';
    if (checkpoints_ != nullptr && buffer_.size() >= kHistoryPieceBytes) flush();
  }
}

void HistoryFile::append_scaled(VirtualTime time) {
  const double factor = layout_.time_factor;
  append_time(buffer_, factor == 1 ? time : VirtualTime{duration_from_seconds(factor * seconds(time))});
}

void HistoryFile::flush() {
  if (!descriptor_.is_open()) {
    checkpoints_->lock();
    descriptor_ = FileDescriptor{history_path(*checkpoints_), O_WRONLY | O_CREAT | O_APPEND, "create"};
    if (::ftruncate(descriptor_.number(), static_cast<off_t>(bytes_)) != 0) throw_errno("truncate", descriptor_.path());
  }
  descriptor_.write(buffer_);
  hash_->add(buffer_);
  bytes_ += buffer_.size();
  buffer_.clear();
}

bool HistoryFile::read(const std::function<void(std::string_view)>& take) const {
  if (bytes_ == 0) return true;
  std::ifstream in{history_path(*checkpoints_), std::ios::binary};
  std::string piece;
  for (std::uint64_t left = bytes_; left > 0; left -= piece.size()) {
    piece.resize(std::min<std::uint64_t>(left, kHistoryPieceBytes));
    if (!in.read(piece.data(), static_cast<std::streamsize>(piece.size()))) return false;
    take(piece);
  }
  return true;
}

void HistoryFile::serialize(Archive& archive) {
  if (!archive.reads()) flush();
  if (!exists_beside(*checkpoints_)) throw UserError("it was saved without --history");
  std::string hash = hash_->text();
  archive(bytes_, hash);
  if (!archive.reads()) return;
  buffer_.clear();
  descriptor_ = {};  // flush() truncates the file.
  hash_ = std::make_unique<ContentHash>();
  if (!read([&](std::string_view piece) { hash_->add(piece); }) || hash_->text() != hash)
    throw UserError(history_path(*checkpoints_).string() + " is damaged");
}

void HistoryFile::write(std::ostream& out) const {
  if (!read([&](std::string_view piece) { out << piece; })) throw_errno("read", history_path(*checkpoints_));
  out << buffer_;
}

}  // namespace stakemine::report
