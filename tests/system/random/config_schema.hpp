// SPDX-License-Identifier: Apache-2.0
/// The JSON Schema of configs, as `stakemine schema` prints it, read beside a config.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace stakemine::test {

using Json = nlohmann::json;

/// What the schema says about one value.
struct SchemaNode {
  const Json* schema = nullptr;
  /// The section of configs/REFERENCE.md and the field: "miner_group.count"; in a family also the member:
  /// "behavior.lazy.share". Elements of a list end in "[]".
  std::string name;
};

/// How often members of families were chosen, and which fields were given.
struct Usage {
  std::map<std::string, std::map<std::string, int>> members;  ///< by family and member
  std::map<std::string, int> fields;                          ///< by name
};

class ConfigSchema {
 public:
  /// Leaves out the task "own", which needs a user's program.
  explicit ConfigSchema(Json document);

  [[nodiscard]] SchemaNode root() const { return {&document_, "config"}; }
  /// The simple forms that a value of `node` may have, references followed: a number, a text, an object, …
  [[nodiscard]] std::vector<SchemaNode> forms(const SchemaNode& node) const;
  /// The object form of `node` that `value` has; `schema` is null where there is none. A bare name stands for the
  /// object of that type.
  [[nodiscard]] SchemaNode object_form(const SchemaNode& node, const Json& value) const;
  /// \param form is an object form. Its field `key`, whose `schema` is null where there is no such field.
  [[nodiscard]] static SchemaNode field(const SchemaNode& form, const std::string& key);
  [[nodiscard]] static SchemaNode element(const SchemaNode& list);
  [[nodiscard]] static bool is_required(const SchemaNode& form, const std::string& key);

  /// Adds what `config` uses.
  void count(const Json& config, Usage& usage) const { count(root(), config, usage); }
  /// Everything that could be used, with counts of 0.
  [[nodiscard]] Usage all() const;

 private:
  void gather(const Json& schema, const std::string& name, std::vector<SchemaNode>& forms) const;
  void count(const SchemaNode& node, const Json& value, Usage& usage) const;
  void list(const SchemaNode& node, Usage& usage, std::set<const Json*>& seen) const;

  Json document_;
};

}  // namespace stakemine::test
