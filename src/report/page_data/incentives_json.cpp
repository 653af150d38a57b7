// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/incentives_json.hpp"

#include "stakemine/config/changes.hpp"

#include "report/page_data/page_json.hpp"

namespace stakemine::report {
namespace {

void write_strategy(PageMembers& members, const game::StrategyReport& strategy) {
  members.text("name", strategy.name);
  members.object("parameters", [&] {
    for (const auto& [pointer, parameter] : strategy.parameters) members.value(pointer, parameter);
  });
}

void write_deviation(PageMembers& members, const game::GainRow& row) {
  members.text("group", row.group);
  write_strategy(members, row.strategy);
  members.text("member", row.member);
  members.number("gain", row.gain.gain);
  members.number("low", row.gain.interval.low);
  members.number("high", row.gain.interval.high);
  members.count("pairs", row.pairs);
  members.text("verdict", name_of(row.gain.verdict));
  members.text("share_of", row.is_of_mean_pay ? "mean_pay" : "pay");
  members.count("members_tried", row.members_tried);
  members.texts("gaining_members", row.gaining_members);
}

void write_long_run(PageMembers& members, const std::optional<game::LongRunGain>& gain) {
  if (!gain) return;
  members.object("long_run", [&] {
    members.count("rounds", gain->rounds);
    write_deviation(members, gain->row);
  });
}

void write_coalition(PageMembers& members, const game::CoalitionReport& coalition) {
  members.text("group", coalition.group);
  write_strategy(members, coalition.strategy);
  members.text("order", coalition.order);
  members.number("low", coalition.low);
  members.nullable("high", coalition.high);
  members.nullable("members", coalition.members);
}

void write_repair(PageMembers& members, const game::RepairReport& repair) {
  members.text("pointer", repair.pointer);
  members.value("present", repair.present);
  members.value("low", repair.low);
  members.nullable("high", repair.high);
  if (!repair.against.empty())
    members.objects("against", repair.against, [&](const game::DeviationName& deviation) {
      members.text("group", deviation.group);
      members.text("name", deviation.name);
    });
  if (!repair.varied.empty()) members.texts("varied", repair.varied);
  if (repair.undecided) members.text("undecided", repair.undecided->text());
  write_long_run(members, repair.long_run);
  if (repair.failed_run) members.text("outcome", experiment::name_of(repair.failed_run->outcome));
  if (!repair.high) return;
  members.object("set", [&] {
    for (const auto& change : repair.changes()) members.value(config::pointer_of(change.path), change.value);
  });
  members.number("extra_work_before", repair.costs_before.extra_work);
  members.number("extra_work_after", repair.costs_after.extra_work);
  members.number("profit_before", repair.costs_before.profit);
  members.number("profit_after", repair.costs_after.profit);
  members.objects("coalitions", repair.coalitions, [&](const auto& one) { write_coalition(members, one); });
}

void write_dynamics(PageMembers& members, const game::DynamicsReport& dynamics) {
  members.text("status", name_of(dynamics.status));
  members.objects("path", dynamics.path, [&](const game::State& state) {
    for (const auto& entry : state.strategies)
      members.object(entry.first, [&] { write_strategy(members, entry.second); });
  });
  members.objects("members", dynamics.path.back().members, [&](const game::MemberStrategy& single) {
    members.text("group", single.group);
    members.count("member", single.member);
    write_strategy(members, single.strategy);
  });
  members.objects("shares", dynamics.shares, [&](const auto& entry) {
    members.text("group", dynamics.mixed_group);
    write_strategy(members, entry.first);
    members.number("share", entry.second);
  });
  members.number("test_accuracy", dynamics.test_accuracy);
  members.number("score", dynamics.score);
  members.flag("has_small_gains", dynamics.has_small_gains);
  members.flag("has_uncertain_moves", dynamics.has_uncertain_moves);
}

}  // namespace

void write_incentives_members(config::JsonWriter& json, const game::Report& report) {
  PageMembers members{json};
  members.text("description", report.description);
  members.count("seed", report.seed);
  members.flag("interrupted", !report.is_complete);
  members.value("honesty", report.honesty ? name_of(*report.honesty) : config::Value{});
  write_long_run(members, report.long_run);
  members.number("tolerance", report.tolerance);
  members.number("test_accuracy", report.test_accuracy);
  if (report.honest_run) {
    const experiment::Judgement judgement = experiment::judge(*report.honest_run);
    members.text("outcome", experiment::name_of(judgement.outcome));
    members.text("measure", experiment::path_of(judgement.measure));
  }
  members.number("score", report.score);
  members.objects("deviations", report.deviations, [&](const auto& row) { write_deviation(members, row); });
  members.objects("pay_without_work", report.pay_without_work, [&](const game::PayWithoutWork& pay) {
    members.text("group", pay.group);
    members.number("share", pay.share);
    write_strategy(members, pay.strategy);
  });
  members.objects("not_tried", report.not_tried, [&](const game::Untried& untried) {
    members.text("group", untried.group);
    members.text("name", untried.name);
    members.text("reason", untried.reason);
  });
  members.objects("coalitions", report.coalitions, [&](const auto& one) { write_coalition(members, one); });
  if (report.dynamics) members.object("dynamics", [&] { write_dynamics(members, *report.dynamics); });
  const auto write_one = [&](const game::RepairReport& repair) { write_repair(members, repair); };
  members.objects("repairs", report.repairs, write_one);
  members.objects("combined_repairs", report.combined_repairs, write_one);
  members.objects("partial_repairs", report.partial_repairs, write_one);
  members.count("runs", report.runs);
  members.text("digest", report.digest);
}

}  // namespace stakemine::report
