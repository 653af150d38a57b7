// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/inspection.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"

#include "core/input_notes.hpp"
#include "core/input_warnings.hpp"
#include "core/nearest_name.hpp"
#include "core/printable.hpp"
#include "core/text_stream.hpp"
#include "core/trial_reading.hpp"
#include "input/graph/graph_file.hpp"
#include "input/json/json.hpp"
#include "input/table/json_table.hpp"
#include "input/table/stated_columns.hpp"
#include "input/text/cell_text.hpp"
#include "job/inspect/proposal.hpp"
#include "learning/data/csv_files_source.hpp"
#include "learning/data/libsvm_proposal.hpp"
#include "learning/training/local_descent.hpp"
#include "report/store/json_members.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::report {
namespace {

using learning::ColumnProfile;
using learning::CsvProfile;
using learning::CsvProposal;
using learning::FieldKind;

std::optional<learning::Target> stated_target(const InspectOptions& options) {
  if (options.kind == FileKind::regression) return learning::Target::numbers;
  return options.kind == FileKind::classification ? std::optional{learning::Target::classes} : std::nullopt;
}

bool has_classes(const ColumnProfile& column) {
  return column.values.size() >= 2 && column.values.size() <= CsvProposal::kMostClasses;
}

// Writes large numbers in full, because the years 2016 and 2024 would look the same with three digits.
std::string end_of_range(double number) {
  const double size = std::abs(number);
  return size >= 999.5 && size < 1e15 ? fmt::format("{:.0f}", number) : format_significant(number);
}

std::string column_values_text(const ColumnProfile& column) {
  constexpr std::size_t kShown = 4;
  if (column.kind == FieldKind::number && !has_classes(column) && !column.values.empty())
    return fmt::format("{} to {}", end_of_range(column.least), end_of_range(column.greatest));
  if (column.has_many_values()) return fmt::format("more than {} different", ColumnProfile::kMostValues);
  if (column.kind == FieldKind::date) return plural(column.values.size(), "different date");
  std::vector<std::pair<std::uint64_t, std::string>> frequent;
  for (const auto& [text, count] : column.values) frequent.emplace_back(count, text);
  std::ranges::stable_sort(frequent, std::greater<>{}, &std::pair<std::uint64_t, std::string>::first);
  std::string text;
  for (std::size_t i = 0; i < std::min(kShown, frequent.size()); ++i)
    text +=
        fmt::format("{}{} ({})", i == 0 ? "" : ", ", printable(frequent[i].second), format_count(frequent[i].first));
  return frequent.size() > kShown ? text + fmt::format(", … {} in all", frequent.size()) : text;
}

std::string use_of_column(std::size_t column, const CsvProposal& proposal) {
  if (column == proposal.label) return "predicted";
  if (column == proposal.holder) return "names the miner";
  if (column == proposal.split) return "marks the test rows";
  if (column == proposal.group) return "groups the rows";
  return proposal.is_feature(column) ? "feature" : "ignored: " + proposal.reasons_to_ignore[column];
}

// Names what was guessed, and values that are probably not read as they were meant.
std::string describe_doubts(const CsvProposal& proposal, const InspectOptions& options) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  std::string text;
  if (options.label.empty())
    text += fmt::format("\nIt is a guess that \"{}\" is to be predicted; --label names another column.\n",
                        printable(columns[proposal.label].name));
  if (proposal.is_label_by_place) text += "Its name does not speak for it, and a guess by place is often wrong.\n";
  if (const ColumnProfile& label = columns[proposal.label];
      label.kind == FieldKind::number && label.values.size() > 2 && has_classes(label) && !stated_target(options))
    text += fmt::format("The numbers of \"{}\" are taken for {}.\n", printable(label.name),
                        proposal.predicts_number ? "amounts; for classes, add --as classification"
                                                 : "classes; for amounts, add --as regression");
  if (options.miners.empty() && proposal.holder)
    text += fmt::format("It is a guess that \"{}\" says who holds a row; --miners names another column.\n",
                        printable(columns[*proposal.holder].name));
  if (proposal.group)
    text +=
        fmt::format("Rows with the same \"{}\" are tested together; if they are unrelated, move it to \"ignore\".\n",
                    printable(columns[*proposal.group].name));
  for (const std::string& doubt : proposal.doubts) text += fmt::format("Warning: {}.\n", printable(doubt));
  return text;
}

std::string describe_miners(const CsvProposal& proposal) {
  constexpr std::size_t kShown = 8;
  if (proposal.holder) return {};
  const std::vector<std::string>& names = proposal.file_miners;
  if (names.empty())
    return fmt::format("No column says who holds the rows (--miners names one): {}.\n",
                       plural(proposal.miners, "equal miner"));
  const std::string shown = fmt::to_string(fmt::join(std::span{names}.first(std::min(kShown, names.size())), ", "));
  return "Each file is a miner: " + printable(shown) + (names.size() > kShown ? ", …\n" : ".\n");
}

std::string quoted_texts(const std::vector<std::string>& texts) {
  return printable(fmt::format(R"("{}")", fmt::join(texts, R"(", ")")));
}

std::string describe_missing_texts(const CsvProposal& proposal) {
  const std::vector<std::string>& everywhere = proposal.profile.format.missing_texts;
  std::string text;
  if (!everywhere.empty()) text += fmt::format("These texts count as missing values: {}.\n", quoted_texts(everywhere));
  for (const learning::MissingInColumn& entry : proposal.missing_in_columns)
    text += fmt::format("These texts count as missing values only in the column \"{}\": {}.\n", printable(entry.column),
                        quoted_texts(entry.texts));
  return text.empty() ? text : "\n" + text;
}

// The config does not list the texts itself, because texts that are taken from the rows are not protected.
std::string describe_categories(const CsvProposal& proposal) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < proposal.profile.columns.size(); ++i) {
    const ColumnProfile& column = proposal.profile.columns[i];
    if (proposal.is_feature(i) && column.kind == FieldKind::text) names.push_back(column.name);
  }
  if (names.empty()) return {};
  return fmt::format("If you add \"privacy\", list the possible texts of {} in \"categories\".\n", quoted_texts(names));
}

std::string describe_trial(const CsvProposal& proposal) {
  if (!proposal.trial) return "The config was not tried on the rows.\n";
  const learning::ProposalTrial& trial = *proposal.trial;
  return fmt::format("A trial on {} chose the learning rate {}. On {}, the {} was {} (a guess: {}).\n{}",
                     plural(trial.training_rows, "row"), proposal.learning_rate, plural(trial.test_rows, "other row"),
                     proposal.predicts_number ? "error" : "log loss", format_significant(trial.error),
                     format_significant(trial.error_of_guess),
                     trial.beats_guess() && !trial.is_gain_clear
                         ? "This gain may be chance: the model may be no better than a guess.\n"
                         : "");
}

std::string describe_columns(const CsvProposal& proposal, const InspectOptions& options) {
  const CsvProfile& profile = proposal.profile;
  const std::string files = options.more_files.empty() ? options.file : plural(1 + options.more_files.size(), "file");
  std::size_t width = 6;
  for (const ColumnProfile& column : profile.columns) width = std::max(width, column.name.size());
  std::string text = fmt::format("{}: {}, {}\n\n  {:<{}}  {:<6}  {:>8}  {:<29}  values\n", printable(files),
                                 plural(profile.rows, "row"), plural(profile.columns.size(), "column"), "column", width,
                                 "type", "missing", "use");
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    std::string kind;
    for (const auto& [name, value] : enum_names(column.kind))
      if (value == column.kind) kind = name;
    text +=
        fmt::format("  {:<{}}  {:<6}  {:>8}  {:<29}  {}\n", printable(column.name), width, kind,
                    format_count(column.missing), printable(use_of_column(i, proposal)), column_values_text(column));
  }
  text += describe_missing_texts(proposal);
  text += describe_doubts(proposal, options) + "\n";
  text += describe_miners(proposal);
  text += describe_categories(proposal);
  if (proposal.has_rare_outcome)
    text += "The outcome is rare, so the config sets a threshold that finds 80 % of it in the training rows.\n";
  return text + describe_trial(proposal);
}

// Writes the members of the section "data" that name its files.
void write_data_files(JsonMembers& members, const learning::FieldFormat& format, const InspectOptions& options) {
  if (options.more_files.empty()) {
    members.text("type", "csv");
    members.text("path", options.file);
    for (const auto& [name, separator] : enum_names(format.separator))
      if (separator == format.separator && separator != learning::Separator::comma) members.text("separator", name);
  } else {  // Each file shows its own separator.
    std::vector<std::string> paths{options.file};
    paths.insert(paths.end(), options.more_files.begin(), options.more_files.end());
    members.text("type", "csv_files");
    members.texts("paths", paths);
  }
}

// Returns the section "data" of the config, on one line.
std::string data_section(const CsvProposal& proposal, const InspectOptions& options) {
  const CsvProfile& profile = proposal.profile;
  std::vector<std::string> ignore, text_columns, date_columns;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!proposal.reasons_to_ignore[i].empty()) ignore.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::text) text_columns.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::date) date_columns.push_back(column.name);
  }
  TextStream out;
  config::JsonTextWriter json{out, config::Layout::compact};
  JsonMembers members{json};
  const auto list = [&](std::string_view key, const std::vector<std::string>& names) {
    if (!names.empty()) members.texts(key, names);
  };
  const learning::FieldFormat& format = profile.format;
  json.begin_object();
  write_data_files(members, format, options);
  if (const config::Value file = section_of_file(options.file, options.format); file.find("format") != nullptr) {
    json.key("format");
    json.value(*file.find("format"));
  }
  members.text("label", profile.columns[proposal.label].name);
  if (proposal.split) members.text("split_column", profile.columns[*proposal.split].name);
  if (proposal.group) members.text("group_column", profile.columns[*proposal.group].name);
  list("ignore", ignore);
  list("text_columns", text_columns);
  list("date_columns", date_columns);
  for (const auto& [name, order] : enum_names(format.date_order))
    if (order == format.date_order && order != learning::DateOrder::year_first && !date_columns.empty())
      members.text("date_order", name);
  if (proposal.has_missing) {
    members.text("missing", "fill");
    list("missing_texts", format.missing_texts);
  }
  if (proposal.has_missing && !proposal.missing_in_columns.empty()) {
    json.key("missing_in_columns");
    config::Codec<std::vector<learning::MissingInColumn>>::write(proposal.missing_in_columns, {}, json);
  }
  json.end_object();
  return std::move(out).str();
}

std::string proposed_config(const CsvProposal& proposal, const std::string& data) {
  const bool has_holders = proposal.holder || !proposal.file_miners.empty();
  const std::string column = proposal.holder ? proposal.profile.columns[*proposal.holder].name
                                             : std::string{learning::CsvFilesSource::kFileColumn};
  const std::string placement =
      has_holders ? fmt::format(R"({{"type": "column", "column": {}}})", config::to_json(column)) : R"("iid")";
  std::string training =
      proposal.learning_rate == learning::LocalDescent{}.learning_rate
          ? R"("federated_averaging")"
          : fmt::format(R"({{"type": "federated_averaging", "learning_rate": {}}})", proposal.learning_rate);
  if (proposal.compares) training += ",\n    \"compare\": true";
  if (proposal.has_rare_outcome) training += ",\n    \"threshold\": {\"sensitivity\": \"80 %\"}";
  return fmt::format(R"({{
  "seed": {},
  "rounds": {},
  "task": {{
    "type": "learning",
    "data": {},
    "placement": {},
    "model": "{}",
    "training": {}
  }},
  "miners": [{{"name": "miners", "count": {}}}]
}}
)",
                     CsvProposal::kSeed, proposal.rounds, data, placement,
                     proposal.predicts_number ? "linear_regression" : "softmax_regression", training, proposal.miners);
}

Inspection inspect_libsvm(const learning::LibsvmProposal& found) {
  CsvProposal proposal = found.training;
  const learning::LibsvmSource::Options& data = found.data;
  std::string text =
      fmt::format("{}: a LIBSVM file of {} and {}\n\nIts labels are taken for {}.\n", printable(data.path.path),
                  plural(found.rows, "row"), plural(found.features, "feature"),
                  proposal.predicts_number ? "numbers; for classes, add --as classification" : "classes");
  if (proposal.trial && !proposal.trial->beats_guess())
    text +=
        fmt::format("Warning: {}.\n", proposal.doubts.emplace_back("in a trial, nothing beats a guess of the label"));
  const std::string section = fmt::format(
      R"({{"type": "libsvm", "path": {}, "first_index": {}, {}}})", config::to_json(data.path.path), data.first_index,
      data.standardize == true ? R"("standardize": true)" : fmt::format(R"("divide_by": {})", data.divide_by));
  return {proposal, text + describe_trial(proposal), proposed_config(proposal, section)};
}

Inspection inspect_table_to_learn(const InspectOptions& options) {
  CsvProposal proposal = learning::propose_learning({.file = options.file,
                                                     .label = options.label,
                                                     .holder = options.miners,
                                                     .format = options.format,
                                                     .more_files = options.more_files,
                                                     .target = stated_target(options)});
  if (proposal.trial && !proposal.trial->beats_guess())
    proposal.doubts.push_back(
        fmt::format(R"(in a trial, nothing beats a guess of "{}"; the features may say little about it, the rows may )"
                    "be too few, or a test row may have an extreme number",
                    proposal.profile.columns[proposal.label].name));
  std::string description = describe_columns(proposal, options);
  if (proposal.is_label_by_place)
    proposal.config_doubts.push_back(fmt::format(
        R"(it is a guess that "{}" is to be predicted; `inspect` takes another column with --label{})",
        proposal.profile.columns[proposal.label].name, options.kind ? "" : ", and another kind of table with --as"));
  std::string config = proposed_config(proposal, data_section(proposal, options));
  return {std::move(proposal), std::move(description), std::move(config)};
}

Inspection propose_as(FileKind kind, const InspectOptions& options) {
  if (!options.column.empty() && kind != FileKind::tasks && kind != FileKind::nodes && kind != FileKind::pings)
    throw UserError(
        "--column: a name alone is only for tasks, nodes and pings; write ROLE=NAME, or state one of these with --as");
  if (!options.more_files.empty() && kind != FileKind::tasks && kind != FileKind::data)
    throw UserError("--as: several files are only for tasks and data; name one file");
  switch (kind) {
    case FileKind::nodes:
      return propose_nodes(options);
    case FileKind::links:
      return propose_topology(options, LinksAre::cables);
    case FileKind::pings:
      return propose_pings(options);
    case FileKind::trace:
      return propose_trace(options);
    case FileKind::tasks:
      return propose_tasks(options);
    case FileKind::weights:
      return propose_weights(options);
    case FileKind::data:
    case FileKind::regression:
    case FileKind::classification:
      break;
  }
  return inspect_table_to_learn(options);
}

// Returns the warnings from reading the config. A run finds these itself, and only as long as they are true.
InputWarnings::List warnings_of_reading(const std::string& config) {
  const InputWarnings found;
  try {
    (void)experiment::read_config_text(config, "the proposed config", "");
  } catch (const UserError&) {
    return {};  // The run will say why.
  }
  return found.list();
}

// Appends a line to the warnings, which are the last section of a proposed config.
void add_to_warnings(std::string& text, const std::string& file, const std::string& what) {
  const std::string opening = ",\n  \"warnings\": [", closing = "\n  ]";
  const std::string line =
      "\n    " + config::to_json(printable(std::filesystem::path{file}.filename().string() + ": " + what));
  if (text.find(opening) == std::string::npos) {
    text.insert(text.rfind("\n}"), opening + line + closing);
  } else {
    text.insert(text.rfind(closing), "," + line);
  }
}

// A run takes a guess in its config for the user's word, so the config lists the warnings that the run would lack.
Inspection inspect_as(FileKind kind, const InspectOptions& options) {
  const InputWarnings found;
  Inspection inspection = propose_as(kind, options);
  InputWarnings::List lasting = kind == FileKind::data ? InputWarnings::List{} : found.list();
  if (!lasting.empty())
    for (const auto& repeated : warnings_of_reading(inspection.config)) lasting.erase(repeated);
  for (const std::string& doubt : inspection.proposal.config_doubts) lasting.emplace(options.file, doubt);
  for (const auto& [file, what] : lasting) add_to_warnings(inspection.config, file, what);
  return inspection;
}

std::string line_of_guess(FileKind kind, const InspectOptions& options) {
  return fmt::format("{}: {}.\n", printable(options.file), guess_in_words(kind));
}

bool can_propose(FileKind kind, const InspectOptions& options) {
  const TrialReading silently;
  try {
    (void)propose_as(kind, options);
  } catch (const UserError&) {
    return false;
  }
  return true;
}

// Names only the kinds whose command works.
std::vector<std::string> lines_of_other_kinds(const std::vector<FittingKind>& kinds, const InspectOptions& options) {
  std::vector<std::string> lines;
  for (const FittingKind& other : kinds)
    if (other.kind != kinds.front().kind && can_propose(other.kind, options))
      lines.push_back(other_kind_in_words(other.kind, options));
  return lines;
}

// An error may come from a wrong guess, so its message names the guess and the other kinds that may fit.
Inspection inspect_as_guessed(const std::vector<FittingKind>& kinds, const InspectOptions& options) try {
  return inspect_as(kinds.front().kind, options);
} catch (const UserError& error) {
  std::vector<std::string> lines = error.lines();
  if (lines.size() == 1 && lines.front().find(" --as") == std::string::npos)
    lines.front() += fmt::format(" ({})", guess_in_words(kinds.front().kind));
  for (std::string& line : lines_of_other_kinds(kinds, options)) lines.push_back(std::move(line));
  throw UserError(std::move(lines));
}

// Proposes the kind that fits best, and names the others.
Inspection inspect_unknown_kind(const InspectOptions& options) {
  std::vector<FittingKind> kinds = fitting_kinds(options);
  while (kinds.front().fit != KindFit::sure && !can_propose(kinds.front().kind, options)) kinds.erase(kinds.begin());
  const FileKind kind = kinds.front().kind;
  if (kind == FileKind::data && !options.more_files.empty()) return inspect_as(kind, options);
  Inspection inspection = inspect_as_guessed(kinds, options);
  inspection.guess = line_of_guess(kind, options);
  for (const std::string& line : lines_of_other_kinds(kinds, options)) inspection.description += line + "\n";
  return inspection;
}

Inspection inspect_list(const config::ProposedList& list, std::string_view reason, InspectOptions options) {
  const std::string choice =
      fmt::format(R"("{}" is read, {}; --format list=NAME chooses another)", config::shown_text(list.name), reason);
  if (list.is_guess) {
    warn_of_input(options.file, choice);
  } else {
    note_input(options.file, choice);
  }
  options.format.list = list.name;
  Inspection inspection = inspect(options);
  if (list.is_guess) add_to_warnings(inspection.config, options.file, choice);
  return inspection;
}

std::optional<std::string> list_of_links(const InspectOptions& options) {
  const bool may_have_links = !options.kind || options.kind == FileKind::links || options.kind == FileKind::pings;
  if (!may_have_links || !options.label.empty() || !options.miners.empty()) return std::nullopt;
  return config::links_among_lists(options.file, options.format);
}

}  // namespace

void state_column(InspectOptions& options, const std::string& text) {
  const std::size_t equals = text.find('=');
  const std::string role = text.substr(0, equals);
  const std::vector<std::string_view> roles = config::role_names();
  const bool is_role = std::ranges::count(roles, role) > 0;
  if (equals != std::string::npos && !is_role && !open_head(options.file, options.format).find_column(text))
    throw UserError(fmt::format(R"(--column: "{}" is no role; expected {})", config::shown_text(role),
                                quoted_list(roles, roles.size())));
  if (equals == std::string::npos || !is_role) {
    if (!options.column.empty()) throw UserError("--column: only one may lack its role; write ROLE=NAME");
    options.column = text;
    return;
  }
  std::optional<config::Value>& columns = options.format.columns;
  if (!columns) columns = config::Value::make_object();
  if (columns->find(role) != nullptr)
    throw UserError(fmt::format(R"(--column: the role "{}" is given twice; remove one)", role));
  columns->set(role, text.substr(equals + 1));
}

Inspection inspect(const InspectOptions& options) {
  if (options.file == "-" && !std::filesystem::exists(options.file))
    throw UserError("-: the proposed config must name its file, so save standard input as one, and inspect that");
  const bool can_be_read_again = config::FileStamp::of(options.file).is_regular;
  if (can_be_read_again && !options.format.list) {
    if (const auto list = config::propose_json_list(options.file, options.format))
      return inspect_list(*list, "as its largest table", options);
    if (const auto links = list_of_links(options))
      return inspect_list({.name = *links, .is_guess = true}, "and its other lists are not", options);
  }
  const bool may_be_data = options.kind.value_or(FileKind::data) == FileKind::data || stated_target(options);
  if (!options.label.empty() || !options.miners.empty()) {
    if (!may_be_data) throw UserError("--as: --label and --miners are only for data; remove them, or write --as data");
    return inspect_as(FileKind::data, options);
  }
  if (!may_be_data) {
    if (!can_be_read_again && std::filesystem::exists(options.file))
      throw UserError(fmt::format("{}: is no regular file, so a config cannot name it; save it as one", options.file));
    return inspect_as(*options.kind, options);
  }
  const bool may_be_libsvm = can_be_read_again && options.more_files.empty() && options.column.empty();
  const auto libsvm =
      may_be_libsvm ? learning::propose_for_libsvm(options.file, options.format, stated_target(options)) : std::nullopt;
  if (!libsvm)
    return options.kind || !can_be_read_again ? inspect_as(FileKind::data, options) : inspect_unknown_kind(options);
  Inspection inspection = inspect_libsvm(*libsvm);
  if (!options.kind) inspection.guess = line_of_guess(FileKind::data, options);
  return inspection;
}

}  // namespace stakemine::report
