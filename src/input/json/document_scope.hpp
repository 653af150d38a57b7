// SPDX-License-Identifier: Apache-2.0
/// A file is read as soon as a config names it, but its meaning may depend on names in other parts of the config.
#pragma once

#include "stakemine/input/value.hpp"

#include <functional>
#include <set>
#include <string>
#include <utility>

namespace stakemine::config {

/// While it lives, the readers of files on this thread can see a part of a config.
class DocumentScope {
 public:
  using Texts = std::set<std::string, std::less<>>;

  /// \param part must outlive this.
  explicit DocumentScope(const Value& part) : part_(part), outer_(std::exchange(innermost(), this)) {}
  ~DocumentScope() { innermost() = outer_; }
  DocumentScope(const DocumentScope&) = delete;
  DocumentScope& operator=(const DocumentScope&) = delete;

  /// All strings that are values in the open scopes.
  [[nodiscard]] static Texts texts() {
    Texts found;
    for (const DocumentScope* scope = innermost(); scope != nullptr; scope = scope->outer_)
      collect(scope->part_, found);
    return found;
  }

 private:
  static const DocumentScope*& innermost() {
    thread_local const DocumentScope* scope = nullptr;
    return scope;
  }

  static void collect(const Value& value, Texts& found) {
    if (value.is_string()) found.emplace(value.string());
    if (value.is_array())
      for (const Value& item : value.array()) collect(item, found);
    if (value.is_object())
      for (const Entry& entry : value.object()) collect(entry.value, found);
  }

  const Value& part_;
  const DocumentScope* outer_;
};

}  // namespace stakemine::config
