// SPDX-License-Identifier: Apache-2.0
/// The one model of a result: a title, tables, a verdict, and warnings. The terminal (text/result_text.hpp), the pages
/// (page/result.js) and Python only draw it. findings.json lists each row, verdict and warning as a finding.
#pragma once

#include "stakemine/input/value.hpp"
#include "stakemine/report/closing_summary.hpp"

#include "report/store/findings_name.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/table.hpp"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <iosfwd>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {
class JsonWriter;
}  // namespace stakemine::config

namespace stakemine::report {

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

/// A number before it is rounded, so that a table can write it in the notation of its column (choice.hpp).
struct CellNumber {
  FigureUnit unit = FigureUnit::number;
  double value = 0, low = 0, high = 0;  ///< without an interval, all three are equal
  std::optional<double> limit{};        ///< the value gets the digits that tell it from this
  double fixed_unit = 0;                ///< in base units; 0 lets the table choose its unit

  auto operator<=>(const CellNumber&) const = default;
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
  /// Gives each of its numbers the text that `text_of` returns, unless that is empty.
  void write_numbers(const std::function<std::string(const CellNumber&)>& text_of);

  std::string text;
  std::vector<ShownFigure> figures;
  struct Number {
    CellNumber exact;
    std::size_t begin = 0, length = 0;  ///< in the text
  };
  std::vector<Number> numbers;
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
/// A text that was worded elsewhere, with those of the figures that it shows.
[[nodiscard]] Clause citing(std::string text, const std::vector<Clause>& figures);
/// A number that follows from stored ones. \param formula such as "a / b". \param operands a, b and so on, each with
/// one figure. If one has none, the result is the text alone.
[[nodiscard]] Clause derived_figure(std::string text, double value, std::string_view formula,
                                    const std::vector<Clause>& operands);

/// Says where a finding is shown.
enum class FindingRank : std::uint8_t {
  answer,   ///< a verdict: one line that quotes a table, and names its measure
  warning,  ///< a setting or a result that misleads
  basis,    ///< a footnote of the part before it
  card,     ///< a key figure: a value, and after a colon its note
  story,    ///< a fixed caption that only the page shows
  line,     ///< a row of a table, or a row with a label
  detail,   ///< such a row that only `--verbose` and the page show
};

struct Finding {
  std::string topic;
  FindingRank rank = FindingRank::detail;
  Clause clause;
  std::string kind{};      ///< of a warning or a note (experiment/summary/warning_kinds.hpp)
  config::Value values{};  ///< an object that tells programs what the clause says; usually null
};

/// A table is built column by column. The first column names the rows. A result gives each column one notation.
struct ResultTable {
  std::string topic{};
  std::string caption{};  ///< names the sample, unless the title does
  std::vector<std::string> heads{};
  std::vector<std::vector<Clause>> rows{};
  bool has_commands = false;  ///< see add_commands()
  /// The heads of the columns that a brief result may leave out to fit a terminal, the most important one first.
  std::vector<std::string> spare{};
  std::vector<std::string> words{};  ///< as in TextTable

  /// Appends a column of numbers with a cell for each item, unless all its cells are empty.
  template <class Items, class CellOf>
  void add_column(std::string head, const Items& items, const CellOf& cell_of) {
    std::vector<Clause> cells;
    for (const auto& item : items) cells.emplace_back(cell_of(item));
    add_column(std::move(head), std::move(cells));
  }
  void add_column(std::string head, std::vector<Clause> cells);
  /// Does the same for a column of words.
  template <class Items, class CellOf>
  void add_words(std::string head, const Items& items, const CellOf& cell_of) {
    add_column(words.emplace_back(std::move(head)), items, cell_of);
  }
  /// Appends the last column, "change". The rows are then drawn with numbers, and these commands below the table.
  template <class Items, class CommandOf>
  void add_commands(const Items& items, const CommandOf& command_of) {
    const std::size_t before = heads.size();
    add_words("change", items, command_of);
    has_commands = heads.size() > before;
  }
  /// Inserts a column with a ratio for each row after the column `beside`, unless all ratios are 1 or absent.
  void add_ratios(std::string_view beside, std::string head, std::span<const std::optional<double>> ratios);
};

/// Holds one item to draw: a table, a row with a label, or a line of text.
struct ResultPart {
  std::string topic;
  FindingRank rank = FindingRank::line;
  std::string text;  ///< or the caption of a table
  std::string label{};
  std::vector<std::string> heads{};
  std::vector<std::vector<std::string>> rows{};
  bool has_commands = false;  ///< as in ResultTable
  std::vector<std::string> spare{}, words{};
  std::string title{};        ///< of a verdict that has one; `text` is then the sentence after it
  std::string python_call{};  ///< of a command: it does the same in Python
  /// The rows with all digits, in seconds and bytes. A page saves its CSV files from them.
  std::vector<std::vector<std::string>> exact_rows{};

  [[nodiscard]] TextTable cells() const { return {heads, rows, words}; }
  [[nodiscard]] bool is_table() const { return !rows.empty(); }
};

/// Replaces each command by its call in Python.
[[nodiscard]] std::vector<ResultPart> with_python_calls(std::vector<ResultPart> parts);

/// Sets the members "text" and "python_text" of the object that Findings::write_parts() writes.
void add_result_texts(config::Value& result, const std::vector<ResultPart>& parts);

/// Reads the member "parts" of the object that Findings::write_parts() wrote in this release.
[[nodiscard]] std::vector<ResultPart> read_result_parts(const config::Value& parts);

/// The row with this topic begins the last paragraph of a run.
inline constexpr std::string_view kRoundsTopic = "rounds";
/// A footnote with this topic is a command for a shell.
inline constexpr std::string_view kCommandTopic = "command";
/// The verdict with this topic begins a paragraph.
inline constexpr std::string_view kDecisionTopic = "decision";
/// A table with this topic has three columns: a JSON pointer, its value for `--set`, and a few words.
inline constexpr std::string_view kSettingsTopic = "settings";

/// A result. Its parts are drawn in the order in which they were added. An empty clause or table adds nothing.
class Findings {
 public:
  /// \param title says what was simulated, and names the sample.
  explicit Findings(std::string title = {}) : title_(std::move(title)) {}

  /// \param label of a row; by default its topic. Programs read topics, so these stay if a label changes.
  void add(std::string_view topic, FindingRank rank, Clause clause, std::string_view label = {});
  /// \param least the verbosity from which a terminal shows it. The finding is stored with its own rank in any case.
  void add(Finding finding, Verbosity least, std::string_view label = {});
  /// Adds a verdict that reads "title: clause". Its part keeps the two apart, so that a page can make a heading.
  void add_titled_answer(std::string title, Finding finding);
  /// Adds a footnote with the command for a shell, and with the call that Python shows instead.
  void add_command(std::string command, std::string python_call);
  void add_warning(std::string_view kind, Clause clause);
  /// Adds a row that rarely bears on a decision, for `--verbose` and the page.
  void add_standing_note(std::string_view topic, std::string_view label, Clause clause);
  void add(ResultTable table, FindingRank rank = FindingRank::line);
  void add_card(std::string_view topic, std::string_view label, const Clause& value, const Clause& note);
  /// Makes this the answer, unless the result has a verdict. It repeats the key figures, so it is no part.
  void answer_without_verdict(std::string_view topic, Clause key_figures);
  /// Makes the verdict with this topic the first one of the answer and of findings.json. It is drawn in its old place.
  void lead_answer_with(std::string_view topic);

  [[nodiscard]] const std::string& title() const { return title_; }
  [[nodiscard]] const std::vector<ResultPart>& parts() const { return parts_; }
  [[nodiscard]] const std::vector<Finding>& all() const { return all_; }
  /// The texts of those with one of these ranks.
  [[nodiscard]] std::vector<std::string> texts(std::initializer_list<FindingRank> ranks) const;
  /// Its text has the verdicts, and its basis the warnings and footnotes.
  [[nodiscard]] Answer answer() const;

  /// Writes a list with an object for each finding, the answer first.
  void write(config::JsonWriter& json) const;
  /// Writes findings.json.
  void write_file(std::ostream& out) const;
  /// Writes the object that page/result.js draws. Its member "text" is the result in 80 columns. A result
  /// with commands also has "python_text", which has their calls in Python instead.
  void write_parts(config::JsonWriter& json) const;

 private:
  std::string title_;
  std::vector<ResultPart> parts_;
  std::vector<Finding> all_;
  std::map<CellNumber, std::string> cells_;  // A verdict quotes a number as its table has it.
};

}  // namespace stakemine::report
