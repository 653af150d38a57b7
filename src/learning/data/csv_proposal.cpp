// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/csv_proposal.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/learning/test_rows.hpp"

#include "learning/data/column_doubts.hpp"
#include "learning/data/column_guesses.hpp"
#include "learning/data/csv_files_source.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/group_guess.hpp"
#include "learning/data/proposal_sample.hpp"
#include "learning/data/proposal_trial.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::learning {
namespace {

config::TableReader open_again(const ProposalRequest& request, const std::string& file) {
  return config::TableReader{file, {.text = {.format = request.format, .column = request.label}}};
}

void doubt_config(CsvProposal& proposal, const std::string& doubt) {
  proposal.doubts.push_back(doubt);
  if (!doubt.empty()) proposal.config_doubts.push_back(doubt);
}

// Makes a text a value in the columns of texts. It stays a missing value in the other columns that have it.
void keep_as_value(const std::string& text, CsvProposal& proposal) {
  std::erase(proposal.profile.format.missing_texts, text);
  for (ColumnProfile& column : proposal.profile.columns) {
    const bool is_marker = column.markers.contains(text);
    if (column.kind == FieldKind::text && is_marker) {
      auto entry = column.markers.extract(text);
      column.missing -= entry.mapped();
      column.values.insert(std::move(entry));
    } else if (column.lacking.empty() &&
               (is_marker || std::ranges::find(column.stray_texts, text) != column.stray_texts.end())) {
      std::vector<MissingInColumn>& all = proposal.missing_in_columns;
      const auto found = std::ranges::find(all, column.name, &MissingInColumn::column);
      (found != all.end() ? *found : all.emplace_back(MissingInColumn{column.name, {}})).texts.push_back(text);
    }
  }
}

// A word among numbers, such as "negative", may be a class or a holder in another column.
void settle_stray_texts(CsvProposal& proposal) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  std::set<std::string> strays;
  for (const ColumnProfile& column : columns) strays.insert(column.stray_texts.begin(), column.stray_texts.end());
  std::set<std::string> shared;
  for (const ColumnProfile& column : columns)
    for (const auto& [text, count] : column.values)
      if (strays.contains(text)) shared.insert(text);
  for (const std::string& text : shared) keep_as_value(text, proposal);
}

// "None" is a grade of a label, and "-" is the opposite of "+". Any other such text makes its rows useless.
void settle_markers(CsvProposal& proposal) {
  CsvProfile& profile = proposal.profile;
  bool keeps_none = false, keeps_minus = false;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!column.has_class_like_marker()) continue;
    keeps_minus = keeps_minus || column.values.contains("+");
    keeps_none = keeps_none || (column.markers.contains("None") && (i == proposal.label || column.values.size() == 1));
  }
  if (keeps_minus) keep_as_value("-", proposal);
  if (keeps_none) keep_as_value("None", proposal);
  for (const std::size_t i : {proposal.label, proposal.holder.value_or(proposal.label)}) {
    const ColumnProfile& column = profile.columns[i];
    if (column.kind != FieldKind::text) continue;
    if (column.values.contains("None") && keeps_none)
      doubt_config(proposal, fmt::format(R"(column "{}": "None" counts as a value; if it stands for a missing )"
                                         R"(one, add it to "missing_texts" and set "missing" to "fill")",
                                         column.name));
    for (const auto& [marker, count] : column.markers)
      if (!config::is_spreadsheet_error(marker))
        proposal.doubts.push_back(
            fmt::format(R"(column "{}": "{}" counts as missing, so {} of {} rows are left out; if )"
                        R"(it is a value, remove it from "missing_texts")",
                        column.name, marker, count, profile.rows));
    if (!proposal.holder) break;
  }
}

bool looks_like_number(const std::string& text) {
  if (text.find_first_of("0123456789") == std::string::npos) return false;
  return text.find_first_not_of("0123456789.,' -+/:()") == std::string::npos ||
         text.find_first_of("$%") != std::string::npos || text.find("€") != std::string::npos ||
         (text.front() >= '0' && text.front() <= '9' && text.find(' ') != std::string::npos);
}

bool has_texts_like_numbers(const ColumnProfile& column) {
  const auto numbers =
      std::ranges::count_if(column.values, [](const auto& entry) { return looks_like_number(entry.first); });
  return 4 * static_cast<std::size_t>(numbers) > 3 * column.values.size();
}

constexpr const char* kTooManyTexts = "too many texts";

std::string reason_to_ignore(const ColumnProfile& column, std::uint64_t rows) {
  constexpr std::size_t kMaxFeaturesOfColumn = 100;
  if (column.values.empty() && column.formulas_without_value > 0) return "formulas have no saved values";
  if (column.values.size() < 2) return column.values.empty() ? "no values" : "only one value";
  if (divides_rows(column)) return "divides the rows";
  if (names_rows(column, rows)) {
    // Towns and blood pressures such as "120/80" differ in most rows, too.
    const bool is_no_name = column.kind == FieldKind::text && !has_name_of_identifier(column) &&
                            (column.has_repeated_values || has_texts_like_numbers(column));
    return is_no_name ? kTooManyTexts : "names the rows";
  }
  if (column.kind == FieldKind::text && column.values.size() > kMaxFeaturesOfColumn) return kTooManyTexts;
  return "";
}

// A column without a value in the training rows cannot be filled. With a few values, that depends on the seed.
void ignore_empty_columns(const CsvTable& sample, CsvProposal& proposal) {
  const auto rows = static_cast<std::uint32_t>(sample.fields.rows);
  std::vector<bool> is_test = sample.rows.is_test;
  if (!proposal.split && rows > 0) {
    is_test.resize(rows);
    const std::uint32_t test_rows = test_row_count(rows, Preparation::kDefaultTestShare);
    const Split split = keyed_split(rows, test_rows, CsvProposal::kSeed);
    for (const std::uint32_t row : split.test) is_test[row] = true;
  }
  for (std::size_t i = 0; i < sample.fields.columns; ++i) {
    std::size_t values = 0;
    std::size_t training_values = 0;
    for (std::size_t row = 0; row < rows; ++row) {
      if (std::isnan(sample.fields.row(row)[i])) continue;
      ++values;
      training_values += is_test[row] ? 0 : 1;
    }
    std::string& reason = proposal.reasons_to_ignore[sample.load.columns.features[i].index];
    if (values < kSampledValuesOfColumn && 2 * values < rows) reason = "too few values";
    if (training_values == 0) reason = "no values in training";
  }
}

// Leaves out the columns that repeat the label, and doubts others.
void ignore_leaks(const CsvTable& sample, CsvProposal& proposal) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  const std::string& label = columns[proposal.label].name;
  const std::vector<Leak> leaks = find_leaks(sample.load.columns, sample.fields, sample.rows);
  const auto partial = std::ranges::count(leaks, Leak::Kind::of_one_class, &Leak::kind);
  for (const Leak& leak : leaks) {
    const std::string& name = columns[leak.column].name;
    // If many columns each tell a class, they are more likely the traits that define the classes.
    const bool is_ignored =
        leak.kind == Leak::Kind::by_value || (leak.kind == Leak::Kind::of_one_class && partial == 1);
    if (is_ignored && leaks.size() < sample.fields.columns) {
      proposal.reasons_to_ignore[leak.column] = "gives the label away";
      doubt_config(proposal, fmt::format(R"(column "{}" is ignored, because it {}; )"
                                         R"(if it is known before the label is, remove it from "ignore")",
                                         name, what_leak_tells(leak, label)));
    } else {
      proposal.doubts.push_back(doubt_of_leak(leak, name, label));
    }
  }
}

// Test rows that a column marks need no holder.
std::uint64_t holders_in(const CsvRows& rows) {
  LabelIndex holders;
  for (std::size_t row = 0; row < rows.placement_values.size(); ++row)
    if (rows.is_test.empty() || !rows.is_test[row]) (void)holders(rows.placement_values[row]);
  return sorted_classes(holders.names()).names.size();
}

// Reads a sample as a run would, corrects the proposal by what it shows, and trains on it.
void try_sample(const ProposalRequest& request, CsvProposal& proposal) {
  const CsvFilesSource::Options options = data_of_proposal(request, proposal);
  CsvTable sample = read_sample(options, proposal);
  const bool has_holders = proposal.holder || !proposal.file_miners.empty();
  if (proposal.holder) proposal.miners = holders_in(sample.rows);
  proposal.compares = has_holders && proposal.miners > 1;
  ignore_empty_columns(sample, proposal);
  keep_features(proposal, sample);
  if (sample.fields.columns == 0) throw UserError(fmt::format("{}: no column is left for features", sample.place));
  ignore_leaks(sample, proposal);
  proposal.doubts.push_back(doubt_of_single_rows(options.label, sample.rows.classes));
  proposal.doubts.push_back(doubt_of_unknown_class(options.label, sample.rows.classes.index.names()));
  for (std::string& doubt : doubts_of_placeholders(sample.header, sample.load.columns, sample.fields, sample.rows))
    proposal.doubts.push_back(std::move(doubt));
  keep_features(proposal, sample);
  proposal.doubts.push_back(doubt_of_spread_label(sample.header, sample.load.columns, sample.fields, sample.rows));
  const Dataset data =
      CsvSource{options}.prepare(raw_of_table(std::move(sample), request.file, options), {.seed = CsvProposal::kSeed});
  if (!has_holders) proposal.miners = std::min<std::uint64_t>(proposal.miners, data.train_count);
  // A threshold is chosen on the training rows, and needs both classes there.
  const std::span<const std::uint32_t> labels = data.train().labels;
  if (std::ranges::adjacent_find(labels, std::not_equal_to<>{}) == labels.end()) proposal.has_rare_outcome = false;
  try_proposal(data, proposal);
}

// Empty unless a column of texts is meant to hold numbers or dates. A few such texts may be categories, such as
// "20-29".
std::string doubt_of_numbers_as_texts(const ColumnProfile& column, bool is_ignored_for_texts) {
  if (!has_texts_like_numbers(column) || has_name_of_identifier(column) ||
      (column.values.size() <= CsvProposal::kMostClasses && !is_ignored_for_texts))
    return {};
  const auto is_pair = [](const auto& entry) { return std::ranges::count(entry.first, '/') == 1; };
  if (2 * static_cast<std::size_t>(std::ranges::count_if(column.values, is_pair)) > column.values.size())
    return fmt::format(R"(column "{}" has two numbers in a field, such as "{}", and is taken for texts; split it into )"
                       "two columns",
                       column.name, config::shown_text(std::ranges::find_if(column.values, is_pair)->first));
  const auto is_time = [](const auto& entry) {
    const std::string& text = entry.first;
    return text.find(':') != std::string::npos && text.find_first_not_of("0123456789:") == std::string::npos;
  };
  if (2 * static_cast<std::size_t>(std::ranges::count_if(column.values, is_time)) > column.values.size())
    return fmt::format(R"(column "{}" has times without a date, such as "{}", and is taken for texts; to use them as )"
                       "numbers, write them in hours or minutes",
                       column.name, config::shown_text(std::ranges::find_if(column.values, is_time)->first));
  return fmt::format(R"(column "{}" looks like numbers or dates, but is taken for texts; write them in one form, such )"
                     "as 1234.5 or 2024-03-31",
                     column.name);
}

void doubt_texts(CsvProposal& proposal) {
  const CsvProfile& profile = proposal.profile;
  std::set<std::string> strays;
  for (const ColumnProfile& column : profile.columns)
    strays.insert(column.stray_texts.begin(), column.stray_texts.end());
  for (const std::string& text : strays)
    if (text.starts_with('<') || text.starts_with('>'))
      doubt_config(
          proposal,
          fmt::format(
              R"("{}" looks like a limit of measurement, but would become the column's mean; replace it by a number)",
              text));
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!proposal.split && column.values.size() == 2 && proposal.reasons_to_ignore[i] == "divides the rows")
      doubt_config(proposal, fmt::format(R"(column "{}" is ignored, and the test rows are drawn at random; to use it )"
                                         R"(as "split_column", write "train" and "test" in it)",
                                         column.name));
    if (column.kind != FieldKind::text || i == proposal.group) continue;
    std::vector<std::string> texts;
    for (const auto& [text, count] : column.values) texts.push_back(text);
    doubt_config(proposal, doubt_of_numbers_as_texts(column, proposal.reasons_to_ignore[i] == kTooManyTexts));
    if (proposal.reasons_to_ignore[i].empty()) proposal.doubts.push_back(doubt_of_spellings(column.name, texts));
  }
}

// A table of survival has the time until the event or the last visit. It is short for those who had the event.
void doubt_follow_up(CsvProposal& proposal) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (proposal.is_feature(i) && may_be_time_until(columns[i], columns[proposal.label]))
      doubt_config(
          proposal,
          fmt::format(
              R"(column "{}" may be the time of follow-up, which is not known before "{}" is; if so, the scores )"
              R"(are too good until you add it to "ignore")",
              columns[i].name, columns[proposal.label].name));
}

bool has_one_value(config::TableReader table, const std::string& name) {
  const std::optional<std::size_t> column = table.find_column(name);
  std::set<std::string> values;
  while (column && values.size() <= 1 && table.next())
    if (const std::string_view text = table.text(*column); !text.empty() && !config::is_usual_missing_text(text))
      values.insert(config::spelling_key(text));
  return values.size() <= 1;
}

// Each file is a miner. A column that would name the miners then only repeats the file.
void place_by_files(std::span<const std::string> files, CsvProposal& proposal) {
  proposal.file_miners = names_of_files(files);
  proposal.miners = files.size();
  if (proposal.holder) proposal.reasons_to_ignore[*proposal.holder] = "the files are the miners";
  proposal.holder.reset();
}

void ignore_lacking_columns(CsvProposal& proposal) {
  for (std::size_t i = 0; i < proposal.profile.columns.size(); ++i) {
    const ColumnProfile& column = proposal.profile.columns[i];
    if (column.lacking.empty()) continue;
    if (i == proposal.label || i == proposal.holder)
      throw UserError(fmt::format(R"({}: has no column "{}", which is {}; give it this name in every file)",
                                  column.lacking.front(), column.name,
                                  i == proposal.label ? "to be predicted" : "to name the miners"));
    if (!proposal.reasons_to_ignore[i].empty()) continue;
    proposal.reasons_to_ignore[i] = "not in every file";
    doubt_config(
        proposal,
        fmt::format(
            R"(column "{}" is ignored, because it is missing in {}; to use it, give it this name in every file)",
            column.name, fmt::join(column.lacking, ", ")));
  }
}

// The positive class is the larger of two numbers, or the rarer of two texts.
bool is_rare_outcome(const ColumnProfile& label) {
  if (label.values.size() != 2) return false;
  const auto& [first, first_rows] = *label.values.begin();
  const auto& [second, second_rows] = *label.values.rbegin();
  const bool is_first_larger = sorted_classes({first, second}).class_of[0] == 1;
  std::uint64_t others = std::max(first_rows, second_rows);
  if (label.kind == FieldKind::number) others = is_first_larger ? second_rows : first_rows;
  return TestRows{.most_frequent_class = static_cast<double>(others) / static_cast<double>(first_rows + second_rows)}
      .has_rare_outcome();
}

// The first column that marks test rows, if every file has it.
std::optional<std::size_t> find_split(const CsvProposal& proposal) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (i != proposal.label && i != proposal.holder && columns[i].lacking.empty() && marks_test_rows(columns[i]))
      return i;
  return std::nullopt;
}

std::size_t column_of_option(const ProposalRequest& request, const std::string& name, std::string_view option) {
  try {
    return open_again(request, request.file).column_index(name);
  } catch (const UserError& error) {
    throw UserError(fmt::format("{}: {}", option, error.what()));
  }
}

std::size_t choose_label(const ProposalRequest& request, const CsvProfile& profile) {
  if (!request.label.empty()) return column_of_option(request, request.label, "--label");
  if (const std::optional<std::size_t> label = guess_label(profile)) return *label;
  if (profile.columns.size() == 1)
    throw UserError(
        fmt::format("{}: has only one column; expected features and a label, so check the file, or set "
                    "--format separator=…",
                    request.file));
  throw UserError(fmt::format("{}: no column has 2 to {} different values; name the one to predict with --label",
                              request.file, CsvProposal::kMostClasses));
}

// With several files, a guessed column names the rows' holders only if it has one value in each file.
std::optional<std::size_t> choose_holder(const ProposalRequest& request, const std::vector<std::string>& files,
                                         const CsvProposal& proposal) {
  if (!request.holder.empty()) return column_of_option(request, request.holder, "--miners");
  const std::optional<std::size_t> holder = guess_holder(proposal.profile, proposal.label);
  if (!holder || files.size() == 1) return holder;
  for (const std::string& file : files)
    if (!has_one_value(open_again(request, file), proposal.profile.columns[*holder].name)) return std::nullopt;
  return holder;
}

}  // namespace

CsvProposal propose_learning(const ProposalRequest& request) {
  CsvProposal proposal;
  CsvProfile& profile = proposal.profile;
  std::vector<std::string> files{request.file};
  files.insert(files.end(), request.more_files.begin(), request.more_files.end());
  (void)names_of_files(files);  // refuses a file that is listed twice
  profile = profile_csv_files(files, {.format = request.format, .column = request.label});
  proposal.label = choose_label(request, profile);
  proposal.holder = choose_holder(request, files, proposal);
  const ColumnProfile& predicted = profile.columns[proposal.label];
  proposal.is_label_by_place = request.label.empty() && !has_name_of_label(predicted);
  proposal.predicts_number = request.target ? request.target == Target::numbers : holds_quantity(predicted);
  proposal.split = find_split(proposal);
  settle_stray_texts(proposal);
  settle_markers(proposal);
  for (std::size_t i = 0; i < profile.columns.size(); ++i)
    proposal.reasons_to_ignore.push_back(i == proposal.label || i == proposal.holder || i == proposal.split
                                             ? ""
                                             : reason_to_ignore(profile.columns[i], profile.rows));
  if (files.size() > 1 && request.holder.empty()) place_by_files(files, proposal);
  ignore_lacking_columns(proposal);
  proposal.group = guess_group(proposal, files, {.format = request.format, .column = request.label});
  if (proposal.group) proposal.reasons_to_ignore[*proposal.group].clear();
  proposal.has_rare_outcome = !proposal.predicts_number && is_rare_outcome(predicted);
  if (proposal.holder) proposal.miners = profile.columns[*proposal.holder].values.size();
  try {
    try_sample(request, proposal);
  } catch (const UserError& problem) {
    proposal.doubts.push_back("a run of this config will be refused: " + problem.lines().front());
  }
  doubt_texts(proposal);
  doubt_follow_up(proposal);
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    if (!proposal.reasons_to_ignore[i].empty()) continue;
    const ColumnProfile& column = profile.columns[i];
    proposal.has_missing = proposal.has_missing || column.missing > 0;
    proposal.doubts.insert(proposal.doubts.end(), column.doubts.begin(), column.doubts.end());
  }
  std::erase(proposal.doubts, "");
  return proposal;
}

}  // namespace stakemine::learning
