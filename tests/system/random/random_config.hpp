// SPDX-License-Identifier: Apache-2.0
/// A random config, drawn from the schema: a new field, or a new member of a family, is drawn without a change here.
/// drawing_rules.hpp keeps the numbers small and says which names and files there are.
#pragma once

#include "stakemine/core/random.hpp"

#include "system/random/config_schema.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace stakemine::test {

class RandomConfig {
 public:
  /// Each place of the config has random numbers of its own, so that a new field leaves all others as they were.
  /// \param draft is the number of the attempt at this case.
  RandomConfig(const ConfigSchema& schema, std::uint64_t seed, std::uint64_t case_number, std::uint64_t draft);

  [[nodiscard]] const Json& json() const { return config_; }
  /// Changes the places that a refusal names: what is there is removed, or drawn again if it is required; what is
  /// missing is drawn. Returns whether anything changed.
  bool repair(const std::vector<std::string>& refusal);

 private:
  /// Describes a value beyond its schema.
  struct Place {
    std::string pointer;
    std::string unit;  ///< of the quantity whose distribution this is part of
  };

  [[nodiscard]] KeyedRandom random_at(const std::string& pointer) const;
  [[nodiscard]] Json draw(const SchemaNode& node, const Place& place) const;
  [[nodiscard]] Json draw_object(const SchemaNode& form, const Place& place) const;
  [[nodiscard]] Json draw_list(const SchemaNode& form, const Place& place) const;
  [[nodiscard]] bool is_given(const std::string& name, const std::string& pointer) const;
  [[nodiscard]] bool has_validators() const;
  [[nodiscard]] std::uint64_t list_length(const std::string& name, const std::string& pointer) const;
  [[nodiscard]] std::string draw_text(const SchemaNode& form, const Place& place, KeyedRandom& random) const;
  /// \param pointer of a field whose family has the member `type`.
  [[nodiscard]] Json draw_member(const std::string& pointer, const std::string& type);

  enum class Necessity { optional, required };
  struct Spot {
    Json* around = nullptr;  ///< the object or list that holds the value; null: the schema has no such place
    SchemaNode node;
    Necessity necessity = Necessity::optional;
  };
  /// Where the value at `pointer` is, or would be; objects around it that are missing are made.
  Spot find(const Json::json_pointer& pointer);
  bool repair_at(const Json::json_pointer& pointer);

  // What belongs together (matching_sections.cpp).
  void match_consensus();
  void match_protocol();
  void match_privacy();
  void match_service();
  void match_data();
  void place_nodes();
  void connect_graph(Json& network) const;

  const ConfigSchema& schema_;
  std::uint64_t seed_, draft_key_;
  std::uint64_t redrawn_ = 0;
  std::map<std::string, int> refusals_;  ///< by pointer
  Json config_;
};

}  // namespace stakemine::test
