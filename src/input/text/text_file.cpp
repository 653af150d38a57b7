// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/text_file.hpp"

#include "core/input_notes.hpp"
#include "input/table/sheet.hpp"
#include "input/table/table_file.hpp"
#include "input/table/workbook.hpp"
#include "input/text/file_kinds.hpp"
#include "input/text/text_in_memory.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <vector>

#include <iconv.h>
#include <zlib.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kTextPieceBytes = std::size_t{1} << 16;

std::string first_bytes(const ByteSource& bytes) {
  std::string head(4096, '\0');
  head.resize(bytes.read(0, head));
  return head;
}

TextFile text_of(TextInMemory& text) {
  const std::uint64_t size = text.view().size();
  return {std::make_shared<const ByteSource>(text.path(), text.take()), size};
}

// The last four bytes of a gzip file are the size of its last member's text, modulo 2^32 (RFC 1952).
std::uint64_t size_in_gzip_trailer(const ByteSource& packed) {
  constexpr std::uint64_t kMaxExpansion = 1032;  // of deflate; the end of a file that was cut off is arbitrary
  std::array<char, 4> trailer{};
  const std::uint64_t size = packed.size().value_or(0);
  if (size < trailer.size() || packed.read(size - trailer.size(), trailer) != trailer.size()) return 0;
  std::uint64_t bytes = 0;
  for (std::size_t i = trailer.size(); i > 0; --i) bytes = bytes << 8U | static_cast<unsigned char>(trailer[i - 1]);
  return bytes <= kMaxExpansion * size ? bytes : 0;
}

// Unpacks all members of a gzip file, piece by piece.
class GzipStream {
 public:
  explicit GzipStream(const ByteSource& packed) : packed_(packed) {
    constexpr int kWithGzipHeader = 16 + MAX_WBITS;
    if (inflateInit2(&stream_, kWithGzipHeader) != Z_OK) throw std::bad_alloc{};
  }
  ~GzipStream() { inflateEnd(&stream_); }
  GzipStream(const GzipStream&) = delete;
  GzipStream& operator=(const GzipStream&) = delete;

  // Appends the next piece to the text. Returns false at the end of the file.
  bool unpack_more(TextInMemory& text) {
    if (stream_.avail_in == 0) {
      stream_.avail_in = static_cast<uInt>(packed_.read(offset_, in_));
      stream_.next_in = reinterpret_cast<Bytef*>(in_.data());
      offset_ += stream_.avail_in;
    }
    if (is_between_members_ && (stream_.avail_in == 0 || *stream_.next_in == 0)) return false;  // Zeros are padding.
    stream_.next_out = reinterpret_cast<Bytef*>(out_.data());
    stream_.avail_out = static_cast<uInt>(out_.size());
    const int status = inflate(&stream_, Z_NO_FLUSH);
    if (status != Z_OK && status != Z_STREAM_END)
      refuse_file_kind(packed_.path(), "a gzip file that ends early or is damaged", "copy or download it again");
    text.append({out_.data(), out_.size() - stream_.avail_out});
    is_between_members_ = status == Z_STREAM_END;
    if (is_between_members_) inflateReset(&stream_);
    return true;
  }
  [[nodiscard]] std::uint64_t packed_bytes_used() const { return offset_ - stream_.avail_in; }

 private:
  const ByteSource& packed_;
  z_stream stream_{};
  std::vector<char> in_ = std::vector<char>(kTextPieceBytes), out_ = std::vector<char>(kTextPieceBytes);
  std::uint64_t offset_ = 0;
  bool is_between_members_ = false;
};

TextFile unpack_gzip(const ByteSource& packed, const TextRequest& request) {
  TextInMemory text{packed.path(), request.memory_bytes};
  GzipStream stream{packed};
  while (text.view().size() < ByteSource::kHeadBytes)
    if (!stream.unpack_more(text)) return text_of(text);
  // The head says how well the file is packed. If the trailer agrees, a text that is too long is refused at once.
  const double expansion = static_cast<double>(text.view().size()) / static_cast<double>(stream.packed_bytes_used());
  const auto estimate = static_cast<std::uint64_t>(expansion * static_cast<double>(packed.size().value_or(0)));
  const std::uint64_t stated = size_in_gzip_trailer(packed);
  const bool is_stated = stated > estimate / 2 && stated < 2 * estimate;
  text.check_size(is_stated ? stated : estimate / 2);
  if (request.extent == TextRequest::Extent::head) return {text_of(text).bytes, is_stated ? stated : estimate};
  if (is_stated) text.reserve(stated);
  while (stream.unpack_more(text)) {
  }
  return text_of(text);
}

TextFile convert_to_utf8(const TextFile& file, const std::string& encoding, const TextRequest& request) {
  const std::string& path = file.bytes->path();
  iconv_t opened = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(opened) == -1)
    throw UserError(fmt::format(R"({}: the encoding "{}" is unknown; "iconv -l" lists the names)", path, encoding));
  const std::unique_ptr<void, int (*)(iconv_t)> converter{opened, &iconv_close};
  TextInMemory text{path, request.memory_bytes};
  text.check_size(file.whole_bytes / (encoding.starts_with("UTF-32") ? 4 : 2));
  const bool wants_head = request.extent == TextRequest::Extent::head;
  std::vector<char> in(kTextPieceBytes), out(4 * kTextPieceBytes);
  std::size_t left = 0;  // bytes of a character that the last piece cut
  std::uint64_t offset = 0;
  while (!wants_head || text.view().size() < ByteSource::kHeadBytes) {
    const std::size_t count = file.bytes->read(offset, std::span{in}.subspan(left));
    if (count == 0 && (left == 0 || wants_head)) break;
    offset += count;
    left += count;
    char *from = in.data(), *to = out.data();
    std::size_t room = out.size();
    const bool has_failed = iconv(converter.get(), &from, &left, &to, &room) == static_cast<std::size_t>(-1);
    if (has_failed && (errno == EILSEQ || count == 0))
      throw UserError(fmt::format("{}: byte {} is not text in the encoding {}; save the file as UTF-8", path,
                                  offset - left + 1, encoding));
    text.append({out.data(), out.size() - room});
    std::memmove(in.data(), from, left);
  }
  TextFile converted = text_of(text);
  if (offset > 0 && file.whole_bytes > offset)
    converted.whole_bytes =
        static_cast<std::uint64_t>(static_cast<double>(converted.whole_bytes) * static_cast<double>(file.whole_bytes) /
                                   static_cast<double>(offset));
  return converted;
}

}  // namespace

TableFile open_table_file(const std::string& path, const TextRequest& request) {
  const bool is_buffered = request.pipes == ByteSource::Pipes::buffer;
  const double memory_bytes = is_buffered && !request.memory_bytes
                                  ? usable_memory_bytes()
                                  : request.memory_bytes.value_or(std::numeric_limits<double>::infinity());
  TextFile file{std::make_shared<const ByteSource>(path, request.pipes, memory_bytes)};
  file.whole_bytes = file.bytes->size().value_or(0);
  std::string head = first_bytes(*file.bytes);
  constexpr std::string_view kZipMark = "PK\x03\x04";
  const bool is_zip = head.starts_with(kZipMark);
  if (is_zip || head.starts_with("\x1F\x8B")) {
    if (is_zip) {
      TextInMemory text{path, request.memory_bytes};
      if (const std::shared_ptr<const Sheet> sheet = unpack_zip(request, text))
        return {.text = {.bytes = nullptr, .whole_bytes = sheet->text_bytes()}, .sheet = sheet};
      file = text_of(text);
    } else {
      file = unpack_gzip(*file.bytes, request);
    }
    head = first_bytes(*file.bytes);
    if (head.starts_with(kZipMark))
      refuse_file_kind(path, "an archive with a workbook or another zip archive in it",
                       "unpack it, and name that file");
  }
  const std::string wide{wide_encoding_of(head)};
  if (wide.empty()) refuse_binary_file(path, head);
  if (request.format.encoding) return {.text = convert_to_utf8(file, *request.format.encoding, request)};
  if (wide.empty()) return {.text = file};
  note_input(path, fmt::format("its text is read as {}", wide));
  return {.text = convert_to_utf8(file, wide, request)};
}

TextFile open_text_file(const std::string& path, const TextRequest& request) {
  const TableFile file = open_table_file(path, request);
  if (file.sheet == nullptr) return file.text;
  TextInMemory csv{path, request.memory_bytes};
  file.sheet->write_csv(csv);
  return text_of(csv);
}

}  // namespace stakemine::config
