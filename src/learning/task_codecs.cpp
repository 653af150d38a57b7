// SPDX-License-Identifier: Apache-2.0
#include "learning/task_codecs.hpp"

#include "stakemine/config/description.hpp"

#include "input/json/json.hpp"

#include <filesystem>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

using learning::ClassWeightsConfig;
using learning::ThresholdConfig;

const ObjectDescription& sensitivity_description() {
  static const auto described =
      Description<ThresholdConfig>("threshold", "A threshold that is chosen on the training rows.")
          .field("sensitivity", &ThresholdConfig::sensitivity,
                 "The threshold is the largest one that finds this share of the positive training rows.",
                 {.dimension = Dimension::share,
                  .range = {.minimum = 0, .maximum = 1, .open_minimum = true},
                  .required = true});
  return described;
}

// A class such as 1 or true needs no quotes.
void read_class_name(std::vector<std::string>& names, const Value& value, Reader& reader) {
  if (value.is_string()) {
    names.push_back(value.string());
    return;
  }
  if (value.is_number() || value.is_bool()) {
    names.push_back(to_json(value));
    return;
  }
  reader.error(value, R"(is not legal; expected a class such as "ill", or a list such as [1, 2, 3])");
}

}  // namespace

void Codec<ThresholdConfig>::read(ThresholdConfig& out, const Value& value, const FieldOptions& options,
                                  Reader& reader) {
  if (value.is_object()) {
    read_object(sensitivity_description(), &out, value, reader);
    return;
  }
  if (value.is_number() || (value.is_string() && parse_quantity(value.string(), options.dimension))) {
    read_number(out.score, value, options, reader);
    return;
  }
  reader.error(value, R"(is not legal; expected a number such as 0.2, or {"sensitivity": "80 %"})");
}

void Codec<ThresholdConfig>::write(const ThresholdConfig& threshold, const FieldOptions& options, JsonWriter& writer) {
  if (threshold.sensitivity) {
    write_object(sensitivity_description(), &threshold, writer);
  } else {
    write_number(threshold.score, options, writer);
  }
}

Value Codec<ThresholdConfig>::schema(const FieldOptions& options, SchemaBuilder& builder) {
  return Value::make_object(
      {{"anyOf", Value::make_array({number_schema(options), object_schema(sensitivity_description(), builder)})}});
}

const ObjectDescription* Codec<ThresholdConfig>::nested() {
  return &sensitivity_description();
}

void Codec<ClassWeightsConfig>::read(ClassWeightsConfig& out, const Value& value, const FieldOptions& options,
                                     Reader& reader) {
  out.is_balanced = value.is_string() && value.string() == "balanced";
  if (out.is_balanced) return;
  if (!value.is_object()) {
    reader.error(value, R"(is not legal; expected "balanced", or classes with weights, such as {"died": 3})");
    return;
  }
  for (const Entry& entry : value.object()) {
    const auto step = reader.enter(entry.key);
    read_number(out.weights.emplace_back(entry.key, 1).second, entry.value, options, reader);
  }
}

void Codec<ClassWeightsConfig>::write(const ClassWeightsConfig& given, const FieldOptions& options,
                                      JsonWriter& writer) {
  if (given.is_balanced) {
    writer.string("balanced");
    return;
  }
  writer.begin_object();
  for (const auto& [name, weight] : given.weights) {
    writer.key(name);
    write_number(weight, options, writer);
  }
  writer.end_object();
}

Value Codec<ClassWeightsConfig>::schema(const FieldOptions& options, SchemaBuilder& /*builder*/) {
  const Value name = Value::make_object({{"enum", Value::make_array({"balanced"})}});
  const Value weights = Value::make_object({{"type", "object"}, {"additionalProperties", number_schema(options)}});
  return Value::make_object({{"anyOf", Value::make_array({name, weights})}});
}

void Codec<learning::PositiveClassConfig>::read(learning::PositiveClassConfig& out, const Value& value,
                                                const FieldOptions& /*options*/, Reader& reader) {
  if (!value.is_array() || value.array().empty()) {
    read_class_name(out.names, value, reader);
    return;
  }
  for (std::size_t index = 0; index < value.array().size(); ++index) {
    const auto step = reader.enter(index);
    read_class_name(out.names, value.array()[index], reader);
  }
}

void Codec<learning::PositiveClassConfig>::write(const learning::PositiveClassConfig& given,
                                                 const FieldOptions& options, JsonWriter& writer) {
  if (given.names.size() == 1) {
    writer.string(given.names.front());
  } else {
    Codec<std::vector<std::string>>::write(given.names, options, writer);
  }
}

Value Codec<learning::PositiveClassConfig>::schema(const FieldOptions& /*options*/, SchemaBuilder& /*builder*/) {
  Value::Array forms{typed_schema("string"), typed_schema("number"), typed_schema("boolean")};
  forms.push_back(array_schema(Value::make_object({{"anyOf", forms}})));
  return Value::make_object({{"anyOf", forms}});
}

void Codec<learning::ModelFile>::read(learning::ModelFile& out, const Value& value, const FieldOptions& /*options*/,
                                      Reader& reader) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::path folder = value.is_string() ? value.string() : "";
  if (folder.empty() || !fs::is_directory(reader.directory() / folder, ignored)) {
    read_input_file(out.file, value, reader);
    return;
  }
  Value file{(folder / "model.json").string()};
  file.line = value.line;
  if (fs::exists(reader.directory() / folder / "model.json", ignored)) {
    read_input_file(out.file, file, reader);
    return;
  }
  reader.error(value, fmt::format("the folder \"{}\" has no model.json; expected that of a run that trained a model. "
                                  "Release 0.1.0 stored none: run the folder's config.json again",
                                  folder.string()));
}

}  // namespace stakemine::config
