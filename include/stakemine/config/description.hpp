// SPDX-License-Identifier: Apache-2.0
/// One description for each field of a plain struct serves reading, checking, writing the resolved config, the JSON
/// Schema, `explain` and the reference page. A struct provides it by a static member:
///
///     struct HubConfig {
///       double bandwidth_bps = 1e9;
///       static const config::ObjectDescription& description();
///     };
///     const config::ObjectDescription& HubConfig::description() {
///       static const auto described = config::Description<HubConfig>("hub", "The coordinator's own link.")
///           .field("bandwidth", &HubConfig::bandwidth_bps, "Capacity, each way.",
///                  {.dimension = config::Dimension::bandwidth, .range = config::above(0)});
///       return described;
///     }
///
/// A field's default is the value of the struct's own initialiser. Members may be bool, integers, double, std::string,
/// InputFile, enums (enum_names), described structs, Quantity, Choice of a family, and std::optional / std::vector of
/// these.
#pragma once

#include "stakemine/config/codec.hpp"
#include "stakemine/config/reader.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/input/value.hpp"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

/// Type-erased description of one field. `object` is the struct that the field belongs to.
class Field {
 public:
  Field(std::string_view name, std::string_view text, const FieldOptions& options)
      : name_(name), text_(text), options_(options) {}
  virtual ~Field() = default;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] const FieldOptions& options() const { return options_; }

  virtual void read(void* object, const Value& value, Reader& reader) const = 0;
  virtual void write(const void* object, JsonWriter& writer) const = 0;
  /// Whether there is a value to write; false for an unset optional.
  [[nodiscard]] virtual bool present(const void* object) const = 0;
  [[nodiscard]] virtual Value schema(SchemaBuilder& builder) const = 0;
  /// The accepted values, in words; then the struct and the family that the field contains (null if none).
  [[nodiscard]] virtual std::string type_text() const = 0;
  [[nodiscard]] virtual const ObjectDescription* nested() const = 0;
  [[nodiscard]] virtual const FamilyBase* family() const = 0;
  /// For a field that is a vector: reads one element and appends it. Used for reading long lists element by element.
  virtual void read_element(void* object, std::size_t index, const Value& value, Reader& reader) const = 0;
  [[nodiscard]] virtual bool streamable() const = 0;
  /// Exchanges the field's values in two structs. \return false if the field cannot do that.
  virtual bool swap_values(void* /*object*/, void* /*other*/) const { return false; }

 private:
  std::string name_, text_;
  FieldOptions options_;
};

/// Reports a mistake that a check across fields has found: the key that is wrong (empty: the struct itself) and a
/// message that says what is legal. It refers to a function with these parameters, which must outlive it, and is
/// created implicitly where such a function is passed.
class ReportError {
 public:
  template <class F>
  requires std::invocable<const F&, std::string_view, std::string_view> ReportError(const F& report)
      : report_(&report), call_([](const void* function, std::string_view key, std::string_view message) {
          (*static_cast<const F*>(function))(key, message);
        }) {}
  void operator()(std::string_view key, std::string_view message) const { call_(report_, key, message); }

 private:
  const void* report_;
  void (*call_)(const void* report, std::string_view key, std::string_view message);
};

/// A type-erased check across the fields of a struct.
class Check {
 public:
  virtual ~Check() = default;
  virtual void run(const void* object, const ReportError& report_error) const = 0;
};

/// Type-erased description of one struct. Immutable after construction; thread-safe.
class ObjectDescription {
 public:
  /// A family whose "type" and options are keys of the struct itself. The functions take the Choice, which is `offset`
  /// bytes after the start of the struct.
  struct Inline {
    const FamilyBase* family = nullptr;
    std::size_t offset = 0;
    void (*read_choice)(void* choice, const Value& value, Reader& reader) = nullptr;
    ChosenMember (*chosen_member)(const void* choice) = nullptr;

    void read(void* object, const Value& value, Reader& reader) const {
      read_choice(static_cast<std::byte*>(object) + offset, value, reader);
    }
    [[nodiscard]] ChosenMember chosen(const void* object) const {
      return chosen_member(static_cast<const std::byte*>(object) + offset);
    }
  };

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::string& summary() const { return summary_; }
  [[nodiscard]] const std::vector<std::unique_ptr<Field>>& fields() const { return fields_; }
  [[nodiscard]] const Field* find(std::string_view key) const;
  [[nodiscard]] const Inline& inline_choice() const { return inline_; }
  [[nodiscard]] const void* defaults() const { return defaults_.get(); }

  /// Reads an object into the struct. Reports unknown keys, wrong types and failed checks as errors.
  void read(void* object, const Value& value, Reader& reader) const;
  /// Reads only the keys of the fields and ignores others.
  void read_own(void* object, const Value& value, Reader& reader) const;
  /// Runs the checks across fields.
  void check(const void* object, const Value& value, Reader& reader) const;
  /// Reports an error for each key that is not in `legal`.
  static void refuse_unknown(const Value& value, Reader& reader, const std::vector<std::string_view>& legal);
  /// Does the same, but accepts the keys that this struct and `member` (may be null) had in earlier releases.
  void refuse_unknown(const Value& value, Reader& reader, const MemberInfo* member,
                      const std::vector<std::string_view>& legal) const;
  /// The legal keys if `member` of the inline family is chosen (null: no member).
  [[nodiscard]] std::vector<std::string_view> legal_keys(const MemberInfo* member) const;

  void write(const void* object, JsonWriter& writer) const;
  /// Writes the keys and values without the braces.
  void write_own(const void* object, JsonWriter& writer) const;

 protected:
  ObjectDescription(std::string_view name, std::string_view summary);
  ~ObjectDescription();
  ObjectDescription(ObjectDescription&&) noexcept;

  void add(std::unique_ptr<Field> field);
  void add(std::unique_ptr<Check> check);

  std::string name_, summary_;
  std::vector<std::unique_ptr<Field>> fields_;
  Inline inline_;
  std::shared_ptr<const void> defaults_;
  std::vector<std::unique_ptr<Check>> checks_;
};

/// A field of type M. It knows its place in the struct and not the struct's type, so that all fields of a type share
/// their code.
template <class M>
class MemberField final : public Field {
 public:
  /// \param offset of the member in its struct, in bytes.
  MemberField(std::string_view name, std::size_t offset, std::string_view text, const FieldOptions& options)
      : Field(name, text, options), offset_(offset) {}

  [[gnu::cold]] void read(void* object, const Value& value, Reader& reader) const override {
    Codec<M>::read(member(object), value, options(), reader);
  }
  [[gnu::cold]] void write(const void* object, JsonWriter& writer) const override {
    Codec<M>::write(member(object), options(), writer);
  }
  [[nodiscard]] bool present(const void* object) const override { return Codec<M>::present(member(object)); }
  [[nodiscard, gnu::cold]] Value schema(SchemaBuilder& builder) const override {
    return Codec<M>::schema(options(), builder);
  }
  [[nodiscard, gnu::cold]] std::string type_text() const override { return Codec<M>::type_text(options()); }
  [[nodiscard]] const ObjectDescription* nested() const override { return Codec<M>::nested(); }
  [[nodiscard]] const FamilyBase* family() const override { return Codec<M>::family(); }
  [[gnu::cold]] void read_element(void* object, std::size_t index, const Value& value, Reader& reader) const override {
    if constexpr (IsVector<M>::value) Codec<M>::read_element(member(object), index, value, options(), reader);
  }
  [[nodiscard]] bool streamable() const override { return IsVector<M>::value && Codec<M>::nested() != nullptr; }
  [[gnu::cold]] bool swap_values([[maybe_unused]] void* object, [[maybe_unused]] void* other) const override {
    if constexpr (std::is_swappable_v<M>) std::swap(member(object), member(other));
    return std::is_swappable_v<M>;
  }

 private:
  [[nodiscard]] M& member(void* object) const {
    return *reinterpret_cast<M*>(static_cast<std::byte*>(object) + offset_);
  }
  [[nodiscard]] const M& member(const void* object) const {
    return *reinterpret_cast<const M*>(static_cast<const std::byte*>(object) + offset_);
  }

  std::size_t offset_;
};

// The most frequent types of fields are compiled once, in description.cpp.
extern template class MemberField<bool>;
extern template class MemberField<double>;
extern template class MemberField<std::uint32_t>;
extern template class MemberField<std::uint64_t>;
extern template class MemberField<std::string>;
extern template class MemberField<InputFile>;
extern template class MemberField<Quantity>;
extern template class MemberField<std::optional<double>>;
extern template class MemberField<std::optional<std::uint32_t>>;
extern template class MemberField<std::optional<std::uint64_t>>;
extern template class MemberField<std::vector<std::string>>;

/// Builds the description of struct T.
template <class T>
class Description final : public ObjectDescription {
 public:
  /// A check across fields.
  using Rule = void (*)(const T& object, const ReportError& report_error);

  /// \param name name of the struct in the schema and the reference page. \param summary one sentence.
  [[gnu::cold]] Description(std::string_view name, std::string_view summary) : ObjectDescription(name, summary) {
    defaults_ = std::make_shared<const T>();
  }
  Description(Description&&) noexcept = default;

  template <class M>
  [[gnu::cold]] Description&& field(std::string_view name, M T::*member, std::string_view text,
                                    const FieldOptions& options = {}) && {
    add(std::unique_ptr<Field>{new MemberField<M>(name, offset_of(member), text, options)});
    return std::move(*this);
  }

  /// Adds a field that reads and writes its members itself.
  template <std::derived_from<Field> F>
  [[gnu::cold]] Description&& field(F own) && {
    add(std::unique_ptr<Field>{new F(std::move(own))});
    return std::move(*this);
  }

  /// The member is a Choice whose "type" and options are keys of this struct. A bare name can replace the whole object.
  template <class M>
  Description&& choice(M T::*member) && {
    inline_ = {.family = Codec<M>::family(),
               .offset = offset_of(member),
               .read_choice =
                   [](void* choice, const Value& value, Reader& reader) {
                     Codec<M>::read_with_layout(*static_cast<M*>(choice), value, reader, ChoiceLayout::inlined);
                   },
               .chosen_member = [](const void* choice) { return Codec<M>::chosen(*static_cast<const M*>(choice)); }};
    return std::move(*this);
  }

  /// A check across fields. It only runs if the fields themselves were read without errors.
  Description&& check(Rule rule) && {
    add(std::unique_ptr<Check>{new RuleCheck(rule)});
    return std::move(*this);
  }

 private:
  class RuleCheck final : public Check {
   public:
    explicit RuleCheck(Rule rule) : rule_(rule) {}
    void run(const void* object, const ReportError& report_error) const override {
      rule_(*static_cast<const T*>(object), report_error);
    }

   private:
    Rule rule_;
  };

  template <class M>
  [[nodiscard]] std::size_t offset_of(M T::*member) const {
    const T& object = *static_cast<const T*>(defaults_.get());
    return static_cast<std::size_t>(reinterpret_cast<const std::byte*>(&(object.*member)) -
                                    reinterpret_cast<const std::byte*>(&object));
  }
};

}  // namespace stakemine::config
