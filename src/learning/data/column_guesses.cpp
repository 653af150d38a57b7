// SPDX-License-Identifier: Apache-2.0
#include "learning/data/column_guesses.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/learning/csv_proposal.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

namespace stakemine::learning {
namespace {

using WordList = std::span<const std::string_view>;

// The words that most surely name an outcome come first.
constexpr std::array<std::string_view, 24> kLabelNames{
    "label",     "labels",    "target",   "outcome",  "death",      "died",        "verstorben", "gestorben",
    "deceased",  "mortality", "survived", "survival", "readmitted", "readmission", "class",      "classes",
    "diagnosis", "diagnose",  "result",   "event",    "response",   "status",      "ergebnis",   "y"};
constexpr std::array<std::string_view, 6> kFates{"death", "died", "storben", "mortality", "survi", "readmit"};
constexpr std::array<std::string_view, 9> kLabelParts{"label",  "target", "outcome",  "class", "diagnos",
                                                      "result", "event",  "response", "status"};
// A last column with one of these names is no label.
constexpr std::array<std::string_view, 10> kNoLabelNames{"sex",     "gender", "geschlecht", "split", "istest",
                                                         "istrain", "fold",   "set",        "year",  "source"};
constexpr std::array<std::string_view, 13> kHolderWords{"hospital", "clinic",  "klinik",     "klinikum", "krankenhaus",
                                                        "site",     "center",  "centre",     "ward",     "bank",
                                                        "practice", "zentrum", "institution"};
constexpr std::array<std::string_view, 9> kIdentifierWords{"id",   "nr",   "no",   "nummer", "mrn",
                                                           "uuid", "code", "name", "number"};

bool is_listed_in(WordList list, std::string_view word) {
  return std::ranges::find(list, word) != list.end();
}

std::vector<std::string> plain_words(const ColumnProfile& column) {
  std::vector<std::string> words = config::words_of_name(column.name);
  for (std::string& word : words) word = config::spelling_key(word);
  return words;
}

bool may_be_label(const ColumnProfile& column) {
  const std::size_t values = column.values.size() + (column.has_class_like_marker() ? 1 : 0);
  return values >= 2 && values <= CsvProposal::kMostClasses;
}

// 2: the name is that of a holder, such as "hospital_id". 1: it ends with one, such as "admitting_hospital".
int likeness_to_holder(const ColumnProfile& column) {
  if (column.values.size() < 2 || column.has_many_values() || column.kind == FieldKind::date) return 0;
  std::vector<std::string> words = plain_words(column);
  std::erase_if(words, [](const std::string& word) { return is_listed_in(kIdentifierWords, word); });
  if (words.empty()) return 0;
  std::string_view last = words.back();
  if (last.ends_with("id")) last.remove_suffix(2);
  if (!is_listed_in(kHolderWords, last)) return 0;
  if (column.kind == FieldKind::text) return words.size() == 1 ? 2 : 1;
  return words.size() == 1 && column.has_whole_numbers ? 2 : 0;
}

bool has_name_of_identifier(const ColumnProfile& column) {
  constexpr std::array<std::string_view, 7> kNames{"", "rownames", "rowname", "row", "index", "unnamed0", "rownumber"};
  constexpr std::array<std::string_view, 6> kOwners{"patient", "subject", "sample", "record", "case", "user"};
  const std::string key = config::name_key(column.name);
  const std::vector<std::string> words = plain_words(column);
  if (is_listed_in(kNames, key) && (key.empty() || !column.has_repeated_values)) return true;
  if (words.empty()) return false;
  const bool is_joined = key.ends_with("id") && is_listed_in(kOwners, std::string_view{key}.substr(0, key.size() - 2));
  return is_joined || key.ends_with("nummer") || key.ends_with("mrn") || column.name.ends_with("ID") ||
         words.front() == "id" || is_listed_in(std::span{kIdentifierWords}.first(6), words.back());
}

}  // namespace

std::optional<std::size_t> guess_label(const CsvProfile& profile) {
  std::vector<std::size_t> candidates;
  std::vector<std::string> keys;
  std::size_t last = 0;
  for (std::size_t column = 0; column < profile.columns.size(); ++column) {
    if (!profile.columns[column].values.empty()) last = column;
    if (!may_be_label(profile.columns[column])) continue;
    candidates.push_back(column);
    keys.push_back(config::name_key(profile.columns[column].name));
  }
  if (candidates.empty()) return std::nullopt;
  const auto first_match = [&](WordList words, auto matches) -> std::optional<std::size_t> {
    for (const std::string_view word : words)
      for (std::size_t i = 0; i < keys.size(); ++i)
        if (matches(keys[i], word)) return candidates[i];
    return std::nullopt;
  };
  const auto contains = [](const std::string& key, std::string_view word) {
    return key.find(word) != std::string::npos;
  };
  if (const auto column = first_match(kLabelNames, std::equal_to<>{})) return column;
  if (const auto column = first_match(kFates, contains)) return column;
  if (candidates.back() == last && !is_listed_in(kNoLabelNames, keys.back()) &&
      likeness_to_holder(profile.columns[last]) == 0)
    return last;
  return first_match(kLabelParts, contains).value_or(candidates.back());
}

std::optional<std::size_t> guess_holder(const CsvProfile& profile, std::size_t label) {
  std::optional<std::size_t> best;
  int best_likeness = 0;
  for (std::size_t column = 0; column < profile.columns.size(); ++column) {
    const int likeness = column == label ? 0 : likeness_to_holder(profile.columns[column]);
    if (likeness > best_likeness) best = column;
    best_likeness = std::max(best_likeness, likeness);
  }
  return best;
}

bool names_rows(const ColumnProfile& column, std::uint64_t rows) {
  constexpr std::size_t kFew = CsvProposal::kMostClasses, kLeastTexts = 8;
  const std::size_t values = column.values.size();
  // A column of few different values, such as "smoker_no", is a feature whatever its name.
  if (2 * values > std::min<std::uint64_t>(rows, 2 * kFew) && has_name_of_identifier(column)) return true;
  if (column.kind == FieldKind::text) return values >= kLeastTexts && 10 * values >= 9 * rows;
  const bool is_consecutive = column.missing == 0 && column.greatest - column.least == static_cast<double>(rows - 1) &&
                              (column.has_many_values() || values == rows);
  return column.kind == FieldKind::number && rows > kFew && (column.ascends || is_consecutive);
}

}  // namespace stakemine::learning
