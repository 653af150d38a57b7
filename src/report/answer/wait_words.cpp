// SPDX-License-Identifier: Apache-2.0
#include "report/answer/wait_words.hpp"

#include "experiment/tally/wait_totals.hpp"
#include "input/text/cell_text.hpp"
#include "report/answer/finding.hpp"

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
  std::string_view example = "that of {}";  // follows "such as"
};
constexpr std::array<WordsOfCause, 30> kWordsOfCauses{{
    {"computing", "computing", "the computing of {}"},
    {"retry", "work that restarts after a failure", ""},
    {"straggler", "the computing of stragglers", "the computing of {}"},
    {"slow_checker", "slow checkers", "the slow checks of {}", "{}"},
    {"slow_miner", "slow machines", "the slow machine of {}"},
    {"much_work", "large assignments", "the large assignment of {}"},
    {"rounding", "shares that were rounded up", "{}, whose share was rounded up"},
    {"messages", "downloads and uploads", "the download and upload of {}"},
    {"large_transfer", "large downloads and uploads", "the download and upload of {}"},
    {"slow_link", "slow links", "the slow link of {}"},
    {"setup", "the set-up of miners", "the set-up of {}"},
    {"exchange", "the exchange among the miners", ""},
    {"pause", "pauses", "a pause of {}"},
    {"crash", "miners that are down", "{} while it is down", "{}"},
    {"loss", "lost updates", "a lost update of {}"},
    {"partition", "updates that partitions cut off", ""},
    {"hub_outage", "updates that an outage of the hub cut off", ""},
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

// If the path has followed only one of several similar miners, that miner is an example.
bool has_one_example(const WaitCause& cause) {
  constexpr double kNearlyAll = 0.999;
  return !cause.has_miner && cause.miners.size() == 1 && cause.miners.front().time_s >= kNearlyAll * cause.time_s;
}

}  // namespace

bool is_wait_for_time_limit(const WaitCause& cause, const experiment::Summary& summary) {
  using enum protocol::WorkOutcome;
  const protocol::OutcomeShards shards = summary.outcomes.value_or(protocol::OutcomeShards{});
  const bool is_timeout = cause.name == "crash" || cause.name == "loss";
  return is_timeout && !cause.has_miner && shards[late] > shards[down] + shards[lost];
}

bool has_unnamed_miners(const WaitCause& cause) {
  return !cause.miners.empty() && !cause.has_miner && !has_one_example(cause);
}

std::string miner_words(const experiment::MinerTable& miners, MinerIndex miner) {
  std::string name = miner < miners.names.size() ? miners.names[miner] : "";
  if (name.empty() && miners.group_names.size() > 1 && miner < miners.size())
    name = miners.group_names[miners.group[miner]];
  return name.empty() ? fmt::format("miner {}", miner) : fmt::format("miner {} ({})", miner, config::shown_text(name));
}

std::string cause_words(const WaitCause& cause, const experiment::MinerTable& miners) {
  if (cause.link == experiment::kHubLink) return "the coordinator's link";
  if (!cause.link.empty()) return fmt::format(R"(the link "{}")", config::shown_text(cause.link));
  if (!cause.cut_off.empty())
    return fmt::format(R"(updates that the partition of "{}" cut off)", config::shown_text(cause.cut_off));
  const auto words = std::ranges::find(kWordsOfCauses, cause.name, &WordsOfCause::name);
  if (words == kWordsOfCauses.end()) return config::shown_text(cause.name);
  if (has_one_example(cause)) {
    const std::string miner = miner_words(miners, cause.miners.front().miner);
    return fmt::format("{}, such as {}", words->alone, say(words->example, miner).text);
  }
  if (!cause.has_miner || words->with_miner.empty()) return std::string{words->alone};
  return say(words->with_miner, miner_words(miners, cause.miner)).text;
}

std::string cause_words(const WaitCause& cause, const experiment::RunResult& result) {
  if (is_wait_for_time_limit(cause, result.summary)) return "the time limit (most missing work was late)";
  return cause_words(cause, result.miners);
}

std::vector<Activity> critical_path(const std::function<double(const std::string& column)>& waited_s) {
  std::vector<Activity> activities{{"set-up", "setup_s"},
                                   {"download", "download_s"},
                                   {"computing", "compute_s"},
                                   {"retries", "retry_s"},
                                   {"upload", "upload_s"},
                                   {"download of updates", "fetch_s"},
                                   {"exchange", "exchange_s"},
                                   {"coordinator's link", "hub_s"},
                                   {"shared links", "shared_link_s"},
                                   {"queues", "queue_s"},
                                   {"absent miners", "absent_s"},
                                   {"pauses", "paused_s"},
                                   {"timeouts", "timeout_s"},
                                   {"coordinator's work", "coordinator_s"},
                                   {"validators", "votes_s"}};
  double total_s = 0;
  for (Activity& activity : activities) {
    activity.share = waited_s(activity.column);
    if (activity.column == "shared_link_s") activity.share -= waited_s("hub_s");
    if (activity.column == "download_s") activity.share -= waited_s("setup_s");
    if (activity.column == "compute_s") activity.share -= waited_s("retry_s");
    if (activity.column == "upload_s") activity.share -= waited_s("fetch_s") + waited_s("exchange_s");
    if (activity.column == "queue_s") activity.share -= waited_s("absent_s");
    total_s += activity.share;
  }
  std::erase_if(activities, [](const Activity& activity) { return !(activity.share > 0); });
  for (Activity& activity : activities) activity.share /= total_s;
  std::ranges::stable_sort(activities, std::greater{}, &Activity::share);
  return activities;
}

}  // namespace stakemine::report
