// SPDX-License-Identifier: Apache-2.0
#include "report/answer/finding.hpp"

#include "stakemine/config/json_writer.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/json_members.hpp"

#include "report/answer/choice.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <ostream>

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

}  // namespace

Clause& Clause::operator+=(const Clause& more) {
  text += more.text;
  figures.insert(figures.end(), more.figures.begin(), more.figures.end());
  return *this;
}

Clause Clause::of(const std::string& subject) const {
  Clause named = *this;
  for (ShownFigure& figure : named.figures) figure.subject = subject;
  return named;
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

std::string at_assumed(const std::string& value) {
  return value.empty() ? "" : ", at " + value;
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

void Findings::add(std::string_view topic, FindingRank rank, Clause clause) {
  if (!clause.empty()) all_.push_back({std::string{topic}, rank, std::move(clause)});
}

std::vector<std::string> Findings::texts(std::initializer_list<FindingRank> ranks) const {
  std::vector<std::string> selected;
  for (const Finding& finding : all_)
    if (std::ranges::count(ranks, finding.rank) > 0) selected.push_back(finding.clause.text);
  return selected;
}

void Findings::qualify_answer(const Clause& sentence) {
  const auto first = std::ranges::find_if(all_, [](const Finding& one) { return one.rank <= FindingRank::warning; });
  if (first != all_.end()) first->clause = join_clauses({first->clause, sentence}, " ");
}

Answer Findings::answer() const {
  const std::vector<std::string> basis = texts({FindingRank::basis});
  return fit_headline(texts({FindingRank::answer, FindingRank::warning}),
                      join_clauses({basis.begin(), basis.end()}, " ").text);
}

void Findings::write(config::JsonWriter& json) const {
  JsonMembers members{json};
  json.begin_array();
  for (const Finding& finding : all_) {
    json.begin_object();
    members.text("topic", finding.topic);
    members.text("rank", name_of_rank(finding.rank));
    members.text("clause", finding.clause.text);
    json.key("figures");
    json.begin_array();
    for (const ShownFigure& figure : finding.clause.figures) write_shown_figure(json, figure);
    json.end_array();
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
