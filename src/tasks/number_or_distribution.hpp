// SPDX-License-Identifier: Apache-2.0
/// A field that takes a number or a distribution, for a struct whose member for it was released as a plain number.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/config/quantity.hpp"

#include <string>
#include <string_view>

namespace stakemine::tasks {

template <class T>
class NumberOrDistribution final : public config::Field {
 public:
  struct Members {
    double T::*number = nullptr;
    config::Choice<config::Distribution> T::*distribution = nullptr;  ///< replaces the number, unless it is empty
    bool (*is_written)(const T& object) = nullptr;                    ///< null: always

    [[nodiscard]] config::Quantity of(const T& object) const {
      return object.*distribution ? config::Quantity{object.*distribution} : config::Quantity{object.*number};
    }
  };
  NumberOrDistribution(std::string_view name, const Members& members, std::string_view text,
                       const config::FieldOptions& options)
      : Field(name, text, options), members_(members) {}

  void read(void* object, const config::Value& value, config::Reader& reader) const override {
    T& owner = *static_cast<T*>(object);
    config::Quantity quantity = members_.of(owner);
    Codec::read(quantity, value, options(), reader);
    owner.*members_.distribution = {};
    if (quantity.is_constant()) {
      owner.*members_.number = quantity.constant();
    } else {
      owner.*members_.distribution = quantity.distribution();
    }
  }
  void write(const void* object, config::JsonWriter& writer) const override {
    Codec::write(members_.of(*static_cast<const T*>(object)), options(), writer);
  }
  [[nodiscard]] bool present(const void* object) const override {
    return members_.is_written == nullptr || members_.is_written(*static_cast<const T*>(object));
  }
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override {
    return Codec::schema(options(), builder);
  }
  [[nodiscard]] std::string type_text() const override { return Codec::type_text(options()); }
  [[nodiscard]] const config::ObjectDescription* nested() const override { return nullptr; }
  [[nodiscard]] const config::FamilyBase* family() const override { return Codec::family(); }
  void read_element(void*, std::size_t, const config::Value&, config::Reader&) const override {}
  [[nodiscard]] bool streamable() const override { return false; }

 private:
  using Codec = config::Codec<config::Quantity>;
  Members members_;
};

}  // namespace stakemine::tasks
