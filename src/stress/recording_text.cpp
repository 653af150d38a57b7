// SPDX-License-Identifier: Apache-2.0
#include "stress/recording_text.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

constexpr std::string_view kRecordingHeader = "entry,subject,value";
// In the order of protocol::Recording::Kind.
constexpr std::array<std::string_view, 10> kEntryNames{"tick", "reply",  "clock", "served", "computed",
                                                       "last", "update", "model", "money",  "busy"};

std::string_view take_until(std::string_view& text, char separator) {
  std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  if (part.ends_with('\r')) part.remove_suffix(1);
  return part;
}

template <class Number>
bool read_whole_cell(std::string_view cell, Number& number) {
  const auto [end, error] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  return error == std::errc{} && end == cell.data() + cell.size();
}

bool read_entry(std::string_view line, RunVariation& variation, protocol::Recording& recording) {
  constexpr double kLargestPace = 1e6;
  const std::string_view name = take_until(line, ',');
  protocol::Recording::Entry entry;
  if (!read_whole_cell(take_until(line, ','), entry.subject)) return false;
  if (name == "pace")
    return read_whole_cell(line, variation.pace) && variation.pace >= 0 && variation.pace <= kLargestPace;
  if (!read_whole_cell(line, entry.value)) return false;
  if (name == "batched") {
    variation.is_batched = entry.value != 0;
  } else if (name == "faults") {
    variation.fault_seed = entry.value;
  } else {
    const auto* const found = std::ranges::find(kEntryNames, name);
    if (found == kEntryNames.end()) return false;
    entry.kind = static_cast<protocol::Recording::Kind>(found - kEntryNames.begin());
    recording.entries.push_back(entry);
  }
  return true;
}

}  // namespace

std::string recording_text(const RunVariation& variation, const protocol::Recording& recording) {
  std::string text =
      fmt::format("{}\nbatched,0,{:d}\npace,0,{}\n", kRecordingHeader, variation.is_batched, variation.pace);
  if (variation.fault_seed) text += fmt::format("faults,0,{}\n", *variation.fault_seed);
  for (const protocol::Recording::Entry& entry : recording.entries)
    text += fmt::format("{},{},{}\n", kEntryNames.at(static_cast<std::size_t>(entry.kind)), entry.subject, entry.value);
  return text;
}

RunVariation read_recording(std::string_view text, protocol::Recording& recording) {
  RunVariation variation;
  recording.entries.clear();
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_until(text, '\n');
    if (number == 1 ? line != kRecordingHeader : !read_entry(line, variation, recording))
      throw UserError(
          fmt::format("--replay: line {} is no entry of a recording; expected the recording.csv that a "
                      "failed test has written",
                      number));
  }
  return variation;
}

}  // namespace stakemine::stress
