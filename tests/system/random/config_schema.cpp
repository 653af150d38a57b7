// SPDX-License-Identifier: Apache-2.0
#include "system/random/config_schema.hpp"

#include <algorithm>
#include <string_view>

namespace stakemine::test {
namespace {

// Of a member of a family: its name; else "".
std::string type_of(const Json& schema) {
  const auto properties = schema.find("properties");
  if (properties == schema.end() || !properties->contains("type")) return "";
  return properties->at("type").value("const", "");
}

// "behavior.lazy" is the member "lazy" of the family "behavior".
void count_member(const SchemaNode& form, Usage& usage, int times) {
  const std::string member = type_of(*form.schema);
  if (!member.empty()) usage.members[form.name.substr(0, form.name.find('.'))][member] += times;
}

}  // namespace

ConfigSchema::ConfigSchema(Json document) : document_(std::move(document)) {
  const Json::json_pointer place{"/$defs/family_task/anyOf"};
  if (!document_.contains(place)) return;
  auto& tasks = document_.at(place).get_ref<Json::array_t&>();
  std::erase_if(tasks, [](const Json& form) { return type_of(form) == "own"; });
  for (Json& form : tasks)
    if (form.contains("enum")) std::erase(form["enum"].get_ref<Json::array_t&>(), Json("own"));
}

void ConfigSchema::gather(const Json& schema, const std::string& name, std::vector<SchemaNode>& forms) const {
  if (const auto reference = schema.find("$ref"); reference != schema.end()) {
    constexpr std::string_view kDefinitions = "#/$defs/", kFamily = "family_";
    std::string definition = reference->get<std::string>().substr(kDefinitions.size());
    const Json& target = document_.at("$defs").at(definition);
    if (definition.starts_with(kFamily)) definition.erase(0, kFamily.size());
    gather(target, definition.substr(0, definition.find('-')), forms);  // The suffix names a default member.
  } else if (const auto any = schema.find("anyOf"); any != schema.end()) {
    for (const Json& one : *any) gather(one, name, forms);
  } else {
    const std::string member = type_of(schema);
    forms.push_back({&schema, member.empty() ? name : name + "." + member});
  }
}

std::vector<SchemaNode> ConfigSchema::forms(const SchemaNode& node) const {
  std::vector<SchemaNode> forms;
  gather(*node.schema, node.name, forms);
  return forms;
}

SchemaNode ConfigSchema::object_form(const SchemaNode& node, const Json& value) const {
  if (!value.is_object() && !value.is_string()) return {};
  const std::string type = value.is_object() ? value.value("type", "") : value.get<std::string>();
  for (const SchemaNode& form : forms(node)) {
    if (!form.schema->contains("properties")) continue;
    const std::string member = type_of(*form.schema);
    const bool is_default = value.is_object() && type.empty() && !is_required(form, "type");
    if (member == type || is_default) return form;
  }
  return {};
}

SchemaNode ConfigSchema::field(const SchemaNode& form, const std::string& key) {
  const Json& properties = form.schema->at("properties");
  const auto found = properties.find(key);
  return found == properties.end() ? SchemaNode{} : SchemaNode{&*found, form.name + "." + key};
}

SchemaNode ConfigSchema::element(const SchemaNode& list) {
  return {&list.schema->at("items"), list.name + "[]"};
}

bool ConfigSchema::is_required(const SchemaNode& form, const std::string& key) {
  const auto required = form.schema->find("required");
  return required != form.schema->end() && std::find(required->begin(), required->end(), key) != required->end();
}

void ConfigSchema::count(const SchemaNode& node, const Json& value, Usage& usage) const {
  if (value.is_array()) {
    for (const SchemaNode& form : forms(node))
      if (form.schema->contains("items"))
        for (const Json& one : value) count(element(form), one, usage);
    return;
  }
  const SchemaNode form = object_form(node, value);
  if (form.schema == nullptr) return;
  count_member(form, usage, 1);
  if (!value.is_object()) return;
  for (const auto& [key, inner] : value.items()) {
    const SchemaNode described = field(form, key);
    if (described.schema == nullptr || key == "type") continue;
    ++usage.fields[described.name];
    count(described, inner, usage);
  }
}

void ConfigSchema::list(const SchemaNode& node, Usage& usage, std::set<const Json*>& seen) const {
  for (const SchemaNode& form : forms(node)) {
    if (!seen.insert(form.schema).second) continue;
    if (form.schema->contains("items")) list(element(form), usage, seen);
    if (!form.schema->contains("properties")) continue;
    count_member(form, usage, 0);
    for (const auto& [key, inner] : form.schema->at("properties").items()) {
      if (key == "type" || inner.contains("deprecated")) continue;
      const SchemaNode described = field(form, key);
      usage.fields[described.name];
      list(described, usage, seen);
    }
  }
}

Usage ConfigSchema::all() const {
  Usage usage;
  std::set<const Json*> seen;
  list(root(), usage, seen);
  return usage;
}

}  // namespace stakemine::test
