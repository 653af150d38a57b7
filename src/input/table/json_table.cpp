// SPDX-License-Identifier: Apache-2.0
#include "input/table/json_table.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/json/data_json.hpp"
#include "input/json/json.hpp"
#include "input/table/genesis_file.hpp"
#include "input/table/json_columns.hpp"
#include "input/table/json_shapes.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/encoding.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

// Ethereum writes balances as hexadecimal numbers. In other columns, such texts are addresses or hashes.
std::string cell_of_value(const Value& value, std::string_view column) {
  std::string text = text_of_value(value);
  const bool is_amount = column.ends_with("balance") || column.ends_with("stake") || column.ends_with("amount");
  if (!is_amount || !text.starts_with("0x")) return text;
  double amount = 0;
  const char* const end = text.data() + text.size();
  const std::from_chars_result read = std::from_chars(text.data() + 2, end, amount, std::chars_format::hex);
  return read.ec == std::errc{} && read.ptr == end ? fmt::format("{:.0f}", amount) : text;
}

class JsonRows {
 public:
  explicit JsonRows(std::string path) : path_(std::move(path)) {}

  void find_parts(const Value& value, const std::string& name, bool (*fits)(const Value&), JsonParts& parts) const {
    if (fits(value)) parts[name] = &value;
    if (!value.is_object()) return;
    for (const Entry& entry : value.object()) find_parts(entry.value, nested_name(name, entry), fits, parts);
  }

  // Finds the largest object that has only objects.
  static void find_keyed_rows(const Value& value, const Value*& largest) {
    if (!value.is_object()) return;
    const Value::Object& entries = value.object();
    if (has_keyed_rows(value) && (largest == nullptr || entries.size() > largest->object().size())) largest = &value;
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
    constexpr std::size_t kMaxCells = 100'000'000;
    for (const Value& row : list) {
      if (!row.is_object())
        throw UserError(
            fmt::format("{}:{}: the list has {} among its objects; remove it", path_, row.line, row.kind()));
      collect(row, "");
      if (cells_.size() * list.size() > kMaxCells)
        throw UserError(
            fmt::format("{}: its objects make more than {} cells; keep only the keys that you need", path_, kMaxCells));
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
    if (outer.size() + entry.key.size() > kLongestJsonName)
      throw UserError(fmt::format("{}:{}: nested keys have more than {} bytes; shorten them", path_, entry.value.line,
                                  kLongestJsonName));
    return outer.empty() ? entry.key : outer + "." + entry.key;
  }

  void collect(const Value& value, const std::string& name) {
    if (value.is_object()) {
      for (const Entry& entry : value.object()) collect(entry.value, nested_name(name, entry));
      return;
    }
    const std::size_t column = columns_.try_emplace(name, columns_.size()).first->second;
    cells_.resize(columns_.size());
    cells_[column] = cell_of_value(value, name);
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

// Removes the comments at the beginning of the text, but keeps their line breaks.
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

Value::Array rows_of_lists(const Value::Array& lists) {
  const Value::Array& first = lists.front().array();
  std::set<std::string_view> names;
  for (const Value& cell : first)
    if (is_json_name(cell)) names.insert(cell.string());
  const bool has_header = names.size() == first.size();
  Value::Array rows;
  for (std::size_t row = has_header ? 1 : 0; row < lists.size(); ++row) {
    Value::Object cells;
    for (const Value& cell : lists[row].array()) {
      const std::size_t column = cells.size();
      const bool is_named = has_header && column < first.size();
      cells.push_back({is_named ? first[column].string() : fmt::format("column_{}", column + 1), cell});
    }
    rows.emplace_back(std::move(cells));
  }
  return rows;
}

// The first two shapes get the keys "key" and "value". Lists get "column_1" and so on, unless the first has names.
Value::Array plain_rows(const Value& value) {
  Value::Array rows;
  if (value.is_object()) {
    for (const Entry& entry : value.object())
      rows.push_back(Value::make_object({{"key", entry.key}, {"value", entry.value}}));
    return rows;
  }
  const Value::Array& items = value.array();
  if (items.front().is_array()) return rows_of_lists(items);
  for (std::size_t i = 0; i < items.size(); i += 2)
    rows.push_back(Value::make_object({{"key", items[i]}, {"value", items[i + 1]}}));
  return rows;
}

// Returns the rows of all parts that map addresses to amounts, with the part's name as "group". The result is empty if
// an address repeats.
Value::Array joined_amounts(const JsonParts& parts) {
  Value::Array rows;
  std::set<std::string_view> seen;
  for (const auto& [name, part] : parts) {
    if (!part->is_object() || std::ranges::none_of(part->object(), is_address, &Entry::key)) continue;
    for (const Entry& entry : part->object()) {
      if (!seen.insert(entry.key).second || parts.contains(entry.key)) return {};
      rows.push_back(Value::make_object({{"key", entry.key}, {"value", entry.value}, {"group", name}}));
    }
  }
  return rows;
}

// Returns the list and its neighbours of the same length, as an object of columns. The result is empty unless `value`
// contains the list.
Value::Object columns_beside(const Value& list, const Value& value) {
  if (const Value* const object = only_object_in(value)) return columns_beside(list, *object);
  Value::Object columns;
  if (!value.is_object()) return columns;
  const bool is_here = std::ranges::any_of(value.object(), [&](const Entry& entry) { return &entry.value == &list; });
  for (const Entry& entry : value.object()) {
    if (!is_here && columns.empty()) columns = columns_beside(list, entry.value);
    if (is_here && is_list_of_size(entry.value, list.array().size())) columns.push_back(entry);
  }
  return columns;
}

TextFile csv_of_entries(const std::string& path, const Value::Array& rows) {
  if (rows.size() > 1)
    note_input(path, fmt::format("its {} entries are read as rows; messages call the first one line 2", rows.size()));
  return csv_of_objects(path, rows);
}

const JsonParts::value_type& largest_part(const JsonParts& parts) {
  return *std::ranges::max_element(parts, {}, [](const auto& part) { return entries_of(*part.second); });
}

// Holds all parts of a document that can be read as a table, whatever their shape, and chooses among them.
class JsonTables {
 public:
  explicit JsonTables(const ByteSource& bytes)
      : path_(bytes.path()),
        document_(parse_data_json(list_of_json_lines(without_leading_comments(document_text(bytes))), path_)) {
    JsonRows{path_}.find_parts(document_, "", has_rows, parts_);
    if (is_list_of_amounts(document_)) parts_.clear();  // A column needs a name.
    lists_ = parts_with(is_list_of_objects);
    of_genesis_ = stake_list_of_genesis(lists_);
    for (const auto& [name, list] : lists_) {
      parts_.merge(tables_inside(name, *list));
      wrapped_.merge(likely_tables_inside(name, *list));
    }
  }

  [[nodiscard]] TextFile csv(const std::optional<std::string>& list) const {
    if (list && parts_.contains(*list)) return csv_of_part(*parts_.at(*list));
    if (const Value::Array rows = list ? Value::Array{} : rows_of_whole(); !rows.empty())
      return csv_of_entries(path_, rows);
    const std::string name = usual_part();
    if (list && !has_keyed_rows(*parts_.at(name))) refuse(parts_);
    const std::string read = name.empty() ? "the whole file" : fmt::format(R"("{}")", shown_text(name));
    if (of_genesis_) {
      note_input(path_, fmt::format(R"(it is a genesis file, so its list {} is read; "list" in "format" names another)",
                                    read));
    } else if (list) {
      warn_of_input(
          path_, fmt::format(R"("{}" is no table, so {} is read; check "list" in "format")", shown_text(*list), read));
    } else if (const auto other = rival_of(name)) {
      warn_of_input(path_, fmt::format(R"({0} is read as the table, and not "{1}" with {2} entries; to choose, write )"
                                       R"("format": {{"list": "{1}"}}, or --format list={1})",
                                       read, shown_text(*other), entries_of(*parts_.at(*other))));
    }
    return csv_of_part(*parts_.at(name));
  }

  [[nodiscard]] std::optional<ProposedList> proposed_list() const {
    if (lists_.size() > 1 || !rows_of_whole().empty() || of_genesis_) return std::nullopt;
    if (!wrapped_.empty()) return proposed_inner_list();
    const std::string name = usual_part();
    const Value& usual = *parts_.at(name);
    if (!usual.is_object() || (has_keyed_rows(usual) && !has_sections(usual))) return std::nullopt;
    const std::optional<std::string> other = rival_of(name);
    if (!other || entries_of(*parts_.at(*other)) <= entries_of(usual)) return std::nullopt;
    return ProposedList{.name = *other};
  }

 private:
  [[nodiscard]] JsonParts parts_with(bool (*shape)(const Value&)) const {
    JsonParts found;
    for (const auto& part : parts_)
      if (shape(*part.second)) found.insert(found.end(), part);
    return found;
  }

  // Returns the rows of the table that the parts of the document make together, or no rows if they make none.
  [[nodiscard]] Value::Array rows_of_whole() const {
    // A benchmark of Snakemake in JSON lines has a single object, unless the task was repeated.
    if (document_.find("s") != nullptr && document_.find("h:m:s") != nullptr) return {document_};
    if (!lists_.empty()) return {};
    const JsonParts plain = parts_with(has_plain_rows);
    if (Value::Array joined = joined_amounts(plain); !joined.empty() && !plain.contains("")) return joined;
    // {"stakes": ["a", 5, "b", 3]} has pairs of a name and an amount, and is not a column.
    const bool is_one_part = plain.size() == 1 && document_.is_object() && document_.object().size() == 1;
    return is_one_part ? Value::Array{} : rows_of_columns(document_);
  }

  // Configs rely on this order of the shapes: lists of objects, objects of objects, plain rows, lists of numbers.
  [[nodiscard]] std::string usual_part() const {
    if (of_genesis_) return *of_genesis_;
    const Value* keyed = nullptr;
    if (lists_.empty()) JsonRows::find_keyed_rows(document_, keyed);
    if (const auto found = std::ranges::find(parts_, keyed, &JsonParts::value_type::second); found != parts_.end())
      return found->first;
    const JsonParts best = lists_.empty() ? parts_with(has_plain_rows) : lists_;
    if (best.size() == 1) return best.begin()->first;
    if (!best.empty() || parts_.empty()) refuse(lists_.empty() ? parts_ : lists_);
    const Value::Object columns = columns_beside(*parts_.begin()->second, document_);
    if (std::ranges::count_if(columns, is_list_of_amounts, &Entry::value) != std::ssize(parts_)) refuse(parts_);
    return parts_.begin()->first;
  }

  [[nodiscard]] std::optional<ProposedList> proposed_inner_list() const {
    if (is_single_node(*lists_.begin()->second)) return std::nullopt;
    const std::string& name = largest_part(wrapped_).first;
    const bool may_be_detail = std::ranges::any_of(parts_, [&](const auto& outer) {
      return (outer.first.empty() || name.starts_with(outer.first + ".")) && may_be_single_node(*outer.second);
    });
    return ProposedList{.name = name, .is_guess = wrapped_.size() > 1 || may_be_detail};
  }

  // Returns the largest other part that may have been meant: a table that it wraps, one with more entries, a list
  // beside an object, or links.
  [[nodiscard]] std::optional<std::string> rival_of(const std::string& name) const {
    if (!wrapped_.empty()) return largest_part(wrapped_).first;
    const Value& chosen = *parts_.at(name);
    const bool covers_inner_parts = !has_sections(chosen);
    std::optional<std::string> rival;
    std::size_t most = 0;
    for (const auto& [other, part] : parts_) {
      const bool is_inside = name.empty() || other.starts_with(name + '.');
      const bool is_around = other.empty() || name.starts_with(other + '.');
      if (is_around || (is_inside && covers_inner_parts) || entries_of(*part) <= most) continue;
      const bool is_minor = entries_of(*part) <= entries_of(chosen) && (chosen.is_array() || part->is_object());
      if (other == name || (is_minor && !has_keyed_links(*part))) continue;
      rival = other;
      most = entries_of(*part);
    }
    return rival;
  }

  [[noreturn]] void refuse(JsonParts parts) const {
    parts.insert(wrapped_.begin(), wrapped_.end());
    if (parts.empty())
      throw UserError(fmt::format(R"({}: is JSON without a list of objects; write an object for each row, as in )"
                                  R"([{{"stake": 5}}, {{"stake": 3}}])",
                                  path_));
    std::vector<std::string_view> names;
    for (const auto& entry : parts) names.push_back(entry.first);
    throw UserError(
        fmt::format(R"({0}: has the lists {1}; choose one with "format": {{"list": "{2}"}}, or with --format list={2})",
                    path_, quoted_list(names), shown_text(largest_part(parts).first)));
  }

  [[nodiscard]] TextFile csv_of_part(const Value& part) const {
    if (has_plain_rows(part)) return csv_of_entries(path_, plain_rows(part));
    if (is_list_of_amounts(part)) return csv_of_entries(path_, rows_of_columns(Value{columns_beside(part, document_)}));
    note_input(path_,
               fmt::format("its {} objects are read as rows{}; messages call the first one line 2", entries_of(part),
                           part.is_object() ? R"(, with their keys in the column "key")" : ""));
    if (part.is_object()) return text_file_of(path_, JsonRows{path_}.csv_of_keyed_rows(part));
    if (of_genesis_) return csv_of_objects(path_, genesis_rows(path_, document_, part.array()));
    return csv_of_objects(path_, part.array());
  }

  std::string path_;
  Value document_;
  JsonParts parts_;    // all
  JsonParts lists_;    // the lists of objects that are inside no other list
  JsonParts wrapped_;  // the likely tables inside lists of one object; they are read only if "list" names them
  std::optional<std::string> of_genesis_;
};

}  // namespace

std::string document_text(const ByteSource& bytes) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 16;
  std::string text;
  for (std::size_t count = kPieceBytes; count == kPieceBytes;) {
    const std::size_t size = text.size();
    if (bytes.size().value_or(size) > kMaxDocumentBytes)
      throw UserError(fmt::format(
          "{}: has more than {} MiB, the limit for JSON tables and topologies; save the rows or links as CSV",
          bytes.path(), kMaxDocumentBytes >> 20));
    text.resize(size + kPieceBytes);
    count = bytes.read(size, std::span{text}.subspan(size));
    text.resize(size + count);
  }
  expect_utf8(bytes.path(), text);
  return std::string{trimmed(text)};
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
         ((head[0] == '{' && head[second] == '"') ||
          (head[0] == '[' && std::string_view{"{[\""}.find(head[second]) != std::string_view::npos));
}

TextFile csv_of_json(const ByteSource& bytes, const std::optional<std::string>& list) {
  return JsonTables{bytes}.csv(list);
}

std::optional<ProposedList> propose_json_list(const std::string& path, const TableFormat& format) try {
  if (!begins_like_json_table(*open_text_file(path, {.format = format, .extent = TextRequest::Extent::head}).bytes))
    return std::nullopt;
  return JsonTables{*open_text_file(path, {.format = format}).bytes}.proposed_list();
} catch (const UserError&) {
  return std::nullopt;  // The reader of the table will say why.
}

TextFile csv_of_objects(const std::string& path, const Value::Array& objects) {
  return text_file_of(path, JsonRows{path}.csv(objects));
}

}  // namespace stakemine::config
