// SPDX-License-Identifier: Apache-2.0
#include "learning/data/group_guess.hpp"

#include "input/table/table_reader.hpp"
#include "learning/data/column_guesses.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {
namespace {

// A profile has only the first values of a column, so the files are read again if there are more.
std::size_t different_values_in(const ColumnProfile& column, std::span<const std::string> files,
                                const config::TextRequest& request) {
  if (!column.has_many_values() && files.size() == 1) return column.values.size();
  std::size_t values = 0;
  for (const std::string& file : files) {
    std::vector<std::size_t> hashes;
    config::TableReader table{file, {.text = request}};
    const std::size_t index = table.column_index(column.name);
    while (table.next()) hashes.push_back(std::hash<std::string_view>{}(table.text(index)));
    std::ranges::sort(hashes);
    values += hashes.size() - std::ranges::unique(hashes).size();
  }
  return values;
}

}  // namespace

bool is_name_of_person(std::string_view column) {
  constexpr std::array<std::string_view, 11> kEnds{"",       "id",   "no",  "nr",   "nbr",       "num",
                                                   "number", "code", "key", "name", "identifier"};
  std::string key = config::name_key(column);
  for (const std::string_view start : {"unique", "id"})
    if (key.starts_with(start)) key.erase(0, start.size());
  constexpr std::array kPersons{"patient", "patienten", "pat",         "pid",    "mrn",  "subject",
                                "subj",    "usubj",     "participant", "person", "user", "customer"};
  return std::ranges::any_of(kPersons, [&](std::string_view person) {
    return key.starts_with(person) && std::ranges::count(kEnds, key.substr(person.size())) > 0;
  });
}

std::optional<std::size_t> guess_group(const CsvProposal& proposal, std::span<const std::string> files,
                                       const config::TextRequest& request) {
  constexpr std::size_t kMinPersons = 6, kMinOthers = 20;  // Fewer values are more likely wards or devices.
  constexpr std::size_t kRowsForEachRepeat = 20;
  const CsvProfile& profile = proposal.profile;
  const std::size_t holders = proposal.holder ? profile.columns[*proposal.holder].values.size() : files.size();
  std::optional<std::size_t> best;
  std::pair<bool, std::size_t> best_rank;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (i == proposal.label || i == proposal.holder || i == proposal.split) continue;
    if (!column.lacking.empty() || (column.ascends && files.size() == 1) || column.name.empty()) continue;
    const bool is_person = is_name_of_person(column.name);
    if (!is_person && !has_name_of_identifier(column)) continue;
    // Each file may number its rows from 1, so only repeats within a file count.
    const std::size_t values = different_values_in(column, files, request);
    if (values < (is_person ? kMinPersons : kMinOthers) || values < 2 * holders) continue;
    if (kRowsForEachRepeat * values > (kRowsForEachRepeat - 1) * (profile.rows - column.missing)) continue;
    if (const std::pair rank{!is_person, values}; !best || rank < best_rank) {
      best = i;
      best_rank = rank;
    }
  }
  return best;
}

}  // namespace stakemine::learning
