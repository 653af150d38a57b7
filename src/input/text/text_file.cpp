// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/text_file.hpp"

#include "input/table/sheet.hpp"
#include "input/table/table_file.hpp"
#include "input/table/workbook.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/encoding.hpp"
#include "input/text/file_kinds.hpp"
#include "input/text/text_in_memory.hpp"

#include <array>
#include <vector>

#include <zlib.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kTextPieceBytes = std::size_t{1} << 16;

std::string first_bytes(const ByteSource& bytes) {
  std::string head(4096, '\0');
  head.resize(bytes.read(0, head));
  return head;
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
    if (!stream.unpack_more(text)) return text.take_file();
  // The head says how well the file is packed. If the trailer agrees, a text that is too long is refused at once.
  const double expansion = static_cast<double>(text.view().size()) / static_cast<double>(stream.packed_bytes_used());
  const auto estimate = static_cast<std::uint64_t>(expansion * static_cast<double>(packed.size().value_or(0)));
  const std::uint64_t stated = size_in_gzip_trailer(packed);
  const bool is_stated = stated > estimate / 2 && stated < 2 * estimate;
  text.check_size(is_stated ? stated : estimate / 2);
  if (request.extent == TextRequest::Extent::head) return {text.take_file().bytes, is_stated ? stated : estimate};
  if (is_stated) text.reserve(stated);
  while (stream.unpack_more(text)) {
  }
  return text.take_file();
}

}  // namespace

TableFile unpack_table_file(const std::string& path, const TextRequest& request) {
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
      file = text.take_file();
    } else {
      file = unpack_gzip(*file.bytes, request);
    }
    head = first_bytes(*file.bytes);
    if (head.starts_with(kZipMark))
      refuse_file_kind(path, "an archive with a workbook or another zip archive in it",
                       "unpack it, and name that file");
  }
  refuse_known_binary_format(path, head);
  return {.text = file};
}

TableFile open_table_file(const std::string& path, const TextRequest& request) {
  TableFile file = unpack_table_file(path, request);
  if (file.sheet != nullptr) return file;
  const std::string head = first_bytes(*file.text.bytes);
  std::optional<std::string> encoding = encoding_of_mark(head);
  if (!encoding) encoding = request.format.encoding;
  if (!encoding) encoding = encoding_of_declaration(head);
  if (encoding && name_key(*encoding) != "utf8") file.text = convert_to_utf8(file.text, *encoding, request);
  refuse_binary_data(path, first_bytes(*file.text.bytes));
  return file;
}

TextFile open_text_file(const std::string& path, const TextRequest& request) {
  const TableFile file = open_table_file(path, request);
  if (file.sheet == nullptr) return file.text;
  TextInMemory csv{path, request.memory_bytes};
  file.sheet->write_csv(csv);
  return csv.take_file();
}

}  // namespace stakemine::config
