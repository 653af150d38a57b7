// SPDX-License-Identifier: Apache-2.0
#include "report/answer/finding.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/input/json_writer.hpp"

#include "experiment/summary/warning_kinds.hpp"
#include "report/answer/choice.hpp"
#include "report/store/json_members.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/result_text.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <ostream>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string_view name_of_rank(FindingRank rank) {
  constexpr std::array<std::string_view, 7> kNames{"answer", "warning", "basis", "card", "story", "line", "detail"};
  return kNames.at(static_cast<std::size_t>(rank));
}

void write_shown_figure(config::JsonWriter& json, const ShownFigure& figure) {
  JsonMembers members{json};
  json.begin_object();
  members.text("text", figure.text);
  members.number("value", figure.value);
  if (!figure.subject.empty()) members.text("subject", figure.subject);
  for (const config::Entry& entry : figure.place.object()) {
    json.key(entry.key);
    json.value(entry.value);
  }
  json.end_object();
}

std::string with_all_digits(FigureUnit unit, double value) {
  if (unit == FigureUnit::seconds) return fmt::format("{:.12g} s", value);
  if (unit == FigureUnit::bytes) return fmt::format("{:.12g} bytes", value);
  return is_percentage(unit) ? fmt::format("{:.12g} %", 100 * value) : fmt::format("{:.12g}", value);
}

// Returns the text of a cell with unrounded numbers. An interval stays a margin or a range.
std::string unrounded_text(Clause cell) {
  const bool is_one_figure = cell.numbers.empty() && cell.figures.size() == 1 && cell.figures[0].text == cell.text;
  if (is_one_figure && cell.text.ends_with(" %")) return with_all_digits(FigureUnit::percent, cell.figures[0].value);
  const bool has_range = cell.text.find(" to ") != std::string::npos;
  cell.write_numbers([&](const CellNumber& number) {
    const auto write = [&](double value) { return with_all_digits(number.unit, value); };
    if (number.low == number.high) return write(number.value);
    if (has_range) return fmt::format("{} ({} to {})", write(number.value), write(number.low), write(number.high));
    return write(number.value) + " ± " + write(std::max(number.high - number.value, number.value - number.low));
  });
  return cell.text;
}

}  // namespace

Clause& Clause::operator+=(const Clause& more) {
  for (const Number& number : more.numbers)
    numbers.push_back({number.exact, text.size() + number.begin, number.length});
  text += more.text;
  figures.insert(figures.end(), more.figures.begin(), more.figures.end());
  return *this;
}

Clause Clause::of(const std::string& subject) const {
  Clause named = *this;
  for (ShownFigure& figure : named.figures) figure.subject = subject;
  return named;
}

void Clause::write_numbers(const std::function<std::string(const CellNumber&)>& text_of) {
  const std::size_t before = text.size();
  for (Number& number : numbers) {
    number.begin = number.begin + text.size() - before;
    const std::string written = text_of(number.exact);
    if (written.empty()) continue;
    for (ShownFigure& figure : figures)
      if (figure.value == number.exact.value && figure.text == text.substr(number.begin, number.length))
        figure.text = written;
    text.replace(number.begin, std::exchange(number.length, written.size()), written);
  }
}

Clause fill_clause(std::string_view pattern, std::initializer_list<Clause> parts) {
  Clause whole;
  for (const Clause& part : parts) {
    const std::size_t gap = pattern.find("{}");
    STAKEMINE_ASSERT(gap != std::string_view::npos, "a pattern has a gap for each part");
    whole.text += pattern.substr(0, gap);
    whole += part;
    pattern.remove_prefix(gap + 2);
  }
  whole.text += pattern;
  return whole;
}

Clause join_clauses(const std::vector<Clause>& parts, std::string_view separator) {
  Clause whole;
  for (const Clause& part : parts) {
    if (!whole.empty() && !part.empty()) whole.text += separator;
    whole += part;
  }
  return whole;
}

Clause list_clauses(const std::vector<Clause>& parts, std::string_view last_word) {
  if (parts.size() < 2) return join_clauses(parts, "");
  return say("{} {} {}", join_clauses({parts.begin(), parts.end() - 1}, ", "), last_word, parts.back());
}

std::string listed_words(const std::vector<std::string>& words) {
  return list_clauses({words.begin(), words.end()}, "and").text;
}

Clause citing(std::string text, const std::vector<Clause>& figures) {
  Clause whole{std::move(text)};
  for (const Clause& part : figures)
    if (whole.text.find(part.text) != std::string::npos)
      whole.figures.insert(whole.figures.end(), part.figures.begin(), part.figures.end());
  return whole;
}

Clause derived_figure(std::string text, double value, std::string_view formula, const std::vector<Clause>& operands) {
  config::Value from = config::Value::make_object();
  char letter = 'a';
  for (const Clause& operand : operands) {
    if (operand.figures.size() != 1 || !std::isfinite(value)) return text;
    from.set(std::string(1, letter++), operand.figures.front().place);
  }
  return ShownFigure{.text = std::move(text),
                     .value = value,
                     .place = config::Value::make_object({{"formula", std::string{formula}}, {"from", from}})};
}

void ResultTable::add_column(std::string head, std::vector<Clause> cells) {
  if (std::ranges::all_of(cells, &Clause::empty)) return;
  if (heads.empty()) rows.resize(cells.size());
  STAKEMINE_ASSERT(cells.size() == rows.size(), "all columns have the same length");
  heads.push_back(std::move(head));
  for (std::size_t row = 0; row < rows.size(); ++row) rows[row].push_back(std::move(cells[row]));
}

void ResultTable::add_ratios(std::string_view beside, std::string head, std::span<const std::optional<double>> ratios) {
  const auto text_of = [](const std::optional<double>& ratio) {
    return ratio && std::isfinite(*ratio) && *ratio > 0 ? factor_text(*ratio) : "";
  };
  const auto says_nothing = [](const std::string& text) { return text.empty() || text == factor_text(1); };
  const std::ptrdiff_t column = std::ranges::find(heads, beside) - heads.begin() + 1;
  if (column > std::ssize(heads) || std::ranges::all_of(ratios, says_nothing, text_of)) return;
  heads.insert(heads.begin() + column, std::move(head));
  for (std::size_t row = 0; row < rows.size(); ++row)
    rows[row].insert(rows[row].begin() + column, text_of(ratios[row]));
}

void Findings::add(std::string_view topic, FindingRank rank, Clause clause, std::string_view label) {
  add({std::string{topic}, rank, std::move(clause)}, Verbosity::brief, label);
}

void Findings::add(Finding finding, Verbosity least, std::string_view label) {
  if (finding.clause.empty()) return;
  if (finding.rank == FindingRank::answer)
    finding.clause.write_numbers(
        [&](const CellNumber& number) { return cells_.contains(number) ? cells_.at(number) : ""; });
  const FindingRank rank = least == Verbosity::verbose ? FindingRank::detail : finding.rank;
  if (label.empty() && (rank == FindingRank::card || rank >= FindingRank::line))
    label = finding.rank == FindingRank::warning ? name_of_rank(finding.rank) : finding.topic;
  parts_.push_back({finding.topic, rank, finding.clause.text, std::string{label}});
  all_.push_back(std::move(finding));
}

void Findings::add_titled_answer(std::string title, Finding finding) {
  STAKEMINE_ASSERT(finding.rank == FindingRank::answer);
  STAKEMINE_ASSERT(!finding.clause.empty());
  add(std::move(finding), Verbosity::brief);
  all_.back().clause = say("{}: {}", title, all_.back().clause);
  parts_.back().title = std::move(title);
}

void Findings::add_command(std::string command, std::string python_call) {
  STAKEMINE_ASSERT(!command.empty());
  add(kCommandTopic, FindingRank::basis, std::move(command));
  parts_.back().python_call = std::move(python_call);
}

void Findings::add_warning(std::string_view kind, Clause clause) {
  const experiment::RunNote note = experiment::note_of_kind(kind, {});
  add({note.topic, FindingRank::warning, std::move(clause), note.kind}, Verbosity::brief);
}

void Findings::add_standing_note(std::string_view topic, std::string_view label, Clause clause) {
  add({std::string{topic}, FindingRank::line, std::move(clause)}, Verbosity::verbose, label);
}

void Findings::add(ResultTable table, FindingRank rank) {
  if (table.rows.empty()) return;
  for (std::size_t column = 0; column < table.heads.size(); ++column) {
    std::vector<Clause*> cells;
    for (std::vector<Clause>& row : table.rows) cells.push_back(&row[column]);
    cells_.merge(give_one_notation(cells));
  }
  ResultPart& part = parts_.emplace_back(ResultPart{table.topic, rank, std::move(table.caption), "", table.heads});
  part.has_commands = table.has_commands;
  part.spare = std::move(table.spare);
  part.words = std::move(table.words);
  for (const std::vector<Clause>& row : table.rows) {
    std::vector<std::string>& texts = part.rows.emplace_back();
    std::vector<std::string>& exact_texts = part.exact_rows.emplace_back();
    std::vector<Clause> cells;
    for (std::size_t column = 0; column < row.size(); ++column) {
      texts.push_back(row[column].text);
      exact_texts.push_back(unrounded_text(row[column]));
      if (!row[column].empty()) cells.push_back(say("{} {}", table.heads[column], row[column]));
    }
    Clause clause = join_clauses(cells, ", ");
    for (ShownFigure& figure : clause.figures)
      if (figure.subject.empty()) figure.subject = texts.front();
    all_.push_back({table.topic, rank, std::move(clause)});
  }
}

void Findings::add_card(std::string_view topic, std::string_view label, const Clause& value, const Clause& note) {
  if (value.empty()) return;
  add(topic, FindingRank::card, join_clauses({value, note}, ": "), label);
  if (!note.empty()) parts_.back().text = say("{}  ({})", value, note).text;
}

void Findings::answer_without_verdict(std::string_view topic, Clause key_figures) {
  if (texts({FindingRank::answer}).empty())
    all_.insert(all_.begin(), {std::string{topic}, FindingRank::answer, std::move(key_figures)});
}

void Findings::lead_answer_with(std::string_view topic) {
  std::ranges::stable_partition(
      all_, [&](const Finding& finding) { return finding.rank == FindingRank::answer && finding.topic == topic; });
}

std::vector<std::string> Findings::texts(std::initializer_list<FindingRank> ranks) const {
  std::vector<std::string> selected;
  for (const Finding& finding : all_)
    if (std::ranges::count(ranks, finding.rank) > 0) selected.push_back(finding.clause.text);
  return selected;
}

Answer Findings::answer() const {
  const std::vector<std::string> verdicts = texts({FindingRank::answer});
  std::vector<Clause> basis;
  for (const Finding& finding : all_)
    if (const std::string& text = finding.clause.text;
        (finding.rank == FindingRank::warning || finding.rank == FindingRank::basis) && finding.topic != kCommandTopic)
      basis.emplace_back(capitalised(text) + (text.ends_with('.') || text.starts_with("--") ? "" : "."));
  return {join_clauses({verdicts.begin(), verdicts.end()}, " ").text, join_clauses(basis, " ").text};
}

void Findings::write_parts(config::JsonWriter& json) const {
  const auto list_of = [](const std::vector<std::string>& texts) {
    return config::Value::Array(texts.begin(), texts.end());
  };
  config::Value::Array parts;
  for (const ResultPart& part : parts_) {
    config::Value& object =
        parts.emplace_back(config::Value::make_object({{"topic", part.topic},
                                                       {"rank", std::string{name_of_rank(part.rank)}},
                                                       {"label", part.label},
                                                       {"text", part.text}}));
    if (!part.title.empty()) object.set("title", part.title);
    if (!part.python_call.empty()) object.set("python_call", part.python_call);
    if (!part.is_table()) continue;
    config::Value::Array rows, exact_rows, numbers;
    for (const std::vector<std::string>& row : part.rows) rows.emplace_back(list_of(row));
    for (const std::vector<std::string>& row : part.exact_rows) exact_rows.emplace_back(list_of(row));
    for (const std::string& head : part.heads) numbers.emplace_back(std::ranges::count(part.words, head) == 0);
    object.set("heads", list_of(part.heads));
    object.set("numbers", std::move(numbers));
    object.set("rows", std::move(rows));
    object.set("exact_rows", std::move(exact_rows));
    if (part.has_commands) object.set("has_commands", true);
  }
  config::Value result = config::Value::make_object({{"title", title_}, {"parts", std::move(parts)}});
  add_result_texts(result, parts_);
  json.value(result);
}

void add_result_texts(config::Value& result, const std::vector<ResultPart>& parts) {
  const std::string title = result.find("title")->string();
  result.set("text", result_text(title, parts, Verbosity::brief, kStandardWidth));
  if (std::ranges::any_of(parts, [](const ResultPart& part) { return !part.python_call.empty(); }))
    result.set("python_text", result_text(title, with_python_calls(parts), Verbosity::brief, kStandardWidth));
}

std::vector<ResultPart> with_python_calls(std::vector<ResultPart> parts) {
  for (ResultPart& part : parts)
    if (!part.python_call.empty()) part.text = part.python_call;
  return parts;
}

std::vector<ResultPart> read_result_parts(const config::Value& parts) {
  const auto texts_of = [](const config::Value& list) {
    std::vector<std::string> texts;
    for (const config::Value& text : list.array()) texts.push_back(text.string());
    return texts;
  };
  std::vector<ResultPart> read;
  for (const config::Value& object : parts.array()) {
    ResultPart& part = read.emplace_back(ResultPart{object.find("topic")->string(), FindingRank::answer,
                                                    object.find("text")->string(), object.find("label")->string()});
    while (name_of_rank(part.rank) != object.find("rank")->string())
      part.rank = static_cast<FindingRank>(static_cast<int>(part.rank) + 1);
    if (const config::Value* const title = object.find("title")) part.title = title->string();
    if (const config::Value* const call = object.find("python_call")) part.python_call = call->string();
    if (object.find("rows") == nullptr) continue;
    part.heads = texts_of(*object.find("heads"));
    for (const config::Value& row : object.find("rows")->array()) part.rows.push_back(texts_of(row));
    for (std::size_t column = 0; column < part.heads.size(); ++column)
      if (!object.find("numbers")->array()[column].boolean()) part.words.push_back(part.heads[column]);
    part.has_commands = object.find("has_commands") != nullptr;
  }
  return read;
}

void Findings::write(config::JsonWriter& json) const {
  JsonMembers members{json};
  std::vector<Finding> ordered = all_;
  std::ranges::stable_partition(ordered, [](const Finding& finding) { return finding.rank == FindingRank::answer; });
  json.begin_array();
  for (const Finding& finding : ordered) {
    json.begin_object();
    members.text("topic", finding.topic);
    members.text("rank", name_of_rank(finding.rank));
    if (!finding.kind.empty()) members.text("kind", finding.kind);
    members.text("clause", finding.clause.text);
    json.key("figures");
    json.begin_array();
    for (const ShownFigure& figure : finding.clause.figures) write_shown_figure(json, figure);
    json.end_array();
    if (!finding.values.is_null()) {
      json.key("values");
      json.value(finding.values);
    }
    json.end_object();
  }
  json.end_array();
}

void Findings::write_file(std::ostream& out) const {
  config::JsonTextWriter json{out, config::Layout::indented};
  write(json);
  out << '\n';
}

}  // namespace stakemine::report
