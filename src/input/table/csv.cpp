// SPDX-License-Identifier: Apache-2.0
#include "input/table/csv.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "input/table/sheet.hpp"
#include "input/text/byte_order_mark.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"
#include "input/text/encoding.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <system_error>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Powers of two, so that doubling the buffer reaches the limit of a record exactly.
constexpr std::size_t kFirstBufferBytes = std::size_t{1} << 18, kLeastBufferBytes = std::size_t{1} << 12;

}  // namespace

bool parse_number(std::string_view text, double& number) noexcept {
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc{} && stop == end;
}

CsvReader::CsvReader(const std::string& path, const CsvFormat& format)
    : source_(path), format_(format), bytes_(std::make_shared<const ByteSource>(path)), buffer_(kFirstBufferBytes) {
  read_header();
}

CsvReader::CsvReader(const CsvReader& whole, const CsvPart& part)
    : source_(whole.source_),
      format_(whole.format_),
      bytes_(whole.bytes_),
      buffer_(std::bit_ceil(std::clamp<std::uint64_t>(part.end - part.begin, kLeastBufferBytes, kFirstBufferBytes))),
      buffer_begin_(part.begin),
      end_(part.end),
      line_(part.line),
      tolerance_(std::min(whole.tolerance_, Tolerance::spaces)),
      header_(whole.header_),
      sheet_(whole.sheet_) {}

CsvReader::CsvReader(std::shared_ptr<const Sheet> sheet)
    : source_(sheet->path()),
      bytes_(std::make_shared<const ByteSource>(sheet->path(), std::string{})),
      sheet_(std::move(sheet)) {}

CsvReader::CsvReader(std::shared_ptr<const ByteSource> bytes, char separator)
    : source_(bytes->path()),
      format_{.separator = separator},
      bytes_(std::move(bytes)),
      buffer_(std::bit_ceil(
          std::clamp<std::uint64_t>(bytes_->size().value_or(kFirstBufferBytes), kLeastBufferBytes, kFirstBufferBytes))),
      tolerance_(Tolerance::all) {
  if (peek() != kEndOfFile && std::string_view{buffer_.data(), filled_}.starts_with(kByteOrderMark))
    cursor_ = kByteOrderMark.size();
}

void CsvReader::set_header(std::vector<std::string> names) {
  header_ = std::make_shared<const std::vector<std::string>>(std::move(names));
}

bool CsvReader::read_row_of_sheet() {
  if (line_ > sheet_->last_row()) return false;
  record_line_ = line_++;
  sheet_->read_row(record_line_, row_);
  return true;
}

bool CsvReader::next_of_any_length() {
  if (sheet_ != nullptr) return read_row_of_sheet();
  record_begin_ = cursor_;
  return buffer_begin_ + record_begin_ < end_ && read_record();
}

void CsvReader::read_header() {
  if (peek() == kEndOfFile) throw UserError(fmt::format("{}: is empty; its first line must name the columns", source_));
  const std::string_view text{buffer_.data(), filled_};
  if (text.starts_with(kByteOrderMark)) cursor_ = kByteOrderMark.size();
  record_begin_ = cursor_;
  if (!read_record() || (row_.size() == 1 && row_[0].empty()))
    throw UserError(fmt::format("{}:1: there is no header; the first line must name the columns", source_));
  header_ = std::make_shared<const std::vector<std::string>>(row_.begin(), row_.end());
  std::vector<std::string_view> names(header_->begin(), header_->end());
  std::ranges::sort(names);
  if (const auto twice = std::ranges::adjacent_find(names); twice != names.end())
    fail(record_line_, fmt::format("two columns are named \"{}\"", shown_text(*twice)));
}

std::size_t CsvReader::column_index(std::string_view name) const {
  const auto found = std::ranges::find(*header_, name);
  if (found != header_->end()) return static_cast<std::size_t>(found - header_->begin());
  const std::vector<std::string_view> legal(header_->begin(), header_->end());
  const auto nearest = nearest_name(name, legal);
  const std::size_t other = header_->size() == 1 ? header_->front().find_first_of(",;\t|") : std::string::npos;
  const std::string hint =
      other != std::string::npos
          ? fmt::format("its only column is \"{}\"; is the separator {}?", shown_text(header_->front()),
                        header_->front()[other] == '\t' ? "a tab" : fmt::format("\"{}\"", header_->front()[other]))
      : nearest ? did_you_mean(shown_text(*nearest))
                : fmt::format("its columns are {}", quoted_list(legal));
  throw UserError(fmt::format("{}:1: there is no column \"{}\"; {}", source_, shown_text(name), hint));
}

bool CsvReader::next() {
  do {
    if (!next_of_any_length()) return false;
  } while (is_empty_line() && header_->size() > 1);
  if (row_.size() != header_->size())
    fail(record_line_, fmt::format("{} fields, but the header has {}", row_.size(), header_->size()));
  return true;
}

// A quoted empty field is not an empty line.
bool CsvReader::is_empty_line() const {
  return row_.size() == 1 && row_[0].empty() && (sheet_ != nullptr || bounds_[0].begin == 0);
}

double CsvReader::number(std::size_t column) const {
  const std::string_view text = row_[column];
  double value = 0.0;
  if (text.empty()) throw error(column, "the value is missing");
  if (!parse(text, value)) throw error(column, fmt::format("\"{}\" is not a number", shown_text(text)));
  if (!std::isfinite(value)) throw error(column, fmt::format("\"{}\" is not a finite number", shown_text(text)));
  return value;
}

bool CsvReader::parse(std::string_view text, double& number) const noexcept {
  if (!format_.decimal_comma) return parse_number(text, number);
  std::array<char, 64> with_point{};
  if (text.size() > with_point.size() || text.find('.') != std::string_view::npos) return false;
  std::ranges::replace_copy(text, with_point.begin(), ',', '.');
  return parse_number({with_point.data(), text.size()}, number);
}

UserError CsvReader::error(std::size_t column, std::string_view what) const {
  return UserError(
      fmt::format("{}:{}: column \"{}\": {}", source_, record_line_, shown_text((*header_)[column]), what));
}

void CsvReader::fail(std::uint64_t line, std::string_view what) const {
  throw UserError(fmt::format("{}:{}: {}", source_, line, what));
}

int CsvReader::refill() {
  if (record_begin_ > 0) {
    std::memmove(buffer_.data(), buffer_.data() + record_begin_, filled_ - record_begin_);
    cursor_ -= record_begin_;
    filled_ -= record_begin_;
    buffer_begin_ += record_begin_;
    record_begin_ = 0;
  }
  if (filled_ == buffer_.size()) {
    if (filled_ >= CsvLimits::kRecordBytes)
      fail(record_line_, fmt::format("a record of more than {} bytes", CsvLimits::kRecordBytes));
    buffer_.resize(2 * buffer_.size());
  }
  // After the part's end, only the rest of its last record is needed.
  const std::uint64_t place = buffer_begin_ + filled_;
  const std::uint64_t wanted = std::max<std::uint64_t>(end_ - std::min(end_, place), kLeastBufferBytes);
  filled_ += bytes_->read(
      place, std::span{buffer_}.subspan(filled_, std::min<std::uint64_t>(buffer_.size() - filled_, wanted)));
  return cursor_ < filled_ ? static_cast<unsigned char>(buffer_[cursor_]) : kEndOfFile;
}

bool CsvReader::read_record() {
  record_line_ = line_;
  bounds_.clear();
  if (peek() == kEndOfFile) return false;
  is_at_record_end_ = false;
  do {
    if (bounds_.size() == CsvLimits::kColumns) fail(line_, fmt::format("more than {} columns", CsvLimits::kColumns));
    if (peek() == '"') {
      read_quoted_field();
    } else {
      read_bare_field();
    }
    if (bounds_.back().end - bounds_.back().begin > CsvLimits::kFieldBytes)
      fail(line_, fmt::format("a field of more than {} bytes", CsvLimits::kFieldBytes));
  } while (read_separator());
  // The views are made last because refill() moves the bytes.
  row_.clear();
  for (const auto [begin, end] : bounds_) row_.emplace_back(buffer_.data() + record_begin_ + begin, end - begin);
  if (!is_ascii({buffer_.data() + record_begin_, cursor_ - record_begin_}))
    for (const std::string_view field : row_) expect_utf8(source_, field, record_line_);
  is_at_record_end_ = true;
  return true;
}

void CsvReader::read_bare_field() {
  const std::size_t begin = cursor_ - record_begin_;
  const auto ends_field = [separator = format_.separator](char byte) {
    return byte == separator || byte == '\n' || byte == '\r' || byte == '"';
  };
  do {
    const char* byte = buffer_.data() + cursor_;
    const char* const end = buffer_.data() + filled_;
    while (byte != end && !ends_field(*byte)) ++byte;
    cursor_ = static_cast<std::size_t>(byte - buffer_.data());
  } while (cursor_ == filled_ && refill() != kEndOfFile);
  if (peek() == '"') return read_from_quote(begin);
  bounds_.push_back({begin, cursor_ - record_begin_});
}

void CsvReader::read_from_quote(std::size_t begin) {
  const std::string_view before{buffer_.data() + record_begin_ + begin, cursor_ - record_begin_ - begin};
  if (tolerance_ != Tolerance::none && trimmed(before).empty()) return read_quoted_field();
  if (tolerance_ != Tolerance::all) fail(line_, "a quote inside an unquoted field");
  const int separator = static_cast<unsigned char>(format_.separator);
  for (int byte = peek(); byte != separator && byte != '\n' && byte != '\r' && byte != kEndOfFile; byte = peek())
    ++cursor_;
  bounds_.push_back({begin, cursor_ - record_begin_});
}

void CsvReader::read_quoted_field() {
  const std::uint64_t opened_on = line_;
  ++cursor_;
  const std::size_t begin = cursor_ - record_begin_;
  std::size_t end = begin;  // The text is moved to the left over removed quotes.
  for (;; ++cursor_) {
    const int byte = peek();
    if (byte == kEndOfFile) fail(opened_on, "the quote that opens here is never closed");
    if (byte == '"') {
      ++cursor_;
      if (peek() != '"') break;
    }
    if (byte == '\n') ++line_;
    buffer_[record_begin_ + end++] = static_cast<char>(byte);
  }
  bounds_.push_back({begin, end});
}

bool CsvReader::read_separator() {
  const int byte = peek();
  if (byte == kEndOfFile) return false;
  ++cursor_;
  if (byte == static_cast<unsigned char>(format_.separator)) return true;
  if (byte == '\r') {
    if (peek() == '\n') {
      ++cursor_;
    } else if (tolerance_ != Tolerance::all) {
      fail(line_, "a carriage return without a line feed");
    }
  } else if (byte == ' ' && tolerance_ != Tolerance::none) {
    while (peek() == ' ') ++cursor_;
    return read_separator();
  } else if (byte != '\n') {
    fail(line_, "text after a closing quote");
  }
  ++line_;
  return false;
}

}  // namespace stakemine::config
