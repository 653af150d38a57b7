// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/json_writer.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/wording.hpp"

#include "core/text_stream.hpp"
#include "report/answer/findings_of.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/store/incentives_json.hpp"
#include "report/text/incentives_words.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace stakemine::report {
namespace {

using config::JsonTextWriter;

constexpr std::size_t kMostPoints = 1500;

// Each point is a pair of runs with the deviation that gains most: the stake of the member, and its gain.
void write_members(JsonTextWriter& json, const game::Report& report) {
  const auto most = std::ranges::max_element(report.deviations, {}, [](const auto& row) { return row.gain.gain; });
  json.key("members");
  json.begin_array();
  std::size_t points = 0;
  for (const game::PairRow& pair : report.pairs) {
    if (most == report.deviations.end() || pair.strategy != most->strategy || pair.group != most->group) continue;
    if (pair.network != 0 || pair.members != 1 || pair.pay <= 0 || ++points > kMostPoints) continue;
    json.begin_array();
    json.number(pair.stake);
    json.number((pair.deviating - pair.honest) / pair.pay);
    json.end_array();
  }
  json.end_array();
}

void write_coalition_tests(JsonTextWriter& json, const game::Report& report) {
  JsonMembers members{json};
  json.key("coalition_tests");
  json.begin_array();
  for (const game::CoalitionReport& coalition : report.coalitions) {
    const auto column = [&](std::string_view key, const auto& value_of) {
      json.key(key);
      json.begin_array();
      for (const game::CoalitionTest& test : coalition.tests) json.number(value_of(test));
      json.end_array();
    };
    json.begin_object();
    members.text("text", describe_coalition(coalition));
    members.text("strategy", coalition.strategy.text());
    column("stake_share", [](const auto& test) { return test.stake_share; });
    column("gain", [](const auto& test) { return test.gain.gain; });
    column("low", [](const auto& test) { return test.gain.interval.low; });
    column("high", [](const auto& test) { return test.gain.interval.high; });
    json.end_object();
  }
  json.end_array();
}

template <class Items, class TextOf>
void write_each(JsonTextWriter& json, std::string_view key, const Items& items, const TextOf& text_of) {
  json.key(key);
  json.begin_array();
  for (const auto& item : items) json.string(text_of(item));
  json.end_array();
}

void write_path(JsonTextWriter& json, const game::Report& report) {
  if (!report.dynamics) return;
  JsonMembers members{json};
  members.text("end_text", describe_end(report));
  write_each(json, "path_groups", report.dynamics->path.front().strategies,
             [](const auto& entry) { return entry.first; });
  json.key("states");
  json.begin_array();
  for (const game::State& state : report.dynamics->path) {
    json.begin_object();
    members.number("score", state.score);
    write_each(json, "strategies", state.strategies,
               [&](const auto& entry) { return describe_group(state, entry.first); });
    json.end_object();
  }
  json.end_array();
}

// The page has the same words as the terminal.
void write_texts(JsonTextWriter& json, const game::Report& report) {
  std::set<std::string> measures;
  if (report.honest_run) measures.emplace(experiment::path_of(experiment::judge(*report.honest_run).measure));
  write_page_figures(json, measures);
  write_each(json, "deviation_texts", report.deviations, [](const auto& row) { return row.strategy.text(); });
  write_each(json, "verdict_texts", report.deviations,
             [](const auto& row) { return gain_verdict_text(row.gain.verdict); });
  write_each(json, "basis_texts", report.deviations, gain_basis_text);
  write_each(json, "repair_texts", report.repairs, describe_repair);
  write_each(json, "partial_texts", report.partial_repairs, describe_repair);
  write_each(json, "combined_texts", report.combined_repairs, describe_repair);
  write_each(json, "untried_texts", describe_untried(report), [](const std::string& phrase) { return phrase; });
  write_each(json, "advice_limits", advised_repairs(report),
             [&](const game::RepairReport* repair) { return describe_limits(*repair, report); });
  write_each(json, "advice_texts", advised_repairs(report),
             [](const game::RepairReport* repair) { return set_arguments(repair->changes()); });
}

}  // namespace

void render_incentives_page(std::ostream& out, const game::Report& report, std::string_view resolved_config,
                            const Manifest& manifest) {
  TextStream text;
  JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
  write_incentives_members(json, report);
  write_page_findings(json, findings_of(report));
  members.text("free_work_text", describe_free_work(report));
  write_members(json, report);
  write_coalition_tests(json, report);
  write_path(json, report);
  write_texts(json, report);
  write_page_config(json, resolved_config);
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::incentives, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
