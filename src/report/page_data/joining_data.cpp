// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/joining_data.hpp"

#include "input/text/cell_text.hpp"
#include "report/page_data/page_json.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::report {
namespace {

// A miner is called "hospital" if the column that names the miners says so.
std::string holder_noun(const experiment::JoiningReport& report) {
  constexpr std::array<std::string_view, 10> kNouns{"hospital", "clinic", "site",     "center",      "centre",
                                                    "ward",     "bank",   "practice", "institution", "client"};
  for (const std::string& word : config::words_of_name(report.column))
    if (std::string key = config::spelling_key(word); std::ranges::find(kNouns, key) != kNouns.end()) return key;
  return "miner";
}

}  // namespace

void write_joining_data(config::JsonWriter& json, const experiment::RunResult& result) {
  constexpr std::size_t kMaxPoints = 1000;
  if (!result.summary.joining) return;
  const std::vector<experiment::MinerJoining>& miners = result.miners.joining;
  std::vector<std::size_t> known;
  for (std::size_t miner = 0; miner < miners.size(); ++miner)
    if (const auto& figures = miners[miner].figures; figures.alone && figures.together && figures.pooled)
      known.push_back(miner);
  std::ranges::stable_sort(known, {}, [&](std::size_t miner) { return miners[miner].figures.rows; });
  PageMembers members{json};
  members.object("joining", [&] {
    members.text("noun", holder_noun(*result.summary.joining));
    members.count("total", known.size());
    const std::size_t shown = std::min(known.size(), kMaxPoints);
    members.objects("points", indices_below(shown), [&](std::size_t i) {
      const std::size_t miner = known[i * known.size() / shown];
      const experiment::JoiningFigures& figures = miners[miner].figures;
      members.count("miner", miner);
      if (miner < result.miners.names.size()) members.text("name", result.miners.names[miner]);
      members.count("rows", figures.rows);
      members.number("alone", figures.alone);
      members.number("together", figures.together);
      members.number("pooled", figures.pooled);
    });
  });
}

}  // namespace stakemine::report
