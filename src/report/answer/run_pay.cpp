// SPDX-License-Identifier: Apache-2.0
/// Makes the tables that say who holds the stake, who works, and who is paid.
#include "incentive/token.hpp"
#include "input/text/cell_text.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/run_topics.hpp"
#include "report/answer/wait_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// A row of the table: a group, a miner, or all that are not listed.
struct ShareHolder {
  std::size_t index = 0;
  std::uint64_t miners = 0;
  std::array<double, 3> amounts{};  // stake, work and pay
  double slashed = 0, compute_s = 0;
  std::size_t slowest = 0;  // the miner that has computed longest
  double slowest_s = 0;

  void add(const experiment::MinerTable& table, std::size_t miner) {
    const auto cell = [&](const auto& column) {
      return miner < column.size() ? static_cast<double>(column[miner]) : 0;
    };
    ++miners;
    slashed += cell(table.slashed);
    compute_s += cell(table.compute_s);
    if (miners == 1 || cell(table.compute_s) > slowest_s) {
      slowest = miner;
      slowest_s = cell(table.compute_s);
    }
    amounts = {amounts[0] + cell(table.stake), amounts[1] + cell(table.shards_done), amounts[2] + cell(table.reward)};
  }
};

// Returns the groups or miners that get a row: all of a few, and else those with the most stake, and then pay.
std::vector<std::size_t> listed_holders(const std::vector<double>& stakes, std::span<const std::uint64_t> pay,
                                        std::size_t most) {
  std::vector<std::size_t> listed;
  const auto size_of = [&](std::size_t index) { return std::pair{stakes[index], index < pay.size() ? pay[index] : 0}; };
  const bool are_few = stakes.size() <= kMostListed;
  for (std::size_t index = 0; index < stakes.size(); ++index) {
    listed.insert(are_few ? listed.end() : std::ranges::upper_bound(listed, size_of(index), std::greater{}, size_of),
                  index);
    if (!are_few && listed.size() > most) listed.pop_back();
  }
  return listed;
}

// The base is the row's initial stake. With compounded rewards, the share can exceed 100 %.
std::string slashed_share(const ShareHolder& row) {
  return row.amounts[0] > 0 ? format_percent(row.slashed / row.amounts[0]) : "";
}

constexpr std::size_t kOtherHolders = SIZE_MAX;  // the index of the row for all that are not listed
constexpr std::array kShareHeads{"stake", "work", "pay"};

struct ShareRows {
  bool by_group = false;
  std::vector<ShareHolder> rows;
  ShareHolder all;
};

ShareRows share_rows(const JudgedRun& run) {
  constexpr std::size_t kLargestMiners = 3;
  constexpr double kEqualGini = 1e-3;
  const experiment::MinerTable& miners = run.result.miners;
  // Among many equal miners, none is the largest.
  const bool are_equal =
      miners.size() > kMostListed && std::max(run.summary.stake.gini, run.summary.rewards.gini) < kEqualGini;
  const bool by_group = miners.group_names.size() > 1 || are_equal;
  std::vector<double> group_stakes(miners.group_names.size());
  for (std::size_t miner = 0; miner < miners.stake.size(); ++miner)
    group_stakes[miners.group[miner]] += miners.stake[miner];
  std::vector<ShareHolder> rows;
  for (const std::size_t index : by_group ? listed_holders(group_stakes, {}, kMostListed)
                                          : listed_holders(miners.stake, miners.reward, kLargestMiners))
    rows.push_back({index});
  rows.push_back({kOtherHolders});
  ShareHolder all;
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    std::ranges::find(rows.begin(), rows.end() - 1, by_group ? miners.group[miner] : miner, &ShareHolder::index)
        ->add(miners, miner);
    all.add(miners, miner);
  }
  std::erase_if(rows, [](const ShareHolder& row) { return row.miners == 0; });
  return {by_group, std::move(rows), all};
}

std::string name_of_holder(const experiment::MinerTable& miners, const ShareRows& shares, const ShareHolder& row) {
  if (row.index == kOtherHolders) return shares.by_group ? "others" : plural(row.miners, "other");
  return shares.by_group ? config::shown_text(miners.group_names[row.index])
                         : miner_words(miners, static_cast<MinerIndex>(row.index));
}

// \param column is an index into kShareHeads. \param stored is the name of that column in miners.csv.
Clause share_of_holder(const JudgedRun& run, const ShareRows& shares, const ShareHolder& row, std::size_t column,
                       const char* stored) {
  const experiment::MinerTable& miners = run.result.miners;
  const ShareHolder& all = shares.all;
  if (column == 1 && miners.shards_done.empty()) return {};
  // The miners may have computed shards whose updates never arrived.
  const bool is_undelivered = column == 1 && run.judgement.outcome == experiment::Outcome::no_updates;
  if (all.amounts.at(column) <= 0 || is_undelivered) return "none";
  const double share = row.amounts.at(column) / all.amounts.at(column);
  if (row.index == kOtherHolders) return format_percent(share);
  if (const std::string path = fmt::format("pay/groups/{}/{}", row.index, kShareHeads.at(column)); run.number(path))
    return run.at(path);
  config::Value filter = config::Value::make_object();
  const Clause mean = figure_in_table("miners.csv", stored, filter, 0, "");
  filter.set(shares.by_group ? "group" : "miner",
             shares.by_group ? miners.group_names[row.index] : std::to_string(row.index));
  return derived_figure(format_percent(share), share, fmt::format("a * {} / (b * {})", row.miners, all.miners),
                        {figure_in_table("miners.csv", stored, filter, 0, ""), mean});
}

// A round waits for its slowest miner, which the mean of an unequal group hides.
void add_computing_times(const JudgedRun& run, const std::vector<ShareHolder>& rows, ResultTable& table) {
  constexpr double kMuchSlower = 1.5;
  const auto mean_s = [](const ShareHolder& row) { return row.compute_s / static_cast<double>(row.miners); };
  const auto per_round = [&](double all_s) {
    return number_cell("round_s", all_s / static_cast<double>(run.summary.rounds));
  };
  table.add_column("mean computing time", rows, [&](const ShareHolder& row) { return per_round(mean_s(row)); });
  if (std::ranges::any_of(rows, [&](const ShareHolder& row) { return row.slowest_s > kMuchSlower * mean_s(row); }))
    table.add_words("slowest", rows, [&](const ShareHolder& row) {
      return fmt::format("miner {}: {}", row.slowest, per_round(row.slowest_s).text);
    });
}

ResultTable shares_table(const JudgedRun& run) {
  const experiment::MinerTable& miners = run.result.miners;
  const auto is_done = [](std::uint64_t assigned, double done) { return static_cast<double>(assigned) == done; };
  // miners.csv has the column shards_done only if it differs.
  const std::array columns{
      "stake", std::ranges::equal(miners.shards, miners.shards_done, is_done) ? "shards" : "shards_done", "reward"};
  const ShareRows shares = share_rows(run);
  const std::vector<ShareHolder>& rows = shares.rows;
  const char* const head_of_miners = miners.size() > kMostListed ? "largest miners" : "miner";
  ResultTable table{.topic = "pay"};
  table.add_words(shares.by_group ? "group" : head_of_miners, rows,
                  [&](const ShareHolder& row) { return name_of_holder(miners, shares, row); });
  if (shares.by_group)
    table.add_column("miners", rows, [](const ShareHolder& row) { return format_count(row.miners); });
  if (shares.by_group && run.summary.attack)
    table.add_words("behaviour", rows, [&](const ShareHolder& row) {
      return row.index < miners.behavior_names.size() ? miners.behavior_names[row.index] : "";
    });
  for (std::size_t column = 0; column < kShareHeads.size(); ++column)
    table.add_column(
        column == 0 && run.summary.money.stakes_moved ? "initial stake" : kShareHeads.at(column), rows,
        [&](const ShareHolder& row) { return share_of_holder(run, shares, row, column, columns.at(column)); });
  if (shares.by_group && rows.size() > 1 && has_notable_imbalance(run)) add_computing_times(run, rows, table);
  if (shares.all.slashed > 0) table.add_column("stake slashed", rows, slashed_share);
  return table;
}

// Shares of the pay and of the stake have different bases, so they do not tell whether a slashed group has gained.
void add_net_pay(const JudgedRun& run, Findings& findings) {
  if (run.result.miners.slashed.empty() || run.result.miners.group_names.size() < 2) return;
  const ShareRows shares = share_rows(run);
  std::vector<Clause> groups;
  for (const ShareHolder& row : shares.rows) {
    const double net = row.amounts[2] / incentive::kUnitsPerToken - row.slashed;
    groups.push_back(say("{} {}{} tokens", name_of_holder(run.result.miners, shares, row), net < 0 ? "-" : "+",
                         format_result("ledger/paid", std::abs(net))));
  }
  findings.add("pay", FindingRank::line, join_clauses(groups, ", "), "pay minus slashing");
}

}  // namespace

void add_pay_tables(const JudgedRun& run, Findings& findings) {
  findings.add(shares_table(run));
  add_net_pay(run, findings);
  ResultTable validators = run.list("pay", "consensus/groups",
                                    {{"validators", "name"},
                                     {"count", "count"},
                                     {"behaviour", "behavior"},
                                     {"evaluation", "evaluation"},
                                     {"stake", "stake_share"},
                                     {"pay", "pay_share"},
                                     {"pay per stake, honest = 1", "pay_against_honest"}});
  validators.spare = {"evaluation"};
  findings.add(std::move(validators));
  findings.add(run.list("delegators", "delegation/groups",
                        {{"delegators", "name"},
                         {"to", "to"},
                         {"stake", "stake"},
                         {"at the end", "stake_at_end"},
                         {"commission", "commission"},
                         {"earned per token", "earned_per_stake"}}));
  findings.add(run.list("offences", "ledger/by_offence",
                        {{"offence", "offence"}, {"count", "offences"}, {"slashed", "slashed"}}));
  findings.add(run.list("splitting", "splitting",
                        {{"split group", "group"},
                         {"identities", "identities"},
                         {"work gained", "work/gain"},
                         {"pay gained", "pay/gain"},
                         {"standard error", "pay/standard_error"},
                         {"pay gained by extra machines", "pay_from_machines/gain"}}));
  if (!run.summary.splitting.empty())
    findings.add(
        "splitting", FindingRank::basis,
        say("Gains over one identity, before any cost of registration; {}.", run.labelled("splitting/0/", {"pairs"})));
}

}  // namespace stakemine::report
