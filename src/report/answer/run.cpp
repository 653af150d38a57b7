// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/assumed_work.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/run_topics.hpp"
#include "report/store/summary_pointer.hpp"
#include "report/text/judgement_words.hpp"

#include <array>
#include <cmath>

namespace stakemine::report {
namespace {

void find_leading_pay(const JudgedRun& run, Findings& findings) {
  if (run.is_about_pay()) find_pay(run, findings);
}

void find_other_pay(const JudgedRun& run, Findings& findings) {
  if (!run.is_about_pay()) find_pay(run, findings);
}

// The most important topic is first.
constexpr std::array kTopics{find_outcome, find_failed_votes,   find_leading_pay,  find_model,        find_leaders,
                             find_round_time, find_leading_waits, find_privacy,
                             find_warnings,  find_joining,      find_predictions,  find_leakage,    find_attack,
                             find_checks,    find_traffic,      find_coordinator,  find_cost,       find_work,
                             find_other_pay, find_unearned_pay, find_other_waits,  find_busiest_link,
                             find_basis,     find_cards};

}  // namespace

JudgedRun::JudgedRun(const experiment::RunResult& run)
    : result(run),
      summary(run.summary),
      judgement(experiment::judge(run.summary)),
      document_(summary_document(run.summary)) {}

Clause JudgedRun::at(std::string_view path) const {
  const std::optional<double> value = find_number(document_, path).value;
  return value ? at(path, format_result(path, *value)) : "unknown";
}

Clause JudgedRun::at(std::string_view path, std::string text) const {
  const std::optional<double> value = find_number(document_, path).value;
  if (!value || !std::isfinite(*value)) return text;
  return figure_in_summary(path, *value, std::move(text));
}

Clause JudgedRun::count(std::string_view path, std::string_view noun) const {
  const Clause number = at(path);
  return say("{} {}{}", number, noun, number.text == "1" ? "" : "s");
}

Clause JudgedRun::measure() const {
  return at(path_of(judgement.measure), measure_text(judgement));
}

Clause JudgedRun::loss() const {
  const double lost = experiment::lost_share(summary);
  return is_loss_shown(lost) ? citing(", with " + loss_words(lost), {at("lost_share", format_loss(lost))}) : "";
}

bool JudgedRun::is_about_pay() const {
  if (summary.consensus || summary.delegation) return true;
  return !has_model() && (summary.attack || !summary.splitting.empty() || summary.money.stakes_moved ||
                          summary.money.ledger.vesting > 0);
}

std::uint64_t JudgedRun::buffer() const {
  if (result.totals["staleness_mean"].rounds == 0) return 0;
  return static_cast<std::uint64_t>(result.totals["results"].maximum);
}

Findings findings_of(const experiment::RunResult& result) {
  const JudgedRun run{result};
  Findings findings;
  if (result.summary.rounds == 0) {
    find_outcome(run, findings);
    find_cards(run, findings);
    return findings;
  }
  find_own_work(run, findings);  // An incomplete result comes before every topic.
  for (const auto topic : kTopics) topic(run, findings);
  if (const auto& work = result.summary.own_work; work && work->shard_work_is_assumed && !work->measured_shard_s)
    findings.qualify_answer(kAssumedWork);
  return findings;
}

Answer answer_of(const experiment::RunResult& result) {
  return findings_of(result).answer();
}

std::vector<std::string> describe(const experiment::RunResult& result) {
  return findings_of(result).texts({FindingRank::answer, FindingRank::warning, FindingRank::story});
}

}  // namespace stakemine::report
