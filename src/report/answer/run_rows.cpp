// SPDX-License-Identifier: Apache-2.0
/// Says which figures each feature of a run shows. Their labels and units are those of result_figures.hpp.
#include "experiment/summary/load_imbalance.hpp"
#include "input/text/cell_text.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/run_topics.hpp"
#include "report/answer/wait_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

FindingRank line_if(bool matters) {
  return matters ? FindingRank::line : FindingRank::detail;
}

Clause critical_path_row(const JudgedRun& run) {
  constexpr double kMinShare = 0.01;
  std::vector<Clause> parts;
  const bool has_leaders = run.summary.quorum && run.summary.quorum->has_leaders;
  const auto waited_s = [&](const std::string& column) { return run.number("waits/" + column).value_or(0); };
  for (const Activity& activity : critical_path(waited_s)) {
    if (activity.share < kMinShare) continue;
    const std::string formula = fmt::format("a / {}", waited_s(activity.column) / activity.share);
    parts.push_back(say("{} {}", has_leaders && activity.column == "hub_s" ? "leader's link" : activity.name,
                        derived_figure(fmt::format("{:.0f} %", 100 * activity.share), activity.share, formula,
                                       {run.at("waits/" + activity.column)})));
  }
  return join_clauses(parts, ", ");
}

void mark_coordinator(const std::vector<experiment::RegionReport>& regions, ResultTable& table) {
  const auto region = std::ranges::find(regions, true, &experiment::RegionReport::has_coordinator);
  if (region == regions.end()) return;
  if (const auto row = static_cast<std::size_t>(region - regions.begin()); row < table.rows.size()) {
    table.rows[row].front() += " (coordinator)";
  } else {
    table.caption += fmt::format(R"(; the coordinator is in "{}")", config::shown_text(region->name));
  }
}

bool is_wait_for_fault(const experiment::WaitCause& cause) {
  return cause.name.ends_with("pause") || cause.name.ends_with("failure") || cause.name == "crash" ||
         cause.name == "loss" || cause.name == "partition" || cause.name == "hub_outage";
}

// Whether the cause tells more than the row of the critical path.
bool is_notable_cause(const experiment::WaitCause& cause, const experiment::WaitReport& waits) {
  constexpr double kMinShare = 0.05, kMinShareOfSimilarMiners = 0.2;
  const bool has_link = !cause.link.empty() && waits.hub_s < cause.time_s / 2;
  if (cause.has_miner || has_link || is_wait_for_fault(cause) || cause.name == "retry") return cause.share >= kMinShare;
  return !cause.miners.empty() && cause.share >= kMinShareOfSimilarMiners;
}

// Gives the times of one or two miners that the words of a cause do not name. Of more miners, it gives the longest time
// and their number. \param path of the cause in summary.json.
Clause times_of_miners(const JudgedRun& run, const experiment::WaitCause& cause, const std::string& path) {
  if (!has_unnamed_miners(cause)) return {};
  const auto time_of = [&](std::size_t index) {
    return say("{} for {}", run.at(fmt::format("{}/miners/{}/time_s", path, index)),
               miner_words(run.result.miners, cause.miners[index].miner));
  };
  const std::uint64_t count = cause.miners.size() + cause.other_miners;
  if (count == 1) return say(", of which {}", time_of(0));
  if (count == 2) return say(", of which {} and {}", time_of(0), time_of(1));
  return say(", of which {}, the longest of {}", time_of(0), plural(count, "miner"));
}

// Lists the notable causes with their shares. The largest cause comes first, even if it is not notable itself.
Clause notable_causes(const JudgedRun& run, const experiment::WaitReport& waits) {
  const auto is_notable = [&](const experiment::WaitCause& cause) { return is_notable_cause(cause, waits); };
  if (std::ranges::none_of(waits.causes, is_notable)) return {};
  std::vector<Clause> named;
  for (std::size_t index = 0; index < waits.causes.size(); ++index) {
    const experiment::WaitCause& cause = waits.causes[index];
    if (index > 0 && !is_notable(cause)) continue;
    const std::string path = fmt::format("waits/causes/{}", index);
    const Clause share = run.at(path + "/share", fmt::format("{:.0f} %", 100 * cause.share));
    named.push_back(say("{}: {}", cause_words(cause, run.result), share));
    if (!is_wait_for_time_limit(cause, run.summary)) named.back() += times_of_miners(run, cause, path);
  }
  return join_clauses(named, "; ");
}

// These rows say what was observed. Only `scale` measures what removing it would gain.
void add_wait_rows(const JudgedRun& run, const experiment::WaitReport& waits, Findings& findings) {
  constexpr double kMuchSlower = 2;
  findings.add("waits", FindingRank::line, critical_path_row(run),
               run.is_asynchronous() ? "an assignment" : "critical path");
  findings.add("waits", FindingRank::line, notable_causes(run, waits), "waited for");
  const auto& cause = waits.slowest.cause;
  if (!cause || run.summary.longest_round_s < kMuchSlower * waits.slowest.others_s.value_or(0)) return;
  // An asynchronous round is the gap between two arrivals, and real threads have their own noise.
  if ((run.is_asynchronous() || run.summary.clock == "wall") && !is_wait_for_fault(*cause)) return;
  findings.add("slow round", FindingRank::line,
               say("round {}: {} (others {}); waited {} for {}{}", run.at("waits/slowest/round"),
                   run.at("longest_round_s"), run.at("waits/slowest/others_s"), run.at("waits/slowest/cause/time_s"),
                   cause_words(*cause, run.result.miners), times_of_miners(run, *cause, "waits/slowest/cause")));
}

std::string busiest_part_words(const experiment::OfferedLoad& load, const experiment::MinerTable& miners) {
  if (load.part == "links")
    return load.has_miner ? "the link of " + miner_words(miners, load.miner) : "the miners' links";
  if (load.part == "round_trips") return "the miners, with their round trips";
  if (load.part == "available_miners") return "the miners, with their outages";
  if (load.part == "network") return "the whole service, with its timeouts and repeated work";
  if (load.has_miner) return miner_words(miners, load.miner);
  return load.part == "hub_link" ? "the coordinator's link" : "the " + config::shown_text(load.part);
}

void add_service_rows(const JudgedRun& run, const experiment::ServiceReport& service, Findings& findings) {
  findings.add("waiting", FindingRank::line, say("{} of the response time", run.at("response_time/waiting_share")));
  const std::string percent = fmt::format("{:.0f} %", 100 * service.load.factor);
  findings.add("load", FindingRank::line,
               say("{} of the capacity of {}", run.at("response_time/load/factor", percent),
                   busiest_part_words(service.load, run.result.miners)),
               "offered load");
  Clause requests = run.at("response_time/requests");
  if (service.lost_requests > 0) requests += say(", of which {} lost", run.at("response_time/lost_requests"));
  findings.add("requests", FindingRank::line, requests);
}

void add_time_rows(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  const FindingRank of_time = line_if(!run.has_model() && !run.is_about_pay() && !summary.response_time);
  if (summary.response_time) add_service_rows(run, *summary.response_time, findings);
  if (summary.waits) add_wait_rows(run, *summary.waits, findings);
  findings.add("time", of_time, run.at("parallel_efficiency"), "parallel efficiency");
  if (const auto& lost = summary.imbalance; lost && lost->mismatch + lost->rounding > 0)
    findings.add("imbalance", line_if(has_notable_imbalance(run)),
                 say("mismatch of work and speed {}, {} {} of the time", run.at("imbalance/mismatch"),
                     experiment::cause_of_inexact_shares(summary), run.at("imbalance/rounding")),
                 "load imbalance");
  if (constexpr double kMinSpeedUp = 0.01; summary.speed_up)
    findings.add("speed-up", *summary.speed_up < kMinSpeedUp ? detail : of_time,
                 say("{} over the median miner", run.at("speed_up")));
  if (run.number("lost_share") > 0.0)
    findings.add("losses", line, run.labelled("outcomes/", {}, {"late", "down", "lost", "rejected", "not_needed"}));
  findings.add(
      "faults", line,
      run.labelled("faults/", {}, {"incomplete_rounds", "reassigned_shards", "retransmissions", "duplicates"}));
  findings.add("coordinator", line, run.labelled("", {}, {"coordinator/utilisation", "waits/deepest_queue"}));
  findings.add("dispatch", line_if(!summary.response_time),
               run.labelled("dispatch/", {"chunks", "stolen_shards", "work_moved", "pay_moved"}, {"backup_shards"}));
  if (summary.lengths)
    findings.add("lengths", line_if(!summary.response_time),
                 say("{} on the fastest core (shard {})", run.at("lengths/longest_s"), run.at("lengths/longest_shard")),
                 "longest shard");
  findings.add("tree", line, run.labelled("tree/", {"aggregators", "levels"}));
  if (run.number("graph/links/0/busy_share") > 0.0)
    findings.add("links", line,
                 say(R"("{}", mean use {} forward and {} back)", config::shown_text(summary.graph->links.front().name),
                     run.at("graph/links/0/busy_forward"), run.at("graph/links/0/busy_back")),
                 "busiest link");
  if (summary.graph && !(summary.quorum && summary.quorum->has_leaders))
    findings.add("links", line, say(R"("{}")", config::shown_text(summary.graph->hub)), "coordinator at");
  findings.add("traffic", detail, run.labelled("", {"messages", "bytes", "lost_messages"}, {"faults/late_messages"}));
  findings.add("work", detail, run.labelled("", {"work/total", "compute_utilisation"}, {"work/largest_deviation"}));
  if (const auto idle = static_cast<std::uint64_t>(std::ranges::count(run.result.miners.shards, 0U)); idle > 0)
    findings.add("work", of_time, plural(idle, "miner"), "without work");
  // The estimate assumes that every miner computes its share, and that a round waits for the slowest.
  if (run.number("metrics/mismatch_s") < summary.virtual_time_s && run.number("lost_share") == 0.0)
    findings.add("mismatch", detail, run.labelled("", {}, {"metrics/mismatch_s"}));
  findings.add("cost", detail, run.labelled("cost/", {}, {"servers", "aggregators", "miners", "bandwidth", "traffic"}),
               "cost by part");
}

void add_own_work_rows(const JudgedRun& run, const tasks::OwnWorkReport& work, Findings& findings) {
  findings.add(
      "own work", FindingRank::line,
      run.labelled("own_work/", {"shards", "missing_shards"},
                   {"first_incomplete_round", "empty_shards", "measured_shard_s", "measured_imbalance_s", "merge_s"}),
      "workload");
  if (work.has_costs) {
    findings.add("own work", FindingRank::line, "from the profile", "shard_work");
    return;
  }
  const bool is_measured = work.measured_shard_work_flop.has_value();
  const double flop = std::stod(format_significant(work.measured_shard_work_flop.value_or(work.shard_work_flop)));
  findings.add("own work", line_if(is_measured || work.shard_work_is_assumed),
               config::format_quantity(flop, config::Dimension::work) + (is_measured ? ", as measured here" : ""),
               "shard_work");
}

Clause last_value_of_stop(const JudgedRun& run, const experiment::StopReport& stop) {
  if (!stop.value) return "no round had a value";
  const std::string path = "rounds.csv/" + std::string{config::figure_of_condition(stop.condition)};
  const auto condition = config::parse_condition(stop.condition, dimension_of_figure(path));
  return say(
      "last value {}",
      run.at("stop_when/value", format_beside_limit(path, *stop.value, condition ? condition->limit : *stop.value)));
}

void add_model_rows(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (const auto& stop = summary.stop_when)
    findings.add(
        "stop", line,
        say("`{}` {}, {}", stop->condition, stop->reached ? "met" : "not met", last_value_of_stop(run, *stop)));
  if (const auto& time_s = summary.time_to_target_s)
    findings.add("target", line, *time_s ? run.labelled("", {"time_to_target_s", "bytes_to_target"}) : "not reached");
  findings.add("model", line_if(run.judgement.outcome == experiment::Outcome::diverged),
               run.labelled("", {"test_accuracy", "first_train_loss", "train_loss"}));
  if (const auto& scores = summary.scores)
    findings.add("predictions", line_if(run.judgement.measure == experiment::Measure::auc || scores->threshold),
                 say("{}: {}",
                     scores->positive.empty() ? fmt::format("means of {} classes", scores->classes.size())
                                              : fmt::format("of \"{}\"", scores->positive),
                     run.labelled("scores/", {"threshold", "sensitivity", "specificity", "precision", "f1", "auc",
                                              "predicted_rate", "observed_rate"})));
  if (run.has_model()) findings.add("aggregation", line_if(!summary.splitting.empty()), summary.aggregation);
  if (!summary.privacy) return;
  findings.add("privacy", line,
               say("against {}; {}", summary.privacy->trusts_coordinator ? "readers of the models" : "the coordinator",
                   run.labelled("privacy/", {"best_guess", "group_best_guess"}, {"rounds_given_up"})));
  if (summary.privacy->records > 0)
    findings.add(
        "leakage", line,
        say("the coordinator can read {} of {} records", run.at("privacy/records_read"), run.at("privacy/records")));
  if (summary.privacy->noise_multiplier > 0)
    findings.add("caution", line, "the noise follows from the seed, so this run's model is not private");
}

void add_security_rows(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  // Splitting may gain weight in the aggregation, although it gains neither work nor pay.
  findings.add("attackers", line_if(run.has_model() && !run.summary.splitting.empty()),
               run.labelled("attack/", {"attackers", "work_share", "weight_share"}));
  findings.add("attack", detail,
               run.labelled("attack/", {"accuracy_damage", "rejected_share", "honest_rejected_share", "let_through"}));
  // An update that was dropped without a check was not detected.
  const bool has_checks = run.number("verification/accepted") > 0.0 || run.number("metrics/checked_shards") != 0.0;
  findings.add("verification", line,
               has_checks ? run.labelled("verification/", {"overhead", "wrong", "caught_share"}, {"right_rejected"})
                          : run.labelled("verification/", {"overhead"}));
  findings.add("commits", line,
               run.labelled("quorum/", {"committed", "latency_median_s"},
                            {"uncommitted", "timeouts", "forgeries_rejected", "byzantine_stake_share"}));
  findings.add("leaders", line,
               run.labelled("quorum/leaders/", {"extra_s", "extra_bytes", "checks"},
                            {"check_cost", "void_rounds", "timeouts", "censored_shards"}));
}

void add_money_rows(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  if (run.number("consensus/epochs") > 0.0)
    findings.add("ratings", line,
                 run.labelled("consensus/", {"validators_share", "honest_share"}, {"unpaid_honest_miners"}));
  if (run.number("ledger/slashed") > 0.0)
    findings.add("slashed", line, run.labelled("ledger/", {"slashed", "paid"}, {"fees"}), "slashing");
  if (run.number("ledger/vesting") > 0.0)
    findings.add("vesting", line, run.labelled("ledger/", {"vesting", "paid"}, {"fees"}));
  findings.add("delegators", line, run.labelled("delegation/", {"earned", "commission"}, {"slashed"}));
  const bool has_moved = run.summary.money.stakes_moved;
  for (const auto& [path, label] : {std::pair{"stake", has_moved ? "initial stake" : "stake"},
                                    {has_moved ? "stake_at_end" : "", "final stake"},
                                    {"rewards", "rewards"}})
    if (const std::string topic = path; !topic.empty() && run.number(topic + "/nakamoto") > 0.0)
      findings.add(
          topic, line_if(run.is_about_pay()),
          say("Gini coefficient {}, Nakamoto coefficient {}",
              run.at(topic + "/gini", fmt::format("{:.2f}", std::abs(run.number(topic + "/gini").value_or(0)))),
              run.at(topic + "/nakamoto")),
          label);
}

}  // namespace

void add_feature_rows(const JudgedRun& run, Findings& findings) {
  const experiment::Summary& summary = run.summary;
  add_time_rows(run, findings);
  if (summary.own_work) add_own_work_rows(run, *summary.own_work, findings);
  add_model_rows(run, findings);
  add_security_rows(run, findings);
  add_money_rows(run, findings);
  findings.add("not modelled", FindingRank::detail,
               join_clauses({summary.not_modelled.begin(), summary.not_modelled.end()}, "; "));
  findings.add("description", FindingRank::detail, summary.description);
  // A region's shards may be lost although the run loses none.
  const char* lost = summary.lengths ? "lost shards" : "lost work";
  const auto has_lost = [](const experiment::RegionReport& region) { return region.lost_share > 0.0; };
  if (run.number("lost_share") == 0.0 && std::ranges::any_of(summary.regions, has_lost)) lost = "replaced by copies";
  if (run.number("faults/reassigned_shards") > 0.0) lost = "lost before reassignment";
  ResultTable regions =
      run.list("regions", "regions",
               {{"region", "name"}, {"miners", "miners"}, {"response time", "response_s"}, {lost, "lost_share"}});
  mark_coordinator(summary.regions, regions);
  findings.add(std::move(regions));
  findings.add(run.list("tree", "tree/by_level",
                        {{"aggregators of a level", "aggregators"},
                         {"link use to children", "utilisation_to_children"},
                         {"from children", "utilisation_from_children"}}),
               FindingRank::detail);
  findings.add(run.list("leaders", "quorum/leaders/censored",
                        {{"censored group", "group"}, {"by validator", "leader"}, {"shards", "shards"}}));
}

bool has_notable_imbalance(const JudgedRun& run) {
  constexpr double kNotableImbalance = 0.1;
  const auto& lost = run.summary.imbalance;
  return lost && lost->mismatch + lost->rounding >= kNotableImbalance && !run.has_model() && !run.is_about_pay();
}

}  // namespace stakemine::report
