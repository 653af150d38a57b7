// SPDX-License-Identifier: Apache-2.0
/// Documents made from descriptions: a JSON Schema, an explanation of a config, and a reference page.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/config/family.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace stakemine::config {

/// Collects the definitions of a schema: each struct and family once.
class SchemaBuilder {
 public:
  /// Returns `{"$ref": "#/$defs/<name>"}`. Calls `define` for the definition the first time.
  [[nodiscard]] Value reference(const std::string& name, const std::function<Value()>& define);
  [[nodiscard]] Value definitions() &&;
  /// Returns the reference to a family. An object without "type" means `default_member`, if that is not empty.
  [[nodiscard]] Value family_reference(const FamilyBase& family, const std::string& default_member);

 private:
  std::map<std::string, Value> definitions_;
  std::map<std::string, std::string>
      first_default_;  // by family: the default member in the definition without a suffix
};

/// The JSON Schema (draft 2020-12) of documents that the description reads.
[[nodiscard]] Value json_schema(const ObjectDescription& root, const std::string& title, const std::string& id);

/// One field of the resolved config: pointer, value, description, and whether the value was given or is the default.
struct Explanation {
  std::string pointer, value, text;
  bool given = false;
};
/// \param resolved the complete config. \param given the config as its author wrote it.
[[nodiscard]] std::vector<Explanation> explain(const ObjectDescription& root, const Value& resolved,
                                               const Value& given);

/// All structs and families that a description contains, each once; the description itself comes first.
struct Parts {
  std::vector<const ObjectDescription*> objects;
  std::vector<const FamilyBase*> families;
};
[[nodiscard]] Parts parts_of(const ObjectDescription& root);

/// Writes the reference page in Markdown.
[[nodiscard]] std::string reference_page(const ObjectDescription& root, const std::string& title);

}  // namespace stakemine::config
