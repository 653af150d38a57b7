// SPDX-License-Identifier: Apache-2.0
/// Describes the field "tcp" of the network models.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/network/tcp_config.hpp"

#include "config/spellings.hpp"

#include <cstddef>
#include <optional>
#include <string>

namespace stakemine::network {

/// A section that is on by default. Its absence is therefore written as `false`, and is not left out.
/// \tparam Options has the member `std::optional<TcpConfig> tcp`.
template <class Options>
class TcpField final : public config::Field {
 public:
  TcpField()
      : Field("tcp", "TCP's headers, window and slow start. With false, transfers are plain fluids, as in formulas.",
              {}) {}

  void read(void* object, const config::Value& value, config::Reader& reader) const override {
    std::optional<TcpConfig>& tcp = static_cast<Options*>(object)->tcp;
    tcp = TcpConfig{};
    if (value.is_null()) return;
    const config::Value plain = config::unquoted(value);
    if (!plain.is_bool()) {
      Section::read(*tcp, value, options(), reader);
    } else if (!plain.boolean()) {
      tcp.reset();
    }
  }
  void write(const void* object, config::JsonWriter& writer) const override {
    const std::optional<TcpConfig>& tcp = static_cast<const Options*>(object)->tcp;
    if (tcp) {
      Section::write(*tcp, options(), writer);
    } else {
      writer.boolean(false);
    }
  }
  [[nodiscard]] bool present(const void* /*object*/) const override { return true; }
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override {
    const config::Value forms = config::Value::make_array(
        {Section::schema(options(), builder), config::typed_schema("boolean"), config::typed_schema("null")});
    return config::Value::make_object({{"anyOf", forms}});
  }
  [[nodiscard]] std::string type_text() const override { return "object, or false"; }
  [[nodiscard]] const config::ObjectDescription* nested() const override { return Section::nested(); }
  [[nodiscard]] const config::FamilyBase* family() const override { return nullptr; }
  void read_element(void* /*object*/, std::size_t /*index*/, const config::Value& /*value*/,
                    config::Reader& /*reader*/) const override {}
  [[nodiscard]] bool streamable() const override { return false; }

 private:
  using Section = config::Codec<TcpConfig>;
};

}  // namespace stakemine::network
