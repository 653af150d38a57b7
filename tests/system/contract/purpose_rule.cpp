// SPDX-License-Identifier: Apache-2.0
// Only one file may name each purpose of random draws.
#include "system/contract/source_rules.hpp"

#include <algorithm>
#include <regex>
#include <sstream>
#include <string_view>

namespace stakemine::contract {
namespace {

// Whether this is one of the places that share the purpose deliberately.
bool may_share_purpose(const std::string& purpose, std::string_view path) {
  static const std::map<std::string, std::vector<std::string_view>> kPlaces{
      // The check of a config repeats the draws of the population, to find the median speed.
      {"stake", {"src/experiment/config/reference_speed.cpp"}},
      // Round 0 is a miner's speed, and each later round its slowdown. The stress checker repeats that draw.
      {"speed",
       {"src/experiment/config/reference_speed.cpp", "src/network/slowdown/slowdown_draw.hpp",
        "src/stress/checker/checked_run.cpp"}},
      // Node 0 is the run's one placement of the rows. Node i + 1 is the order of miner i, whichever code trains it.
      {"shard_shuffle", {"src/learning/placement/", "src/protocol/exchange/releases.cpp"}},
      // A leader forges an aggregate as a miner forges an update, and has its own number as a node.
      {"behavior", {"src/protocol/stages/propose_aggregate.cpp"}},
      // A run applies its rule either at the coordinator, or in a tree, or in the groups of gossip.
      {"bucketing", {"src/protocol/exchange/gossip_rule.cpp", "src/protocol/exchange/tree_rule.cpp"}},
      // These draws disturb the timing of threads and ranks, and no result in virtual time depends on them.
      {"test", {"src/engine/", "tools/stakemine/ranks/"}},
  };
  const auto places = kPlaces.find(purpose);
  if (places == kPlaces.end()) return false;
  return std::ranges::any_of(places->second, [path](std::string_view place) { return path.starts_with(place); });
}

// Returns the purposes that the file names outside of comments and placeholders, each with its first line.
std::map<std::string, std::size_t> purposes_named_in(const SourceFile& file) {
  static const std::regex kUse(R"re((\{0, )?\bPurpose::(\w+))re");
  std::map<std::string, std::size_t> purposes;
  std::istringstream lines(file.text);
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.find("Purpose::") == std::string::npos) continue;
    const std::string code = line.substr(0, line.find("//"));
    for (std::sregex_iterator use(code.begin(), code.end(), kUse), end; use != end; ++use) {
      const bool is_placeholder = (*use)[1].matched;
      if (!is_placeholder) purposes.try_emplace((*use)[2], number);
    }
  }
  return purposes;
}

}  // namespace

Violations purpose_violations(const std::vector<SourceFile>& files) {
  // The records of LaneLog have an enumeration of the same name.
  static const std::set<std::string> kOfLanes{"work", "retry", "check", "sum"};
  std::map<std::string, std::string> owners;  // by purpose
  Violations found;
  for (const SourceFile& file : files) {
    if (file.path.starts_with("tests/")) continue;
    for (const auto& [purpose, line] : purposes_named_in(file)) {
      if (kOfLanes.contains(purpose) || may_share_purpose(purpose, file.path)) continue;
      const auto [owner, is_first] = owners.try_emplace(purpose, file.path);
      if (is_first) continue;
      found.push_back(file.path + ":" + std::to_string(line) + ": " + owner->second + " names the purpose " + purpose +
                      " too; append a new one to the enum Purpose");
    }
  }
  return found;
}

}  // namespace stakemine::contract
