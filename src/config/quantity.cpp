// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/quantity.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/schema.hpp"
#include "stakemine/core/error.hpp"

#include "config/distributions.hpp"
#include "config/spellings.hpp"
#include "config/struct_walk.hpp"
#include "input/json/quoted.hpp"
#include "input/table/quantity_column.hpp"

#include <array>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Sets the dimension and the range that a distribution's parameters inherit from their field, while they are read.
class InheritedOptions {
 public:
  InheritedOptions(Reader& reader, const FieldOptions& options) : reader_(reader), before_(reader.inherited) {
    reader_.inherited = options;
  }
  ~InheritedOptions() { reader_.inherited = before_; }
  InheritedOptions(const InheritedOptions&) = delete;
  InheritedOptions& operator=(const InheritedOptions&) = delete;

 private:
  Reader& reader_;
  FieldOptions before_;
};

// Copies the options and adds the values of the column that they name.
template <class Options>
std::shared_ptr<const Options> load_column(const void* options, const FieldOptions& cell, const Reader& reader) {
  auto loaded = std::make_shared<Options>(*static_cast<const Options*>(options));
  const auto field = reader.pointer().substr(reader.pointer().rfind('/') + 1);
  CsvColumn::Options column = static_cast<const CsvColumn::Options&>(*loaded);
  // Random draws need no warning about the order of a log.
  if (std::is_same_v<Options, Empirical::Options> && field == "shard_time" && !column.order_by) column.order_by = "";
  loaded->values = read_quantity_column(column, {cell.dimension, cell.range}, field);
  return loaded;
}

}  // namespace

std::optional<std::uint64_t> Quantity::length() const {
  return is_constant() ? std::nullopt : make()->length();
}

void check_length(std::string_view field, const Quantity& quantity, std::uint64_t count, std::string_view members,
                  const ReportError& report_error) {
  const auto listed = quantity.length();
  if (listed && *listed < count)
    report_error(
        field, fmt::format("lists {0} values for {1} {2}; expected no fewer values than {2}", *listed, count, members));
}

void refuse_list(std::string_view field, const Quantity& quantity, const ReportError& report_error) {
  if (quantity.length())
    report_error(
        field,
        "lists values; expected a number or an unlimited distribution, such as \"exponential\". Only a group of "
        "nodes can have a list");
}

std::unique_ptr<Distribution> Quantity::make() const {
  if (is_constant()) return std::make_unique<Constant>(Constant::Options{constant_});
  const CsvColumn::Options* column = distribution().options_as<CsvColumn::Options>();
  if (column == nullptr) column = distribution().options_as<Empirical::Options>();
  STAKEMINE_ASSERT(column == nullptr || column->values != nullptr, "the file was not read");
  return distribution().make();
}

void Codec<Quantity>::read(Quantity& out, const Value& value, const FieldOptions& options, Reader& reader) {
  const FieldOptions resolved = reader.resolve(options);
  const bool is_name =
      value.is_string() && Distribution::family().index_of(value.string()) < Distribution::family().size();
  if (value.is_string() && value.string().ends_with(".csv")) {
    reader.error(value, fmt::format("{0} is not legal; to read a column of this file, write {{\"type\": \"csv\", "
                                    "\"path\": {0}, \"column\": …}}",
                                    config::quoted(value.string())));
    return;
  }
  if (value.is_array()) {
    reader.error(value, R"(a list is not legal; expected a number or a distribution, such as {"type": "explicit", )"
                        R"("values": […]} for the nodes of a group)");
    return;
  }
  if (!value.is_object() && !is_name) {
    double constant = 0;
    const std::size_t errors_before = reader.error_count();
    read_number(constant, value, resolved, reader);
    if (reader.error_count() == errors_before) out = Quantity{constant};
    return;
  }
  const Value* const type = is_name ? &value : value.find("type");
  if (!resolved.may_follow_stake && type != nullptr && type->is_string() &&
      find_spelling(std::array<std::string_view, 1>{"by_stake"}, type->string())) {
    reader.error(value, R"("by_stake" is legal only for the speed, bandwidth, upload, download and capacity of a )"
                        "group in /miners; expected a number or another distribution");
    return;
  }
  const InheritedOptions inherited{reader, resolved};
  const auto chosen = read_choice(Distribution::family(), "", value, reader, ChoiceLayout::own_object);
  if (!chosen) return;
  const Choice<Distribution> choice = chosen->as<Distribution>();
  std::shared_ptr<const void> final_options = chosen->options;
  try {
    if (*choice.info().options_type == typeid(CsvColumn::Options)) {
      final_options = load_column<CsvColumn::Options>(chosen->options.get(), resolved, reader);
    } else if (*choice.info().options_type == typeid(Empirical::Options)) {
      const auto loaded = load_column<Empirical::Options>(chosen->options.get(), resolved, reader);
      if (loaded->values->empty())
        throw UserError(fmt::format("{}: has no rows; expected at least one", loaded->path.written));
      final_options = loaded;
    }
  } catch (const UserError& error) {
    reader.error(value, error.lines().front());
    return;
  }
  out = Quantity{choice.with_options(std::move(final_options))};
}

void Codec<Quantity>::write(const Quantity& value, const FieldOptions& options, JsonWriter& writer) {
  if (value.is_constant()) {
    write_number(value.constant(), options, writer);
  } else if (ByStake::options_of(value) != nullptr && options.dimension != Dimension::none &&
             StructWalk::of(writer) == nullptr) {
    // The value for one token may be tiny. Without its unit, the next reader would warn of it.
    ValueBuilder builder;
    write_choice(Codec<Choice<Distribution>>::chosen(value.distribution()), builder);
    Value written = builder.take();
    for (const char* const key : {"value", "minimum"})
      if (const Value* const parameter = written.find(key); parameter->is_number())
        written.set(key, format_quantity(parameter->number(), options.dimension));
    writer.value(written);
  } else {
    write_choice(Codec<Choice<Distribution>>::chosen(value.distribution()), writer);
  }
}

Value Codec<Quantity>::schema(const FieldOptions& options, SchemaBuilder& builder) {
  return Value::make_object(
      {{"anyOf", Value::make_array({number_schema(options), choice_schema(Distribution::family(), builder)})}});
}

const FamilyBase* Codec<Quantity>::family() {
  return &Distribution::family();
}

}  // namespace stakemine::config
