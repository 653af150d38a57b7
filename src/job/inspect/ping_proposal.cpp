// SPDX-License-Identifier: Apache-2.0
/// Proposes a network of regions for measurements between them: a matrix, or a list of pairs.
#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "core/printable.hpp"
#include "input/graph/graph_file.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/matrix_layout.hpp"
#include "input/table/ping_summary.hpp"
#include "input/table/table_units.hpp"
#include "input/table/written_number.hpp"
#include "job/inspect/node_columns.hpp"
#include "job/inspect/proposal.hpp"
#include "network/readers/pair_table.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <map>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Returns the unit of the first value from this column on that is not 0, or an empty text if it has none.
std::string unit_of_first_value(const config::TableReader& table, std::size_t first) {
  for (const auto& row : table.sample())
    for (std::size_t column = first; column < row.size(); ++column)
      if (const auto number = config::read_written_number(row[column]);
          number.with_point > 0.0 || number.with_comma > 0.0)
        return number.unit;
  return {};
}

bool speaks_of_bandwidth(const std::string& title) {
  const std::string key = config::name_key(title);
  const auto has = [&](std::string_view word) { return key.find(word) != std::string::npos; };
  return has("bandwidth") || has("throughput") || has("iperf") ||
         !config::unit_in_name(title, config::Dimension::bandwidth).empty();
}

// The machines of a cluster have private addresses, or one name with numbers, such as node1 and node2.
Distances distances_of(const std::vector<std::string>& names, const std::vector<double>& sample) {
  const auto stem_of = [](const std::string& name) { return name.substr(0, name.find_first_of("0123456789")); };
  const auto is_machine = [&](const std::string& name) {
    const std::string stem = config::name_key(stem_of(name));
    const bool is_host = stem == "node" || stem == "host" || stem == "worker" || stem == "compute" || stem == "gpu" ||
                         stem == "cn" || stem == "rack";
    return name.starts_with("10.") || name.starts_with("192.168.") || (is_host && stem_of(name) != name);
  };
  return std::ranges::all_of(names, is_machine) ? Distances::within_cluster : distances_of_pings(sample);
}

// Finds the ends by the names of their columns. Columns with times do not count, because "from" and "to" may also be
// the ends of a period.
std::optional<config::EndColumns> named_ends(const config::TableReader& table) {
  const std::optional<config::EndColumns> ends = config::end_columns(table.header());
  return ends && !holds_times(table, ends->from) && !holds_times(table, ends->to) ? ends : std::nullopt;
}

bool has_values(const config::TableReader& table, std::size_t column) {
  return !config::QuantityCells{table, column, config::Dimension::duration}.sample().empty();
}

// Returns the first two columns that may have the names of places.
std::vector<std::size_t> columns_of_texts(const config::TableReader& table) {
  std::vector<std::size_t> texts;
  for (std::size_t column = 0; column < table.header().size() && texts.size() < 2; ++column)
    if (!table.is_empty_column(column) && !holds_times(table, column) && !has_values(table, column))
      texts.push_back(column);
  return texts;
}

bool is_named_like_end(const std::string& name) {
  return config::has_listed_word(name, "client server local remote source src target destination dest dst probe");
}

bool are_named_like_ends(const config::TableReader& table, config::EndColumns ends) {
  return is_named_like_end(table.header()[ends.from]) && is_named_like_end(table.header()[ends.to]);
}

// Returns the first two columns of texts, if they have places in common or are both named like ends.
std::optional<config::EndColumns> likely_ends(const config::TableReader& table) {
  const std::vector<std::size_t> texts = columns_of_texts(table);
  if (texts.size() < 2) return std::nullopt;
  const config::EndColumns ends{texts[0], texts[1]};
  std::set<std::string_view> sources;
  for (const auto& row : table.sample()) sources.insert(row[ends.from]);
  const auto reaches_source = [&](const auto& row) {
    return row[ends.to] != row[ends.from] && sources.contains(row[ends.to]);
  };
  const bool fit = std::ranges::any_of(table.sample(), reaches_source) || are_named_like_ends(table, ends);
  return fit ? std::optional{ends} : std::nullopt;
}

// Without names, the ends are the first two columns, unless these have times or number the rows.
config::EndColumns ends_of_pairs(const config::TableReader& table) {
  if (const auto ends = named_ends(table)) return *ends;
  if (const auto ends = likely_ends(table); ends && fit_of_measured_pairs(table) != KindFit::none) return *ends;
  const bool has_times = holds_times(table, 0) || holds_times(table, 1);
  if (!has_times && has_values(table, 0) == has_values(table, 1)) return {0, 1};
  const std::vector<std::size_t> texts = columns_of_texts(table);
  if (texts.size() >= 2) return {texts[0], texts[1]};
  if (has_times) refuse_times_as_places(table);
  return {0, 1};
}

// Finds the columns of a list of pairs.
struct PairColumns {
  PairColumns(const config::TableReader& table, config::EndColumns of_places) : ends(of_places) {
    using enum config::ColumnRole;
    const auto first_of = [&](config::ColumnRole role, config::Dimension dimension) -> std::optional<std::size_t> {
      for (const config::ColumnMatch& match : config::columns_for(table.header(), role))
        if (!config::QuantityCells{table, match.column, dimension}.sample().empty()) return match.column;
      return std::nullopt;
    };
    rates = first_of(link_bandwidth, config::Dimension::bandwidth);
    times = first_of(latency, config::Dimension::duration);
    if (!rates) rates = column_with_units(table, config::Dimension::bandwidth);
    if (!times && table.header().front() == "column_1") times = column_with_units(table, config::Dimension::duration);
    is_round_trip = times && config::is_name_of_round_trip(table.header()[*times]);
    if (times || rates) return;
    times = first_of(measurement, config::Dimension::duration);
    is_round_trip = times.has_value();
    const std::size_t next = std::max<std::size_t>(2, ends.to + 1);
    if (!times && next < table.header().size() && table.header()[next].starts_with("column_")) times = next;
  }

  config::EndColumns ends;
  std::optional<std::size_t> times, rates;
  bool is_round_trip = false;
};

// Returns whether a name or a unit says that a network was measured. Any table may have a "time", a "speed" or a
// "median".
bool measures_network(const config::TableReader& table, const PairColumns& columns) {
  const auto has_unit = [&](std::size_t column, config::Dimension dimension) {
    return !config::QuantityCells{table, column, dimension}.sample_lacks_unit();
  };
  if (columns.rates && has_unit(*columns.rates, config::Dimension::bandwidth)) return true;
  if (columns.rates && speaks_of_bandwidth(table.header()[*columns.rates])) return true;
  if (!columns.times) return false;
  const std::string& name = table.header()[*columns.times];
  if (config::is_name_of_round_trip(name) || config::has_listed_word(name, "latency ms")) return true;
  return name.starts_with("column_") && has_unit(*columns.times, config::Dimension::duration);
}

// Answers such as yes, no and unknown are few, and often the same in both columns. No place is measured from itself.
bool look_like_places(const config::TableReader& table, config::EndColumns ends) {
  std::set<std::string> texts;
  std::size_t loops = 0;
  for (const auto& row : table.sample()) {
    texts.insert({config::name_key(row[ends.from]), config::name_key(row[ends.to])});
    if (row[ends.from] == row[ends.to]) ++loops;
  }
  for (const std::string_view answer : config::listed_keys("yes true y positive"))
    if (texts.contains(std::string{answer})) return false;
  return texts.size() > 2 || loops == 0;
}

// Holds the latencies or the bandwidths of a file.
class MeasuredValues {
 public:
  // \param file lacks its unit if nothing states one. \param sample some of its numbers.
  MeasuredValues(network::MatrixFile file, config::Dimension dimension, const std::vector<double>& sample)
      : file_(std::move(file)), dimension_(dimension) {
    const config::CellRule cell{.dimension = dimension, .range = is_time() ? config::at_least(0) : config::above(0)};
    file_.missing = "median";
    if (file_.unit == "") {
      network::MatrixFile bare = file_;
      bare.unit = config::base_unit(dimension);
      bare.round_trip = false;
      const network::PairTable numbers{bare, cell};
      const std::string subject =
          file_.columns ? fmt::format(R"(column "{}")", config::shown_text(file_.columns->back())) : "the matrix";
      file_.unit = guess_unit(file_.path.path, subject, numbers.median(), dimension,
                              distances_of(numbers.region_names(), sample));
      is_unit_guessed_ = true;
    }
    file_.table = std::make_shared<const network::PairTable>(file_, cell);
  }

  [[nodiscard]] const network::PairTable& table() const { return *file_.table; }
  [[nodiscard]] bool is_time() const { return dimension_ == config::Dimension::duration; }
  [[nodiscard]] bool is_round_trip() const { return file_.round_trip.value_or(false); }

  [[nodiscard]] std::string description() const {
    std::string text =
        file_.columns ? fmt::format("The values of \"{}\"", printable(file_.columns->back())) : "Its values";
    if (!is_time()) {
      text += " are taken for bandwidths.\n";
    } else {
      text += is_round_trip() ? " are taken for round trips; if they are one way, set \"round_trip\" to false.\n"
                              : " are taken for one way; if they are round trips, add \"round_trip\": true.\n";
    }
    return is_unit_guessed_ ? fmt::format("{}The unit \"{}\" is a guess.\n", text, *file_.unit) : text;
  }

  // Also reads the values as a run does, which names the gaps and refuses bad cells.
  [[nodiscard]] std::string section_for(const std::vector<std::string>& regions) const {
    config::Value section = section_of_file(file_.path.path, *file_.format);
    if (file_.columns) section.set("columns", config::Value::Array(file_.columns->begin(), file_.columns->end()));
    if (file_.unit) section.set("unit", *file_.unit);
    const bool is_named_so = is_time() && file_.columns && config::is_name_of_round_trip(file_.columns->back());
    if (is_round_trip() != is_named_so) section.set("round_trip", is_round_trip());
    if (table().needs_stand_in(regions)) section.set("missing", *file_.missing);
    (void)table().rows_for(regions, 0);
    return config::to_json(section);
  }

 private:
  network::MatrixFile file_;
  config::Dimension dimension_;
  bool is_unit_guessed_ = false;
};

network::MatrixFile matrix_file_of(const config::TableReader& table, const config::TableFormat& format) {
  network::MatrixFile file;
  file.path = config::InputFile{table.path(), table.path()};
  file.format = format;
  return file;
}

MeasuredValues values_of_matrix(const config::TableReader& table, const config::TableFormat& format) {
  const config::MatrixLayout layout = config::matrix_layout(table, format);
  if (layout.first_value > 0 && holds_times(table, layout.first_value - 1)) refuse_times_as_places(table);
  const bool begins_with_numbers = !config::QuantityCells{table, 0, config::Dimension::duration}.sample().empty();
  if (layout.destinations.size() <= (begins_with_numbers ? 1 : 0))
    throw UserError(fmt::format(
        R"({}: has only one column of values, and no places; expected a matrix, or the columns "from", "to" and "rtt_ms")",
        table.path()));
  const std::string& path = table.path();
  const std::string title = layout.first_value > 0 ? table.header()[layout.first_value - 1] : "";
  const std::string unit_of_cells = unit_of_first_value(table, layout.first_value);
  const std::string file_name = path.substr(path.rfind('/') + 1);
  const bool is_bandwidth = speaks_of_bandwidth(fmt::format("{} {} {}", file_name, title, unit_of_cells));
  const auto dimension = is_bandwidth ? config::Dimension::bandwidth : config::Dimension::duration;
  network::MatrixFile file = matrix_file_of(table, format);
  file.unit = config::unit_in_name(title, dimension);
  if (file.unit == "" && config::in_base_unit(1, unit_of_cells, dimension)) file.unit = unit_of_cells;
  file.round_trip = !is_bandwidth;
  std::vector<double> sample;
  for (const auto& row : table.sample())
    for (std::size_t column = layout.first_value; column < row.size(); ++column)
      sample.push_back(table.parse(column, row[column]).value_or(0));
  return {file, dimension, sample};
}

// Returns the measured values of a list of pairs, with the latencies before the bandwidths.
std::vector<MeasuredValues> values_of_pairs(const config::TableReader& table, const config::TableFormat& format,
                                            const InspectOptions& options, std::string& remarks) {
  PairColumns columns{table, ends_of_pairs(table)};
  if (!options.column.empty()) {
    const std::size_t chosen = table.column_index(options.column);
    if (chosen == columns.rates || speaks_of_bandwidth(options.column)) {
      columns.rates = chosen;
    } else {
      columns.times = chosen;
      columns.is_round_trip = columns.is_round_trip || config::is_name_of_round_trip(options.column);
    }
  }
  // No cell of this column is a time, so reading it names the first bad one.
  if (!columns.times && !columns.rates)
    columns.times = config::usual_column_for(table.header(), config::ColumnRole::latency);
  std::set<std::size_t> used{columns.ends.from, columns.ends.to};
  for (std::size_t column = 0; table.header().size() == 3 && !columns.rates && !columns.times; ++column)
    if (!used.contains(column)) columns.times = column;
  std::vector<MeasuredValues> all;
  for (const auto& [column, dimension] : {std::pair{columns.times, config::Dimension::duration},
                                          std::pair{columns.rates, config::Dimension::bandwidth}}) {
    if (!column) continue;
    network::MatrixFile file = matrix_file_of(table, format);
    file.columns = {table.header()[columns.ends.from], table.header()[columns.ends.to], table.header()[*column]};
    if (config::QuantityCells{table, *column, dimension}.sample_lacks_unit())
      file.unit = unit_of_other_cells(table, format, *column, dimension).value_or("");
    file.round_trip = columns.is_round_trip && dimension == config::Dimension::duration;
    all.emplace_back(file, dimension, config::QuantityCells{table, *column, dimension}.sample());
    used.insert(*column);
  }
  if (all.empty()) ask_for_column(table, options, "pings", "no column's name says that it has latencies or bandwidths");
  remarks = unused_columns(table, used);
  if (!named_ends(table) && columns.ends.to > 1)
    remarks += fmt::format("The places are taken from \"{}\" and \"{}\".\n",
                           printable(table.header()[columns.ends.from]), printable(table.header()[columns.ends.to]));
  if (!named_ends(table) && columns.ends.from == 0 && has_values(table, 0) && has_values(table, 1))
    warn_of_input(table.path(),
                  "the numbers in the first two columns are taken for names of regions; if the file is a matrix, "
                  "make it square, or name its rows and columns");
  return all;
}

bool has_pairs_in_rows(const config::TableReader& table, const config::TableFormat& format) {
  if (config::end_columns(table.header())) return true;
  if (table.header().size() < 3 || looks_like_matrix(table, format)) return false;
  if (fit_of_measured_pairs(table) != KindFit::none) return true;
  return table.header().size() == 3 || holds_times(table, 0) || !has_values(table, 1);
}

bool has_statistics_of_hosts(const config::TableReader& table, const config::TableFormat& format) {
  if (!config::has_statistics_as_columns(table) || config::end_columns(table.header())) return false;
  if (looks_like_matrix(table, format)) return false;
  return columns_of_texts(table).size() < 2 || !has_pairs_in_rows(table, format);
}

// Pings from one place, with a row for each host, are a list of nodes.
Inspection propose_pinged_hosts(const config::TableReader& table, const InspectOptions& options) {
  if (NodeColumns{table}.quantities.contains(config::ColumnRole::latency)) return propose_nodes(options);
  throw UserError(fmt::format(R"({}: its columns are statistics, and no places; expected a matrix, or the columns )"
                              R"("from", "to" and "rtt_ms"; if each row is one host, call its round trip "rtt_ms")",
                              options.file));
}

// Chooses the coordinator's region, and the regions with which it has a value.
struct ChosenRegions {
  ChosenRegions(const network::PairTable& values, const std::string& path) {
    constexpr std::size_t kMaxRegions = 4096;
    std::vector<std::string> all = values.region_names();
    std::erase_if(all, [](const std::string& name) {
      const std::string key = config::name_key(name);
      return key == "average" || key == "mean" || key == "total";
    });
    const std::string best = config::name_key(values.best_measured_name());
    const auto hub_index = static_cast<std::size_t>(std::ranges::find(all, best, config::name_key) - all.begin());
    if (hub_index == all.size())
      throw UserError(fmt::format("{}: has no value between two places; expected one", path));
    hub = all[hub_index];
    const std::vector<bool> partners = values.partners_of(all, hub_index);
    for (std::size_t i = 0; i < all.size(); ++i) (partners[i] || i == hub_index ? kept : omitted).push_back(all[i]);
    if (kept.size() > kMaxRegions)
      throw UserError(
          fmt::format("{}: has more than {} places, the limit; keep those that you need", path, kMaxRegions));
  }

  std::string hub;
  std::vector<std::string> kept, omitted;
};

}  // namespace

bool looks_like_matrix(const config::TableReader& table, const config::TableFormat& format) {
  return config::matrix_layout(table, format).is_evident || config::corrected_matrix_format(table, format);
}

// Two columns of any table may share a value, so that alone makes the kind only possible.
KindFit fit_of_measured_pairs(const config::TableReader& table) {
  const std::optional<config::EndColumns> named = named_ends(table), ends = named ? named : likely_ends(table);
  if (!ends) return KindFit::none;
  const PairColumns columns{table, *ends};
  if (!columns.times && !columns.rates) return KindFit::none;
  if (named || are_named_like_ends(table, *ends)) return KindFit::likely;
  return measures_network(table, columns) && look_like_places(table, *ends) ? KindFit::likely : KindFit::possible;
}

// Cables join few of all pairs, and have a capacity. Pings join many, and have a round trip.
bool looks_like_pings(const InspectOptions& options) {
  constexpr std::size_t kMaxPairs = 1'000'000;
  config::TableReader table{options.file, {.text = {.format = config::format_of_pairs(options.file, options.format)}}};
  const PairColumns columns{table, ends_of_pairs(table)};
  if (!columns.times && !columns.rates) return false;
  if (table.header().size() > 3 && holds_times(table, 0)) return true;  // Only measurements have a time.
  std::map<std::string, std::size_t, std::less<>> ids;
  std::set<std::pair<std::size_t, std::size_t>> pairs;
  std::set<std::size_t> sources;
  for (config::LinkRows rows{table, columns.ends}; pairs.size() < kMaxPairs && rows.next();) {
    const std::size_t from = ids.emplace(table.text(columns.ends.from), ids.size()).first->second;
    const std::size_t to = ids.emplace(table.text(columns.ends.to), ids.size()).first->second;
    if (from != to) pairs.emplace(std::min(from, to), std::max(from, to));
    sources.insert(from);
  }
  const std::size_t nodes = ids.size();
  if (nodes < 3) return false;
  std::vector<std::size_t> partners(nodes);
  for (const auto& [a, b] : pairs) {
    ++partners[a];
    ++partners[b];
  }
  const std::size_t most = std::ranges::max(partners);
  const bool is_complete = 20 * pairs.size() >= 9 * nodes * (nodes - 1);
  const bool is_dense = sources.size() == 1 || (pairs.size() >= nodes && most == nodes - 1) ||
                        (2 * most >= nodes && 2 * pairs.size() >= 3 * nodes);
  if (!columns.rates) return columns.is_round_trip ? is_dense : is_complete && nodes > 3;
  const std::string key = config::name_key(table.header()[*columns.rates]);
  const bool is_measured = key.find("throughput") != std::string::npos || key.find("bitrate") != std::string::npos;
  return is_measured ? is_dense : columns.is_round_trip && is_complete;
}

Inspection propose_pings(const InspectOptions& options) {
  if (config::is_graph_document(options.file, options.format)) return propose_topology(options, LinksAre::paths);
  const config::TableReader head = open_rows(options, "place or pair");
  const bool has_pairs =
      has_pairs_in_rows(head, options.format) ||
      (!options.column.empty() && head.header().size() > 2 && !looks_like_matrix(head, options.format));
  if (!has_pairs && !options.column.empty()) throw UserError("--column: all columns of a matrix are used; remove it");
  if (options.column.empty() && has_statistics_of_hosts(head, options.format))
    return propose_pinged_hosts(head, options);
  const config::TableFormat format =
      has_pairs ? config::format_of_pairs(options.file, options.format)
                : config::corrected_matrix_format(head, options.format).value_or(options.format);
  const config::TableReader table = open_head(options.file, format);
  std::string remarks;
  const std::vector<MeasuredValues> all =
      has_pairs ? values_of_pairs(table, format, options, remarks) : std::vector{values_of_matrix(table, format)};
  ChosenRegions regions{all.front().table(), options.file};
  for (std::size_t column = 0; column < head.header().size(); ++column)
    if (head.is_empty_column(column)) std::erase(regions.omitted, head.header()[column]);
  const bool has_guessed_names = has_pairs && !named_ends(table) && !has_values(table, ends_of_pairs(table).from);
  if (has_guessed_names && regions.omitted.size() >= regions.kept.size())
    throw UserError(
        fmt::format(R"({}: the pairs in the first two columns of names form no network; name the columns of the )"
                    R"(places "from" and "to", or use --as nodes if each row is one host)",
                    options.file));

  std::string text = fmt::format("{}: {} between {}\n", printable(options.file), has_pairs ? "pairs" : "a matrix",
                                 plural(regions.kept.size() + regions.omitted.size(), "region"));
  std::string fields = all.front().is_time() ? "" : "\n    \"latency\": \"0 ms\",";
  for (const MeasuredValues& values : all) {
    text += values.description();
    fields +=
        fmt::format("\n    \"{}\": {},", values.is_time() ? "latency" : "bandwidth", values.section_for(regions.kept));
  }
  text += remarks;
  if (!all.front().is_time()) text += "The config has no latency between the regions.\n";
  if (!regions.omitted.empty())
    warn_of_input(
        options.file,
        fmt::format(R"(the config omits {} without a value to "{}": {})", plural(regions.omitted.size(), "region"),
                    regions.hub,
                    quoted_list(std::vector<std::string_view>(regions.omitted.begin(), regions.omitted.end()))));
  text +=
      fmt::format("The config puts the coordinator in \"{}\", and one miner in each region.\n", printable(regions.hub));
  if (all.back().is_time()) text += "The file has no bandwidths, so /network/link/bandwidth has its default.\n";
  config::Value::Array listed;
  for (const std::string& name : regions.kept)
    listed.push_back(config::Value::make_object({{"name", name}, {"count", std::uint64_t{1}}}));
  return example_round(text,
                       fmt::format(R"({{
    "type": "regions",{}
    "hub": {{"region": {}}},
    "regions": {}
  }})",
                                   fields, config::to_json(regions.hub), config::to_json(listed)),
                       regions.kept.size());
}

}  // namespace stakemine::report
