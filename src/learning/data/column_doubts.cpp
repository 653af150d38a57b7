// SPDX-License-Identifier: Apache-2.0
#include "learning/data/column_doubts.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "learning/data/column_guesses.hpp"
#include "learning/data/group_guess.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::learning {
namespace {

constexpr std::size_t kRowsForPlaceholders = 4096;

using ValueAndLabel = std::pair<double, std::uint32_t>;

// The distribution of the labels in the sampled rows.
struct LabelShares {
  double classes = 0;
  double minority = 0;  // rows that do not have the most frequent label
  double alike = 0;     // the probability that two rows have the same label
};

LabelShares shares_of_labels(const std::vector<std::uint32_t>& labels, std::span<const std::size_t> rows) {
  std::map<std::uint32_t, double> counts;
  for (const std::size_t row : rows) counts[labels[row]] += 1;
  const auto all = static_cast<double>(rows.size());
  LabelShares shares{.classes = static_cast<double>(counts.size()), .minority = all};
  for (const auto& [label, count] : counts) {
    shares.minority = std::min(shares.minority, all - count);
    shares.alike += count * count / (all * all);
  }
  return shares;
}

// A measurement such as the weight repeats in all rows of a patient, and so does the label. A model reads it as a
// quantity, so only its order can give the label away. A code has few values, or many rows for each whole number.
bool is_measurement(std::span<const ValueAndLabel> sorted, FieldKind kind, double values) {
  constexpr double kMaxCodes = 12, kMaxRowsOfPatient = 8;
  if (kind == FieldKind::text || values <= kMaxCodes) return false;
  const auto has_fraction = [](const ValueAndLabel& entry) { return entry.first != std::floor(entry.first); };
  return kind == FieldKind::date || static_cast<double>(sorted.size()) <= kMaxRowsOfPatient * values ||
         std::ranges::any_of(sorted, has_fraction);
}

// \param sorted the column's values with their labels. \param columns how many are tested; the more, the more likely is
// a coincidence.
std::optional<Leak::Kind> leak_of_classes(std::span<const ValueAndLabel> sorted, FieldKind kind,
                                          const LabelShares& shares, double columns) {
  constexpr double kMaxErrors = 0.02, kMinSurprise = 9, kMinChanges = 9, kMaxChanges = 0.1;
  double values = 0, errors = 0, changes = 0;  // errors: if each value predicts its most frequent label
  for (std::size_t begin = 0, end = 0; begin < sorted.size(); begin = end) {
    std::size_t most = 0;
    for (std::size_t run = 0; end < sorted.size() && sorted[end].first == sorted[begin].first; ++end) {
      const bool is_change = end > 0 && sorted[end].second != sorted[end - 1].second;
      changes += is_change ? 1 : 0;
      run = is_change ? 1 : run + 1;
      most = std::max(most, run);
    }
    values += 1;
    errors += static_cast<double>(end - begin - most);
  }
  if (shares.classes < 2 || errors > kMaxErrors * shares.minority) return std::nullopt;
  const auto rows = static_cast<double>(sorted.size());
  const double surprise = -std::log(shares.alike) * (rows - values);
  const double by_chance = rows * (1 - shares.alike);
  const bool is_sorted = changes < std::max(shares.classes, kMaxChanges * by_chance);
  if (2 * values <= rows && surprise > kMinSurprise + std::log(columns) &&
      (is_sorted || !is_measurement(sorted, kind, values)))
    return Leak::Kind::by_value;
  if (kind != FieldKind::text && is_sorted && by_chance >= std::max(kMinChanges, 3 * shares.classes))
    return Leak::Kind::by_order;
  return std::nullopt;
}

// Whether a column of codes tells one of several classes from the others.
bool tells_one_class(std::span<const ValueAndLabel> sorted, FieldKind kind, double columns) {
  constexpr std::size_t kMaxCodes = 12, kMaxClasses = 20;
  std::set<double> codes;
  std::map<std::uint32_t, double> rows_of_class;
  for (const auto& [value, label] : sorted) {
    codes.insert(value);
    rows_of_class[label] += 1;
    if (codes.size() > kMaxCodes || rows_of_class.size() > kMaxClasses) return false;
  }
  if (rows_of_class.size() < 3) return false;
  const auto all = static_cast<double>(sorted.size());
  return std::ranges::any_of(rows_of_class, [&](const auto& class_rows) {
    constexpr double kMinRows = 10;
    std::vector<ValueAndLabel> against_rest;
    for (const auto& [value, label] : sorted) against_rest.emplace_back(value, label == class_rows.first ? 1 : 0);
    std::ranges::sort(against_rest);
    const double share = class_rows.second / all;
    const LabelShares shares{.classes = 2,
                             .minority = std::min(class_rows.second, all - class_rows.second),
                             .alike = share * share + (1 - share) * (1 - share)};
    return shares.minority >= kMinRows && leak_of_classes(against_rest, kind, shares, columns) == Leak::Kind::by_value;
  });
}

bool is_proportional(const Matrix& fields, std::size_t column, const std::vector<double>& targets,
                     std::span<const std::size_t> rows) {
  constexpr double kMinRows = 10, kMinSquaredCorrelation = 0.9999;
  double count = 0, mean_x = 0, mean_y = 0, xx = 0, yy = 0, xy = 0;
  for (const std::size_t row : rows) {
    const double x = fields.row(row)[column], y = targets[row];
    if (std::isnan(x)) continue;
    const double dx = x - mean_x, dy = y - mean_y;
    count += 1;
    mean_x += dx / count;
    mean_y += dy / count;
    xx += dx * (x - mean_x);
    yy += dy * (y - mean_y);
    xy += dx * (y - mean_y);
  }
  return count >= kMinRows && xy * xy > kMinSquaredCorrelation * xx * yy;
}

// The placeholders of a column, and the range of its other numbers.
class PlaceholderSearch {
 public:
  void add(double number) {
    constexpr std::array kPlaceholders{-7.0,    -8.0,     -9.0, -77.0, -88.0, -99.0,  -99.9,  -999.0,  -999.9,
                                       -9999.0, -99999.0, 99.0, 999.0, 999.9, 9999.0, 9999.9, 99999.0, 999999.0};
    if (std::isnan(number)) return;
    if ((number <= -7 || number >= 99) && std::ranges::find(kPlaceholders, number) != kPlaceholders.end()) {
      lowest_ = std::min(lowest_, number);
      highest_ = std::max(highest_, number);
      return;
    }
    if (number < least_) {
      second_least_ = std::exchange(least_, number);
      rows_of_least_ = 0;
    }
    rows_of_least_ += number == least_ ? 1 : 0;
    if (number > least_) second_least_ = std::min(second_least_, number);
    greatest_ = std::max(greatest_, number);
  }
  [[nodiscard]] std::optional<double> found() const {
    if (least_ >= greatest_) return std::nullopt;
    if (lowest_ < 0 && is_far_below(lowest_, least_)) return lowest_;
    if (highest_ > 0 && kApart * greatest_ < highest_) return highest_;
    // Any other negative code, such as -200, or -1 among ages, must be whole and must repeat.
    const bool is_code = (least_ == -1 || least_ <= -99) && least_ == std::floor(least_) && rows_of_least_ >= 3 &&
                         second_least_ < greatest_ && second_least_ - least_ >= 7;
    if (is_code && is_far_below(least_, second_least_)) return least_;
    return std::nullopt;
  }

 private:
  static constexpr double kApart = 3;

  static bool is_far_below(double code, double least) { return least >= 0 || (code <= -99 && kApart * least > code); }

  std::size_t rows_of_least_ = 0;
  double lowest_ = 0, highest_ = 0;
  double least_ = std::numeric_limits<double>::infinity(), second_least_ = least_, greatest_ = -least_;
};

// The rows in which a column of two values has one of them, if all these have one class and chance cannot explain it.
std::vector<std::size_t> rows_marked_as_class(const Matrix& fields, std::size_t column,
                                              const std::vector<std::uint32_t>& labels,
                                              std::span<const std::size_t> rows) {
  constexpr double kMinSurprise = 3;
  std::map<double, std::vector<std::size_t>> by_value;
  for (const std::size_t row : rows) {
    const double value = fields.row(row)[column];
    by_value[std::isnan(value) ? 0 : value].push_back(row);
    if (by_value.size() > 2) return {};
  }
  for (auto& entry : by_value) {
    const auto is_alike = [&](std::size_t row) { return labels[row] == labels[entry.second.front()]; };
    const double share = static_cast<double>(std::ranges::count_if(rows, is_alike)) / static_cast<double>(rows.size());
    const double surprise = -std::log(share) * static_cast<double>(entry.second.size());
    if (std::ranges::all_of(entry.second, is_alike) &&
        surprise > kMinSurprise + std::log(static_cast<double>(fields.columns)))
      return std::move(entry.second);
  }
  return {};
}

}  // namespace

std::vector<std::size_t> spaced_rows(std::size_t rows, std::size_t most) {
  const std::size_t count = std::min(rows, most);
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < count; ++i) chosen.push_back(i * rows / count + i * i % 251 % (rows / count));
  return chosen;
}

std::optional<double> find_placeholder(ConstMatrix numbers, std::size_t column) {
  PlaceholderSearch search;
  for (const std::size_t row : spaced_rows(numbers.rows, kRowsForPlaceholders)) search.add(numbers.row(row)[column]);
  return search.found();
}

std::string doubt_of_spread_label(const std::vector<std::string>& header, const CsvColumns& columns,
                                  const Matrix& fields, const CsvRows& rows) {
  constexpr std::size_t kMaxRows = 1024, kShown = 8;
  constexpr double kMaxErrors = 0.05;
  const std::vector<std::uint32_t>& labels = rows.classes.labels;
  if (labels.empty()) return {};
  const std::vector<std::size_t> sampled = spaced_rows(fields.rows, kMaxRows);
  std::vector<std::size_t> unmarked = sampled;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < fields.columns; ++i) {
    const std::vector<std::size_t> marked = rows_marked_as_class(fields, i, labels, sampled);
    if (!marked.empty() &&
        std::erase_if(unmarked, [&](std::size_t row) { return std::ranges::binary_search(marked, row); }) > 0)
      names.push_back(config::shown_text(header[columns.features[i].index]));
  }
  if (names.size() < 2 ||
      shares_of_labels(labels, unmarked).minority > kMaxErrors * shares_of_labels(labels, sampled).minority)
    return {};
  return fmt::format(
      R"(the columns "{}"{} together tell "{}" in nearly all rows, so the scores may be too good; if they )"
      R"(are not known before the label is, add them to "ignore")",
      fmt::join(std::span{names}.first(std::min(kShown, names.size())), R"(", ")"),
      names.size() > kShown ? " and others" : "", config::shown_text(header[columns.label]));
}

std::vector<Leak> find_leaks(const CsvColumns& columns, const Matrix& fields, const CsvRows& rows) {
  constexpr std::size_t kMaxValues = std::size_t{1} << 18, kMinRows = 64, kMaxRows = 1024;
  if (fields.columns == 0) return {};
  const auto sampled = spaced_rows(fields.rows, std::clamp(kMaxValues / fields.columns, kMinRows, kMaxRows));
  const std::vector<std::uint32_t>& labels = rows.classes.labels;
  const LabelShares shares = labels.empty() ? LabelShares{} : shares_of_labels(labels, sampled);
  std::vector<Leak> leaks;
  std::vector<ValueAndLabel> sorted;
  for (std::size_t i = 0; i < fields.columns; ++i) {
    const FieldColumn& column = columns.features[i];
    if (labels.empty()) {
      if (column.kind != FieldKind::text && is_proportional(fields, i, rows.targets, sampled))
        leaks.push_back({column.index, Leak::Kind::by_order});
      continue;
    }
    sorted.clear();
    for (const std::size_t row : sampled) {
      const double value = fields.row(row)[i];  // That it is missing may give the label away, too.
      sorted.emplace_back(std::isnan(value) ? -std::numeric_limits<double>::infinity() : value, labels[row]);
    }
    std::ranges::sort(sorted);
    if (const auto kind = leak_of_classes(sorted, column.kind, shares, static_cast<double>(fields.columns))) {
      leaks.push_back({column.index, *kind});
    } else if (tells_one_class(sorted, column.kind, static_cast<double>(fields.columns))) {
      leaks.push_back({column.index, Leak::Kind::of_one_class});
    }
  }
  return leaks;
}

bool tells_whole_label(const std::vector<Leak>& leaks) {
  return std::ranges::any_of(leaks, [](const Leak& leak) { return leak.kind != Leak::Kind::of_one_class; });
}

std::string what_leak_tells(const Leak& leak, const std::string& label) {
  return fmt::format(R"(alone tells {}"{}" in nearly all rows)",
                     leak.kind == Leak::Kind::of_one_class ? "one class of " : "", config::shown_text(label));
}

std::string doubt_of_leak(const Leak& leak, const std::string& column, const std::string& label) {
  return fmt::format(R"(column "{}" {}, so the scores may be too good; if it is not )"
                     R"(known before the label is, add it to "ignore")",
                     config::shown_text(column), what_leak_tells(leak, label));
}

std::vector<std::string> doubts_of_placeholders(const std::vector<std::string>& header, const CsvColumns& columns,
                                                const Matrix& fields, const CsvRows& rows) {
  std::vector<std::string> doubts;
  // "missing_texts" would also take a true 99 out of the other columns.
  const auto doubt = [&](std::size_t column, const PlaceholderSearch& search) {
    if (const auto number = search.found())
      doubts.push_back(
          fmt::format(R"(column "{}": {} is far from its other numbers; if it stands for a missing value, )"
                      R"(list it in "missing_in_columns", and set "missing" to "fill")",
                      config::shown_text(header[column]), *number));
  };
  PlaceholderSearch of_label;
  for (const double target : rows.targets) of_label.add(target);
  for (const std::string& name : rows.classes.index.names())
    if (double code = 0; config::parse_number(name, code)) of_label.add(code);
  doubt(columns.label, of_label);
  std::vector<PlaceholderSearch> searches(fields.columns);
  for (const std::size_t row : spaced_rows(fields.rows, kRowsForPlaceholders))
    for (std::size_t i = 0; i < fields.columns; ++i) searches[i].add(fields.row(row)[i]);
  for (std::size_t i = 0; i < fields.columns; ++i)
    if (columns.features[i].kind == FieldKind::number) doubt(columns.features[i].index, searches[i]);
  return doubts;
}

std::string doubt_of_spellings(const std::string& column, const std::vector<std::string>& texts,
                               std::string_view counted) {
  std::map<std::string, std::string_view> by_key;
  for (const std::string& text : texts) {
    const auto [known, is_new] = by_key.emplace(config::spelling_key(text), text);
    if (is_new) continue;
    const auto [first, second] = std::minmax<std::string_view>({known->second, text});
    return fmt::format(R"(column "{}": "{}" and "{}" count as two {}, but differ only in case, in accents or how )"
                       "these are stored, or in a full stop; if they mean the same, spell them alike",
                       config::shown_text(column), config::shown_text(first), config::shown_text(second), counted);
  }
  return {};
}

std::string doubt_of_single_rows(const std::string& label, const LabelPart& classes) {
  constexpr std::size_t kRowsForEach = 50, kShown = 4;  // In a small table, true classes may have one row.
  const TextClasses sorted = sorted_classes(classes.index.names());
  std::vector<std::size_t> rows(sorted.names.size());
  for (const std::uint32_t text : classes.labels) ++rows[sorted.class_of[text]];
  std::vector<std::string> singles;
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (rows[i] == 1) singles.push_back(config::shown_text(sorted.names[i]));
  if (singles.empty() || rows.size() < singles.size() + 2 || kRowsForEach * singles.size() > classes.labels.size())
    return {};
  return fmt::format(R"(column "{}": only one row has {}, yet {} counts as a class; if such a row is a sum, a note or )"
                     "a typing error, remove or correct it",
                     config::shown_text(label),
                     quoted_list(std::vector<std::string_view>(singles.begin(), singles.end()), kShown),
                     singles.size() == 1 ? "it" : "each");
}

std::string doubt_of_unknown_class(const std::string& label, const std::vector<std::string>& classes) {
  constexpr std::array<std::string_view, 8> kUnknown{"notavailable", "notapplicable", "notreported", "notrecorded",
                                                     "notknown",     "unknown",       "missing",     "unbekannt"};
  const auto found = std::ranges::find_if(classes, [&](const std::string& text) {
    return std::ranges::find(kUnknown, config::name_key(text)) != kUnknown.end();
  });
  if (classes.size() < 3 || found == classes.end()) return {};
  return fmt::format(R"(column "{}": "{}" counts as a class; if it stands for a missing value, list it in )"
                     R"("missing_in_columns", and set "missing" to "fill")",
                     config::shown_text(label), config::shown_text(*found));
}

std::string doubt_of_repeated_identifier(const config::TableReader& table, std::size_t column) {
  constexpr std::size_t kMinValues = 20, kRowsForEachRepeat = 10;  // Fewer values are more likely wards or devices.
  ColumnProfile named;
  named.name = table.header()[column];
  named.has_repeated_values = true;
  const bool is_person = is_name_of_person(named.name);
  if (named.name.empty() || (!is_person && !has_name_of_identifier(named))) return {};
  std::set<std::string_view> values;
  std::size_t rows = 0;
  for (const std::vector<std::string>& row : table.sample()) {
    if (row[column].empty() || config::is_usual_missing_text(row[column])) continue;
    values.insert(row[column]);
    ++rows;
  }
  if (values.size() < (is_person ? 1 : kMinValues) || kRowsForEachRepeat * (rows - values.size()) < rows) return {};
  return fmt::format(R"(column "{}" has only {} different values in its first {} rows; if it names patients, the same )"
                     "ones are trained on and tested, and the scores may be too good; name it as "
                     R"("group_column")",
                     config::shown_text(named.name), values.size(), rows);
}

namespace {

// If the labels are many different numbers with gaps between them, they are probably amounts rather than classes.
std::string doubt_of_amounts_as_classes(const std::string& label, const std::vector<std::string>& classes) {
  constexpr std::size_t kManyClasses = 20;
  constexpr double kHighestGrade = 4;
  std::set<double> numbers;
  for (const std::string& text : classes) {
    double number = 0;
    const std::size_t digit = text.find_first_of("-0123456789");
    const bool has_letter = std::ranges::any_of(text, [](unsigned char byte) { return std::isalpha(byte) != 0; });
    if (digit == std::string::npos || has_letter || text.find('-', 1) != std::string::npos) return {};
    std::from_chars(text.data() + digit, text.data() + text.size(), number);
    numbers.insert(number);
  }
  if (numbers.size() <= 2) return {};
  const bool are_codes = *numbers.rbegin() - *numbers.begin() + 1 == static_cast<double>(classes.size());
  const bool is_named = *numbers.rbegin() > kHighestGrade && is_name_of_amount(label);
  if (!is_named && (classes.size() <= kManyClasses || are_codes)) return {};
  return fmt::format(R"(column "{}" looks like amounts, but the model takes its {} values for unrelated classes; to )"
                     R"(predict a number, set /task/model to "linear_regression")",
                     config::shown_text(label), classes.size());
}

}  // namespace

void warn_of_doubts(const std::string& file, const std::vector<std::string>& header, const CsvColumns& columns,
                    const Matrix& fields, const CsvRows& rows) {
  constexpr std::size_t kMaxShown = 20;
  const std::string amounts = doubt_of_amounts_as_classes(header[columns.label], rows.classes.index.names());
  std::vector<std::string> doubts{
      doubt_of_spellings(header[columns.label], rows.classes.index.names(), "values of the label"),
      amounts.empty() ? doubt_of_single_rows(header[columns.label], rows.classes) : amounts,
      doubt_of_unknown_class(header[columns.label], rows.classes.index.names())};
  const std::vector<Leak> leaks = find_leaks(columns, fields, rows);
  if (!tells_whole_label(leaks)) doubts.push_back(doubt_of_spread_label(header, columns, fields, rows));
  for (const Leak& leak : leaks) doubts.push_back(doubt_of_leak(leak, header[leak.column], header[columns.label]));
  for (std::size_t i = 0; i < columns.features.size(); ++i)
    doubts.push_back(doubt_of_spellings(header[columns.features[i].index], rows.texts[i].names()));
  for (std::string& doubt : doubts_of_placeholders(header, columns, fields, rows)) doubts.push_back(std::move(doubt));
  std::erase(doubts, "");
  for (std::size_t i = 0; i < std::min(doubts.size(), kMaxShown); ++i) warn_of_input(file, doubts[i]);
  if (doubts.size() > kMaxShown)
    warn_of_input(file, fmt::format("{} more warnings like these are not shown", doubts.size() - kMaxShown));
}

}  // namespace stakemine::learning
