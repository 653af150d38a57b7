// SPDX-License-Identifier: Apache-2.0
/// Reads and writes the fields of a learning task that have several forms.
#pragma once

#include "stakemine/config/codec.hpp"
#include "stakemine/learning/config.hpp"

#include <string>

namespace stakemine::config {

template <>
struct Codec<learning::ThresholdConfig> : PlainCodec {
  static void read(learning::ThresholdConfig& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const learning::ThresholdConfig& threshold, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& /*options*/) { return "number, or object"; }
  static const ObjectDescription* nested();
};

template <>
struct Codec<learning::ClassWeightsConfig> : PlainCodec {
  static void read(learning::ClassWeightsConfig& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const learning::ClassWeightsConfig& given, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& /*options*/) {
    return "\"balanced\", or object: a weight for each class";
  }
};

template <>
struct Codec<learning::PositiveClassConfig> : PlainCodec {
  static void read(learning::PositiveClassConfig& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const learning::PositiveClassConfig& given, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& /*options*/) { return "a class, or a list of classes"; }
};

template <>
struct Codec<learning::ModelFile> : PlainCodec {
  static void read(learning::ModelFile& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const learning::ModelFile& model, const FieldOptions& /*options*/, JsonWriter& writer) {
    write_input_file(model.file, writer);
  }
  static Value schema(const FieldOptions& /*options*/, SchemaBuilder& /*builder*/) { return typed_schema("string"); }
  static std::string type_text(const FieldOptions& /*options*/) {
    return "path of a run's folder or its model.json, relative to the config's folder";
  }
};

}  // namespace stakemine::config
