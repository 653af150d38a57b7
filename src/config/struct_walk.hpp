// SPDX-License-Identifier: Apache-2.0
/// Visits the values of a described struct as they are in memory, for structs that a program may have changed in code.
#pragma once

#include "stakemine/config/description.hpp"

#include <cstdint>

namespace stakemine::config {

/// Only the codecs know where the parts of a value are, so a walk poses as their writer. It gets each struct and each
/// quantity before they become JSON.
class StructWalk : public JsonWriter {
 public:
  /// Null for an ordinary writer.
  [[nodiscard]] static StructWalk* of(JsonWriter& writer) { return dynamic_cast<StructWalk*>(&writer); }

  virtual void visit(const ObjectDescription& description, const void* object) = 0;
  virtual void quantity(double value, const FieldOptions& options) = 0;
};

/// A hash of all values that the struct would write, except for the field `ignored`. It is valid only in this process.
[[nodiscard]] std::uint64_t fingerprint_of(const ObjectDescription& description, const void* object,
                                           const Field* ignored);

/// Reports what reading would refuse: numbers outside their ranges, empty choices, and failed checks across fields.
void check_struct(const ObjectDescription& description, const void* object, Reader& reader);

}  // namespace stakemine::config
