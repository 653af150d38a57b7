// SPDX-License-Identifier: Apache-2.0
/// Says what the columns of a list of nodes mean, from their names and their first cells.
#pragma once

#include "input/table/column_roles.hpp"
#include "input/table/inventory.hpp"
#include "input/table/table_reader.hpp"
#include "job/inspect/proposal.hpp"

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace stakemine::report {

struct NodeQuantity {
  std::string_view key;
  config::ColumnRole role;
};
inline constexpr std::array kNodeQuantities{
    NodeQuantity{"latency", config::ColumnRole::latency}, NodeQuantity{"upload", config::ColumnRole::upload},
    NodeQuantity{"download", config::ColumnRole::download}, NodeQuantity{"bandwidth", config::ColumnRole::bandwidth},
    NodeQuantity{"speed", config::ColumnRole::speed}};

/// Finds the columns of a list of nodes.
class NodeColumns {
 public:
  /// \param table must outlive this. \param stakes the name of their column, if the user has stated it.
  explicit NodeColumns(const config::TableReader& table, const std::string& stakes = {});

  /// Returns whether the table is probably a list of nodes. Tables to learn from also have columns such as "tokens",
  /// "speed" and "latency", but hardly one about stake.
  [[nodiscard]] bool is_likely() const;

  /// Returns whether each row is a machine, with the number of its processors.
  [[nodiscard]] bool is_inventory() const;

  [[nodiscard]] KindFit fit() const;

  /// Returns whether the column has no role yet, and holds neither numbers nor times.
  [[nodiscard]] bool has_texts(std::size_t column) const;

  /// Returns whether the other columns could be a label and features. Lists of stakes and inventories often have more
  /// columns.
  [[nodiscard]] bool may_be_data() const;

  /// Returns the column with the number of GPUs, or of cores.
  [[nodiscard]] std::optional<std::size_t> count_of(config::ColumnRole role) const;

  /// Returns the largest sampled number, or -1 if the column has no numbers.
  [[nodiscard]] double largest_in(std::size_t column) const;

  std::optional<std::size_t> name, stake;
  std::map<config::ColumnRole, std::size_t> quantities;
  std::optional<std::size_t> bare_speed;    ///< It has no unit, so it may be that of a link or of a processor.
  std::optional<std::size_t> processors;    ///< Their number stands in for a speed.
  std::optional<std::size_t> gpus_of_some;  ///< Other machines have none, so these give no speed.
  std::optional<std::size_t> counts;        ///< It seems to say for how many machines each row stands.
  config::SpeedsFrom speeds = config::SpeedsFrom::nothing;
  bool has_processors = false;  ///< A column is about them, even if it cannot be used.
  bool is_stake_guessed = false;

 private:
  [[nodiscard]] bool counts_kinds_of_machines() const;
  [[nodiscard]] bool lacks_header() const;
  [[nodiscard]] bool ends_with_outcome() const;
  [[nodiscard]] bool has_bandwidth() const;
  [[nodiscard]] bool has_distinct_texts(std::size_t column) const;
  [[nodiscard]] bool has_addresses_in(std::size_t column) const;
  [[nodiscard]] bool is_taken(std::size_t column) const;
  void find_quantity(config::ColumnRole role);
  void find_average_pings();
  void find_by_units();
  void judge_bare_speed();
  void find_processors();
  void try_processors(const config::ColumnMatch& match, config::ColumnRole role);
  void find_counts();
  void guess_stake();
  void find_stake();
  void find_name();

  const config::TableReader& table_;
  std::set<config::ColumnRole> sure_;  // Name or unit leave no doubt about these.
  bool has_usual_name_ = false, has_sure_stake_ = false, has_addresses_ = false, is_stake_plausible_ = false;
};

}  // namespace stakemine::report
