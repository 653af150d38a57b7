// SPDX-License-Identifier: Apache-2.0
#include "input/text/encoding.hpp"

#include "input/text/byte_order_mark.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"
#include "input/text/text_in_memory.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <vector>

#include <iconv.h>

namespace stakemine::config {
namespace {

// A line may end with LF, CR or both.
std::uint64_t line_ends_in(std::string_view text) {
  return static_cast<std::uint64_t>(std::max(std::ranges::count(text, '\n'), std::ranges::count(text, '\r')));
}

}  // namespace

std::optional<std::string> encoding_of_mark(std::string_view head) {
  using std::string_view_literals::operator""sv;
  if (head.starts_with(kByteOrderMark)) return "UTF-8";
  if (head.starts_with("\xFF\xFE\0\0"sv)) return "UTF-32LE";
  if (head.starts_with("\0\0\xFE\xFF"sv)) return "UTF-32BE";
  if (head.starts_with("\xFF\xFE")) return "UTF-16LE";
  if (head.starts_with("\xFE\xFF")) return "UTF-16BE";
  return std::nullopt;
}

std::optional<std::string> encoding_of_declaration(std::string_view head) {
  constexpr std::string_view kQuotes = "\"'";
  constexpr std::size_t kAbsent = std::string_view::npos;
  head.remove_prefix(std::min(head.find_first_not_of(" \t\r\n"), head.size()));
  if (!head.starts_with("<?xml")) return std::nullopt;
  const std::string_view declaration = head.substr(0, head.find('>'));
  const std::size_t opening = declaration.find_first_of(kQuotes, declaration.find("encoding"));
  if (opening == kAbsent) return std::nullopt;
  const std::size_t closing = declaration.find_first_of(kQuotes, opening + 1);
  if (closing == kAbsent) return std::nullopt;
  const std::string_view name = declaration.substr(opening + 1, closing - opening - 1);
  // A declaration that reads as ASCII is not in UTF-16, although .NET writes that name into it.
  if (name_key(name).starts_with("utf")) return std::nullopt;
  return std::string{name};
}

TextFile convert_to_utf8(const TextFile& file, const std::string& encoding, const TextRequest& request) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 16;
  const std::string& path = file.bytes->path();
  iconv_t opened = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(opened) == -1)
    throw UserError(
        fmt::format(R"({}: the encoding "{}" is unknown; "iconv -l" lists the names)", path, shown_text(encoding)));
  const std::unique_ptr<void, int (*)(iconv_t)> converter{opened, &iconv_close};
  TextInMemory text{path, request.memory_bytes};
  text.check_size(file.whole_bytes / (encoding.starts_with("UTF-32") ? 4 : 2));
  const bool wants_head = request.extent == TextRequest::Extent::head;
  std::vector<char> in(kPieceBytes), out(4 * kPieceBytes);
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
    const bool is_invalid = has_failed && (errno == EILSEQ || count == 0);
    text.append({out.data(), out.size() - room});
    if (is_invalid)
      throw UserError(
          fmt::format("{}:{}: is not text in the encoding {}; state the right one, or save the file as UTF-8", path,
                      1 + line_ends_in(text.view()), shown_text(encoding)));
    std::memmove(in.data(), from, left);
  }
  TextFile converted = text.take_file();
  if (offset > 0 && file.whole_bytes > offset) {
    const double expansion = static_cast<double>(converted.whole_bytes) / static_cast<double>(offset);
    converted.whole_bytes = static_cast<std::uint64_t>(expansion * static_cast<double>(file.whole_bytes));
  }
  return converted;
}

void expect_utf8(const std::string& path, std::string_view text, std::uint64_t first_line) {
  const std::string_view valid = text.substr(0, length_of_utf8(text));
  if (valid.size() == text.size()) return;
  throw UserError(
      fmt::format("{}:{}: is not UTF-8; save the file as UTF-8, or state its encoding, such as windows-1250, "
                  "windows-1251 or CP932; for a Western Excel, {}",
                  path, first_line + line_ends_in(valid), how_to_state_encoding("windows-1252")));
}

std::string how_to_state_encoding(std::string_view encoding) {
  return fmt::format(R"(write "format": {{"encoding": "{0}"}} beside "path" (`inspect` and `predict` take )"
                     "--format encoding={0})",
                     encoding);
}

}  // namespace stakemine::config
