// SPDX-License-Identifier: Apache-2.0
#include "config/table/json_table.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/core/nearest_name.hpp"

#include "config/table/json_columns.hpp"
#include "config/table/quantity_cells.hpp"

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

// Parts of a document, by the keys that lead to them.
using JsonParts = std::map<std::string, const Value*>;

bool is_list_of_objects(const Value& value) {
  return value.is_array() && !value.array().empty() && value.array().front().is_object();
}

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

// Chains write large numbers as strings.
bool is_json_amount(const Value& value) {
  return value.is_number() || (value.is_string() && measured_number(value.string()));
}

bool is_json_name(const Value& value) {
  return value.is_string() && !is_json_amount(value);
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

// The first object at any depth that has this key.
const Value* object_with_key(const Value& value, std::string_view key) {
  if (value.find(key) != nullptr) return &value;
  if (value.is_object())
    for (const Entry& entry : value.object())
      if (const Value* const found = object_with_key(entry.value, key)) return found;
  if (value.is_array())
    for (const Value& item : value.array())
      if (const Value* const found = object_with_key(item, key)) return found;
  return nullptr;
}

std::string text_at_any_depth(const Value& value, std::string_view key) {
  const Value* const object = object_with_key(value, key);
  const Value* const found = object != nullptr ? object->find(key) : nullptr;
  return found != nullptr ? text_of_value(*found) : "";
}

// The coins that a transaction delegates to the validator that it creates; null for any other row.
const Value* own_delegation(const Value& row) {
  const Value* const message = object_with_key(row, "validator_address");
  if (message == nullptr || message == &row) return nullptr;
  return message->find("value") != nullptr ? message->find("value") : message->find("delegation");
}

std::string amount_of_coin(const Value& coins, const std::string& denomination) {
  if (coins.is_array())
    for (const Value& coin : coins.array())
      if (text_at_any_depth(coin, "denom") == denomination) return text_at_any_depth(coin, "amount");
  return "0";
}

// Whether the value is {"a": 5, "b": 3}, ["a", 5, "b", 3], or a list of lists.
bool has_plain_rows(const Value& value) {
  if (value.is_object()) {
    const auto is_cell = [](const Value& cell) { return cell.is_null() || is_json_amount(cell); };
    return std::ranges::all_of(value.object(), is_cell, &Entry::value) &&
           std::ranges::any_of(value.object(), is_json_amount, &Entry::value);
  }
  if (!value.is_array() || value.array().size() < 2) return false;
  const Value::Array& items = value.array();
  if (std::ranges::all_of(items, [](const Value& item) { return item.is_array() && !item.array().empty(); }))
    return true;
  for (std::size_t i = 0; i < items.size(); i += 2)
    if (i + 1 == items.size() || !is_json_name(items[i]) || !is_json_amount(items[i + 1])) return false;
  return true;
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

// The rows of all parts that map addresses to amounts, with the part's name as "group". Empty if an address repeats.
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

// The list that best tells the stakes, if these are the lists of a genesis file of Cosmos.
// An exported chain has validators, a new one has the transactions that create them, and a draft has only accounts.
std::optional<std::string> stake_list_of_genesis(const JsonParts& lists) {
  for (const auto& [name, list] : lists) {
    const std::size_t root = name.find("app_state.");
    if (root == std::string::npos) continue;
    for (const char* const usual :
         {"app_state.staking.validators", "app_state.stake.validators", "app_state.genutil.gen_txs",
          "app_state.genutil.gentxs", "app_state.gentxs", "validators", "consensus.validators",
          "app_state.bank.balances", "app_state.accounts", "app_state.auth.accounts"})
      if (std::string whole = name.substr(0, root) + usual; lists.contains(whole)) return whole;
  }
  return std::nullopt;
}

// Gives a "stake" to each transaction that creates a validator, and to each account with coins.
Value::Array genesis_rows(const std::string& path, const Value& document, const Value::Array& list) {
  std::string denomination = text_at_any_depth(document, "bond_denom");
  bool has_coins = false;
  Value::Array rows = list;
  for (Value& row : rows) {
    if (!row.is_object() || row.find("stake") != nullptr) continue;
    const Value* const account = object_with_key(row, "coins");
    if (const Value* const delegation = own_delegation(row)) {
      row = Value::make_object({{"moniker", text_at_any_depth(row, "moniker")},
                                {"validator_address", text_at_any_depth(row, "validator_address")},
                                {"stake", text_at_any_depth(*delegation, "amount")}});
    } else if (const Value* const coins = account != nullptr ? account->find("coins") : nullptr) {
      if (denomination.empty()) denomination = text_at_any_depth(*coins, "denom");
      row.set("stake", amount_of_coin(*coins, denomination));
      has_coins = true;
    }
  }
  if (has_coins)
    note_input(path, fmt::format(R"(the column "stake" has each account's coins of "{}")", shown_text(denomination)));
  return rows;
}

const Value& chosen_part(const std::string& path, const JsonParts& parts, const std::optional<std::string>& name) {
  if (parts.empty())
    throw UserError(fmt::format(
        R"({}: is JSON without a list of objects; write an object for each row, as in [{{"stake": 5}}, {{"stake": 3}}])",
        path));
  const auto chosen = name ? parts.find(*name) : parts.begin();
  if (chosen != parts.end() && (name || parts.size() == 1)) return *chosen->second;
  std::vector<std::string_view> names;
  for (const auto& entry : parts) names.push_back(entry.first);
  throw UserError(
      fmt::format(R"({0}: has the lists {1}; choose one with "format": {{"list": "{2}"}}, or with --format list={2})",
                  path, quoted_list(names), shown_text(names.front())));
}

TextFile csv_of_entries(const std::string& path, const Value::Array& rows) {
  note_input(path, fmt::format("its {} entries are read as rows; messages call the first one line 2", rows.size()));
  return csv_of_objects(path, rows);
}

TextFile csv_without_lists(const std::string& path, const Value& document, const JsonParts& plain,
                           const std::optional<std::string>& list) {
  if (const Value::Array joined = list ? Value::Array{} : joined_amounts(plain); !joined.empty() && !plain.contains(""))
    return csv_of_entries(path, joined);
  // {"stakes": ["a", 5, "b", 3]} has pairs of a name and an amount, and is not a column.
  const bool is_one_part = plain.size() == 1 && document.is_object() && document.object().size() == 1;
  if (const Value::Array rows = list || is_one_part ? Value::Array{} : rows_of_columns(document); !rows.empty()) {
    note_input(path,
               fmt::format("it is read as columns with {} rows; messages call the first one line 2", rows.size()));
    return csv_of_objects(path, rows);
  }
  const Value* keyed = nullptr;
  JsonRows::find_keyed_rows(document, keyed);
  if (keyed == nullptr) return csv_of_entries(path, plain_rows(chosen_part(path, plain, list)));
  note_input(path, fmt::format(R"(its {} objects are read as rows, with their keys in the column "key"; messages )"
                               "call the first one line 2",
                               keyed->object().size()));
  return text_file_of(path, JsonRows{path}.csv_of_keyed_rows(*keyed));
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
         ((head[0] == '{' && head[second] == '"') ||
          (head[0] == '[' && std::string_view{"{[\""}.find(head[second]) != std::string_view::npos));
}

TextFile csv_of_json(const ByteSource& bytes, const std::optional<std::string>& list) {
  const std::string& path = bytes.path();
  const Value document = parse_json(list_of_json_lines(without_leading_comments(document_text(bytes))), path);
  // A benchmark of Snakemake in JSON lines has a single object, unless the task was repeated.
  if (!list && document.find("s") != nullptr && document.find("h:m:s") != nullptr)
    return csv_of_objects(path, {document});
  const JsonRows finder{path};
  JsonParts lists, plain;
  finder.find_parts(document, "", is_list_of_objects, lists);
  finder.find_parts(document, "", has_plain_rows, plain);
  if (list && plain.contains(*list)) return csv_of_entries(path, plain_rows(*plain[*list]));
  if (lists.empty()) return csv_without_lists(path, document, plain, list);
  const std::optional<std::string> of_genesis = stake_list_of_genesis(lists);
  const Value::Array& objects = chosen_part(path, lists, list ? list : of_genesis).array();
  if (of_genesis && !list)
    note_input(path, fmt::format(R"(it is a genesis file, so its list "{}" is read; "list" in "format" names another)",
                                 shown_text(*of_genesis)));
  note_input(path, fmt::format("its {} objects are read as rows; messages call the first one line 2", objects.size()));
  return of_genesis ? csv_of_objects(path, genesis_rows(path, document, objects)) : csv_of_objects(path, objects);
}

TextFile csv_of_objects(const std::string& path, const Value::Array& objects) {
  return text_file_of(path, JsonRows{path}.csv(objects));
}

}  // namespace stakemine::config
