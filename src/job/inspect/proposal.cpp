// SPDX-License-Identifier: Apache-2.0
#include "job/inspect/proposal.hpp"

#include "stakemine/config/description.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "core/printable.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/dates.hpp"
#include "input/table/json_table.hpp"
#include "input/table/split_time.hpp"
#include "input/table/table_units.hpp"
#include "input/table/written_number.hpp"
#include "input/text/known_units.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

struct ExampleTask {
  std::string_view config, words;
};

constexpr ExampleTask kEqualSteps{
    R"({"type": "timing", "parameters": 2500000, "step_time": "1 s", "reference_speed": "1 Gflop/s"})",
    "a model of 10 MB, and a step of 1 s at 1 Gflop/s"};
constexpr ExampleTask kShardsByStake{R"("synthetic")", "small shards, which the miners get in proportion to stake"};
// The mean miner has the work and the traffic of kEqualSteps.
constexpr ExampleTask kLargeShardsByStake{
    R"({"type": "synthetic", "shard_size": "2.5 MB", "result_size": "10 MB"})",
    "shards of 2.5 MB, which the miners get in proportion to stake, and updates of 10 MB"};

Inspection round_of_example(const std::string& description, const ExampleTask& task, const std::string& network,
                            const config::Value& group) {
  return proposal_of(fmt::format("{}The task is an example: {}.\n", description, task.words),
                     {{"rounds", "1"},
                      {"task", std::string{task.config}},
                      {"network", network},
                      {"miners", fmt::format("[{}]", config::to_json(group))}});
}

// Scripts write times in many ways, such as "2024-03-31_14-05-00", so a day at the beginning is enough.
bool is_date_or_clock(const std::string& text) {
  constexpr std::size_t kLengthOfDay = 10;
  if (config::measured_number(text)) return false;
  return config::is_date(text) || config::is_date(text.substr(0, kLengthOfDay)) ||
         (std::ranges::count(text, ':') == 2 && config::seconds_of_parts(text, 1));
}

// Recognises Unix times of the years from 2001 to 2039, in seconds or in milliseconds.
bool is_unix_time(const std::string& text) {
  const double number = config::measured_number(text).value_or(0);
  return (number >= 1e9 && number < 2.2e9) || (number >= 1e12 && number < 2.2e12);
}

}  // namespace

config::TableReader open_head(const std::string& path, const config::TableFormat& format) {
  return config::TableReader{path, {.text = {.format = format, .extent = config::TextRequest::Extent::head}}};
}

config::Value section_of_file(const std::string& path, const config::TableFormat& format, config::Value section) {
  section.set("path", path);
  config::ValueBuilder builder;
  config::TableFormat::description().write(&format, builder);
  if (config::Value written = builder.take(); !written.object().empty()) section.set("format", std::move(written));
  return section;
}

config::TableReader open_rows(const InspectOptions& options, std::string_view row) {
  config::TableReader table{
      options.file,
      {.text = {.format = options.format, .column = options.column, .extent = config::TextRequest::Extent::head}}};
  if (table.next() && !table.sample().empty()) return table;
  throw UserError(fmt::format("{}: has no rows; expected one for each {}", options.file, row));
}

std::vector<std::string> command_to_inspect(const InspectOptions& options, std::string_view kind) {
  std::vector<std::string> words{"stakemine", "inspect", options.file};
  words.insert(words.end(), options.more_files.begin(), options.more_files.end());
  config::TableFormat stated = options.format;
  if (const std::optional<config::Value> columns = std::exchange(stated.columns, std::nullopt))
    for (const config::Entry& entry : columns->object())
      words.insert(words.end(), {"--column", entry.key + "=" + entry.value.string()});
  const config::Value section = section_of_file(options.file, stated);
  if (const config::Value* const format = section.find("format"))
    for (const config::Entry& entry : format->object())
      words.insert(words.end(), {"--format", entry.key + "=" + config::text_of_value(entry.value)});
  words.insert(words.end(), {"--as", std::string{kind}});
  return words;
}

bool holds_times(const config::TableReader& table, std::size_t column) {
  const auto most_cells = [&](std::size_t in, const auto& test) {
    return 2 * std::ranges::count_if(table.sample(), [&](const auto& row) { return test(row[in]); }) >
           std::ssize(table.sample());
  };
  const auto is_word_for_time = [](const std::string& word) {
    return std::ranges::count(config::listed_keys("time timestamp date datetime unixtime"), config::name_key(word)) > 0;
  };
  if (std::ranges::any_of(config::words_of_name(table.header()[column]), is_word_for_time)) return true;
  if (most_cells(column, is_date_or_clock)) return true;
  // Nodes may have such numbers too, but then both ends of a pair have them.
  return column == 0 && table.header().size() > 2 && most_cells(0, is_unix_time) && !most_cells(1, is_unix_time);
}

bool has_starts_and_ends(const config::TableReader& table) {
  const std::vector<std::string>& header = table.header();
  return config::column_for(header, config::ColumnRole::task_start) &&
         config::column_for(header, config::ColumnRole::task_end);
}

void refuse_times_as_places(const config::TableReader& table) {
  throw UserError(fmt::format(R"({}: has times where places are expected; give each row two columns of places, and )"
                              R"(name them "from" and "to")",
                              table.path()));
}

void ask_for_column(const config::TableReader& table, const InspectOptions& options, const std::string& kind,
                    std::string_view cause, const std::string& choice) {
  constexpr std::size_t kShownColumns = 60;
  const std::vector<std::string_view> names(table.written_header().begin(), table.written_header().end());
  std::vector<std::string> words = command_to_inspect(options, kind);
  words.insert(words.end(), {"--column", choice});
  throw UserError(fmt::format("{}: {}; choose one of {}, as in: {}", options.file, cause,
                              printable(quoted_list(names, kShownColumns)), shell_command(words)));
}

// Times since 1970 tell their unit by their size. Other traces hardly last longer than a month.
std::string_view guessed_unit_of_times(double first, double last) {
  constexpr double kMonth_s = 3e6;
  const bool are_dates = first >= kMinDate_s;
  double size = are_dates ? first / 1e11 : last / kMonth_s;
  for (const std::string_view unit : {"s", "ms", "us"}) {
    if (size < 1) return unit;
    size /= 1000;
  }
  return "ns";
}

void warn_of_guessed_unit(const std::string& file, std::string_view subject, std::string_view example, double number,
                          const UnitGuess& guess, config::Dimension dimension) {
  const auto reading = [&](std::string_view unit) {
    const double value = config::in_base_unit(number, unit, dimension).value_or(0);
    if (dimension == config::Dimension::duration) return format_duration(value);
    return config::format_rounded_quantity(std::strtod(fmt::format("{:.3g}", value).c_str(), nullptr), dimension);
  };
  warn_of_input(file,
                fmt::format(R"({} states no unit, so "{}" is a guess: {} is then {}, but {} if the file means )"
                            R"("{}"; check "unit" in the config)",
                            subject, guess.unit, example, reading(guess.unit), reading(guess.other), guess.other));
}

Distances distances_of_pings(const std::vector<double>& numbers) {
  constexpr double kLongestPing_s = 3;
  const auto large = std::ranges::count_if(numbers, [](double number) { return number >= kLongestPing_s; });
  const auto measured = std::ranges::count_if(numbers, [](double number) { return number > 0; });
  // A matrix has each pair twice, so only a third number shows a second pair.
  return large > 2 && 20 * large > measured ? Distances::within_cluster : Distances::unknown;
}

std::string guess_unit(const std::string& file, std::string_view subject, double median, config::Dimension dimension,
                       Distances distances) {
  constexpr double kShortestPing_ms = 0.02, kLongestPing_ms = 5000;
  UnitGuess guess{"us", "ms"};
  if (dimension == config::Dimension::bandwidth) {
    guess = median < 1e5 ? UnitGuess{"Mbit/s", median < 1000 ? "Gbit/s" : "kbit/s"} : UnitGuess{"bit/s", "kbit/s"};
  } else if (dimension == config::Dimension::speed) {
    guess = median < 1e6 ? UnitGuess{"Gflop/s", "Tflop/s"} : UnitGuess{"flop/s", "Mflop/s"};
  } else if (median > 0 && median < 1) {
    // The same numbers are milliseconds within a cluster, and seconds between cities.
    guess = distances == Distances::within_cluster && median >= kShortestPing_ms ? UnitGuess{"ms", "s"}
                                                                                 : UnitGuess{"s", "ms"};
  } else if (median < kLongestPing_ms) {
    return "ms";  // Every common tool prints such pings in milliseconds.
  }
  warn_of_guessed_unit(file, subject, "the median", median, guess, dimension);
  return std::string{guess.unit};
}

std::optional<std::string> unit_of_other_cells(const config::TableReader& head, const config::TableFormat& format,
                                               std::size_t column, config::Dimension dimension) {
  if (std::ranges::none_of(head.sample(), [&](const auto& row) { return config::is_measurement(row[column]); }))
    return std::nullopt;
  config::TableReader table{head.path(), {.text = {.format = format, .column = head.header()[column]}}};
  config::QuantityCells cells{table, column, dimension};
  std::vector<double> bare, stated;
  std::map<double, std::string> units{{1, std::string{config::base_unit(dimension)}}};  // by their size
  config::LineList lines;
  while (table.next()) {
    const double value = cells.value().value_or(0);
    if (value <= 0) continue;
    (cells.lacks_unit() ? bare : stated).push_back(value);
    if (cells.lacks_unit()) lines.add(table.line());
    const std::string unit = config::read_written_number(table.text(column)).unit;
    if (const auto size = config::in_base_unit(1, unit, dimension)) units.emplace(*size, unit);
  }
  if (bare.size() > stated.size()) return std::nullopt;
  if (bare.empty()) return units.at(1);  // A 0 needs no unit.
  const double median = config::median_of(bare), ratio = median / config::median_of(stated);
  std::vector<std::pair<double, std::string>> nearest(units.begin(), units.end());
  std::ranges::sort(nearest, {}, [&](const auto& unit) { return std::abs(std::log(ratio * unit.first)); });
  if (nearest.size() == 1)
    nearest.emplace_back(0, dimension == config::Dimension::duration ? "ms" : config::unit_names(dimension).at(1));
  warn_of_guessed_unit(
      head.path(), fmt::format(R"(column "{}" in {})", config::shown_text(head.header()[column]), lines.text()),
      bare.size() == 1 ? "the value" : "their median", median, {nearest[0].second, nearest[1].second}, dimension);
  return nearest[0].second;
}

std::optional<std::size_t> column_with_units(const config::TableReader& table, config::Dimension dimension) {
  std::optional<std::size_t> found;
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const auto has_unit = [&](const auto& row) { return config::is_measurement(row[column]); };
    if (2 * std::ranges::count_if(table.sample(), has_unit) <= std::ssize(table.sample()) ||
        config::QuantityCells{table, column, dimension}.sample().empty())
      continue;
    if (found) return std::nullopt;
    found = column;
  }
  return found;
}

std::string unused_columns(const config::TableReader& table, const std::set<std::size_t>& used) {
  using enum config::Dimension;
  std::set<std::optional<std::size_t>> companions;
  for (const std::size_t column : used) {
    for (const config::Dimension dimension : {duration, bandwidth, speed})
      companions.insert(config::column_of_units(table, column, dimension));
    if (const auto halves = config::split_time_of(table, column)) companions.insert({halves->day, halves->clock});
  }
  std::string names;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (!used.contains(column) && !companions.contains(column) && !table.is_empty_column(column))
      names += (names.empty() ? "" : ", ") + printable(table.header()[column]);
  return names.empty() ? "" : fmt::format("Not used: {}.\n", names);
}

Inspection proposal_of(std::string description, const std::vector<std::pair<std::string_view, std::string>>& sections) {
  std::string text = "{\n  \"seed\": 1";
  for (const auto& [key, value] : sections) text += fmt::format(",\n  \"{}\": {}", key, value);
  return {.proposal = {}, .description = std::move(description), .config = text + "\n}\n"};
}

Inspection example_round(const std::string& description, const std::string& network, const ListedMiners& miners) {
  const ExampleTask& by_stake = miners.has_bandwidth ? kLargeShardsByStake : kShardsByStake;
  return round_of_example(description, miners.has_stake ? by_stake : kEqualSteps, network,
                          config::Value::make_object({{"table", miners.table}}));
}

Inspection example_round(const std::string& description, const std::string& network, std::uint64_t miners) {
  return round_of_example(description, kEqualSteps, network, config::Value::make_object({{"count", miners}}));
}

}  // namespace stakemine::report
