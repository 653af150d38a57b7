// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/conflict_advice.hpp"

#include "stakemine/core/error.hpp"

#include "core/shell_words.hpp"
#include "experiment/config/conflicts.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine::experiment {
namespace {

bool is_conflict_line(const std::string& line) {
  return std::ranges::any_of(conflicts(), [&](const Conflict& row) {
    const std::string verb = row.kind == ConflictKind::contradicts ? "contradicts " : "is not simulated with ";
    return line.find(verb + std::string{row.with->name}) != std::string::npos;
  });
}

// Empty unless the line has a pointer to a field of the schema.
std::string pointer_in_line(const std::string& line) {
  const std::size_t colon = line.find(": /");
  if (colon == std::string::npos) return {};
  const std::size_t first = colon + 2, end = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_/", first);
  return end != std::string::npos && line[end] == ':' ? line.substr(first, end - first) : "";
}

// The changes that may end an error at this place, the mildest first.
std::vector<std::string> changes_against(std::string pointer) {
  // Removing these fields does not help, or takes away more than is needed.
  constexpr std::pair<std::string_view, std::string_view> kValues[] = {
      {"/task/placement", "iid"},    {"/task/training", "federated_averaging"},
      {"/privacy/unit", "miner"},    {"/incentives/reward", "consensus"},
      {"/exchange/type", "hub"},     {"/network/type", "star"},
      {"/aggregation/type", "mean"}, {"/leader/check", "0"},
      {"/effect", "crash"}};
  std::vector<std::string> changes;
  if (pointer == "/protocol/dispatch" || pointer == "/protocol/reassign" || pointer == "/protocol/verification")
    changes.emplace_back("/protocol/accumulate=true");  // It lets them run with a ring.
  if (pointer == "/incentives/reward") changes.push_back(pointer + "=null");
  for (const auto& [ending, value] : kValues)
    if (pointer.ends_with(ending)) changes.push_back(pointer + "=" + std::string{value});
  for (; pointer.size() > 1 && pointer != "/task" && pointer != "/miners"; pointer.resize(pointer.rfind('/')))
    if (pointer.back() > '9') changes.push_back(pointer + "=null");  // Items of lists keep their numbers.
  return changes;
}

/// A depth-first search, in which each change must end the first error that is left.
class AdviceSearch {
 public:
  AdviceSearch(const ReadDocument& read, const std::vector<config::Override>& given) : read_(read), given_(given) {}

  /// Empty if nothing was found.
  std::vector<std::string> find(const std::vector<std::string>& errors) {
    if (!mend(errors)) return {};
    // A later change may have made an earlier one needless.
    for (std::size_t index = changes_.size() - 1; index-- > 0;) {
      std::vector<std::string> fewer = changes_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(index));
      if (errors_with(fewer).empty()) changes_ = std::move(fewer);
    }
    return changes_;
  }

 private:
  std::vector<std::string> errors_with(const std::vector<std::string>& changes) {
    ++readings_;
    std::vector<config::Override> all = given_;
    try {
      for (const std::string& change : changes) all.push_back(config::Override::parse(change));
      bool can_repeat = false;
      read_(all, can_repeat);
    } catch (const UserError& error) {
      return error.lines();
    }
    return {};
  }

  bool mend(const std::vector<std::string>& errors) {
    static constexpr int kMostReadings = 80;
    if (errors.empty()) return true;
    return std::ranges::any_of(changes_against(pointer_in_line(errors.front())), [&](const std::string& change) {
      if (readings_ >= kMostReadings || std::ranges::count(changes_, change) > 0) return false;
      changes_.push_back(change);
      const std::vector<std::string> left = errors_with(changes_);
      if (std::ranges::count(left, errors.front()) == 0 && mend(left)) return true;
      changes_.pop_back();
      return false;
    });
  }

  const ReadDocument& read_;
  const std::vector<config::Override>& given_;
  std::vector<std::string> changes_;
  int readings_ = 0;
};

}  // namespace

ExperimentConfig read_or_advise(const ReadDocument& read, const std::vector<config::Override>& overrides) {
  bool can_repeat = false;
  try {
    return read(overrides, can_repeat);
  } catch (const UserError& error) {
    std::vector<std::string> lines = error.lines();
    const auto last = std::find_if(lines.rbegin(), lines.rend(), is_conflict_line);
    if (!can_repeat || last == lines.rend()) throw;
    const std::vector<std::string> changes = AdviceSearch{read, overrides}.find(lines);
    if (changes.empty()) throw;
    *last += ". No conflict is left with";
    for (const std::string& change : changes) *last += ' ' + shell_words({"--set", change});
    throw UserError(std::move(lines));
  }
}

}  // namespace stakemine::experiment
