// SPDX-License-Identifier: Apache-2.0
/// The content of a MatrixFile.
#pragma once

#include "input/table/column_options.hpp"
#include "input/table/quantity_cells.hpp"
#include "network/readers/region_matrix.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Values by the names of source and destination, in base units. An illegal value is an error only if its pair is
/// needed, because published tables have many more regions than a config. Immutable; thread-safe.
class PairTable {
 public:
  /// The limits of a file. A value takes 16 bytes.
  static constexpr std::size_t kMaxValues = std::size_t{1} << 24, kMaxNames = std::size_t{1} << 20;

  /// Reads the file. \param values their dimension and range. \throws UserError
  PairTable(const MatrixFile& file, const config::CellRule& values);

  /// As RegionMatrix::rows_for().
  [[nodiscard]] RegionMatrix::Rows rows_for(std::span<const std::string> regions, double neutral) const;
  [[nodiscard]] double median() const;

  /// The regions that the table names, each in its first spelling, in the order of the file.
  [[nodiscard]] std::vector<std::string> region_names() const;
  /// The first name that has values with the most others; empty if no pair has a value.
  [[nodiscard]] std::string best_measured_name() const;
  /// [regions] whether there is a value between it and `regions[index]`.
  [[nodiscard]] std::vector<bool> partners_of(std::span<const std::string> regions, std::size_t index) const;
  /// Whether these regions can be used only with MatrixFile::missing.
  [[nodiscard]] bool needs_stand_in(std::span<const std::string> regions) const;

 private:
  using Name = std::uint32_t;
  using Ends = std::pair<Name, Name>;
  struct Entry {
    Ends ends;
    double value = 0;  ///< NaN if it is not legal
  };
  struct NameUse {
    Name name = 0;
    bool is_source = false, is_destination = false;
  };
  using NameUses = std::map<std::string, NameUse, std::less<>>;
  /// A region of the config, and the names that the table has for it.
  struct Region {
    std::string_view text;
    std::vector<Name> names;
  };
  /// What the table has for one direction of a pair.
  struct Direction {
    std::optional<double> mean;  ///< of the values that are not 0
    std::optional<Ends> zero;    ///< an entry that is 0
  };
  /// The pairs of regions that have no value.
  struct Gaps {
    std::size_t count = 0;
    std::string first, advice;  ///< the texts about the first such pair
  };
  /// The warnings that rows_for() has given. Each is given only for the first pair that needs it.
  struct Warned {
    bool of_zero = false, of_length = false, of_directions = false;
  };

  void read_matrix(config::TableReader& table, const config::TableFormat& format, const std::string& unit);
  void read_pairs(config::TableReader& table, std::span<const std::string> columns,
                  const std::optional<std::string>& unit);
  /// \param role is set for the name.
  [[nodiscard]] Name add_name(std::string_view text, bool NameUse::*role);
  /// \return false for a gap.
  bool add_cell(const config::TableReader& table, config::QuantityCells& cells, Ends ends);
  [[nodiscard]] std::vector<Region> find_regions(std::span<const std::string> regions) const;
  /// \param alike the names that differ from the region's only in case, accents, spaces and punctuation.
  void add_other_spellings(std::span<const NameUses::value_type* const> alike, Region& region) const;
  [[nodiscard]] Direction direction(const Region& from, const Region& to) const;
  /// Also uses the opposite direction.
  [[nodiscard]] std::optional<double> value(const Region& from, const Region& to) const;
  /// \return whether the latencies differ so much that it has warned.
  [[nodiscard]] bool warn_of_unequal_directions(const Region& from, const Region& to) const;
  [[noreturn]] void refuse_value(Ends ends, const Region& from, const Region& to) const;
  void warn_of_value(const Region& from, const Region& to, std::optional<double> found, Warned& warned) const;
  /// \throws UserError if the table does not know one of the regions.
  void add_gap(const Region& from, const Region& to, Gaps& gaps) const;
  /// Warns that `stand_in` fills the gaps. \throws UserError if it must not.
  void report_gaps(const Gaps& gaps, double stand_in) const;
  [[nodiscard]] std::string advice_for_gap(const Region& from, const Region& to) const;

  std::string path_;
  config::CellRule values_;
  bool is_round_trip_;
  bool fills_gaps_;
  bool has_failures_ = false;       // cells that are gaps only with MatrixFile::missing
  std::optional<double> stand_in_;  // absent: the median
  NameUses names_;
  std::deque<Entry> entries_;           // sorted by their ends, and then in the order of the file
  std::map<Ends, std::string> errors_;  // about the first illegal value of the first pairs that have one
};

}  // namespace stakemine::network
