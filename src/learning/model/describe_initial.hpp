// SPDX-License-Identifier: Apache-2.0
/// Reads, writes and describes the option "initial" of models.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/learning/initial_parameters.hpp"

#include <concepts>
#include <span>
#include <string>
#include <string_view>

namespace stakemine::learning {

constexpr const char* kInitialText =
    "The parameters before the first round. A distribution gives a value for each: layer by layer, first the weights "
    "with one row for each input, then the biases. A perceptron's model.json has one row for each output instead.";

void read_initial(InitialParameters& out, std::span<const std::string_view> names, const config::Value& value,
                  const config::FieldOptions& options, config::Reader& reader);

}  // namespace stakemine::learning

namespace stakemine::config {

template <std::derived_from<learning::InitialParameters> T>
struct Codec<T> : PlainCodec {
  static void read(T& out, const Value& value, const FieldOptions& options, Reader& reader) {
    learning::read_initial(out, T::kNames, value, options, reader);
  }
  static void write(const T& value, const FieldOptions& options, JsonWriter& writer) {
    if (value.start == T::Start::values) {
      Codec<Quantity>::write(value.values, options, writer);
    } else {
      writer.string(T::kNames[static_cast<std::size_t>(value.start)]);
    }
  }
  static Value schema(const FieldOptions& options, SchemaBuilder& builder) {
    return Value::make_object(
        {{"anyOf", Value::make_array({names_schema(T::kNames), Codec<Quantity>::schema(options, builder)})}});
  }
  static std::string type_text(const FieldOptions& options) {
    return names_text(T::kNames) + ", or " + Codec<Quantity>::type_text(options);
  }
  static const FamilyBase* family() { return Codec<Quantity>::family(); }
};

}  // namespace stakemine::config
