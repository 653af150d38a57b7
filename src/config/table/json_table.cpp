// SPDX-License-Identifier: Apache-2.0
#include "config/table/json_table.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/core/nearest_name.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

using ListsByName = std::map<std::string, const Value::Array*>;

class JsonRows {
 public:
  explicit JsonRows(std::string path) : path_(std::move(path)) {}

  void find_lists(const Value& value, const std::string& name, ListsByName& lists) const {
    if (value.is_array() && !value.array().empty() && value.array().front().is_object()) lists[name] = &value.array();
    if (!value.is_object()) return;
    for (const Entry& entry : value.object()) find_lists(entry.value, nested_name(name, entry), lists);
  }

  // Finds the largest object that has only objects.
  static void find_keyed_rows(const Value& value, const Value*& largest) {
    if (!value.is_object()) return;
    const Value::Object& entries = value.object();
    if (entries.size() > (largest != nullptr ? largest->object().size() : 1) &&
        std::ranges::all_of(entries, [](const Entry& entry) { return entry.value.is_object(); }))
      largest = &value;
    for (const Entry& entry : entries) find_keyed_rows(entry.value, largest);
  }

  // Each key names a row. In a matrix, the columns get the order of the rows.
  std::string csv_of_keyed_rows(const Value& rows) {
    const Value::Object& first = rows.object().front().value.object();
    const bool is_matrix = !first.empty() && rows.find(first.front().key) != nullptr;
    columns_.emplace("key", 0);
    Value::Array list;
    for (const Entry& entry : rows.object()) {
      if (is_matrix) columns_.emplace(entry.key, columns_.size());
      list.emplace_back(entry.value).set("key", entry.key);
    }
    return csv(list);
  }

  std::string csv(const Value::Array& list) {
    constexpr std::size_t kMostCells = 100'000'000;
    for (const Value& row : list) {
      if (!row.is_object())
        throw UserError(
            fmt::format("{}:{}: the list has {} among its objects; remove it", path_, row.line, row.kind()));
      collect(row, "");
      if (cells_.size() * list.size() > kMostCells)
        throw UserError(fmt::format("{}: its objects make more than {} cells; keep only the keys that you need", path_,
                                    kMostCells));
    }
    for (const auto& [name, column] : columns_) cells_[column] = name;
    end_row();
    for (const Value& row : list) {
      collect(row, "");
      end_row();
    }
    return std::move(text_);
  }

 private:
  [[nodiscard]] std::string nested_name(const std::string& outer, const Entry& entry) const {
    constexpr std::size_t kLongestName = 500;
    if (outer.size() + entry.key.size() > kLongestName)
      throw UserError(fmt::format("{}:{}: nested keys have more than {} bytes; shorten them", path_, entry.value.line,
                                  kLongestName));
    return outer.empty() ? entry.key : outer + "." + entry.key;
  }

  void collect(const Value& value, const std::string& name) {
    if (value.is_object()) {
      for (const Entry& entry : value.object()) collect(entry.value, nested_name(name, entry));
      return;
    }
    const std::size_t column = columns_.try_emplace(name, columns_.size()).first->second;
    cells_.resize(columns_.size());
    cells_[column] = text_of_value(value);
  }

  // Line breaks become spaces, so that an object has one line.
  void end_row() {
    for (std::string& cell : cells_) {
      text_ += '"';
      for (const char byte : cell) text_.append(byte == '"' ? 2 : 1, byte == '\n' || byte == '\r' ? ' ' : byte);
      text_ += &cell == &cells_.back() ? "\"\n" : "\",";
      cell.clear();
    }
  }

  std::string path_, text_;
  std::map<std::string, std::size_t> columns_;
  std::vector<std::string> cells_;
};

// If the first line ends with "}" and the second begins with "{", the file is JSON Lines, and becomes one list.
std::string list_of_json_lines(std::string text) {
  const std::size_t begin = text.find_first_not_of("\r\n");
  const std::size_t end = text.find_first_of("\r\n", begin), next = text.find_first_not_of("\r\n", end);
  if (next == std::string::npos || text[begin] != '{' || text[end - 1] != '}' || text[next] != '{') return text;
  std::string list = text.substr(0, begin) + "[";
  for (const char byte : std::string_view{text}.substr(begin)) {
    if (byte == '{' && (list.back() == '\n' || list.back() == '\r')) list += ',';
    list += byte;
  }
  return list + "]";
}

// Keeps their line breaks.
std::string without_leading_comments(std::string text) {
  for (std::size_t begin = 0; begin < text.size() && (text[begin] == '#' || text.compare(begin, 2, "//") == 0);) {
    text.erase(begin, text.find_first_of("\r\n", begin) - begin);
    begin = text.find_first_not_of(" \t\r\n", begin);
  }
  return text;
}

TextFile text_file_of(const std::string& path, std::string csv) {
  const std::uint64_t size = csv.size();
  return {std::make_shared<const ByteSource>(path, std::move(csv)), size};
}

}  // namespace

std::string document_text(const ByteSource& bytes) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 16;
  std::string text;
  for (std::size_t count = kPieceBytes; count == kPieceBytes;) {
    const std::size_t size = text.size();
    if (bytes.size().value_or(size) > kMostDocumentBytes)
      throw UserError(fmt::format(
          "{}: has more than {} MiB, the limit for JSON tables and topologies; save the rows or links as CSV",
          bytes.path(), kMostDocumentBytes >> 20));
    text.resize(size + kPieceBytes);
    count = bytes.read(size, std::span{text}.subspan(size));
    text.resize(size + count);
  }
  std::string clean = clean_text(text);
  if (clean != trimmed(text))
    note_input(bytes.path(), R"(its text is read as Windows-1252; "encoding" in "format" sets another)");
  return clean;
}

std::string document_head(const ByteSource& bytes) {
  std::string head(4096, '\0');
  head.resize(bytes.read(0, head));
  return head.erase(0, head.find_first_not_of("\xEF\xBB\xBF \t\r\n"));
}

std::string text_of_value(const Value& value) {
  if (value.is_null()) return {};
  return value.is_string() ? value.string() : to_json(value);
}

bool begins_like_json_table(const ByteSource& bytes) {
  std::string head = without_leading_comments(document_head(bytes));
  head.erase(0, head.find_first_not_of(" \t\r\n"));
  const std::size_t second = head.find_first_not_of(" \t\r\n", 1);
  return second != std::string::npos &&
         ((head[0] == '{' && head[second] == '"') || (head[0] == '[' && head[second] == '{'));
}

TextFile csv_of_json(const ByteSource& bytes, const std::optional<std::string>& list) {
  const std::string& path = bytes.path();
  const Value document = parse_json(list_of_json_lines(without_leading_comments(document_text(bytes))), path);
  JsonRows rows{path};
  ListsByName lists;
  rows.find_lists(document, "", lists);
  const Value* keyed = nullptr;
  if (lists.empty()) JsonRows::find_keyed_rows(document, keyed);
  if (keyed != nullptr) {
    note_input(path, fmt::format(R"(its {} objects are read as rows, with their keys in the column "key"; messages )"
                                 "call the first one line 2",
                                 keyed->object().size()));
    return text_file_of(path, rows.csv_of_keyed_rows(*keyed));
  }
  if (lists.empty())
    throw UserError(fmt::format(
        R"({}: is JSON without a list of objects; write an object for each row, as in [{{"stake": 5}}, {{"stake": 3}}])",
        path));
  const auto chosen = list ? lists.find(*list) : lists.begin();
  if (chosen == lists.end() || (!list && lists.size() > 1)) {
    std::vector<std::string_view> names;
    for (const auto& entry : lists) names.push_back(entry.first);
    throw UserError(
        fmt::format(R"({0}: has the lists {1}; choose one with "format": {{"list": "{2}"}}, or with --format list={2})",
                    path, quoted_list(names), shown_text(names.front())));
  }
  note_input(
      path, fmt::format("its {} objects are read as rows; messages call the first one line 2", chosen->second->size()));
  return text_file_of(path, rows.csv(*chosen->second));
}

TextFile csv_of_objects(const std::string& path, const Value::Array& objects) {
  return text_file_of(path, JsonRows{path}.csv(objects));
}

}  // namespace stakemine::config
