// SPDX-License-Identifier: Apache-2.0
/// A field for a number that users may also write in words of its own, such as "7B", "fp16" or "per_miner".
#pragma once

#include "stakemine/config/description.hpp"

#include "config/spellings.hpp"
#include "input/json/quoted.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine::config {

template <class T, class Number>
class SpelledNumber final : public Field {
 public:
  struct Spelling {
    std::string_view examples;  ///< for the reference and for errors
    std::string_view pattern;   ///< a regular expression for the schema
    /// Returns nothing if the text is not legal.
    std::optional<double> (*parse)(std::string_view text) = nullptr;
    /// If the pattern is a single word, this member remembers that it was given, and the word is written back.
    bool T::*has_word = nullptr;
  };
  SpelledNumber(std::string_view name, Number T::*member, const Spelling& spelling, std::string_view text,
                const FieldOptions& options)
      : Field(name, text, options), member_(member), spelling_(spelling) {}

  void read(void* object, const Value& value, Reader& reader) const override {
    T& owner = *static_cast<T*>(object);
    if (spelling_.has_word != nullptr) owner.*spelling_.has_word = false;
    if (!value.is_string()) return Codec<Number>::read(owner.*member_, value, options(), reader);
    const std::optional<double> number = spelling_.parse(value.string());
    if (spelling_.has_word != nullptr) owner.*spelling_.has_word = number.has_value();
    if (!number && !unquoted(value).is_string()) return Codec<Number>::read(owner.*member_, value, options(), reader);
    if (number && options().range.contains(*number))
      return Codec<Number>::read(owner.*member_, Value{*number}, options(), reader);
    constexpr std::size_t kLongestShown = 60;
    reader.error(value,
                 config::quoted(value.string().substr(0, kLongestShown)) + " is not legal; expected " + type_text());
  }
  void write(const void* object, JsonWriter& writer) const override {
    const T& owner = *static_cast<const T*>(object);
    if (spelling_.has_word != nullptr && owner.*spelling_.has_word) return writer.string(spelling_.pattern);
    Codec<Number>::write(owner.*member_, options(), writer);
  }
  [[nodiscard]] bool present(const void* object) const override {
    return Codec<Number>::present(static_cast<const T*>(object)->*member_);
  }
  [[nodiscard]] Value schema(SchemaBuilder& builder) const override {
    Value words = typed_schema("string");
    words.set("pattern", "^(" + std::string{spelling_.pattern} + ")$");
    return Value::make_object(
        {{"anyOf", Value::make_array({Codec<Number>::schema(options(), builder), std::move(words)})}});
  }
  [[nodiscard]] std::string type_text() const override {
    return Codec<Number>::type_text(options()) + ", or " + std::string{spelling_.examples};
  }
  [[nodiscard]] const ObjectDescription* nested() const override { return nullptr; }
  [[nodiscard]] const FamilyBase* family() const override { return nullptr; }
  void read_element(void*, std::size_t, const Value&, Reader&) const override {}
  [[nodiscard]] bool streamable() const override { return false; }

 private:
  Number T::*member_;
  Spelling spelling_;
};

}  // namespace stakemine::config
