// SPDX-License-Identifier: Apache-2.0
#include "config/struct_walk.hpp"

#include "stakemine/core/error.hpp"

#include "config/distributions.hpp"

#include <algorithm>
#include <bit>
#include <deque>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

class HashWalk final : public StructWalk {
 public:
  explicit HashWalk(std::span<const Field* const> ignored) : ignored_(ignored) {}
  [[nodiscard]] std::uint64_t hash() const { return hash_; }

  void visit(const ObjectDescription& description, const void* object) override {
    if (description.inline_choice().family != nullptr) write_choice(description.inline_choice().chosen(object), *this);
    for (const auto& field : description.fields()) {
      if (!field->present(object) || std::ranges::count(ignored_, field.get()) > 0) continue;
      mix(std::bit_cast<std::uintptr_t>(field.get()));
      field->write(object, *this);
    }
  }

 private:
  void mix(std::uint64_t bits) { hash_ = mixed_into(hash_, bits); }
  void quantity(double value, const FieldOptions& /*options*/) override { number(value); }
  void begin_object() override { mix('{'); }
  void key(std::string_view name) override { string(name); }
  void end_object() override { mix('}'); }
  void begin_array() override { mix('['); }
  void end_array() override { mix(']'); }
  void null() override { mix('n'); }
  void boolean(bool value) override { mix(value ? 't' : 'f'); }
  void integer(std::int64_t value) override { mix(static_cast<std::uint64_t>(value)); }
  void unsigned_integer(std::uint64_t value) override { mix(value); }
  void number(double value) override { mix(std::bit_cast<std::uint64_t>(value)); }
  void string(std::string_view value) override { mix(std::hash<std::string_view>{}(value)); }

  std::span<const Field* const> ignored_;
  std::uint64_t hash_ = 1;
};

class CheckWalk final : public StructWalk {
 public:
  explicit CheckWalk(Reader& reader) : reader_(reader) {}
  [[nodiscard]] const std::vector<std::string>& illegal_zeros() const { return illegal_zeros_; }

  void visit(const ObjectDescription& description, const void* object) override {
    const std::size_t errors = reader_.error_count();
    if (description.inline_choice().family != nullptr) write_choice(description.inline_choice().chosen(object), *this);
    for (const auto& field : description.fields()) {
      if (field->present(object)) {
        visit_field(*field, object);
      } else if (field->options().required || is_chosen_by_default(description, *field)) {
        reader_.error_at(field->name(), {}, "is empty; expected " + field->type_text());
      }
    }
    if (reader_.error_count() == errors) description.check(object, {}, reader_);
  }

 private:
  // An object or a list that has begun.
  struct Level {
    std::optional<std::size_t> items;  // so far; absent for an object
    std::optional<Reader::Step> index;
  };

  static bool is_chosen_by_default(const ObjectDescription& description, const Field& field) {
    return field.family() != nullptr && field.family() != &Distribution::family() &&
           field.present(description.defaults());
  }

  void visit_field(const Field& field, const void* object) {
    const auto step = reader_.enter(field.name());
    const Field* const outer = std::exchange(field_, &field);
    const FieldOptions inherited = std::exchange(reader_.inherited, reader_.resolve(field.options()));
    const std::size_t depth = levels_.size();
    try {
      field.write(object, *this);
    } catch (const UserError& error) {  // A check has made a member, which has refused its options.
      reader_.error({}, error.lines().front());
      while (levels_.size() > depth) levels_.pop_back();
    }
    reader_.inherited = inherited;
    field_ = outer;
  }

  void choice(const ChosenMember& chosen) override {
    const CsvColumn::Options* column = nullptr;
    if (chosen.member->options == &CsvColumn::Options::description())
      column = static_cast<const CsvColumn::Options*>(chosen.options);
    if (chosen.member->options == &Empirical::Options::description())
      column = static_cast<const Empirical::Options*>(chosen.options);
    if (column != nullptr && column->values == nullptr)
      reader_.error({}, "has no `values`, because its file was not read; set this field with edit_config");
  }

  void check_range(double value, const FieldOptions& options) {
    if (options.range.contains(value)) return;
    if (value == 0) illegal_zeros_.push_back(reader_.pointer());
    reader_.error({}, fmt::format("{} is not legal; expected a {}", value, number_text(options)));
  }
  void quantity(double value, const FieldOptions& options) override { check_range(value, reader_.resolve(options)); }
  void integer(std::int64_t value) override { check_range(static_cast<double>(value), field_->options()); }
  void unsigned_integer(std::uint64_t value) override { check_range(static_cast<double>(value), field_->options()); }

  void begin_object() override {
    std::size_t* const items = !levels_.empty() && levels_.back().items ? &*levels_.back().items : nullptr;
    Level& level = levels_.emplace_back();
    if (items != nullptr) level.index.emplace(reader_, std::to_string((*items)++));
  }
  void begin_array() override {
    begin_object();
    levels_.back().items = 0;
  }
  void end_object() override { levels_.pop_back(); }
  void end_array() override { levels_.pop_back(); }
  void key(std::string_view /*name*/) override {}
  void null() override {}
  void boolean(bool /*value*/) override {}
  void number(double /*value*/) override {}
  void string(std::string_view /*value*/) override {}

  Reader& reader_;
  const Field* field_ = nullptr;
  std::deque<Level> levels_;
  std::vector<std::string> illegal_zeros_;
};

}  // namespace

std::uint64_t fingerprint_of(const ObjectDescription& description, const void* object,
                             std::span<const Field* const> ignored) {
  HashWalk walk{ignored};
  walk.visit(description, object);
  return walk.hash();
}

std::vector<std::string> check_struct(const ObjectDescription& description, const void* object, Reader& reader) {
  CheckWalk walk{reader};
  walk.visit(description, object);
  return walk.illegal_zeros();
}

}  // namespace stakemine::config
