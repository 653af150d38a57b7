// SPDX-License-Identifier: Apache-2.0
#include "network/readers/pair_table.hpp"

#include "stakemine/core/error.hpp"

#include "core/did_you_mean.hpp"
#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/matrix_layout.hpp"
#include "input/table/row_filter.hpp"
#include "input/table/table_reader.hpp"
#include "input/table/table_units.hpp"
#include "input/table/unanswered_pings.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

// The names of a matrix's columns are regions, and state no unit.
std::vector<config::QuantityCells> cells_from(const config::TableReader& table, std::size_t first,
                                              config::Dimension dimension, const std::string& unit) {
  std::vector<config::QuantityCells> cells;
  for (std::size_t column = first; column < table.header().size(); ++column)
    cells.emplace_back(table, column, dimension, unit);
  return cells;
}

bool has_round_trips(const MatrixFile& file, config::Dimension dimension) {
  if (file.round_trip) return *file.round_trip;
  if (dimension != config::Dimension::duration || !file.columns) return false;
  const std::string& column = file.columns->back();
  if (!config::is_name_of_round_trip(column)) return false;
  note_input(file.path.path,
             fmt::format(R"(column "{}" is halved, unless "round_trip" is false)", config::shown_text(column)));
  return true;
}

}  // namespace

PairTable::PairTable(const MatrixFile& file, const config::CellRule& values)
    : path_(file.path.path),
      values_(values),
      is_round_trip_(has_round_trips(file, values.dimension)),
      fills_gaps_(file.missing.has_value()) {
  if (file.missing) stand_in_ = config::stand_in_of(*file.missing, values_);
  if (file.unit) config::check_unit(path_, *file.unit, values_.dimension);
  const config::TableFormat format = file.format.value_or(config::TableFormat{});
  config::TextRequest request{.format = format};
  if (file.columns) {
    request.column = file.columns->back();
    request.pipes = ByteSource::Pipes::buffer;
  }
  config::TableReader table{path_, {.text = request}};
  if (file.columns) {
    read_pairs(table, *file.columns, file.unit);
  } else if (const auto other = config::corrected_matrix_format(table, format)) {
    note_input(path_, fmt::format(R"(it is read with "header_line": {}, because only that gives a square matrix)",
                                  other->header_line.value_or(0)));
    config::TableReader reopened{path_, {.text = {.format = *other}}};
    read_matrix(reopened, *other, file.unit.value_or(""));
  } else {
    read_matrix(table, format, file.unit.value_or(""));
  }
  const auto is_before = [](const Entry& a, const Entry& b) { return a.ends < b.ends; };
  if (!std::is_sorted(entries_.begin(), entries_.end(), is_before))
    std::stable_sort(entries_.begin(), entries_.end(), is_before);
}

void PairTable::read_matrix(config::TableReader& table, const config::TableFormat& format, const std::string& unit) {
  const config::MatrixLayout layout = config::matrix_layout(table, format);
  std::vector<Name> destinations;
  for (const std::string& name : layout.destinations) destinations.push_back(add_name(name, &NameUse::is_destination));
  std::vector<config::QuantityCells> cells = cells_from(table, layout.first_value, values_.dimension, unit);
  std::size_t rows = 0;
  for (config::RowFilter all{table}; all.next(); ++rows) {
    if (!layout.sources && rows >= destinations.size()) continue;
    const Name source =
        add_name(layout.sources ? table.text(*layout.sources) : layout.destinations[rows], &NameUse::is_source);
    for (std::size_t i = 0; i < destinations.size(); ++i) add_cell(table, cells[i], {source, destinations[i]});
  }
  if (!layout.sources && rows != destinations.size())
    throw UserError(fmt::format(R"({}: has {} rows and {} columns without names; expected as many rows as columns, or )"
                                R"(a header with the regions, or "columns" if each row is a pair)",
                                path_, rows, destinations.size()));
  if (!layout.note.empty()) note_input(path_, layout.note);
  if (!layout.warning.empty()) warn_of_input(path_, layout.warning);
}

void PairTable::read_pairs(config::TableReader& table, std::span<const std::string> columns,
                           const std::optional<std::string>& unit) {
  const std::size_t from = table.column_index(columns[0]), to = table.column_index(columns[1]);
  const std::size_t column = table.column_index(columns[2]);
  config::QuantityCells cells{table, column, values_.dimension, unit};
  config::LineList gaps, unnamed;
  const bool has_times = values_.dimension == config::Dimension::duration;
  config::UnansweredPings unanswered{table, column};
  // "NA" may be North America.
  const auto lacks_name = [&](std::size_t end) {
    return table.text(end).size() > 2 && config::is_gap(table.text(end));
  };
  for (config::LinkRows rows{table, {from, to}}; rows.next();) {
    if (lacks_name(from) || lacks_name(to)) {
      unnamed.add(table.line());
      continue;
    }
    const Ends ends{add_name(table.text(from), &NameUse::is_source),
                    add_name(table.text(to), &NameUse::is_destination)};
    const bool is_unanswered = has_times && ends.first != ends.second && unanswered.is_in_row();
    if (is_unanswered && fills_gaps_) {
      has_failures_ = true;
      gaps.add(table.line());
      continue;
    }
    if (is_unanswered) unanswered.keep_row();
    if (!add_cell(table, cells, ends) && ends.first != ends.second) gaps.add(table.line());
  }
  unanswered.warn(R"(add "missing" beside "path", or remove these rows)");
  if (unnamed.size() > 0) warn_of_input(path_, fmt::format("rows that lack a place are left out: {}", unnamed.text()));
  if (gaps.size() > 0)
    warn_of_input(path_, fmt::format(R"(column "{}" has no value in {}; other rows of the same pair stand in, or else )"
                                     R"("missing" does)",
                                     config::shown_text(table.header()[column]), gaps.text()));
}

PairTable::Name PairTable::add_name(std::string_view text, bool NameUse::*role) {
  auto known = names_.find(text);
  if (known == names_.end()) known = names_.emplace(text, NameUse{.name = static_cast<Name>(names_.size())}).first;
  if (names_.size() > kMaxNames)
    throw UserError(
        fmt::format("{}: has more than {} names, the limit; keep the regions that you need", path_, kMaxNames));
  known->second.*role = true;
  return known->second.name;
}

bool PairTable::add_cell(const config::TableReader& table, config::QuantityCells& cells, Ends ends) {
  constexpr std::size_t kMaxErrors = 10'000;
  const std::size_t column = cells.column();
  const std::string_view text = table.text(column);
  if (config::is_gap(text)) return false;
  if (fills_gaps_ && cells.is_missing(values_.range)) {
    has_failures_ = true;
    return false;
  }
  if (entries_.size() == kMaxValues)
    throw table.error(column,
                      fmt::format("more than {} values, the limit; keep the regions that you need", kMaxValues));
  const std::optional<double> cell = cells.value();
  const bool is_zero = cell == 0.0, lacks_unit = !is_zero && cells.lacks_unit();
  const double number = cell && !lacks_unit ? *cell : std::numeric_limits<double>::quiet_NaN();
  const bool is_legal = std::isfinite(number) && values_.range.contains(number);
  entries_.push_back({ends, is_legal || is_zero ? number : std::numeric_limits<double>::quiet_NaN()});
  if (is_legal || errors_.size() == kMaxErrors) return true;
  const bool is_time = values_.dimension == config::Dimension::duration;
  const std::string remedy =
      lacks_unit ? fmt::format(R"(has no unit; add one beside "path", such as "unit": "{}")", is_time ? "ms" : "Mbit/s")
                 : fmt::format("is not legal; expected a {} {}, or an empty cell", is_time ? "latency" : "bandwidth",
                               values_.range.text(values_.dimension));
  errors_.emplace(ends,
                  table.error(column, fmt::format(R"("{}" {})", config::shown_text(text), remedy)).lines().front());
  return true;
}

std::vector<PairTable::Region> PairTable::find_regions(std::span<const std::string> regions) const {
  std::map<std::string, std::size_t> regions_of_key;
  for (const std::string& region : regions) ++regions_of_key[config::name_key(region)];
  std::map<std::string, std::vector<const NameUses::value_type*>> names_of_key;
  for (const NameUses::value_type& entry : names_)
    if (std::string key = config::name_key(entry.first); regions_of_key.contains(key))
      names_of_key[std::move(key)].push_back(&entry);
  std::vector<Region> found;
  for (const std::string& text : regions) {
    Region& region = found.emplace_back(Region{.text = text, .names = {}});
    if (const auto equal = names_.find(text); equal != names_.end()) region.names.push_back(equal->second.name);
    if (const std::string key = config::name_key(text); !key.empty() && regions_of_key[key] == 1)
      add_other_spellings(names_of_key[key], region);
  }
  return found;
}

// OSLO is Oslo. But us-east-1 and us-east1 are regions of two clouds, so a name with other punctuation counts only
// if the region is no source or no destination without it.
void PairTable::add_other_spellings(std::span<const NameUses::value_type* const> alike, Region& region) const {
  const std::string spelling = config::spelling_key(region.text);
  std::vector<const NameUses::value_type*> ordered(alike.begin(), alike.end());
  const auto is_spelled_alike = [&](const auto* entry) { return config::spelling_key(entry->first) == spelling; };
  std::stable_partition(ordered.begin(), ordered.end(), is_spelled_alike);
  NameUse all;
  for (const auto* const entry : ordered) {
    const auto& [text, use] = *entry;
    if (!is_spelled_alike(entry) && ((use.is_source && all.is_source) || (use.is_destination && all.is_destination))) {
      warn_of_input(path_, fmt::format(R"("{}" is not taken for the region "{}"; if it is the same, spell it alike)",
                                       config::shown_text(text), config::shown_text(region.text)));
      continue;
    }
    all.is_source = all.is_source || use.is_source;
    all.is_destination = all.is_destination || use.is_destination;
    if (text == region.text) continue;
    region.names.push_back(use.name);
    note_input(path_, fmt::format(R"("{}" is taken for the region "{}")", config::shown_text(text),
                                  config::shown_text(region.text)));
  }
}

void PairTable::refuse_value(Ends ends, const Region& from, const Region& to) const {
  if (const auto error = errors_.find(ends); error != errors_.end()) throw UserError(error->second);
  throw UserError(
      fmt::format(R"({}: the value between "{}" and "{}" is not legal or has no unit; expected a number {})", path_,
                  config::shown_text(from.text), config::shown_text(to.text), values_.range.text(values_.dimension)));
}

PairTable::Direction PairTable::direction(const Region& from, const Region& to) const {
  Direction found;
  double sum = 0;
  double count = 0;
  for (const Name source : from.names)
    for (const Name destination : to.names) {
      const Ends ends{source, destination};
      auto entry =
          std::partition_point(entries_.begin(), entries_.end(), [&](const Entry& e) { return e.ends < ends; });
      for (; entry != entries_.end() && entry->ends == ends; ++entry) {
        if (std::isnan(entry->value)) refuse_value(ends, from, to);
        if (entry->value == 0) found.zero = ends;
        sum += entry->value;
        count += entry->value == 0 ? 0 : 1;
      }
    }
  if (count > 0) found.mean = sum / count;
  return found;
}

// Tables have zeros for what was not measured: inside a region, or in one half of the matrix.
std::optional<double> PairTable::value(const Region& from, const Region& to) const {
  const Direction there = direction(from, to), back = direction(to, from);
  std::optional<Ends> zero;
  if (&from != &to) zero = there.zero ? there.zero : back.zero;
  if (there.mean || back.mean) {
    if (zero) warn_of_input(path_, "a 0 counts as not measured where its pair of regions has another value");
    const double known = there.mean ? *there.mean : back.mean.value_or(0);
    return is_round_trip_ ? (known + back.mean.value_or(known)) / 4 : known;
  }
  if (!zero) return std::nullopt;
  if (!values_.range.contains(0)) refuse_value(*zero, from, to);
  return 0;
}

std::string PairTable::advice_for_gap(const Region& from, const Region& to) const {
  if (!from.names.empty() && !to.names.empty()) {
    const auto is_source = [&](const NameUses::value_type& entry) {
      const auto is_of = [&](const Region& region) { return std::ranges::count(region.names, entry.second.name) > 0; };
      return entry.second.is_source && (is_of(from) || is_of(to));
    };
    return std::ranges::any_of(names_, is_source)
               ? "add one"
               : "neither of them is a source: add one, and check that the first column names the sources";
  }
  const std::string_view region = from.names.empty() ? from.text : to.text;
  std::vector<std::string_view> names;
  names.reserve(names_.size());
  for (const auto& [name, use] : names_) names.emplace_back(name);
  const auto near = nearest_name(region, names);
  return fmt::format(R"(it does not name "{}"; {})", config::shown_text(region),
                     near ? did_you_mean(config::shown_text(*near))
                          : R"(use the table's names for the regions, and "columns" if each row is a pair)");
}

bool PairTable::warn_of_unequal_directions(const Region& from, const Region& to) const {
  constexpr double kMaxRatio = 10, kHarmless_s = 0.05;
  const std::optional<double> there = direction(from, to).mean, back = direction(to, from).mean;
  if (!there || !back || std::max(*there, *back) <= kMaxRatio * std::min(*there, *back) + kHarmless_s) return false;
  warn_of_input(path_,
                fmt::format(R"(it has {} from "{}" to "{}", but {} back, and both are used; if one of them is )"
                            "a failed measurement, remove it",
                            config::format_rounded_quantity(*there, values_.dimension), config::shown_text(from.text),
                            config::shown_text(to.text), config::format_rounded_quantity(*back, values_.dimension)));
  return true;
}

void PairTable::warn_of_value(const Region& from, const Region& to, std::optional<double> found, Warned& warned) const {
  constexpr double kUnlikelyDelay_s = 5;
  if (found == 0.0 && !std::exchange(warned.of_zero, true))
    warn_of_input(path_, fmt::format(R"(the only latency between "{}" and "{}" is 0, and is used; if such zeros )"
                                     "stand for pairs that were not measured, replace them by estimates",
                                     config::shown_text(from.text), config::shown_text(to.text)));
  if (values_.dimension != config::Dimension::duration) return;
  if (found > kUnlikelyDelay_s && !std::exchange(warned.of_length, true))
    warn_of_input(path_, fmt::format(R"(a latency of {} between "{}" and "{}" is unlikely; check "unit")",
                                     config::format_rounded_quantity(*found, values_.dimension),
                                     config::shown_text(from.text), config::shown_text(to.text)));
  if (&from < &to && !warned.of_directions) warned.of_directions = warn_of_unequal_directions(from, to);
}

void PairTable::add_gap(const Region& from, const Region& to, Gaps& gaps) const {
  const bool is_unknown = from.names.empty() || to.names.empty();
  if (gaps.count++ > 0 && !is_unknown) return;
  gaps.first = fmt::format(R"(has no value between "{}" and "{}", in either direction)", config::shown_text(from.text),
                           config::shown_text(to.text));
  gaps.advice = advice_for_gap(from, to);
  if (is_unknown) throw UserError(fmt::format("{}: {}; {}", path_, gaps.first, gaps.advice));
}

void PairTable::report_gaps(const Gaps& gaps, double stand_in) const {
  std::string text = gaps.first;
  if (gaps.count > 1)
    text += fmt::format(", and none for {} other {}", gaps.count - 1, gaps.count == 2 ? "pair" : "pairs");
  if (!fills_gaps_ || !values_.range.contains(stand_in))
    throw UserError(fmt::format(R"({}: {}; {}, or set "missing" to a value or to "median")", path_, text, gaps.advice));
  warn_of_input(
      path_,
      fmt::format(R"({}; {}{}{} stands in, as "missing" says)", text, stand_in_ ? "" : "the median of ",
                  config::format_rounded_quantity(stand_in, values_.dimension), is_round_trip_ ? " one way" : ""));
}

RegionMatrix::Rows PairTable::rows_for(std::span<const std::string> regions, double neutral) const {
  const std::vector<Region> all = find_regions(regions);
  const double stand_in = fills_gaps_ && !stand_in_ ? median() : stand_in_.value_or(0);
  RegionMatrix::Rows rows;
  Gaps gaps;
  Warned warned;
  for (const Region& from : all) {
    std::vector<double>& row = rows.emplace_back();
    for (const Region& to : all) {
      const std::optional<double> found = value(from, to);
      if (!found && &from < &to) add_gap(from, to, gaps);
      warn_of_value(from, to, found, warned);
      row.push_back(found.value_or(&from == &to ? neutral : stand_in));
    }
  }
  if (gaps.count > 0) report_gaps(gaps, stand_in);
  return rows;
}

double PairTable::median() const {
  std::vector<double> means;
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    const Ends ends = entry->ends;
    double sum = 0;
    double count = 0;
    for (; entry != entries_.end() && entry->ends == ends; ++entry) {
      if (std::isnan(entry->value) || entry->value == 0) continue;
      sum += entry->value;
      count += 1;
    }
    if (ends.first != ends.second && count > 0) means.push_back(sum / count);
  }
  return config::median_of(std::move(means)) / (is_round_trip_ ? 2 : 1);
}

std::vector<std::string> PairTable::region_names() const {
  std::vector<const NameUses::value_type*> ordered(names_.size());
  for (const NameUses::value_type& entry : names_) ordered[entry.second.name] = &entry;
  std::set<std::string> spellings{""}, keys;
  std::vector<std::string> regions;
  for (const auto* const entry : ordered) {
    const bool has_new_key = keys.insert(config::name_key(entry->first)).second;
    if (spellings.insert(config::spelling_key(entry->first)).second && (has_new_key || entry->second.is_destination))
      regions.push_back(entry->first);
  }
  return regions;
}

std::string PairTable::best_measured_name() const {
  std::vector<Ends> pairs;
  for (const Entry& entry : entries_)
    if (const auto [a, b] = entry.ends; a != b) pairs.emplace_back(std::min(a, b), std::max(a, b));
  if (pairs.empty()) return {};
  std::ranges::sort(pairs);
  pairs.erase(std::unique(pairs.begin(), pairs.end()), pairs.end());
  std::vector<std::size_t> partners(names_.size());
  for (const auto& [a, b] : pairs) {
    ++partners[a];
    ++partners[b];
  }
  const auto best = static_cast<Name>(std::ranges::max_element(partners) - partners.begin());
  return std::ranges::find(names_, best, [](const NameUses::value_type& entry) { return entry.second.name; })->first;
}

std::vector<bool> PairTable::partners_of(std::span<const std::string> regions, std::size_t index) const {
  const std::vector<Region> all = find_regions(regions);
  std::vector<bool> partners;
  for (const Region& other : all) partners.push_back(value(all[index], other).has_value());
  return partners;
}

bool PairTable::needs_stand_in(std::span<const std::string> regions) const {
  const std::vector<Region> all = find_regions(regions);
  for (std::size_t from = 0; from < all.size() && !has_failures_; ++from)
    for (std::size_t to = 0; to < from; ++to)
      if (!value(all[from], all[to])) return true;
  return has_failures_;
}

}  // namespace stakemine::network
