// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/codec.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/schema.hpp"

#include "config/key_hints.hpp"
#include "config/parameter_units.hpp"
#include "config/python_name.hpp"
#include "config/spellings.hpp"
#include "config/struct_walk.hpp"
#include "config/unit_hints.hpp"
#include "config/written_paths.hpp"
#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "core/normal_path.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

namespace stakemine::config {
namespace {

// Formats a value for an error message: on one line, shortened to 60 bytes.
std::string shown(const Value& value) {
  if (!value.is_string() && !value.is_number() && !value.is_bool()) return std::string{value.kind()};
  std::string text = to_json(value);
  constexpr std::size_t kLongest = 60;
  if (text.size() <= kLongest) return text;
  std::size_t cut = kLongest;
  while (cut > 0 && (static_cast<unsigned char>(text[cut]) & 0xC0) == 0x80) --cut;  // do not cut a UTF-8 character
  return text.substr(0, cut) + "…";
}

std::string legal_text(const FieldOptions& options) {
  const std::string range = options.range.text(options.dimension);
  return range.empty() ? std::string{quantity_hint(options.dimension)}
                       : fmt::format("{}, {}", quantity_hint(options.dimension), range);
}

Value with_bounds(Value schema, const Range& range) {
  if (std::isfinite(range.minimum)) schema.set(range.open_minimum ? "exclusiveMinimum" : "minimum", range.minimum);
  if (std::isfinite(range.maximum)) schema.set(range.open_maximum ? "exclusiveMaximum" : "maximum", range.maximum);
  return schema;
}

// A field's range, narrowed to the integers that both its type and a double hold exactly.
Range signed_range(std::int64_t maximum, Range range) {
  const double most = std::min(static_cast<double>(maximum), 0x1p53 - 2);
  return between(std::max(-most - 1, range.open_minimum ? std::floor(range.minimum) + 1 : std::ceil(range.minimum)),
                 std::min(most, range.open_maximum ? std::ceil(range.maximum) - 1 : std::floor(range.maximum)));
}

// Above 2^53, a number beyond the maximum may be rounded to it as a double.
bool contains_exactly(const Range& range, std::uint64_t number) {
  return range.contains(static_cast<double>(number)) &&
         (range.maximum >= 0x1p64 || number <= static_cast<std::uint64_t>(range.maximum));
}

// The Debian package that brings a file of a data set, such as dataset-fashion-mnist; empty if none does.
std::string package_of(const std::filesystem::path& file) {
  const std::filesystem::path folder = file.parent_path();
  return folder.parent_path() == "/usr/share/datasets" ? "dataset-" + folder.filename().string() : std::string{};
}

// The script that fetches a data set of the shipped configs: tools/get-NAME for configs/data/NAME.csv. Empty if there
// is none.
std::string script_of(const std::filesystem::path& file) {
  const std::filesystem::path folder = file.parent_path();
  if (folder.filename() != "data" || folder.parent_path().filename() != "configs") return {};
  const std::filesystem::path script = folder.parent_path().parent_path() / "tools" / ("get-" + file.stem().string());
  return ::access(script.c_str(), X_OK) == 0 ? script.string() : std::string{};
}

bool can_be_read(const InputFile& file) {
  return ::access(file.path.c_str(), R_OK) == 0;  // opening a pipe could wait for ever
}

void report_missing(const Value& value, Reader& reader) {
  const InputFile& file = reader.files.back().file;
  std::error_code ignored;
  const std::filesystem::path whole = normal_path(std::filesystem::absolute(file.path, ignored));
  if (const std::string script = script_of(whole); !script.empty())
    return reader.error(
        value, fmt::format("{} does not come with the program; to fetch it, enter{}: '{}' '{}'", shown(value),
                           ::access(whole.parent_path().c_str(), W_OK) == 0 ? "" : " as root", script, whole.string()));
  const std::string package = package_of(file.path);
  if (package.empty())
    return reader.error(value, fmt::format("no file {} that can be read (looked for {})", shown(value), file.path));
  for (const NamedFile& other : std::span{reader.files}.first(reader.files.size() - 1))
    if (package_of(other.file.path) == package && !can_be_read(other.file)) return;  // was reported
  reader.error(value, fmt::format("{} is not installed; enter \"apt-get install {}\" as root", shown(value), package));
}

}  // namespace

void read_bool(bool& out, const Value& value, Reader& reader) {
  if (const Value plain = unquoted(value); plain.is_bool()) {
    out = plain.boolean();
  } else {
    reader.error(value, fmt::format("{} is not legal; expected true or false", shown(value)));
  }
}

void read_number(double& out, const Value& value, const FieldOptions& options, Reader& reader) {
  const FieldOptions resolved = reader.resolve(options);
  std::optional<double> number;
  if (value.is_number()) number = value.number();
  if (value.is_string() && resolved.dimension != Dimension::none)
    number = parse_quantity(value.string(), resolved.dimension);
  if (!number && value.is_string()) number = compound_quantity(value.string(), resolved.dimension);
  // A speed of "1 GFLOP" can only be meant per second.
  if (!number && value.is_string() && resolved.dimension == Dimension::speed)
    number = parse_quantity(value.string(), Dimension::work);
  if (!number && value.is_string())
    if (const Value plain = unquoted(value, resolved.dimension); plain.is_number())
      return read_number(out, plain, options, reader);
  if (!number || !resolved.range.contains(*number)) {
    std::string message = fmt::format("{} is not legal; expected {}", shown(value), legal_text(resolved));
    const auto units = unit_names(resolved.dimension);
    if (!number && value.is_string() && !units.empty()) message += fmt::format(" (units: {})", fmt::join(units, ", "));
    if (!number && value.is_string()) message += both_meanings(value.string(), resolved.dimension);
    reader.error(value, message);
    return;
  }
  if (std::fpclassify(*number) == FP_SUBNORMAL) {  // A part of such a number may be rounded to 0.
    reader.error(value, fmt::format("{} is too close to 0 to compute with; expected at least 1e-307", shown(value)));
    return;
  }
  if (value.is_number() && !BareParameters::are_expected()) doubt_bare_number(value, resolved.dimension, reader);
  out = *number;
}

void write_number(double value, const FieldOptions& options, JsonWriter& writer) {
  if (StructWalk* const walk = StructWalk::of(writer)) return walk->quantity(value, options);
  const Dimension dimension =
      options.dimension == Dimension::inherited ? WrittenField::dimension_of_parameter(value) : options.dimension;
  if (dimension == Dimension::none || dimension == Dimension::share) {
    writer.number(value);
  } else {
    writer.string(format_quantity(value, dimension));
  }
}

Value number_schema(const FieldOptions& options) {
  Value number = with_bounds(Value::make_object({{"type", "number"}}), options.range);
  if (options.dimension == Dimension::none) return number;
  Value text = Value::make_object({{"type", "string"}});
  if (options.dimension != Dimension::inherited) {
    std::string pattern = "^[-+0-9.eE]+ ?(";
    for (const std::string_view unit : unit_names(options.dimension))
      pattern += fmt::format("{}{}", pattern.back() == '(' ? "" : "|", unit);
    text.set("pattern", pattern + ")$");
  }
  return Value::make_object({{"anyOf", Value::make_array({number, text})}});
}

std::string number_text(const FieldOptions& options) {
  const std::string_view unit =
      options.dimension == Dimension::inherited ? "as its field" : base_unit(options.dimension);
  const std::string range = options.range.text(options.dimension);
  std::string text = options.dimension == Dimension::share ? "share" : "number";
  if (!unit.empty()) text += fmt::format(" ({})", unit);
  if (!range.empty()) text += ", " + range;
  return text;
}

std::optional<std::uint64_t> read_integer(const Value& value, std::uint64_t maximum, const FieldOptions& options,
                                          Reader& reader) {
  if (value.is_string())
    if (const Value plain = unquoted(value); plain.is_number()) return read_integer(plain, maximum, options, reader);
  std::optional<std::uint64_t> number;
  if (value.is_unsigned_integer()) {
    number = value.unsigned_integer();
  } else if (value.is_number() && !value.is_integer()) {
    const double real = value.number();  // 1e6 is also a whole number
    if (real >= 0 && real < 0x1p53 && real == std::floor(real)) number = static_cast<std::uint64_t>(real);
  }
  if (number && *number <= maximum && contains_exactly(options.range, *number)) return number;
  reader.error(value, fmt::format("{} is not legal; expected {}", shown(value), integer_text(maximum, options)) +
                          (value.is_string() ? both_meanings(value.string(), Dimension::none) : ""));
  return std::nullopt;
}

Value integer_schema(std::uint64_t maximum, const FieldOptions& options) {
  Value schema = Value::make_object({{"type", "integer"}, {"minimum", 0}, {"maximum", maximum}});
  if (std::isfinite(options.range.minimum)) schema.set("minimum", static_cast<std::uint64_t>(options.range.minimum));
  if (std::isfinite(options.range.maximum)) schema.set("maximum", static_cast<std::uint64_t>(options.range.maximum));
  return schema;
}

std::string integer_text(std::uint64_t maximum, const FieldOptions& options) {
  const double least = std::max(0.0, options.range.minimum);
  if (std::isfinite(options.range.maximum))
    return fmt::format("a whole number from {} to {:.0f}", least, std::floor(options.range.maximum));
  if (maximum < std::numeric_limits<std::uint64_t>::max())
    return fmt::format("a whole number from {} to {}", least, maximum);
  return fmt::format("a whole number, ≥ {}", least);
}

std::optional<std::int64_t> read_signed(const Value& value, std::int64_t maximum, const FieldOptions& options,
                                        Reader& reader) {
  if (const Value plain = unquoted(value); plain.is_number() && plain.number() == std::floor(plain.number()) &&
                                           signed_range(maximum, options.range).contains(plain.number()))
    return static_cast<std::int64_t>(plain.number());
  reader.error(value, fmt::format("{} is not legal; expected {}", shown(value), signed_text(maximum, options)));
  return std::nullopt;
}

Value signed_schema(std::int64_t maximum, const FieldOptions& options) {
  return with_bounds(typed_schema("integer"), signed_range(maximum, options.range));
}

std::string signed_text(std::int64_t maximum, const FieldOptions& options) {
  const Range range = signed_range(maximum, options.range);
  return fmt::format("a whole number from {} to {}", range.minimum, range.maximum);
}

void read_string(std::string& out, const Value& value, Reader& reader) {
  if (value.is_string()) {
    out = value.string();
  } else {
    reader.error(value, fmt::format("{} is not legal; expected text", shown(value)));
  }
}

Value typed_schema(std::string_view json_type) {
  return Value::make_object({{"type", json_type}});
}

void read_input_file(InputFile& out, const Value& value, Reader& reader) {
  if (!value.is_string() || value.string().empty()) {
    reader.error(value, fmt::format("{} is not legal; expected the path of a file", shown(value)));
    return;
  }
  if (value.string().find('\0') != std::string::npos) {
    reader.error(value, fmt::format("{} has a character of value 0; expected the path of a file", shown(value)));
    return;
  }
  out.written = value.string();
  out.path = (std::filesystem::path{reader.directory()} / out.written).string();
  reader.files.push_back({out, FileStamp::of(out.path)});
  std::error_code ignored;
  if (std::filesystem::is_directory(out.path, ignored)) {
    reader.error(value, fmt::format("{} is a folder, not a file", shown(value)));
  } else if (!can_be_read(out)) {
    report_missing(value, reader);
  }
}

void write_input_file(const InputFile& value, JsonWriter& writer) {
  if (value.path.empty()) return writer.string("");  // The base config of a sweep may have no file.
  writer.string(WrittenPaths::text_of(full_path(value.path).string()));
}

std::optional<std::size_t> read_name(const Value& value, std::span<const std::string_view> legal, Reader& reader) {
  if (const auto found = value.is_string() ? find_spelling(legal, value.string()) : std::nullopt) return found;
  if (value.is_string() && value.string().ends_with(kPythonMark)) {
    reader.error(value, fmt::format("{} was written in Python; in Python, pass that function or object again with `set`",
                                    shown(value)));
    return std::nullopt;
  }
  std::string message = fmt::format("{} is not legal; expected {}", shown(value), quoted_list(legal));
  const auto meant = value.is_string() ? nearest_name(value.string(), legal) : std::nullopt;
  message += did_you_mean(meant, " (", ")");
  reader.error(value,
               message + (value.is_string() && !meant ? hint_for_name(value.string(), reader) : example_of_place(reader)));
  return std::nullopt;
}

Value names_schema(std::span<const std::string_view> legal) {
  Value names = Value::make_array();
  for (const std::string_view name : legal) names.array().emplace_back(name);
  return Value::make_object({{"enum", names}});
}

std::string names_text(std::span<const std::string_view> legal) {
  return quoted_list(legal);
}

void read_object(const ObjectDescription& description, void* object, const Value& value, Reader& reader) {
  description.read(object, value, reader);
}

void write_object(const ObjectDescription& description, const void* object, JsonWriter& writer) {
  description.write(object, writer);
}

bool expect_array(const Value& value, Reader& reader) {
  if (value.is_array()) return true;
  reader.error(value, fmt::format("{} is not legal; expected a list{}", shown(value), example_of_place(reader)));
  return false;
}

Value or_null(Value schema) {
  return Value::make_object({{"anyOf", Value::make_array({std::move(schema), typed_schema("null")})}});
}

Value array_schema(Value items) {
  return Value::make_object({{"type", "array"}, {"items", std::move(items)}});
}

}  // namespace stakemine::config
