// SPDX-License-Identifier: Apache-2.0
#include "input/table/genesis_file.hpp"

#include "core/input_notes.hpp"
#include "input/text/cell_text.hpp"

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Returns the first object at any depth that has this key.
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

// Returns the coins that a transaction delegates to the validator that it creates, or null for any other row.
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

}  // namespace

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

}  // namespace stakemine::config
