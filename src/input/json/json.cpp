// SPDX-License-Identifier: Apache-2.0
#include "input/json/json.hpp"

#include "stakemine/core/byte_source.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/text_file.hpp"

#include "core/platform/free_memory.hpp"
#include "core/platform/platform.hpp"
#include "core/text_stream.hpp"
#include "input/json/commented_json.hpp"
#include "input/json/json_mistakes.hpp"
#include "input/json/own_json.hpp"
#include "input/json/pointer_token.hpp"
#include "input/json/quoted.hpp"
#include "input/text/encoding.hpp"

#include <algorithm>
#include <filesystem>
#include <istream>
#include <iterator>
#include <sstream>
#include <streambuf>
#include <unordered_set>
#include <vector>

#include <fmt/core.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kMaximumDepth = 64;
constexpr std::size_t kMaximumTokenBytes = std::size_t{1} << 20;

// The text that the lexer reads, with the current line. The lexer reads one byte past the end of a number, which may
// already be the newline. The line of a token is therefore the line of the last byte that is not white space.
class Source {
 public:
  Source(std::istream& in, std::string name, std::size_t most_token_bytes)
      : in_(in), name_(std::move(name)), most_token_bytes_(most_token_bytes), buffer_(1 << 16) {
    refill();
  }

  [[nodiscard]] bool at_end() const { return filled_ == 0; }
  [[nodiscard]] char current() const { return buffer_[position_]; }
  void advance() {
    const char passed = buffer_[position_];
    if (passed == '\n') {
      ++line_;
    } else if (passed != ' ' && passed != '\t' && passed != '\r') {
      token_line_ = line_;
      // The lexer would take a zero for the end of the text.
      if (passed == '\0') fail("not JSON: a byte of value 0, as in UTF-16 without a byte order mark; save it as UTF-8");
      if (++token_bytes_ > most_token_bytes_)
        fail(fmt::format("a single name or value longer than {} bytes", most_token_bytes_));
    }
    if (++position_ == filled_) refill();
  }
  // Some of the bytes that the lexer has not read yet.
  [[nodiscard]] std::string_view upcoming() const { return {buffer_.data() + position_, filled_ - position_}; }
  void token_done() { token_bytes_ = 0; }
  [[nodiscard]] std::uint32_t token_line() const { return static_cast<std::uint32_t>(token_line_); }
  [[noreturn]] void fail(std::string_view what) const {
    throw UserError(fmt::format("{}:{}: {}", name_, token_line_, what));
  }

 private:
  void refill() {
    in_.read(buffer_.data(), static_cast<std::streamsize>(buffer_.size()));
    filled_ = static_cast<std::size_t>(in_.gcount());
    position_ = 0;
    if (in_.bad()) throw UserError(fmt::format("{}: can't be read", name_));
  }

  std::istream& in_;
  std::string name_;
  std::size_t most_token_bytes_;
  std::vector<char> buffer_;
  std::size_t position_ = 0, filled_ = 0;
  std::uint64_t line_ = 1, token_line_ = 1;
  std::size_t token_bytes_ = 0;
};

// The iterator through which the lexer reads a Source.
class SourceIterator {
 public:
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = char;

  SourceIterator() = default;
  explicit SourceIterator(Source& source) : source_(&source) {}
  char operator*() const { return source_->current(); }
  SourceIterator& operator++() {
    source_->advance();
    return *this;
  }
  SourceIterator operator++(int) {
    SourceIterator before = *this;
    ++*this;
    return before;
  }
  // The lexer only compares with the end.
  friend bool operator==(const SourceIterator& a, const SourceIterator& b) { return a.ended() == b.ended(); }
  friend bool operator!=(const SourceIterator& a, const SourceIterator& b) { return !(a == b); }

 private:
  [[nodiscard]] bool ended() const { return source_ == nullptr || source_->at_end(); }
  Source* source_ = nullptr;
};

class TreeHandler final : public nlohmann::json_sax<nlohmann::json> {
 public:
  TreeHandler(Source& source, ElementSink* sink) : source_(source), sink_(sink) {}

  bool null() override { return add({}); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(std::int64_t value) override { return add(value); }
  bool number_unsigned(std::uint64_t value) override { return add(value); }
  bool number_float(double value, const std::string&) override { return add(value); }
  bool string(std::string& value) override { return add(std::move(value)); }
  bool binary(nlohmann::json::binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(Value::make_object()); }
  bool start_array(std::size_t) override { return open(Value::make_array()); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }
  bool key(std::string& name) override {
    source_.token_done();
    Level& level = levels_.back();
    if (is_repeated(level, name)) source_.fail(fmt::format("the key {:?} occurs twice in one object", name));
    level.key = std::move(name);
    return true;
  }
  bool parse_error(std::size_t, const std::string& token, const nlohmann::json::exception& error) override {
    constexpr int kNumberOverflow = 406;
    if (error.id == kNumberOverflow)
      source_.fail(fmt::format("{}: {} is not legal; expected a number that a double holds", place(), token));
    if (const std::string_view mistake = usual_json_mistake(error.what(), token, source_.upcoming()); !mistake.empty())
      source_.fail(fmt::format("not JSON: {}", mistake));
    source_.fail(parser_message(error.what()));
  }

  [[nodiscard]] Value take() { return std::move(result_); }

 private:
  struct Level {
    Value value;
    std::string key;
    std::size_t streamed = 0;
    std::unordered_set<std::string> many_keys = {};  // of a large object
  };

  // Searching a large object for each of its keys would take quadratic time.
  static bool is_repeated(Level& level, const std::string& name) {
    constexpr std::size_t kFew = 32;
    const Value::Object& entries = level.value.object();
    if (entries.size() < kFew) return level.value.find(name) != nullptr;
    if (level.many_keys.empty())
      for (const Entry& entry : entries) level.many_keys.insert(entry.key);
    return !level.many_keys.insert(name).second;
  }

  // The JSON pointer of the next value.
  [[nodiscard]] std::string place() const {
    std::string pointer;
    for (const Level& level : levels_)
      pointer += level.value.is_object() ? "/" + shown_token(level.key)
                                         : fmt::format("/{}", level.value.array().size() + level.streamed);
    return pointer.empty() ? "/" : pointer;
  }

  // Removes nlohmann's own position from its message: "[json.exception.parse_error.101] parse error at line 1, column
  // 2: syntax …".
  static std::string parser_message(std::string_view what) {
    const auto syntax = what.find("syntax error");
    const auto bracket = what.find("] ");
    if (syntax != std::string_view::npos) return fmt::format("not JSON: {}", what.substr(syntax));
    return fmt::format("not JSON: {}", bracket == std::string_view::npos ? what : what.substr(bracket + 2));
  }

  bool open(Value value) {
    source_.token_done();
    if (levels_.size() == kMaximumDepth) source_.fail(fmt::format("nested deeper than {} levels", kMaximumDepth));
    value.line = source_.token_line();
    levels_.push_back({std::move(value), {}, 0});
    return true;
  }
  bool close() {
    source_.token_done();
    Value finished = std::move(levels_.back().value);
    levels_.pop_back();
    return attach(std::move(finished));
  }
  bool add(Value value) {
    source_.token_done();
    value.line = source_.token_line();
    return attach(std::move(value));
  }
  bool attach(Value value) {
    if (levels_.empty()) {
      result_ = std::move(value);
      return true;
    }
    Level& level = levels_.back();
    if (level.value.is_object()) {
      level.value.object().push_back({std::move(level.key), std::move(value)});
    } else if (sink_ != nullptr && levels_.size() == 2 && sink_->wants(levels_.front().key)) {
      sink_->element(levels_.front().key, level.streamed++, std::move(value));
    } else {
      level.value.array().push_back(std::move(value));
    }
    return true;
  }

  Source& source_;
  ElementSink* sink_;
  std::vector<Level> levels_;
  Value result_;
};

// The bytes of a file or pipe as a stream. Windows saves some texts as UTF-16, which is converted.
class FileBuffer final : public std::streambuf {
 public:
  explicit FileBuffer(const std::string& path) : bytes_(std::make_shared<const ByteSource>(path)), buffer_(1 << 16) {}

 private:
  int_type underflow() override {
    std::size_t count = bytes_->read(offset_, buffer_);
    if (offset_ == 0 && bytes_->size() && encoding_of_mark({buffer_.data(), count})) {
      bytes_ = open_text_file(bytes_->path()).bytes;
      count = bytes_->read(0, buffer_);
    }
    offset_ += count;
    setg(buffer_.data(), buffer_.data(), buffer_.data() + count);
    return count == 0 ? traits_type::eof() : traits_type::to_int_type(buffer_.front());
  }

  std::shared_ptr<const ByteSource> bytes_;
  std::vector<char> buffer_;
  std::uint64_t offset_ = 0;
};

// Commands read a config several times, but a pipe gives its text only once.
const std::string& text_of_standard_input() {
  static const std::string text = [] {
    const ByteSource bytes{"/dev/stdin", ByteSource::Pipes::buffer, usable_memory_bytes() / 4};
    std::string whole(static_cast<std::size_t>(bytes.size().value_or(0)), '\0');
    whole.resize(bytes.read(0, whole));
    return whole;
  }();
  return text;
}

enum class Comments { refuse, skip };

Value parse_stream(std::istream& in, const std::string& source_name, ElementSink* sink, Comments comments,
                   std::size_t most_token_bytes = kMaximumTokenBytes) {
  Source source{in, source_name, most_token_bytes};
  TreeHandler handler{source, sink};
  nlohmann::json::sax_parse(SourceIterator{source}, SourceIterator{}, &handler, nlohmann::json::input_format_t::json,
                            true, comments == Comments::skip);
  return handler.take();
}

}  // namespace

Value parse_json(std::istream& in, const std::string& source_name, ElementSink* sink) {
  return parse_stream(in, source_name, sink, Comments::refuse);
}

Value parse_json(std::string_view text, const std::string& source, ElementSink* sink) {
  std::istringstream in{std::string{text}};
  return parse_json(in, source, sink);
}

Value parse_commented_text(std::string_view text, const std::string& source, ElementSink* sink) {
  std::istringstream in{std::string{text}};
  return parse_stream(in, source, sink, Comments::skip);
}

Value parse_own_json(std::string_view text, const std::string& source) {
  std::istringstream in{std::string{text}};
  return parse_stream(in, source, nullptr, Comments::refuse, text.size());
}

bool is_standard_input(const std::string& path) {
  std::error_code ignored;
  return path == "-" && !std::filesystem::exists(path, ignored);
}

Value parse_commented_json(const std::string& path, ElementSink* sink) {
  if (is_standard_input(path)) {
    std::istringstream in{text_of_standard_input()};
    return parse_stream(in, path, sink, Comments::skip);
  }
  FileBuffer buffer{path};
  std::istream in{&buffer};
  in.exceptions(std::ios::badbit);  // passes on the errors of the file
  return parse_stream(in, path, sink, Comments::skip);
}

std::string quoted(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string to_json(const Value& value, Layout layout) {
  TextStream out;
  JsonTextWriter writer{out, layout};
  writer.value(value);
  return std::move(out).str();
}

}  // namespace stakemine::config
