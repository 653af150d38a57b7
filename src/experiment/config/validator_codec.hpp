// SPDX-License-Identifier: Apache-2.0
/// Reads a group of validators. Its "count" is a plain number, so only the document tells whether it was given.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/validator_config.hpp"

#include "experiment/config/node_table.hpp"

#include <string>

namespace stakemine::config {

template <>
struct Codec<experiment::ValidatorGroupConfig> : PlainCodec {
  using Group = experiment::ValidatorGroupConfig;
  /// Without a "count", the group has a validator for each value of its first list.
  static void read(Group& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const Group& group, const FieldOptions& /*options*/, JsonWriter& writer) {
    experiment::write_group(Group::description(), &group, group.table.get(), writer);
  }
  static Value schema(const FieldOptions& /*options*/, SchemaBuilder& builder) {
    return object_schema(Group::description(), builder);
  }
  static std::string type_text(const FieldOptions& /*options*/) { return "object"; }
  static const ObjectDescription* nested() { return &Group::description(); }
};

}  // namespace stakemine::config
