// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/request_body.hpp"

#include <fmt/core.h>

namespace stakemine::tools::hub {

const config::Value& member(const config::Value& object, std::string_view key) {
  const config::Value* const value = object.find(key);
  if (value == nullptr) throw BadRequest(fmt::format("\"{}\" is missing", key));
  return *value;
}

double number_in(const config::Value& body, std::string_view key, double usual, double least, double most) {
  const config::Value* const value = body.find(key);
  if (value == nullptr || value->is_null()) return usual;
  if (!value->is_number() || value->number() < least || value->number() > most)
    throw BadRequest(fmt::format("\"{}\": expected a number from {} to {}", key, least, most));
  return value->number();
}

std::string text_in(const config::Value& body, std::string_view key) {
  const config::Value* const value = body.find(key);
  if (value == nullptr || value->is_null()) return {};
  if (!value->is_string()) throw BadRequest(fmt::format("\"{}\": expected a text", key));
  return value->string();
}

}  // namespace stakemine::tools::hub
