// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/json_writer.hpp"

#include "report/answer/findings_of.hpp"
#include "report/page_data/incentives_json.hpp"
#include "report/page_data/page_json.hpp"
#include "report/results/incentives_report.hpp"
#include "report/store/advice.hpp"
#include "report/text/incentives_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace stakemine::report {
namespace {

constexpr std::size_t kMostPoints = 1500;

// Each point is a pair of runs with the deviation that gains most: the stake of the member, and its gain.
config::Value::Array gains_by_stake(const game::Report& report) {
  const auto most = std::ranges::max_element(report.deviations, {}, [](const auto& row) { return row.gain.gain; });
  config::Value::Array points;
  for (const game::PairRow& pair : report.pairs) {
    if (most == report.deviations.end() || pair.strategy != most->strategy || pair.group != most->group) continue;
    if (pair.network != 0 || pair.members != 1 || pair.pay <= 0 || points.size() == kMostPoints) continue;
    points.push_back(config::Value::make_array({pair.stake, (pair.deviating - pair.honest) / pair.pay}));
  }
  return points;
}

void write_coalition_tests(PageMembers& members, const game::Report& report) {
  members.objects("coalition_tests", report.coalitions, [&](const game::CoalitionReport& coalition) {
    members.text("text", describe_coalition(coalition));
    members.text("strategy", coalition.strategy.text());
    members.column("stake_share", coalition.tests, [](const auto& test) { return test.stake_share; });
    members.column("gain", coalition.tests, [](const auto& test) { return test.gain.gain; });
    members.column("low", coalition.tests, [](const auto& test) { return test.gain.interval.low; });
    members.column("high", coalition.tests, [](const auto& test) { return test.gain.interval.high; });
  });
}

void write_path(PageMembers& members, const game::Report& report) {
  if (!report.dynamics) return;
  members.text("end_text", describe_end(report));
  members.column("path_groups", report.dynamics->path.front().strategies,
                 [](const auto& entry) { return entry.first; });
  members.objects("states", report.dynamics->path, [&](const game::State& state) {
    members.number("score", state.score);
    members.column("strategies", state.strategies,
                   [&](const auto& entry) { return describe_group(state, entry.first); });
  });
}

// The page has the same words as the terminal.
void write_texts(config::JsonWriter& json, const game::Report& report) {
  PageMembers members{json};
  std::set<std::string> measures;
  if (report.honest_run) measures.emplace(experiment::path_of(experiment::judge(*report.honest_run).measure));
  write_page_figures(json, measures);
  members.column("deviation_texts", report.deviations, [](const auto& row) { return row.strategy.text(); });
  members.column("verdict_texts", report.deviations,
                 [](const auto& row) { return gain_verdict_text(row.gain.verdict); });
  members.column("basis_texts", report.deviations, gain_basis_text);
  members.column("repair_texts", report.repairs, describe_repair);
  members.column("partial_texts", report.partial_repairs, describe_repair);
  members.column("combined_texts", report.combined_repairs, describe_repair);
  members.texts("untried_texts", describe_untried(report));
  members.column("advice_limits", advised_repairs(report),
                 [&](const game::RepairReport* repair) { return describe_limits(*repair, report); });
  members.column("advice_texts", advised_repairs(report),
                 [](const game::RepairReport* repair) { return set_arguments(repair->changes()); });
}

}  // namespace

void render_incentives_page(std::ostream& out, const game::Report& report, std::string_view resolved_config,
                            const Manifest& manifest) {
  write_whole_page(out, PageKind::incentives, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    write_incentives_members(json, report);
    write_page_findings(json, findings_of(report));
    members.text("free_work_text", describe_free_work(report));
    members.value("members", gains_by_stake(report));
    write_coalition_tests(members, report);
    write_path(members, report);
    write_texts(json, report);
    write_page_config(json, resolved_config);
  });
}

}  // namespace stakemine::report
