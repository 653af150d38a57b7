// SPDX-License-Identifier: Apache-2.0
/// Reads bandwidths, latencies and lengths from the attributes of the links in a file.
#pragma once

#include "stakemine/input/units.hpp"

#include "input/graph/graph_file.hpp"
#include "input/table/column_roles.hpp"
#include "network/topology_config.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::network {

/// A number, or nothing if the text is not only a finite number.
[[nodiscard]] std::optional<double> attribute_number(std::string_view text);

/// Each function returns nothing if the link lacks the value, and throws a UserError if it is not legal.
class LinkAttributes {
 public:
  /// Finds the attributes. \param file must outlive this. \throws UserError if no link has one that the options name.
  LinkAttributes(const config::GraphFile& file, const TopologyConfig& options);

  [[nodiscard]] std::optional<double> bandwidth_bps(const config::GraphItem& link) const;
  [[nodiscard]] std::optional<double> latency_s(const config::GraphItem& link) const;
  [[nodiscard]] std::optional<double> length_km(const config::GraphItem& link) const;
  /// Clauses about assumed units, and about attributes that have no effect.
  [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }
  /// Whether a remark is about an attribute that is not used.
  [[nodiscard]] bool leaves_some_out() const { return leaves_some_out_; }

 private:
  struct Attribute {
    std::string_view quantity;                              ///< such as "latency"
    config::Dimension dimension = config::Dimension::none;  ///< none: a length
    std::string name{}, unit{};                             ///< an empty name: no link has it
    std::string name_of_unit{};                             ///< an attribute such as "bandwidthUnits"; empty: none
  };
  void find_name(Attribute& attribute, const std::optional<std::string>& given, config::ColumnRole role) const;
  void remark_on_unused(const Attribute& attribute, config::ColumnRole role);
  [[nodiscard]] static std::string_view own_unit(const config::GraphItem& link, const Attribute& attribute);
  void find_unit(Attribute& attribute, const std::optional<std::string>& given, std::string_view usual);
  [[nodiscard]] std::optional<double> read(const config::GraphItem& link, const Attribute& attribute) const;

  const config::GraphFile& file_;
  std::vector<std::string> names_;  // of the attributes that have no meaning yet
  Attribute bandwidth_{"bandwidth", config::Dimension::bandwidth}, latency_{"latency", config::Dimension::duration},
      length_{"length"};
  bool is_round_trip_ = false;
  std::vector<std::string> remarks_;
  bool leaves_some_out_ = false;
};

}  // namespace stakemine::network
