// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page.hpp"

#include "stakemine/input/json_writer.hpp"

#include "core/text_stream.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/run_topics.hpp"
#include "report/page_data/joining_data.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/shares.hpp"
#include "report/page_data/waits_data.hpp"
#include "report/store/tables.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>
#include <vector>

namespace stakemine::report {
namespace {

using experiment::MinerTable;
using experiment::RunResult;

constexpr std::size_t kMostMiners = 2000, kMostRounds = 2000, kTopMiners = 50, kMostGroups = 30;

void write_rounds(PageMembers& members, const RunResult& result) {
  const auto& rounds = result.rounds;
  const auto steps = even_steps(rounds.size(), kMostRounds);
  const auto column = [&](std::string_view name, std::string_view metric) {
    const protocol::MetricId id{metric};
    members.column(name, steps, [&](std::size_t step) { return rounds[step].metrics[id]; });
  };
  members.object("rounds", [&] {
    members.count("total", result.summary.rounds);
    members.column("round", steps, [&](std::size_t step) { return rounds[step].round; });
    column("time_s", "virtual_time_s");
    for (const char* metric : {"duration_s", "last_compute_s", "bytes", "train_loss", "test_accuracy", "reward_gini",
                               "stake_gini", "commit_latency_s", "epsilon", "test_auc", "test_rmse"})
      column(metric, metric);
  });

  // The curves use the same rounds; a baseline has one entry for each round that this run has evaluated.
  std::vector<std::size_t> evaluated_before{0};
  for (const auto& round : rounds)
    evaluated_before.push_back(evaluated_before.back() + (round["train_loss"] || round["test_accuracy"] ? 1 : 0));
  std::span<const experiment::Baseline> baselines;
  if (result.summary.attack) baselines = result.summary.attack->baselines;
  members.objects("baseline_curves", baselines, [&](const experiment::Baseline& baseline) {
    const auto curve = [&](std::string_view name, const std::vector<double>& by_round) {
      std::vector<double> values;
      for (const std::size_t step : steps) {
        const std::size_t entry = evaluated_before[step];
        if (entry >= by_round.size()) break;
        values.push_back(evaluated_before[step + 1] > entry ? by_round[entry] : std::nan(""));
      }
      members.numbers(name, values);
    };
    curve("test_accuracy", baseline.accuracy_by_round);
    curve("train_loss", baseline.loss_by_round);
  });
}

// Writes the value of each round metric for the whole run, including metrics of stages that this page does not know.
void write_metrics(PageMembers& members, const experiment::Summary& summary) {
  static constexpr const char* kCombined[] = {"sum", "mean", "last value", "maximum"};  // by protocol::Combine
  std::vector<std::size_t> known;
  for (std::size_t i = 0; i < summary.metrics.size(); ++i)
    if (summary.metrics[i]) known.push_back(i);
  members.objects("metrics", known, [&](std::size_t i) {
    const protocol::Metric& metric = protocol::round_metrics()[i];
    members.text("name", metric.name);
    members.text("unit", metric.unit);
    members.text("combined", kCombined[static_cast<std::size_t>(metric.combine)]);
    members.number("value", summary.metrics[i]);
  });
}

// Writes a curve for each metric of a user's own work.
void write_work_metrics(PageMembers& members, const protocol::ResultTable& table) {
  const auto steps = even_steps(table.rows.rows, kMostRounds);
  const std::size_t metrics = steps.empty() || table.columns.empty() ? 0 : table.columns.size() - 1;
  members.objects("work_metrics", indices_below(metrics), [&](std::size_t metric) {
    members.text("name", table.columns[metric + 1]);
    members.column("round", steps, [&](std::size_t step) { return table.rows.row(step)[0]; });
    members.column("values", steps, [&](std::size_t step) { return table.rows.row(step)[metric + 1]; });
  });
}

// The figures that the page's scripts name by their descriptions.
std::set<std::string> shown_figures(const experiment::Summary& summary, const experiment::Judgement& judgement) {
  std::set<std::string> paths{std::string{path_of(judgement.measure)},
                              "train_loss",
                              "rounds",
                              "bytes",
                              "virtual_time_s",
                              "privacy/records_read",
                              "privacy/membership_auc"};
  paths.insert({"quorum/attempts", "quorum/equivocations", "quorum/safety_violations", "verification/results",
                "reputation/honest", "reputation/dishonest", "reputation/newcomers"});
  for (std::size_t i = 0; i < summary.metrics.size(); ++i)
    if (summary.metrics[i]) paths.insert("rounds.csv/" + std::string{protocol::round_metrics()[i].name});
  return paths;
}

struct Shares {
  std::vector<double> stake, work, done, rewards, contribution;  // work: assigned; done: really done
};

void write_lorenz(PageMembers& members, const Shares& shares) {
  const auto curve = [&](std::string_view name, const std::vector<double>& of) {
    const LorenzCurve points = lorenz_curve(of);
    if (points.held.empty()) return;
    members.object(name, [&] {
      members.numbers("population", points.population);
      members.numbers("held", points.held);
    });
  };
  members.object("lorenz", [&] {
    curve("stake", shares.stake);
    curve("work", shares.work);
    curve("rewards", shares.rewards);
  });
}

// The miners and groups that the page shows. There may be as many groups as miners.
struct Selection {
  std::vector<std::uint32_t> scatter, top;  // miners
  std::vector<std::uint32_t> groups;        // ascending
  std::vector<std::uint32_t> place;         // from a shown group to its index in `groups`
};

struct GroupShares {
  std::uint64_t miners = 0;
  double stake = 0, work = 0, done = 0, rewards = 0;
  double tokens = 0, slashed_tokens = 0;
};

std::vector<GroupShares> shares_of_groups(const MinerTable& miners, const Shares& shares) {
  std::vector<GroupShares> groups(miners.group_names.size());
  for (std::size_t i = 0; i < miners.size(); ++i) {
    GroupShares& group = groups[miners.group[i]];
    ++group.miners;
    group.stake += shares.stake[i];
    group.work += shares.work[i];
    group.done += shares.done[i];
    group.rewards += shares.rewards[i];
    group.tokens += miners.stake[i];
    if (!miners.slashed.empty()) group.slashed_tokens += miners.slashed[i];
  }
  return groups;
}

Selection select(const MinerTable& miners, const std::vector<GroupShares>& groups) {
  constexpr std::string_view kHonest = "honest";
  std::vector<bool> dishonest(miners.size());
  for (std::size_t i = 0; i < miners.size(); ++i)
    if (miners.behavior_names[miners.group[i]] != kHonest) dishonest[i] = true;
  Selection selection;
  selection.top = by_stake(miners.stake);
  selection.scatter = sample(selection.top, dishonest, kMostMiners);
  selection.top.resize(std::min(selection.top.size(), kTopMiners));

  std::vector<std::uint32_t> largest(groups.size());
  std::iota(largest.begin(), largest.end(), 0U);
  if (largest.size() > kMostGroups) {
    std::ranges::stable_sort(largest, std::greater<>{}, [&](std::uint32_t group) { return groups[group].stake; });
    largest.resize(kMostGroups);
  }
  std::set<std::uint32_t> needed(largest.begin(), largest.end());
  for (const auto* shown : {&selection.scatter, &selection.top})
    for (const std::uint32_t miner : *shown) needed.insert(miners.group[miner]);
  selection.groups.assign(needed.begin(), needed.end());
  selection.place.resize(groups.size());
  for (std::uint32_t i = 0; i < selection.groups.size(); ++i) selection.place[selection.groups[i]] = i;
  return selection;
}

void write_groups(PageMembers& members, const MinerTable& miners, const std::vector<GroupShares>& groups,
                  const Selection& selection) {
  members.count("groups_total", groups.size());
  members.objects("groups", selection.groups, [&](std::uint32_t i) {
    members.text("name", miners.group_names[i]);
    members.text("behavior", miners.behavior_names[i]);
    members.flag("honest", miners.behavior_names[i] == "honest");
    members.count("miners", groups[i].miners);
    members.number("stake", groups[i].stake);
    members.number("work", groups[i].work);
    members.number("done", groups[i].done);
    members.number("rewards", groups[i].rewards);
    members.number("slashed", groups[i].tokens > 0 ? groups[i].slashed_tokens / groups[i].tokens : 0);
  });
}

template <typename Column>
auto picked(const Column& column, const std::vector<std::uint32_t>& indices) {
  std::vector<typename Column::value_type> values;
  values.reserve(indices.size());
  for (const std::uint32_t index : indices) values.push_back(column[index]);
  return values;
}

void write_miners(PageMembers& members, const MinerTable& miners, const Shares& shares, const Selection& selection) {
  const auto& shown = selection.scatter;
  const auto& ranked = selection.top;
  members.object("scatter", [&] {
    members.count("total", miners.size());
    members.counts("miner", shown);
    members.counts("group", picked(selection.place, picked(miners.group, shown)));
    members.numbers("stake", picked(shares.stake, shown));
    members.numbers("work", picked(shares.work, shown));
    members.numbers("done", picked(shares.done, shown));
    members.numbers("rewards", picked(shares.rewards, shown));
    if (!shares.contribution.empty()) members.numbers("contribution", picked(shares.contribution, shown));
    if (!miners.epsilon.empty()) members.numbers("epsilon", picked(miners.epsilon, shown));
  });

  members.object("top", [&] {
    members.counts("miner", ranked);
    if (!miners.names.empty()) members.texts("name", picked(miners.names, ranked));
    members.counts("group", picked(selection.place, picked(miners.group, ranked)));
    members.numbers("stake", picked(miners.stake, ranked));
    members.numbers("stake_share", picked(shares.stake, ranked));
    members.counts("shards", picked(miners.shards, ranked));
    members.numbers("quota", picked(miners.quota, ranked));
    members.numbers("work_share", picked(shares.work, ranked));
    members.numbers("compute_s", picked(miners.compute_s, ranked));
    members.counts("reward", picked(miners.reward, ranked));
    members.numbers("speed_flops", picked(miners.speed_flops, ranked));
    members.numbers("latency_s", picked(miners.latency_s, ranked));
    members.numbers("bandwidth_bps", picked(miners.bandwidth_bps, ranked));
  });
}

}  // namespace

void render_report(std::ostream& out, const RunResult& result, std::string_view resolved_config,
                   const Manifest& manifest) {
  std::vector<double> contribution = result.miners.contribution;
  for (double& one : contribution) one = std::max(0.0, one);  // a harmful miner deserves no reward
  const Shares shares{.stake = shares_of(result.miners.stake),
                      .work = shares_of(result.miners.shards),
                      .done = shares_of(result.miners.shards_done),
                      .rewards = shares_of(result.miners.reward),
                      .contribution = shares_of(contribution)};
  write_whole_page(out, PageKind::run, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    json.key("summary");
    write_summary(json, result.summary);
    const Findings findings = findings_of(result);
    write_page_findings(json, findings);
    members.texts("story", findings.texts({FindingRank::story}));
    members.flag("is_about_pay", JudgedRun{result}.is_about_pay());
    const experiment::Judgement judgement = experiment::judge(result.summary);
    write_page_figures(json, shown_figures(result.summary, judgement));
    write_rounds(members, result);
    write_metrics(members, result.summary);
    if (result.summary.own_work) write_work_metrics(members, result.results);
    write_lorenz(members, shares);
    const auto groups = shares_of_groups(result.miners, shares);
    const Selection selection = select(result.miners, groups);
    write_groups(members, result.miners, groups, selection);
    write_miners(members, result.miners, shares, selection);
    write_joining_data(json, result);
    write_waits_data(json, result);
    if (result.timeline) {
      json.key("timeline");
      write_timeline(json, *result.timeline);
    }
    members.objects("phases", result.phases, [&](const auto& phase) {
      members.text("name", phase.name);
      members.number("wall_s", phase.wall_s);
    });
    write_page_config(json, resolved_config);
    members.count("results_rows", result.results.rows.rows);
    members.count("results_columns", result.results.columns.size());
    members.count("threads", result.summary.threads);
  });
}

std::string render_report(const RunResult& result, std::string_view resolved_config, const Manifest& manifest) {
  TextStream out;
  render_report(out, result, resolved_config, manifest);
  return std::move(out).str();
}

}  // namespace stakemine::report
