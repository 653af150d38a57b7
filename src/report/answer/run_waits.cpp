// SPDX-License-Identifier: Apache-2.0
/// Says what the rounds of a run wait for, and why one of them was slow.
#include "stakemine/config/cell_text.hpp"
#include "stakemine/report/wording.hpp"

#include "experiment/run/wait_totals.hpp"
#include "report/answer/run_topics.hpp"
#include "report/answer/wait_words.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::WaitCause;

struct WordsOfCause {
  std::string_view name, alone, with_miner;
};
constexpr std::array<WordsOfCause, 22> kWordsOfCauses{{
    {"computing", "computing", "the computing of {}"},
    {"slow_miner", "a slow machine", "the slow machine of {}"},
    {"much_work", "a large assignment", "the large assignment of {}"},
    {"messages", "messages", "the messages of {}"},
    {"slow_link", "a slow link", "the slow link of {}"},
    {"exchange", "the exchange among the miners", ""},
    {"pause", "pauses", "a pause of {}"},
    {"crash", "miners that are down", "{} while it is down"},
    {"loss", "lost updates", "a lost update of {}"},
    {"leader_pause", "a pause of the leader", ""},
    {"leader_failure", "a leader that has failed", ""},
    {"aggregator_pause", "a pause of an aggregator", ""},
    {"aggregator_failure", "an aggregator that is down", ""},
    {"server_pause", "a pause of the leader or of an aggregator", ""},
    {"server_failure", "a leader or an aggregator that has failed", ""},
    {"timeout", "updates that never come", ""},
    {"shared_link", "shared links", ""},
    {"queue", "the busy coordinator", ""},
    {"threads", "threads or the busy coordinator", ""},
    {"absence", "any miner to be present", ""},
    {"coordinator", "the coordinator's own work", ""},
    {"votes", "the validators", ""},
}};

bool is_wait_for_fault(const WaitCause& cause) {
  return cause.name.ends_with("pause") || cause.name.ends_with("failure") || cause.name == "crash" ||
         cause.name == "loss" || cause.name == "absence";
}

// Whether it is worth a sentence in an answer about a model or about pay. Miners differ in almost every run.
bool is_unusual_wait(const WaitCause* cause) {
  const bool is_of_design = cause->name == "shared_link" || cause->name == "queue" || cause->name == "votes";
  return is_wait_for_fault(*cause) || (is_of_design && 2 * cause->share > 1);
}

// The figure or the default that explains a cause, to follow its time.
Clause evidence_of_cause(const JudgedRun& run, const WaitCause& cause, const std::string& path) {
  constexpr double kNotable = 1.25;
  const experiment::Summary& summary = run.summary;
  if (cause.relative_speed && cause.relative_work) {
    std::vector<Clause> parts;
    if (*cause.relative_work >= kNotable)
      parts.push_back(say("{} times the mean work", run.at(path + "relative_work")));
    if (*cause.relative_speed <= 1 / kNotable)
      parts.push_back(say("{} times the mean speed", run.at(path + "relative_speed")));
    return parts.empty() ? "" : say(", with {}", list_clauses(parts, "and"));
  }
  if (cause.name == "queue") return say(", with up to {} in its queue", run.count("waits/deepest_queue", "message"));
  if (cause.name == "messages") return at_assumed(summary.assumed.messages);
  if (cause.link == experiment::kHubLink) return at_assumed(summary.assumed.hub);
  if (summary.graph && !summary.graph->links.empty() && cause.link == summary.graph->links.front().name)
    return at_assumed(summary.assumed.busiest_link);
  return {};
}

// Such as "62 % of the time for computing, and 31 % for a pause of miner 3".
Clause main_waits(const JudgedRun& run) {
  std::vector<Clause> parts;
  for (const WaitCause* cause : run.main_causes()) {
    const std::string path = fmt::format("waits/causes/{}/", cause - run.summary.waits->causes.data());
    parts.push_back(say("{}{} for {}{}", run.at(path + "share"), parts.empty() ? " of the time" : "",
                        cause_words(*cause, run.result.miners), evidence_of_cause(run, *cause, path)));
  }
  if (parts.size() > 1) parts.back() = say("and {}", parts.back());
  return join_clauses(parts, ", ");
}

Clause slow_round_sentence(const JudgedRun& run) {
  if (!run.has_slow_round()) return {};
  const experiment::SlowestRound& slowest = run.summary.waits->slowest;
  WaitCause cause = *slowest.cause;
  if (!cause.has_miner && slowest.has_miner && (cause.name == "computing" || cause.name == "messages")) {
    cause.has_miner = true;
    cause.miner = slowest.miner;
  }
  return say("Round {} takes {}, the others {} on average: it waits {} for {}.", run.at("waits/slowest/round"),
             run.at("longest_round_s"), run.at("waits/slowest/others_s"), run.at("waits/slowest/cause/time_s"),
             cause_words(cause, run.result.miners));
}

Clause utilisation_sentence(const JudgedRun& run) {
  if (!run.summary.compute_utilisation) return {};
  const auto miners = static_cast<double>(run.summary.miners);
  const bool most_are_idle =
      run.buffer() == 0 && 2 * run.result.totals["participants"].mean().value_or(miners) < miners;
  return say("Miners compute {} of the time{}.", run.at("compute_utilisation"),
             most_are_idle ? "; in a round, most of them get no work" : "");
}

}  // namespace

std::string miner_words(const experiment::MinerTable& miners, MinerIndex miner) {
  std::string name = miner < miners.names.size() ? miners.names[miner] : "";
  if (name.empty() && miners.group_names.size() > 1 && miner < miners.size())
    name = miners.group_names[miners.group[miner]];
  return name.empty() ? fmt::format("miner {}", miner) : fmt::format("miner {} ({})", miner, config::shown_text(name));
}

std::string cause_words(const WaitCause& cause, const experiment::MinerTable& miners) {
  if (cause.link == experiment::kHubLink) return "the coordinator's link";
  if (!cause.link.empty()) return fmt::format(R"(the link "{}")", config::shown_text(cause.link));
  const auto words = std::ranges::find(kWordsOfCauses, cause.name, &WordsOfCause::name);
  if (words == kWordsOfCauses.end()) return config::shown_text(cause.name);
  if (!cause.has_miner || words->with_miner.empty()) return std::string{words->alone};
  return say(words->with_miner, miner_words(miners, cause.miner)).text;
}

std::vector<const WaitCause*> JudgedRun::main_causes() const {
  constexpr double kLargeShare = 0.25, kLargeShareOfFault = 0.05;
  std::vector<const WaitCause*> causes;
  if (!summary.waits) return causes;
  for (const WaitCause& cause : summary.waits->causes)
    if (causes.empty() || cause.share >= (is_wait_for_fault(cause) ? kLargeShareOfFault : kLargeShare))
      causes.push_back(&cause);
  return causes;
}

bool JudgedRun::has_slow_round() const {
  constexpr double kMuchSlower = 2;
  if (!summary.waits || !summary.waits->slowest.cause) return false;
  // An asynchronous round is the gap between two arrivals, and real threads have their own noise.
  const bool varies_anyway = buffer() > 0 || summary.clock == "wall";
  if (varies_anyway && !is_wait_for_fault(*summary.waits->slowest.cause)) return false;
  return summary.longest_round_s >= kMuchSlower * summary.waits->slowest.others_s.value_or(0);
}

void find_leading_waits(const JudgedRun& run, Findings& findings) {
  if (!run.is_about_time()) return;
  findings.add("slow round", FindingRank::answer, slow_round_sentence(run));
  if (const Clause waits = main_waits(run); !waits.empty())
    findings.add("waits", FindingRank::answer, say("Rounds wait {}.", waits));
  if (run.judgement.outcome != experiment::Outcome::no_updates)
    findings.add("time", FindingRank::answer, utilisation_sentence(run));
}

void find_other_waits(const JudgedRun& run, Findings& findings) {
  if (run.is_about_time()) return;
  findings.add("slow round", FindingRank::answer, slow_round_sentence(run));
  const bool is_answer = std::ranges::any_of(run.main_causes(), is_unusual_wait);
  findings.add("waits", is_answer ? FindingRank::answer : FindingRank::line,
               say(is_answer ? "Rounds wait {}." : "{}", main_waits(run)));
}

}  // namespace stakemine::report
