// SPDX-License-Identifier: Apache-2.0
#include "learning/data/column_guesses.hpp"

#include "stakemine/learning/csv_proposal.hpp"

#include "input/text/cell_text.hpp"
#include "learning/data/csv_rows.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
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
constexpr std::array<std::string_view, 14> kFates{"death",       "died",   "storben", "mortality", "survi",
                                                  "readmit",     "expire", "deceas",  "dead",      "alive",
                                                  "vitalstatus", "fatal",  "relapse", "recurr"};
constexpr std::array<std::string_view, 4> kSureLabelWords{"label", "labels", "target", "outcome"};
constexpr std::array<std::string_view, 17> kLabelParts{
    "label",  "target",  "outcome",  "class",     "diagnos", "result",    "event", "response", "status",
    "stroke", "disease", "malignan", "complicat", "churn",   "attrition", "fraud", "spam"};
// Such a quantity is more often predicted than given.
constexpr std::array<std::string_view, 7> kAmountWords{"los", "stay", "cost", "costs", "charges", "price", "wage"};
// With one of these words, a name such as "smoking_status" describes what is known before.
constexpr std::array<std::string_view, 11> kFeatureParts{
    "marital", "smok", "employ", "insur", "menopaus", "history", "prior", "previous", "family", "baseline", "deadline"};
// A column with one of these names, or with one of the first seven as a word, describes a row and is no label.
constexpr std::array<std::string_view, 18> kNoLabelNames{
    "sex", "gender", "geschlecht", "male",   "female", "race", "ethnicity", "ancestry", "mf",
    "age", "year",   "month",      "source", "region", "arm",  "treatment", "treat",    "trt"};
// The names of columns whose 1 marks a test row, and of other columns that divide the rows for training.
constexpr std::array<std::string_view, 11> kTestNames{"istest",  "istestset",    "istestrow", "istesting",
                                                      "testset", "testrow",      "intest",    "isholdout",
                                                      "holdout", "isvalidation", "isval"};
constexpr std::array<std::string_view, 9> kDivisionNames{"istrain", "istraining", "istrainset", "trainset", "split",
                                                         "fold",    "kfold",      "cvfold",     "traintest"};
constexpr std::array<std::string_view, 13> kHolderWords{"hospital", "clinic",  "klinik",     "klinikum", "krankenhaus",
                                                        "site",     "center",  "centre",     "ward",     "bank",
                                                        "practice", "zentrum", "institution"};
// The first eight mark an identifier by themselves.
constexpr std::array<std::string_view, 11> kIdentifierWords{"id",   "nr",         "no",   "nummer", "mrn",   "uuid",
                                                            "guid", "identifier", "code", "name",   "number"};

bool is_listed_in(WordList list, std::string_view word) {
  return std::ranges::find(list, word) != list.end();
}

std::vector<std::string> plain_words(const ColumnProfile& column) {
  std::vector<std::string> words = config::words_of_name(column.name);
  for (std::string& word : words) word = config::spelling_key(word);
  return words;
}

bool has_word_of(const ColumnProfile& column, WordList list) {
  return std::ranges::any_of(plain_words(column), [&](const std::string& word) { return is_listed_in(list, word); });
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
  // Wards have numbers such as 2.1, too. But "days_in_hospital" names nobody.
  if (!column.has_whole_numbers && (last != "ward" || !column.has_repeated_values)) return 0;
  return words.size() == 1 || has_name_of_holder(column) ? 2 : 0;
}

// Such as "patientunitstayid" and "subjectnumber". Words such as "uricacid" and "lipid" end with "id", too.
bool is_joined_identifier(std::string_view key) {
  constexpr std::array<std::string_view, 19> kOwners{
      "patient",   "pat",  "subject", "sample", "record",      "case",   "user",     "person", "visit", "encounter",
      "admission", "stay", "hadm",    "study",  "participant", "member", "customer", "row",    "unique"};
  constexpr std::array<std::string_view, 7> kEnds{"id", "pid", "no", "nr", "nbr", "num", "number"};
  constexpr std::array<std::string_view, 6> kWholeNames{"pid", "uid", "eid", "patient", "subject", "participant"};
  return is_listed_in(kWholeNames, key) || std::ranges::any_of(kEnds, [&](std::string_view end) {
           if (!key.ends_with(end)) return false;
           const std::string_view owner = key.substr(0, key.size() - end.size());
           return std::ranges::any_of(kOwners, [&](std::string_view word) { return owner.ends_with(word); });
         });
}

// Such as 59 equal rows of 60, from which nothing can be learned.
bool is_nearly_constant(const ColumnProfile& column) {
  constexpr std::uint64_t kFewRows = 5, kRowsForEach = 20;
  std::uint64_t all = 0;
  std::uint64_t most = 0;
  for (const auto& [text, count] : column.values) {
    all += count;
    most = std::max(most, count);
  }
  return !column.has_class_like_marker() && all - most < kFewRows && kRowsForEach * (all - most) < all;
}

// A column that may be the label.
struct LabelCandidate {
  std::size_t column = 0;
  std::string key;
  bool has_two_classes = false;
  bool is_unlikely = false;  // It is nearly constant, or named like a holder or a feature.

  [[nodiscard]] bool mentions(std::string_view word) const { return key.find(word) != std::string::npos; }
  [[nodiscard]] bool mentions_any(WordList words) const {
    return std::ranges::any_of(words, [this](std::string_view word) { return mentions(word); });
  }
};

std::vector<LabelCandidate> candidates_for_label(const CsvProfile& profile) {
  std::vector<LabelCandidate> candidates;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!may_be_label(column) || divides_rows(column)) continue;
    LabelCandidate& candidate = candidates.emplace_back(LabelCandidate{
        .column = i, .key = config::name_key(column.name), .has_two_classes = column.values.size() <= 2});
    candidate.is_unlikely = is_nearly_constant(column) || is_listed_in(kNoLabelNames, candidate.key) ||
                            has_word_of(column, std::span{kNoLabelNames}.first(7)) || likeness_to_holder(column) > 0 ||
                            candidate.mentions_any(kFeatureParts);
  }
  return candidates;
}

// A "y" is a coordinate, unless it is the last column.
std::optional<std::size_t> quantity_named_like_label(const CsvProfile& profile) {
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    if (!holds_quantity(profile.columns[i])) continue;
    const std::string key = config::name_key(profile.columns[i].name);
    if (is_listed_in(kSureLabelWords, key) || (key == "y" && i + 1 == profile.columns.size())) return i;
  }
  return std::nullopt;
}

// The columns that say something about a row. Identifiers, holders and the like may stand before and after them.
std::vector<std::size_t> describing_columns(const CsvProfile& profile) {
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    const bool is_identifier = names_rows(column, profile.rows) && (i == 0 || has_name_of_identifier(column));
    if (!column.values.empty() && column.kind != FieldKind::date && !divides_rows(column) && !is_identifier &&
        likeness_to_holder(column) == 0)
      columns.push_back(i);
  }
  return columns;
}

// The guess if no name speaks for a column of classes, and the last column has none.
std::size_t label_by_position(const CsvProfile& profile, std::span<const LabelCandidate> candidates,
                              std::span<const std::size_t> describing) {
  std::optional<std::size_t> last_pair, last_likely;
  for (const LabelCandidate& candidate : candidates) {
    if (candidate.is_unlikely) continue;
    if (candidate.has_two_classes && candidate.column == describing.front()) return candidate.column;
    (candidate.has_two_classes ? last_pair : last_likely) = candidate.column;
  }
  std::optional<std::size_t> amount;
  for (const std::size_t i : describing)
    if (holds_quantity(profile.columns[i]) && has_word_of(profile.columns[i], kAmountWords)) amount = i;
  if (amount) return *amount;
  if (last_pair) return *last_pair;
  const ColumnProfile& last = profile.columns[describing.back()];
  if (holds_quantity(last) && !is_listed_in(kNoLabelNames, config::name_key(last.name))) return describing.back();
  if (!last_likely && likeness_to_holder(profile.columns[candidates.back().column]) > 0) return describing.back();
  return last_likely.value_or(candidates.back().column);
}

// Neighbouring amounts are about equally frequent, so their histogram has one peak and a thin tail. The codes of
// classes have similar frequencies, or unrelated ones.
bool has_histogram_of_amounts(const ColumnProfile& column) {
  constexpr double kMinPeakOverTail = 8, kMaxRoughness = 1.3;
  std::map<double, double> rows_of;
  for (const auto& [text, count] : column.values)
    if (double number = 0; config::parse_number(text, number)) rows_of[number] += static_cast<double>(count);
  double all = 0, peak = 0, last = 0, steps = 0;
  for (const auto& [number, rows] : rows_of) {
    all += rows;
    peak = std::max(peak, rows);
    steps += std::abs(rows - last);
    last = rows;
  }
  // With a single peak, the steps up and down add up to twice its height.
  return peak > kMinPeakOverTail * last && steps + last <= kMaxRoughness * 2 * peak && 2 * peak < all;
}

// Returns the column of the first fitting candidate that mentions a word. Earlier words have priority.
std::optional<std::size_t> first_mentioning(std::span<const LabelCandidate> candidates, WordList words,
                                            bool (*fits)(const LabelCandidate&)) {
  for (const std::string_view word : words)
    for (const LabelCandidate& candidate : candidates)
      if (candidate.mentions(word) && fits(candidate)) return candidate.column;
  return std::nullopt;
}

bool is_likely_label(const LabelCandidate& candidate) {
  return !candidate.is_unlikely;
}

bool is_likely_pair(const LabelCandidate& candidate) {
  return candidate.has_two_classes && !candidate.is_unlikely;
}

// A death stays the outcome even if it is rare.
bool is_fate_of_pair(const LabelCandidate& candidate) {
  return candidate.has_two_classes && !candidate.mentions_any(kFeatureParts);
}

// Uses weaker hints than a label's usual name: parts of names, and the last position.
// \param last is the last describing column if that is a likely label, and null otherwise.
std::optional<std::size_t> label_by_weak_hints(const CsvProfile& profile, std::span<const LabelCandidate> candidates,
                                               const LabelCandidate* last) {
  if (last != nullptr && last->mentions_any(kLabelParts) && profile.columns[last->column].kind == FieldKind::text)
    return last->column;
  if (const auto column = first_mentioning(candidates, kLabelParts, is_likely_pair)) return column;
  if (const auto column = first_mentioning(candidates, kFates, is_likely_label)) return column;
  if (last != nullptr) return last->column;
  return first_mentioning(candidates, kLabelParts, is_likely_label);
}

}  // namespace

bool is_name_of_amount(std::string_view name) {
  constexpr std::array<std::string_view, 24> kAmounts{"amount",  "charge", "fee",     "bill",     "salary",  "income",
                                                      "revenue", "sales",  "spend",   "expenses", "payment", "kosten",
                                                      "preis",   "eur",    "usd",     "gbp",      "chf",     "days",
                                                      "nights",  "hours",  "minutes", "duration", "tage",    "dauer"};
  constexpr std::array<std::string_view, 20> kClasses{
      "class", "category", "cat", "range",  "band",   "bracket", "level",  "tier",    "group",    "grade",
      "type",  "code",     "id",  "status", "center", "centre",  "method", "outcome", "quartile", "label"};
  bool has_amount = false;
  for (const std::string& written : config::words_of_name(name)) {
    const std::string word = config::spelling_key(written);
    if (is_listed_in(kClasses, word)) return false;
    has_amount = has_amount || is_listed_in(kAmountWords, word) || is_listed_in(kAmounts, word);
  }
  return has_amount;
}

bool holds_quantity(const ColumnProfile& column) {
  constexpr std::size_t kMaxGrades = 10, kFewValues = 4;
  const std::size_t values = column.values.size();
  if (column.kind != FieldKind::number) return false;
  // Tariffs and days repeat as classes do. But a "cost" of 1, 2 or 3 is a grade.
  if (values > 2 && column.greatest > kFewValues && is_name_of_amount(column.name)) return true;
  // Grades may have fractions, but some of them would repeat.
  if (values <= kMaxGrades) return values > kFewValues && !column.has_whole_numbers && !column.has_repeated_values;
  // A small table cannot have many different numbers. But classes would be whole numbers, and would repeat. Counts such
  // as days leave gaps between their rare large values.
  std::uint64_t rows = 0;
  bool has_single_row = false;
  for (const auto& [text, count] : column.values) {
    rows += count;
    has_single_row = has_single_row || count == 1;
  }
  const bool is_count =
      has_single_row && column.least >= 0 && column.least <= 1 && column.greatest >= 2 * static_cast<double>(values);
  return values > CsvProposal::kMostClasses || !column.has_whole_numbers || rows < 2 * values || is_count ||
         has_histogram_of_amounts(column);
}

bool marks_test_rows(const ColumnProfile& column) {
  bool has_test = false;
  bool has_training = false;
  bool says_train = false;
  for (const auto& [text, count] : column.values) {
    const std::optional<bool> mark = marks_test_row(text);
    if (!mark) return false;
    (*mark ? has_test : has_training) = true;
    says_train = says_train || config::spelling_key(text).starts_with("train");
  }
  return has_test && has_training && (says_train || is_listed_in(kTestNames, config::name_key(column.name)));
}

bool divides_rows(const ColumnProfile& column) {
  const std::string key = config::name_key(column.name);
  return marks_test_rows(column) || (column.values.size() <= CsvProposal::kMostClasses &&
                                     (is_listed_in(kDivisionNames, key) || is_listed_in(kTestNames, key)));
}

std::optional<std::size_t> guess_label(const CsvProfile& profile) {
  const std::vector<LabelCandidate> candidates = candidates_for_label(profile);
  const std::optional<std::size_t> quantity = quantity_named_like_label(profile);
  if (candidates.empty()) return quantity;
  // One of several diagnoses is often known before the outcome.
  std::optional<std::size_t> diagnosis;
  for (const std::string_view name : kLabelNames) {
    const auto found = std::ranges::find(candidates, name, &LabelCandidate::key);
    if (found == candidates.end()) continue;
    if (found->has_two_classes || !found->mentions("diagnos")) return found->column;
    diagnosis = found->column;
  }
  const std::vector<std::size_t> describing = describing_columns(profile);
  if (describing.empty()) return candidates.back().column;
  if (const auto column = first_mentioning(candidates, kFates, is_fate_of_pair)) return column;
  if (quantity) return quantity;
  for (const LabelCandidate& candidate : candidates)
    if (is_likely_pair(candidate) && has_word_of(profile.columns[candidate.column], kSureLabelWords))
      return candidate.column;
  const auto last = std::ranges::find(candidates, describing.back(), &LabelCandidate::column);
  const bool is_last = last != candidates.end() && is_likely_label(*last);
  if (is_last && last->has_two_classes) return last->column;
  if (diagnosis) return diagnosis;
  if (const auto column = label_by_weak_hints(profile, candidates, is_last ? &*last : nullptr)) return column;
  return label_by_position(profile, candidates, describing);
}

bool has_name_of_label(const ColumnProfile& column) {
  const LabelCandidate named{.key = config::name_key(column.name)};
  return is_listed_in(kLabelNames, named.key) || named.mentions_any(kFates) || named.mentions_any(kLabelParts) ||
         has_word_of(column, kAmountWords);
}

bool may_be_time_until(const ColumnProfile& column, const ColumnProfile& label) {
  constexpr std::array<std::string_view, 3> kEvents{"status", "event", "cens"};
  constexpr std::array<std::string_view, 10> kTimes{"time",   "futime",   "stime",  "rectime",   "rfstime",
                                                    "lenfol", "osmonths", "ostime", "dfsmonths", "pfsmonths"};
  constexpr std::array<std::string_view, 10> kTimeParts{"followup",     "survtime",   "survivaltime", "survivalmonths",
                                                        "survivaldays", "todeath",    "toevent",      "eventtime",
                                                        "deathdate",    "dateofdeath"};
  const LabelCandidate event{.key = config::name_key(label.name)}, time{.key = config::name_key(column.name)};
  const bool ends_interval = time.key == "stop" || time.key == "tstop";  // of a patient with several rows
  return (event.mentions_any(kFates) || event.mentions_any(kEvents)) && !holds_quantity(label) &&
         (holds_quantity(column) || column.kind == FieldKind::date) &&
         (ends_interval || is_listed_in(kTimes, time.key) || time.mentions_any(kTimeParts));
}

bool has_name_of_holder(const ColumnProfile& column) {
  return has_word_of(column, kHolderWords) && std::ranges::all_of(plain_words(column), [](const std::string& word) {
           return is_listed_in(kHolderWords, word) || is_listed_in(kIdentifierWords, word);
         });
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

bool has_name_of_identifier(const ColumnProfile& column) {
  constexpr std::array<std::string_view, 7> kNames{"", "rownames", "rowname", "row", "index", "unnamed0", "rownumber"};
  const std::string key = config::name_key(column.name);
  const std::vector<std::string> words = plain_words(column);
  if (is_listed_in(kNames, key) && (key.empty() || !column.has_repeated_values)) return true;
  if (words.empty()) return false;
  return is_joined_identifier(key) || key.ends_with("nummer") || key.ends_with("mrn") || key.ends_with("identifier") ||
         column.name.ends_with("ID") || words.front() == "id" ||
         is_listed_in(std::span{kIdentifierWords}.first(8), words.back());
}

bool names_rows(const ColumnProfile& column, std::uint64_t rows) {
  constexpr std::size_t kFew = CsvProposal::kMostClasses, kMinTexts = 8;
  const std::size_t values = column.values.size();
  // A column of few different values, such as "smoker_no", is a feature whatever its name.
  if (2 * values > std::min<std::uint64_t>(rows, 2 * kFew) && has_name_of_identifier(column)) return true;
  if (column.kind == FieldKind::text)
    return (values >= kMinTexts && 10 * values >= 9 * rows) || (values > kFew && 3 * values > 2 * rows);
  const bool is_consecutive = column.missing == 0 && column.greatest - column.least == static_cast<double>(rows - 1) &&
                              (column.has_many_values() || values == rows);
  return column.kind == FieldKind::number && rows > kFew && (column.ascends || is_consecutive);
}

}  // namespace stakemine::learning
