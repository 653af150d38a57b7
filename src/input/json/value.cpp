// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/value.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::config {

// Defined here, so that the code for copying all kinds of values is compiled only once.
Value::Value() = default;
Value::Value(std::nullptr_t) {}
Value::Value(bool value) : data_(value) {}
// Like the parser, stores numbers that are not negative as unsigned.
Value::Value(int value) : data_(std::int64_t{value}) {
  if (value >= 0) data_ = static_cast<std::uint64_t>(value);
}
Value::Value(std::int64_t value) : data_(value) {}
Value::Value(std::uint64_t value) : data_(value) {}
Value::Value(double value) : data_(value) {}
Value::Value(const char* value) : data_(std::string{value}) {}
Value::Value(std::string value) : data_(std::move(value)) {}
Value::Value(std::string_view value) : data_(std::string{value}) {}
Value::Value(Array value) : data_(std::move(value)) {}
Value::Value(Object value) : data_(std::move(value)) {}
// The variant is assigned, because its copy constructor in libstdc++ 12 crashes if an allocation fails.
Value::Value(const Value& other) : line(other.line) {
  data_ = other.data_;
}
Value::Value(Value&& other) noexcept = default;
Value& Value::operator=(const Value& other) = default;
Value& Value::operator=(Value&& other) noexcept = default;
Value::~Value() = default;

Value Value::make_object(std::initializer_list<std::pair<std::string, Value>> entries) {
  Object object;
  object.reserve(entries.size());
  for (const auto& [key, value] : entries) object.push_back({key, value});
  return Value{std::move(object)};
}

Value Value::make_array(std::initializer_list<Value> items) {
  return Value{Array(items)};
}

double Value::number() const {
  STAKEMINE_ASSERT(is_number());
  if (is_signed_integer()) return static_cast<double>(signed_integer());
  if (is_unsigned_integer()) return static_cast<double>(unsigned_integer());
  return std::get<double>(data_);
}

const Value* Value::find(std::string_view key) const {
  if (!is_object()) return nullptr;
  const auto found = std::ranges::find(object(), key, &Entry::key);
  return found == object().end() ? nullptr : &found->value;
}

Value* Value::find(std::string_view key) {
  return const_cast<Value*>(std::as_const(*this).find(key));
}

void Value::set(std::string_view key, Value value) {
  if (Value* existing = find(key)) {
    *existing = std::move(value);
  } else {
    object().push_back({std::string{key}, std::move(value)});
  }
}

std::string_view Value::kind() const {
  if (is_null()) return "null";
  if (is_bool()) return "true or false";
  if (is_number()) return "a number";
  if (is_string()) return "text";
  return is_array() ? "a list" : "an object";
}

}  // namespace stakemine::config
