// SPDX-License-Identifier: Apache-2.0
/// Visits the values of a described struct as they are in memory, for structs that a program may have changed in code.
#pragma once

#include "stakemine/config/description.hpp"

#include <cstdint>
#include <span>
#include <utility>

namespace stakemine::config {

/// Only the codecs know where the parts of a value are, so a walk poses as their writer. It gets each struct and each
/// quantity before they become JSON.
class StructWalk : public JsonWriter {
 public:
  StructWalk() : outer_(std::exchange(innermost(), this)) {}
  ~StructWalk() override { innermost() = outer_; }
  StructWalk(const StructWalk&) = delete;
  StructWalk& operator=(const StructWalk&) = delete;

  /// Null for an ordinary writer. It is called for each number of a config, which is too often for a dynamic_cast.
  [[nodiscard]] static StructWalk* of(const JsonWriter& writer) {
    return &writer == innermost() ? innermost() : nullptr;
  }

  virtual void visit(const ObjectDescription& description, const void* object) = 0;
  virtual void quantity(double value, const FieldOptions& options) = 0;

 private:
  static StructWalk*& innermost() {
    thread_local StructWalk* of_thread = nullptr;
    return of_thread;
  }

  StructWalk* outer_;
};

[[nodiscard]] constexpr std::uint64_t mixed_into(std::uint64_t hash, std::uint64_t bits) {
  constexpr std::uint64_t kOddFactor = 0x9E3779B97F4A7C15;
  hash = (hash ^ bits) * kOddFactor;
  return hash ^ (hash >> 32);
}

/// A hash of all values that the struct would write, except for the `ignored` fields. Only valid in this process.
[[nodiscard]] std::uint64_t fingerprint_of(const ObjectDescription& description, const void* object,
                                           std::span<const Field* const> ignored = {});

/// Reports what reading would refuse: numbers outside their ranges, empty choices, and failed checks across fields.
/// \return the pointers of the numbers that are 0, and must not be.
std::vector<std::string> check_struct(const ObjectDescription& description, const void* object, Reader& reader);

}  // namespace stakemine::config
