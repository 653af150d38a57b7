// SPDX-License-Identifier: Apache-2.0
/// Reads C++ types from JSON, writes them to JSON and describes them in words. Included by description.hpp. To support
/// a new type of field, specialise Codec.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/config/reader.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/input/value.hpp"

#include <concepts>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

class Quantity;
class SchemaBuilder;
struct Changes;

/// Whether the options of a choice have a JSON object to themselves, or share it with the keys of the surrounding
/// struct.
enum class ChoiceLayout { own_object, inlined };

template <class T>
concept Described = requires {
  { T::description() } -> std::same_as<const ObjectDescription&>;
};

/// An enum is supported if its namespace has a function that names its values: `std::span<const
/// std::pair<std::string_view, E>> enum_names(E)`.
template <class E>
concept NamedEnum = std::is_enum_v<E> && requires(E e) {
  enum_names(e);
};

template <class T>
struct IsVector : std::false_type {};
template <class T>
struct IsVector<std::vector<T>> : std::true_type {};

/// Defaults for codecs of types that are always present and contain no described parts.
struct PlainCodec {
  template <class T>
  [[nodiscard]] static bool present(const T&) {
    return true;
  }
  [[nodiscard]] static const ObjectDescription* nested() { return nullptr; }
  [[nodiscard]] static const FamilyBase* family() { return nullptr; }
};

template <class T>
struct Codec;

// Type-independent implementations of the codecs below.
void read_bool(bool& out, const Value& value, Reader& reader);
void read_number(double& out, const Value& value, const FieldOptions& options, Reader& reader);
void write_number(double value, const FieldOptions& options, JsonWriter& writer);
[[nodiscard]] Value number_schema(const FieldOptions& options);
[[nodiscard]] std::string number_text(const FieldOptions& options);
/// Reads an integer in [0, maximum], narrowed by the field's range. Reports an error and returns nothing for any other
/// value.
[[nodiscard]] std::optional<std::uint64_t> read_integer(const Value& value, std::uint64_t maximum,
                                                        const FieldOptions& options, Reader& reader);
[[nodiscard]] Value integer_schema(std::uint64_t maximum, const FieldOptions& options);
[[nodiscard]] std::string integer_text(std::uint64_t maximum, const FieldOptions& options);
/// The same for an integer in [−maximum − 1, maximum].
[[nodiscard]] std::optional<std::int64_t> read_signed(const Value& value, std::int64_t maximum,
                                                      const FieldOptions& options, Reader& reader);
[[nodiscard]] Value signed_schema(std::int64_t maximum, const FieldOptions& options);
[[nodiscard]] std::string signed_text(std::int64_t maximum, const FieldOptions& options);
void read_string(std::string& out, const Value& value, Reader& reader);
[[nodiscard]] Value typed_schema(std::string_view json_type);
void read_input_file(InputFile& out, const Value& value, Reader& reader);
void write_input_file(const InputFile& value, JsonWriter& writer);
[[nodiscard]] std::optional<std::size_t> read_name(const Value& value, std::span<const std::string_view> legal,
                                                   Reader& reader);
[[nodiscard]] Value names_schema(std::span<const std::string_view> legal);
[[nodiscard]] std::string names_text(std::span<const std::string_view> legal);
void read_object(const ObjectDescription& description, void* object, const Value& value, Reader& reader);
void write_object(const ObjectDescription& description, const void* object, JsonWriter& writer);
[[nodiscard]] Value object_schema(const ObjectDescription& description, SchemaBuilder& builder);
[[nodiscard]] bool expect_array(const Value& value, Reader& reader);
[[nodiscard]] Value array_schema(Value items);
[[nodiscard]] Value or_null(Value schema);

template <>
struct Codec<bool> : PlainCodec {
  static void read(bool& out, const Value& value, const FieldOptions&, Reader& reader) {
    read_bool(out, value, reader);
  }
  static void write(bool value, const FieldOptions&, JsonWriter& writer) { writer.boolean(value); }
  static Value schema(const FieldOptions&, SchemaBuilder&) { return typed_schema("boolean"); }
  static std::string type_text(const FieldOptions&) { return "true or false"; }
};

template <>
struct Codec<double> : PlainCodec {
  static void read(double& out, const Value& value, const FieldOptions& options, Reader& reader) {
    read_number(out, value, options, reader);
  }
  static void write(double value, const FieldOptions& options, JsonWriter& writer) {
    write_number(value, options, writer);
  }
  static Value schema(const FieldOptions& options, SchemaBuilder&) { return number_schema(options); }
  static std::string type_text(const FieldOptions& options) { return number_text(options); }
};

template <std::unsigned_integral T>
requires(!std::same_as<T, bool>) struct Codec<T> : PlainCodec {
  static constexpr std::uint64_t kMaximum = std::numeric_limits<T>::max();
  static void read(T& out, const Value& value, const FieldOptions& options, Reader& reader) {
    if (const auto number = read_integer(value, kMaximum, options, reader)) out = static_cast<T>(*number);
  }
  static void write(T value, const FieldOptions&, JsonWriter& writer) { writer.unsigned_integer(value); }
  static Value schema(const FieldOptions& options, SchemaBuilder&) { return integer_schema(kMaximum, options); }
  static std::string type_text(const FieldOptions& options) { return integer_text(kMaximum, options); }
};

template <std::signed_integral T>
struct Codec<T> : PlainCodec {
  static constexpr std::int64_t kMaximum = std::numeric_limits<T>::max();
  static void read(T& out, const Value& value, const FieldOptions& options, Reader& reader) {
    if (const auto number = read_signed(value, kMaximum, options, reader)) out = static_cast<T>(*number);
  }
  static void write(T value, const FieldOptions&, JsonWriter& writer) { writer.integer(value); }
  static Value schema(const FieldOptions& options, SchemaBuilder&) { return signed_schema(kMaximum, options); }
  static std::string type_text(const FieldOptions& options) { return signed_text(kMaximum, options); }
};

template <>
struct Codec<std::string> : PlainCodec {
  static void read(std::string& out, const Value& value, const FieldOptions&, Reader& reader) {
    read_string(out, value, reader);
  }
  static void write(const std::string& value, const FieldOptions&, JsonWriter& writer) { writer.string(value); }
  static Value schema(const FieldOptions&, SchemaBuilder&) { return typed_schema("string"); }
  static std::string type_text(const FieldOptions&) { return "text"; }
};

template <>
struct Codec<InputFile> : PlainCodec {
  static void read(InputFile& out, const Value& value, const FieldOptions&, Reader& reader) {
    read_input_file(out, value, reader);
  }
  static void write(const InputFile& value, const FieldOptions&, JsonWriter& writer) {
    write_input_file(value, writer);
  }
  static Value schema(const FieldOptions&, SchemaBuilder&) { return typed_schema("string"); }
  static std::string type_text(const FieldOptions&) { return "path of a file, relative to the config's folder"; }
};

template <>
struct Codec<Quantity> : PlainCodec {
  static void read(Quantity& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const Quantity& value, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& options) { return number_text(options) + ", or a distribution"; }
  static const FamilyBase* family();
};

template <>
struct Codec<Changes> : PlainCodec {
  static void read(Changes& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const Changes& value, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions&) { return "object: a value for each JSON pointer"; }
};

/// A value that is kept as written, to be read later by code that knows its description.
template <>
struct Codec<Value> : PlainCodec {
  static void read(Value& out, const Value& value, const FieldOptions&, Reader&) { out = value; }
  static void write(const Value& value, const FieldOptions&, JsonWriter& writer) { writer.value(value); }
  static Value schema(const FieldOptions&, SchemaBuilder&) { return Value::make_object(); }
  static std::string type_text(const FieldOptions&) { return "a section or a bare name"; }
};

template <NamedEnum E>
struct Codec<E> : PlainCodec {
  static std::vector<std::string_view> names() {
    std::vector<std::string_view> all;
    for (const auto& [name, value] : enum_names(E{})) all.push_back(name);
    return all;
  }
  static void read(E& out, const Value& value, const FieldOptions&, Reader& reader) {
    if (const auto index = read_name(value, names(), reader)) out = enum_names(E{})[*index].second;
  }
  static void write(E value, const FieldOptions&, JsonWriter& writer) {
    for (const auto& [name, candidate] : enum_names(E{}))
      if (candidate == value) writer.string(name);
  }
  static Value schema(const FieldOptions&, SchemaBuilder&) { return names_schema(names()); }
  static std::string type_text(const FieldOptions&) { return names_text(names()); }
};

template <Described T>
struct Codec<T> : PlainCodec {
  static void read(T& out, const Value& value, const FieldOptions&, Reader& reader) {
    read_object(T::description(), &out, value, reader);
  }
  static void write(const T& value, const FieldOptions&, JsonWriter& writer) {
    write_object(T::description(), &value, writer);
  }
  static Value schema(const FieldOptions&, SchemaBuilder& builder) { return object_schema(T::description(), builder); }
  static std::string type_text(const FieldOptions&) { return "object"; }
  static const ObjectDescription* nested() { return &T::description(); }
};

template <class T>
struct Codec<std::optional<T>> {
  static void read(std::optional<T>& out, const Value& value, const FieldOptions& options, Reader& reader) {
    if (value.is_null() && options.null_is_absent) {
      out.reset();
    } else {
      Codec<T>::read(out.emplace(), value, options, reader);
    }
  }
  static void write(const std::optional<T>& value, const FieldOptions& options, JsonWriter& writer) {
    if (value) {
      Codec<T>::write(*value, options, writer);
    } else {
      writer.null();
    }
  }
  static bool present(const std::optional<T>& value) { return value.has_value(); }
  static Value schema(const FieldOptions& options, SchemaBuilder& builder) {
    Value schema = Codec<T>::schema(options, builder);
    return options.null_is_absent ? or_null(std::move(schema)) : schema;
  }
  static std::string type_text(const FieldOptions& options) {
    return Codec<T>::type_text(options) + (options.null_is_absent ? " or null" : "");
  }
  static const ObjectDescription* nested() { return Codec<T>::nested(); }
  static const FamilyBase* family() { return Codec<T>::family(); }
};

template <class T>
struct Codec<std::vector<T>> {
  static void read(std::vector<T>& out, const Value& value, const FieldOptions& options, Reader& reader) {
    if (!expect_array(value, reader)) return;
    out.clear();
    out.reserve(value.array().size());
    for (std::size_t index = 0; index < value.array().size(); ++index)
      read_element(out, index, value.array()[index], options, reader);
  }
  static void read_element(std::vector<T>& out, std::size_t index, const Value& value, const FieldOptions& options,
                           Reader& reader) {
    const auto step = reader.enter(index);
    // A streamed list has no known length. It needs twice its memory while it moves, so it moves seldom.
    if (out.size() == out.capacity()) out.reserve(4 * out.size());
    Codec<T>::read(out.emplace_back(), value, options, reader);
  }
  static void write(const std::vector<T>& value, const FieldOptions& options, JsonWriter& writer) {
    writer.begin_array();
    for (const T& item : value) Codec<T>::write(item, options, writer);
    writer.end_array();
  }
  static bool present(const std::vector<T>&) { return true; }
  static Value schema(const FieldOptions& options, SchemaBuilder& builder) {
    return array_schema(Codec<T>::schema(options, builder));
  }
  static std::string type_text(const FieldOptions& options) { return "list of: " + Codec<T>::type_text(options); }
  static const ObjectDescription* nested() { return Codec<T>::nested(); }
  static const FamilyBase* family() { return Codec<T>::family(); }
};

/// A choice as read: index of the member and its options.
struct ReadChoice {
  std::size_t index = 0;  ///< the size of the family if the member is in no table
  std::shared_ptr<const void> options;
  const void* unlisted_row = nullptr;  ///< the Member, if it is in no table

  template <class Base>
  [[nodiscard]] Choice<Base> as() const {
    return {unlisted_row != nullptr ? *static_cast<const Member<Base>*>(unlisted_row) : Base::family().members()[index],
            options};
  }
};
/// Reads a choice; reports errors to `reader` and then returns nothing. \param fallback the member to use if "type" is
/// absent; if empty, "type" is required. \param layout with ChoiceLayout::inlined, keys that do not belong to the
/// member are allowed.
[[nodiscard]] std::optional<ReadChoice> read_choice(const FamilyBase& family, std::string_view fallback,
                                                    const Value& value, Reader& reader, ChoiceLayout layout);
void write_choice(ChosenMember chosen, JsonWriter& writer);
[[nodiscard]] Value choice_schema(const FamilyBase& family, SchemaBuilder& builder);

template <class Base>
struct Codec<Choice<Base>> {
  static void read(Choice<Base>& out, const Value& value, const FieldOptions&, Reader& reader) {
    read_with_layout(out, value, reader, ChoiceLayout::own_object);
  }
  static void read_with_layout(Choice<Base>& out, const Value& value, Reader& reader, ChoiceLayout layout) {
    const auto chosen = read_choice(Base::family(), out ? out.name() : std::string{}, value, reader, layout);
    if (chosen) out = chosen->template as<Base>();
  }
  static void write(const Choice<Base>& value, const FieldOptions&, JsonWriter& writer) {
    write_choice(chosen(value), writer);
  }
  static ChosenMember chosen(const Choice<Base>& value) { return value.chosen(); }
  static bool present(const Choice<Base>& value) { return static_cast<bool>(value); }
  static Value schema(const FieldOptions&, SchemaBuilder& builder) { return choice_schema(Base::family(), builder); }
  static std::string type_text(const FieldOptions&) { return "one of the family " + Base::family().name(); }
  static const ObjectDescription* nested() { return nullptr; }
  static const FamilyBase* family() { return &Base::family(); }
};

}  // namespace stakemine::config
