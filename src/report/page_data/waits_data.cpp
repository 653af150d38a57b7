// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/waits_data.hpp"

#include "report/answer/wait_words.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/shares.hpp"
#include "report/text/wording.hpp"

#include <map>
#include <string>
#include <vector>

namespace stakemine::report {
namespace {

// A row below a cause in the table of causes.
struct PartOfCause {
  std::size_t cause = 0;  // its index
  std::string words;
  double time_s = 0;
};

std::vector<PartOfCause> parts_of_causes(const std::vector<experiment::WaitCause>& causes,
                                         const experiment::RunResult& result) {
  std::vector<PartOfCause> parts;
  for (std::size_t index = 0; index < causes.size(); ++index) {
    const experiment::WaitCause& cause = causes[index];
    if (!has_unnamed_miners(cause) || is_wait_for_time_limit(cause, result.summary)) continue;
    for (const auto& [miner, time_s] : cause.miners)
      parts.push_back({index, miner_words(result.miners, miner), time_s});
    if (cause.other_miners > 0) parts.push_back({index, plural(cause.other_miners, "other miner"), cause.others_s});
  }
  return parts;
}

}  // namespace

void write_waits_data(config::JsonWriter& json, const experiment::RunResult& result) {
  constexpr std::size_t kMaxBars = 100;
  if (!result.summary.waits) return;
  std::map<Round, protocol::RoundWaits> shown;
  for (const std::size_t step : even_steps(result.rounds.size(), kMaxBars))
    shown[result.rounds[step].round] = result.rounds[step].waits;
  const experiment::SlowestRound& slowest = result.summary.waits->slowest;
  protocol::RoundWaits& of_slowest = shown[slowest.round];
  if (slowest.has_miner) of_slowest.miner = slowest.miner;
  for (std::size_t kind = 0; kind < slowest.times_s.size(); ++kind)
    of_slowest.parts.at(kind).time_s = slowest.times_s.at(kind);
  of_slowest.fetch_s = slowest.fetch_s;
  of_slowest.exchange_s = slowest.exchange_s;
  of_slowest.setup_s = slowest.setup_s;

  PageMembers members{json};
  members.object("waits", [&] {
    members.column("causes", result.summary.waits->causes,
                   [&](const experiment::WaitCause& cause) { return cause_words(cause, result); });
    members.objects("parts", parts_of_causes(result.summary.waits->causes, result), [&](const PartOfCause& part) {
      members.count("cause", part.cause);
      members.text("words", part.words);
      members.number("time_s", part.time_s);
    });
    if (result.timeline)
      members.column("lanes", result.timeline->lanes,
                     [&](const experiment::Lane& lane) { return miner_words(result.miners, lane.miner); });
    members.objects("rounds", shown, [&](const auto& entry) {
      const auto& [round, waits] = entry;
      members.count("round", round);
      if (waits.miner) members.text("miner", miner_words(result.miners, *waits.miner));
      for (std::size_t kind = 0; kind < waits.parts.size(); ++kind)
        if (const double time_s = waits.parts.at(kind).time_s; time_s > 0)
          members.number(protocol::kWaitColumns.at(kind), time_s);
      if (waits.setup_s > 0) members.number("setup_s", waits.setup_s);
      if (waits.fetch_s > 0) members.number("fetch_s", waits.fetch_s);
      if (waits.exchange_s > 0) members.number("exchange_s", waits.exchange_s);
    });
  });
}

}  // namespace stakemine::report
