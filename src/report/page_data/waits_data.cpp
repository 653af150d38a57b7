// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/waits_data.hpp"

#include "stakemine/report/json_members.hpp"

#include "report/answer/wait_words.hpp"
#include "report/page_data/shares.hpp"

#include <map>
#include <string>
#include <vector>

namespace stakemine::report {

void write_waits_data(config::JsonWriter& json, const experiment::RunResult& result) {
  constexpr std::size_t kMostBars = 100;
  if (!result.summary.waits) return;
  std::map<Round, protocol::RoundWaits> shown;
  for (const std::size_t step : even_steps(result.rounds.size(), kMostBars))
    shown[result.rounds[step].round] = result.rounds[step].waits;
  const experiment::SlowestRound& slowest = result.summary.waits->slowest;
  protocol::RoundWaits& of_slowest = shown[slowest.round];
  if (slowest.has_miner) of_slowest.miner = slowest.miner;
  for (std::size_t kind = 0; kind < slowest.times_s.size(); ++kind)
    of_slowest.parts.at(kind).time_s = slowest.times_s.at(kind);

  JsonMembers members{json};
  json.key("waits");
  json.begin_object();
  std::vector<std::string> causes;
  for (const experiment::WaitCause& cause : result.summary.waits->causes)
    causes.push_back(cause_words(cause, result.miners));
  members.texts("causes", causes);
  json.key("rounds");
  json.begin_array();
  for (const auto& [round, waits] : shown) {
    json.begin_object();
    members.count("round", round);
    if (waits.miner) members.text("miner", miner_words(result.miners, *waits.miner));
    for (std::size_t kind = 0; kind < waits.parts.size(); ++kind)
      if (const double time_s = waits.parts.at(kind).time_s; time_s > 0)
        members.number(protocol::kWaitColumns.at(kind), time_s);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

}  // namespace stakemine::report
