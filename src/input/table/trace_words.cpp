// SPDX-License-Identifier: Apache-2.0
#include "input/table/trace_words.hpp"

#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::config {
namespace {

// Each word stands between spaces.
constexpr std::string_view kUpWords =
    " add added up join joined online rejoin recover recovered recovery repair repaired restore restored resolved "
    "restart restarted connect connected reconnect reconnected available ready launch launched ";
constexpr std::string_view kDownWords =
    " remove removed down leave left offline fail failed failure fault crash crashed kill killed preempt preempted "
    "preemption evict evicted terminate terminated disconnect disconnected unavailable unreachable notready shutdown ";
constexpr std::string_view kFaultWords =
    " fault faults fail failure failures outage outages down downtime downtimes offline crash crashes incident "
    "incidents maintenance ";
constexpr std::string_view kSessionWords = " session online up uptime availability ";
constexpr std::string_view kMachineWords = " node machine host miner worker peer instance server ";
constexpr std::string_view kStartWords = " start started begin began ";
constexpr std::string_view kEndWords = " end ended stop stopped finish finished cleared resolved recovered ";

bool is_listed_word(std::string_view list, const std::string& word) {
  return list.find(std::string{" "}.append(word).append(" ")) != std::string_view::npos;
}

std::vector<std::string> keys_of_words(std::string_view text) {
  std::vector<std::string> words = words_of_name(text);
  for (std::string& word : words) word = name_key(word);
  return words;
}

// Leaves out the words that only say that the column has times.
std::vector<std::string> words_beside_time(std::string_view name) {
  std::vector<std::string> words = keys_of_words(name);
  std::erase_if(words, [](const std::string& word) {
    return is_listed_word(" t time timestamp ts date datetime at utc unix event in ", word) ||
           in_base_unit(1, word, Dimension::duration);
  });
  if (words.size() == 1 && (words[0] == "starttime" || words[0] == "endtime")) words[0].resize(words[0].rfind("time"));
  return words;
}

std::optional<TraceWord> event_of_words(std::vector<std::string> words) {
  const bool is_of_machine =
      std::erase_if(words, [](const auto& word) { return is_listed_word(kMachineWords, word); }) > 0;
  if (words.empty() || words.size() > 2) return std::nullopt;
  const std::string joined = words.size() == 1 ? words[0] : words[0] + words[1];
  if (is_listed_word(kUpWords, joined)) return TraceWord{.is_up = true};
  if (is_listed_word(kDownWords, joined)) return TraceWord{.is_up = false};
  const auto has = [&](std::string_view list) {
    return std::ranges::any_of(words, [&](const std::string& word) { return is_listed_word(list, word); });
  };
  const bool ends = has(kEndWords);
  if (ends == has(kStartWords)) return std::nullopt;
  if (has(kFaultWords)) return TraceWord{.is_up = ends, .kind = TraceWord::Kind::fault};
  if (has(kSessionWords) || (is_of_machine && words.size() == 1)) return TraceWord{.is_up = !ends};
  if (words.size() == 1) return TraceWord{.is_up = ends, .kind = TraceWord::Kind::period};
  return std::nullopt;
}

}  // namespace

std::optional<TraceWord> event_in_cell(std::string_view text) {
  constexpr std::size_t kLongest = 40;
  if (text.size() > kLongest || text.find_first_of("0123456789") != std::string_view::npos) return std::nullopt;
  return event_of_words(keys_of_words(text));
}

std::optional<TraceWord> event_in_name(std::string_view name) {
  return event_of_words(words_beside_time(name));
}

std::optional<TraceWord> event_of_code_one(std::string_view name) {
  std::vector<std::string> words = keys_of_words(name);
  std::erase_if(words, [](const std::string& word) { return word == "is" || is_listed_word(kMachineWords, word); });
  if (words.size() != 1) return std::nullopt;
  if (is_listed_word(" up online available alive reachable connected ", words[0])) return TraceWord{.is_up = true};
  if (is_listed_word(" down offline unavailable unreachable ", words[0])) return TraceWord{.is_up = false};
  return std::nullopt;
}

bool speaks_of_faults(std::string_view name) {
  return std::ranges::any_of(keys_of_words(name), [](const auto& word) { return is_listed_word(kFaultWords, word); });
}

bool is_name_of_length(std::string_view name) {
  const std::vector<std::string> words = words_beside_time(name);
  return !words.empty() && is_listed_word(" duration downtime ", words.back()) &&
         (words.size() == 1 || is_listed_word(kFaultWords, words.front()));
}

}  // namespace stakemine::config
