// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/csv_proposal.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/learning/csv_files_source.hpp"
#include "stakemine/learning/test_rows.hpp"

#include "learning/data/column_doubts.hpp"
#include "learning/data/column_guesses.hpp"
#include "learning/data/csv_rows.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::learning {
namespace {

config::TableReader open_again(const ProposalRequest& request, const std::string& file) {
  return config::TableReader{file, {.text = {.format = request.format, .column = request.label}}};
}

// Makes a text such as "None" a value in all columns, unless a column of numbers or dates needs it for missing values.
void keep_as_value(const std::string& marker, CsvProfile& profile) {
  const auto needs_it = [&](const ColumnProfile& column) {
    return column.kind != FieldKind::text && column.markers.contains(marker);
  };
  if (std::ranges::any_of(profile.columns, needs_it)) return;
  std::erase(profile.format.missing_texts, marker);
  for (ColumnProfile& column : profile.columns) {
    auto entry = column.markers.extract(marker);
    if (entry.empty()) continue;
    column.missing -= entry.mapped();
    column.values.insert(std::move(entry));
  }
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
  if (keeps_minus) keep_as_value("-", profile);
  if (keeps_none) keep_as_value("None", profile);
  for (const std::size_t i : {proposal.label, proposal.holder.value_or(proposal.label)}) {
    const ColumnProfile& column = profile.columns[i];
    if (column.kind != FieldKind::text) continue;
    if (column.values.contains("None") && keeps_none)
      proposal.doubts.push_back(fmt::format(R"(column "{}": "None" counts as a value; if it stands for a missing )"
                                            R"(one, add it to "missing_texts" and set "missing" to "fill")",
                                            column.name));
    for (const auto& [marker, count] : column.markers)
      proposal.doubts.push_back(fmt::format(R"(column "{}": "{}" counts as missing, so {} of {} rows are left out; if )"
                                            R"(it is a value, remove it from "missing_texts")",
                                            column.name, marker, count, profile.rows));
    if (!proposal.holder) break;
  }
}

std::string reason_to_ignore(const ColumnProfile& column, std::uint64_t rows) {
  constexpr std::size_t kMostFeaturesOfColumn = 100;
  if (column.values.size() < 2) return column.values.empty() ? "no values" : "only one value";
  if (names_rows(column, rows)) return "names the rows";
  if (column.kind == FieldKind::text && column.values.size() > kMostFeaturesOfColumn) return "too many texts";
  return "";
}

// Reads some rows of the first file as a run would, leaves out the columns that repeat the label, and doubts others.
void try_sample(const ProposalRequest& request, CsvProposal& proposal) {
  constexpr std::uint64_t kSampledRows = 4096;
  const std::uint64_t rows_of_file = proposal.profile.rows / (1 + request.more_files.size());
  const CsvProfile& profile = proposal.profile;
  const ColumnProfile& label = profile.columns[proposal.label];
  config::TableReader table = open_again(request, request.file);
  CsvLoad load{.columns = {.label = proposal.label, .features = {}},
               .target = proposal.predicts_number ? Target::numbers : Target::classes,
               .missing = MissingValues::fill,
               .format = profile.format,
               .block_bytes = std::size_t{4} << 20,
               .row_step = rows_of_file / kSampledRows | 1U};  // An even step could meet only one of two classes.
  for (std::size_t i = 0; i < profile.columns.size(); ++i)
    if (proposal.is_feature(i)) load.columns.features.push_back({i, profile.columns[i].kind});
  if (load.columns.features.empty()) return;
  Matrix fields;
  const CsvRows rows = load_rows(table, load, fields);
  const std::vector<Leak> leaks = find_leaks(load.columns, fields, rows);
  for (const Leak& leak : leaks) {
    const std::string& name = profile.columns[leak.column].name;
    if (leak.kind == Leak::Kind::by_value && leaks.size() < load.columns.features.size()) {
      proposal.reasons_to_ignore[leak.column] = "gives the label away";
      proposal.doubts.push_back(
          fmt::format(R"(column "{}" is ignored, because it alone tells "{}" in nearly all rows; )"
                      R"(if it is known before the label is, remove it from "ignore")",
                      name, label.name));
    } else {
      proposal.doubts.push_back(doubt_of_leak(name, label.name));
    }
  }
  for (std::string& doubt : doubts_of_placeholders(table.header(), load.columns, fields))
    proposal.doubts.push_back(std::move(doubt));
}

bool looks_like_number(const std::string& text) {
  if (text.find_first_of("0123456789") == std::string::npos) return false;
  return text.find_first_not_of("0123456789.,' -+/:()") == std::string::npos ||
         text.find_first_of("$%") != std::string::npos || text.find("€") != std::string::npos ||
         (text.front() >= '0' && text.front() <= '9' && text.find(' ') != std::string::npos);
}

void doubt_texts(CsvProposal& proposal) {
  const CsvProfile& profile = proposal.profile;
  for (const std::string& text : profile.format.missing_texts)
    if (text.starts_with('<') || text.starts_with('>'))
      proposal.doubts.push_back(fmt::format(
          R"("{}" looks like a limit of measurement, but would become the column's mean; replace it by a number)",
          text));
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (column.kind != FieldKind::text) continue;
    std::vector<std::string> texts;
    for (const auto& [text, count] : column.values) texts.push_back(text);
    const auto numbers = static_cast<std::size_t>(std::ranges::count_if(texts, looks_like_number));
    if (numbers > CsvProposal::kMostClasses && 4 * numbers > 3 * texts.size())
      proposal.doubts.push_back(fmt::format(R"(column "{}" looks like numbers or dates, but is taken for texts; write )"
                                            "them in one form, such as 1234.5 or 2024-03-31",
                                            column.name));
    if (proposal.reasons_to_ignore[i].empty()) proposal.doubts.push_back(doubt_of_spellings(column.name, texts));
  }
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
    proposal.doubts.push_back(fmt::format(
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
  const std::uint64_t others = label.kind != FieldKind::number ? std::max(first_rows, second_rows)
                               : is_first_larger               ? second_rows
                                                               : first_rows;
  return TestRows{.most_frequent_class = static_cast<double>(others) / static_cast<double>(first_rows + second_rows)}
      .has_rare_outcome();
}

std::uint64_t count_miners(const ProposalRequest& request, std::span<const std::string> files,
                           const CsvProposal& proposal, const std::string& holder) {
  LabelIndex holders;
  for (const std::string& file : files) {
    config::TableReader table = open_again(request, file);
    add_holders(table, proposal.profile.format, holder, proposal.profile.columns[proposal.label].name, holders);
  }
  return sorted_classes(holders.names()).names.size();
}

}  // namespace

CsvProposal propose_learning(const ProposalRequest& request) {
  CsvProposal proposal;
  CsvProfile& profile = proposal.profile;
  std::vector<std::string> files{request.file};
  files.insert(files.end(), request.more_files.begin(), request.more_files.end());
  (void)names_of_files(files);  // refuses a file that is listed twice
  profile = profile_csv_files(files, {.format = request.format, .column = request.label});
  const auto named = [&](const std::string& name, std::string_view option) {
    try {
      return open_again(request, request.file).column_index(name);
    } catch (const UserError& error) {
      throw UserError(fmt::format("{}: {}", option, error.what()));
    }
  };
  const std::optional<std::size_t> label =
      request.label.empty() ? guess_label(profile) : named(request.label, "--label");
  if (!label)
    throw UserError(fmt::format("{}: no column has 2 to {} different values; name the one to predict with --label",
                                request.file, CsvProposal::kMostClasses));
  proposal.label = *label;
  proposal.holder = request.holder.empty() ? guess_holder(profile, *label) : named(request.holder, "--miners");
  const ColumnProfile& predicted = profile.columns[*label];
  proposal.predicts_number = predicted.kind == FieldKind::number && predicted.values.size() > CsvProposal::kMostClasses;
  settle_markers(proposal);
  for (std::size_t i = 0; i < profile.columns.size(); ++i)
    proposal.reasons_to_ignore.push_back(
        i == *label || i == proposal.holder ? "" : reason_to_ignore(profile.columns[i], profile.rows));
  if (files.size() > 1 && request.holder.empty()) place_by_files(files, proposal);
  ignore_lacking_columns(proposal);
  proposal.has_rare_outcome = is_rare_outcome(predicted);
  try {
    try_sample(request, proposal);
  } catch (const UserError& problem) {
    proposal.doubts.push_back("a run of this config will be refused: " + problem.lines().front());
  }
  doubt_texts(proposal);
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    if (!proposal.reasons_to_ignore[i].empty()) continue;
    const ColumnProfile& column = profile.columns[i];
    proposal.has_missing = proposal.has_missing || column.missing > 0;
    proposal.doubts.insert(proposal.doubts.end(), column.doubts.begin(), column.doubts.end());
  }
  std::erase(proposal.doubts, "");
  if (proposal.holder) proposal.miners = count_miners(request, files, proposal, profile.columns[*proposal.holder].name);
  return proposal;
}

}  // namespace stakemine::learning
