// SPDX-License-Identifier: Apache-2.0
#include "report/store/incentives_json.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/json_members.hpp"

#include <optional>
#include <vector>

namespace stakemine::report {
namespace {

class IncentivesJson {
 public:
  explicit IncentivesJson(config::JsonWriter& json) : json_(json), members_(json) {}

  void write(const game::Report& report) {
    members_.text("description", report.description);
    members_.count("seed", report.seed);
    members_.flag("interrupted", !report.is_complete);
    json_.key("honesty");
    report.honesty ? json_.string(name_of(*report.honesty)) : json_.null();
    members_.number("tolerance", report.tolerance);
    members_.number("test_accuracy", report.test_accuracy);
    if (report.honest_run) {
      const experiment::Judgement judgement = experiment::judge(*report.honest_run);
      members_.text("outcome", experiment::name_of(judgement.outcome));
      members_.text("measure", experiment::path_of(judgement.measure));
    }
    members_.number("score", report.score);
    list("deviations", report.deviations, [&](const game::GainRow& row) { write_row(row); });
    list("pay_without_work", report.pay_without_work, [&](const game::PayWithoutWork& pay) {
      members_.text("group", pay.group);
      members_.number("share", pay.share);
      write_strategy(pay.strategy);
    });
    list("not_tried", report.not_tried, [&](const game::Untried& untried) {
      members_.text("group", untried.group);
      members_.text("name", untried.name);
      members_.text("reason", untried.reason);
    });
    list("coalitions", report.coalitions, [&](const game::CoalitionReport& coalition) { write_coalition(coalition); });
    if (report.dynamics) write_dynamics(*report.dynamics);
    const auto write_one = [&](const game::RepairReport& repair) { write_repair(repair); };
    list("repairs", report.repairs, write_one);
    list("combined_repairs", report.combined_repairs, write_one);
    list("partial_repairs", report.partial_repairs, write_one);
    members_.count("runs", report.runs);
    members_.text("digest", report.digest);
  }

 private:
  template <class Items, class Write>
  void list(std::string_view key, const Items& items, const Write& write) {
    json_.key(key);
    json_.begin_array();
    for (const auto& item : items) {
      json_.begin_object();
      write(item);
      json_.end_object();
    }
    json_.end_array();
  }

  void value(std::string_view key, const config::Value& value) {
    json_.key(key);
    json_.value(value);
  }

  void write_strategy(const game::StrategyReport& strategy) {
    members_.text("name", strategy.name);
    json_.key("parameters");
    json_.begin_object();
    for (const auto& [pointer, parameter] : strategy.parameters) value(pointer, parameter);
    json_.end_object();
  }

  void write_gain(const statistics::PairedGain& gain, std::uint64_t pairs) {
    members_.number("gain", gain.gain);
    members_.number("low", gain.interval.low);
    members_.number("high", gain.interval.high);
    members_.count("pairs", pairs);
    members_.text("verdict", name_of(gain.verdict));
  }

  void write_row(const game::GainRow& row) {
    members_.text("group", row.group);
    write_strategy(row.strategy);
    members_.text("member", row.member);
    write_gain(row.gain, row.pairs);
    members_.text("share_of", row.is_of_mean_pay ? "mean_pay" : "pay");
    members_.count("members_tried", row.members_tried);
    members_.texts("gaining_members", row.gaining_members);
  }

  void write_coalition(const game::CoalitionReport& coalition) {
    members_.text("group", coalition.group);
    write_strategy(coalition.strategy);
    members_.text("order", coalition.order);
    members_.number("low", coalition.low);
    json_.key("high");
    coalition.high ? json_.number(*coalition.high) : json_.null();
    json_.key("members");
    coalition.members ? json_.unsigned_integer(*coalition.members) : json_.null();
  }

  void write_repair(const game::RepairReport& repair) {
    members_.text("pointer", repair.pointer);
    value("present", repair.present);
    value("low", repair.low);
    value("high", repair.high.value_or(config::Value{}));
    if (!repair.against.empty())
      list("against", repair.against, [&](const game::DeviationName& deviation) {
        members_.text("group", deviation.group);
        members_.text("name", deviation.name);
      });
    if (!repair.varied.empty()) members_.texts("varied", repair.varied);
    if (repair.undecided) members_.text("undecided", repair.undecided->text());
    if (repair.failed_run) members_.text("outcome", experiment::name_of(repair.failed_run->outcome));
    if (!repair.high) return;
    json_.key("set");
    json_.begin_object();
    for (const config::Override& change : repair.changes()) value(config::pointer_of(change.path), change.value);
    json_.end_object();
    members_.number("extra_work_before", repair.costs_before.extra_work);
    members_.number("extra_work_after", repair.costs_after.extra_work);
    members_.number("profit_before", repair.costs_before.profit);
    members_.number("profit_after", repair.costs_after.profit);
    list("coalitions", repair.coalitions, [&](const game::CoalitionReport& coalition) { write_coalition(coalition); });
  }

  void write_dynamics(const game::DynamicsReport& dynamics) {
    json_.key("dynamics");
    json_.begin_object();
    members_.text("status", name_of(dynamics.status));
    json_.key("path");
    json_.begin_array();
    for (const game::State& state : dynamics.path) {
      json_.begin_object();
      for (const auto& [group, strategy] : state.strategies) {
        json_.key(group);
        json_.begin_object();
        write_strategy(strategy);
        json_.end_object();
      }
      json_.end_object();
    }
    json_.end_array();
    list("members", dynamics.path.back().members, [&](const game::MemberStrategy& single) {
      members_.text("group", single.group);
      members_.count("member", single.member);
      write_strategy(single.strategy);
    });
    list("shares", dynamics.shares, [&](const auto& entry) {
      members_.text("group", dynamics.mixed_group);
      write_strategy(entry.first);
      members_.number("share", entry.second);
    });
    members_.number("test_accuracy", dynamics.test_accuracy);
    members_.number("score", dynamics.score);
    members_.flag("has_small_gains", dynamics.has_small_gains);
    members_.flag("has_uncertain_moves", dynamics.has_uncertain_moves);
    json_.end_object();
  }

  config::JsonWriter& json_;
  JsonMembers members_;
};

}  // namespace

void write_incentives_members(config::JsonWriter& json, const game::Report& report) {
  IncentivesJson{json}.write(report);
}

}  // namespace stakemine::report
