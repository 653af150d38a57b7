// SPDX-License-Identifier: Apache-2.0
/// The field "arrivals" of the task "synthetic". It reads a log with the lengths of the same rows, so it must follow
/// the fields of these lengths.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/tasks/task.hpp"

#include <optional>
#include <string>

namespace stakemine::tasks {

class ArrivalsField final : public config::Field {
 public:
  ArrivalsField();

  void read(void* object, const config::Value& value, config::Reader& reader) const override;
  void write(const void* object, config::JsonWriter& writer) const override {
    Codec::write(member(object), options(), writer);
  }
  [[nodiscard]] bool present(const void* object) const override { return member(object).has_value(); }
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override {
    return Codec::schema(options(), builder);
  }
  [[nodiscard]] std::string type_text() const override { return Codec::type_text(options()); }
  [[nodiscard]] const config::ObjectDescription* nested() const override { return Codec::nested(); }
  [[nodiscard]] const config::FamilyBase* family() const override { return nullptr; }
  void read_element(void* /*object*/, std::size_t /*index*/, const config::Value& /*value*/,
                    config::Reader& /*reader*/) const override {}
  [[nodiscard]] bool streamable() const override { return false; }

 private:
  using Codec = config::Codec<std::optional<Arrivals>>;

  [[nodiscard]] static const std::optional<Arrivals>& member(const void* object) {
    return static_cast<const SyntheticTask::Options*>(object)->arrivals;
  }
};

}  // namespace stakemine::tasks
