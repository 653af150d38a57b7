// SPDX-License-Identifier: Apache-2.0
/// A finding is one thing that a result supports, worded once. Headlines, terminals, pages and Python only select
/// findings by their rank and show them. A folder has them in findings.json.
#pragma once

#include "stakemine/config/value.hpp"

#include "report/store/findings_name.hpp"

#include <cstdint>
#include <initializer_list>
#include <iosfwd>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {
class JsonWriter;
}  // namespace stakemine::config

namespace stakemine::report {

struct Answer;

/// A stored number that a clause shows.
struct ShownFigure {
  std::string text;  ///< as in the clause
  double value = 0;
  /// An object that says where the number stands in the folder. It has "file", and either a JSON "pointer", or the
  /// "column" whose mean it is. The rows of that mean are those that match "where", or else those listed in "rows".
  /// A derived number has a "formula" instead, and "from" with the stored figure for each of its letters.
  config::Value place;
  std::string subject{};  ///< the name beside which it stands, if it belongs to one of several options
};

/// Words with the figures that they show.
struct Clause {
  Clause() = default;
  Clause(std::string words) : text(std::move(words)) {}
  Clause(std::string_view words) : text(words) {}
  Clause(const char* words) : text(words) {}
  Clause(ShownFigure figure) : text(figure.text), figures{std::move(figure)} {}

  Clause& operator+=(const Clause& more);
  [[nodiscard]] bool empty() const { return text.empty(); }
  /// The same clause, whose figures belong to this name.
  [[nodiscard]] Clause of(const std::string& subject) const;

  std::string text;
  std::vector<ShownFigure> figures;
};

/// Replaces each {} of the pattern by the next part.
[[nodiscard]] Clause fill_clause(std::string_view pattern, std::initializer_list<Clause> parts);
template <class... Parts>
[[nodiscard]] Clause say(std::string_view pattern, const Parts&... parts) {
  return fill_clause(pattern, {Clause{parts}...});
}
/// Joins the parts that are not empty.
[[nodiscard]] Clause join_clauses(const std::vector<Clause>& parts, std::string_view separator);
/// "a, b and c". \param last_word such as "and".
[[nodiscard]] Clause list_clauses(const std::vector<Clause>& parts, std::string_view last_word);
/// The same with "and", for words without figures.
[[nodiscard]] std::string listed_words(const std::vector<std::string>& words);
/// Such as ", at the default of 20 ms", to follow a limit; empty if no value is assumed.
[[nodiscard]] std::string at_assumed(const std::string& value);
/// A text that was worded elsewhere, with those of the figures that it shows.
[[nodiscard]] Clause citing(std::string text, const std::vector<Clause>& figures);
/// A number that follows from stored ones. \param formula such as "a / b". \param operands a, b and so on, each with
/// one figure. If one has none, the result is the text alone.
[[nodiscard]] Clause derived_figure(std::string text, double value, std::string_view formula,
                                    const std::vector<Clause>& operands);

/// Says where a finding is shown.
enum class FindingRank : std::uint8_t {
  answer,   ///< a sentence of the headline; those that do not fit there follow it
  warning,  ///< the same, about a setting or a result that misleads
  basis,    ///< a sentence below the headline: how certain it is, and what was not tried
  card,     ///< a key number of the page: a value, and after a colon its note
  story,    ///< a sentence of the page's first paragraph
  line,     ///< a line of the summary in the terminal, whose label is the topic
  detail,   ///< such a line that only `--verbose` prints
};

struct Finding {
  std::string topic;
  FindingRank rank = FindingRank::detail;
  Clause clause;
};

/// The findings of a result. Among those of one rank, the most important is first.
class Findings {
 public:
  /// Adds nothing if the clause is empty.
  void add(std::string_view topic, FindingRank rank, Clause clause);
  /// Adds a sentence to the first one of the answer, so that it always stands in the headline.
  void qualify_answer(const Clause& sentence);

  [[nodiscard]] const std::vector<Finding>& all() const { return all_; }
  /// The texts of those with one of these ranks.
  [[nodiscard]] std::vector<std::string> texts(std::initializer_list<FindingRank> ranks) const;
  [[nodiscard]] Answer answer() const;

  /// Writes a list with an object for each finding.
  void write(config::JsonWriter& json) const;
  /// Writes findings.json.
  void write_file(std::ostream& out) const;

 private:
  std::vector<Finding> all_;
};

}  // namespace stakemine::report
