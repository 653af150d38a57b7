// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/conflict_advice.hpp"

#include "stakemine/core/error.hpp"

#include "core/shell_command.hpp"
#include "experiment/config/conflicts.hpp"

#include <algorithm>
#include <map>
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

std::vector<std::string> errors_of_reading(const ReadDocument& read, const std::vector<config::Override>& changes) {
  try {
    bool can_repeat = false;
    read(changes, can_repeat);
  } catch (const UserError& error) {
    return error.lines();
  }
  return {};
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
    for (const std::string& change : changes) all.push_back(config::Override::parse(change));
    return errors_of_reading(read_, all);
  }

  bool mend(const std::vector<std::string>& errors) {
    static constexpr int kMaxReadings = 80;
    if (errors.empty()) return true;
    return std::ranges::any_of(changes_against(pointer_in_line(errors.front())), [&](const std::string& change) {
      if (readings_ >= kMaxReadings || std::ranges::count(changes_, change) > 0) return false;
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

// Sections are compared only when all of them are legal. So this reads the document without the places that have
// errors, and returns the errors on settings that other sections demand.
std::vector<std::string> missing_settings(const ReadDocument& read, std::vector<config::Override> changes,
                                          const std::vector<std::string>& known) {
  constexpr std::size_t kMaxReadings = 4, kMaxErrors = 20;
  static const std::map<std::string, std::string> kStandIns{
      {"/rounds", "1"}, {"/task", "synthetic"}, {"/miners", "[{}]"}};
  const auto is_missing = [](const std::string& line) { return line.find(": is missing: ") != std::string::npos; };
  std::vector<std::string> errors = known;
  for (std::size_t reading = 0; std::ranges::none_of(errors, is_missing); ++reading) {
    if (errors.empty() || errors.size() > kMaxErrors || reading == kMaxReadings) return {};
    for (const std::string& line : errors) {
      std::string pointer = pointer_in_line(line);
      if (!pointer.empty() && !kStandIns.contains(pointer) && line.find(": is required") != std::string::npos)
        pointer.resize(pointer.rfind('/'));
      if (pointer.size() < 2) return {};
      changes.push_back(
          config::Override::parse(pointer + "=" + (kStandIns.contains(pointer) ? kStandIns.at(pointer) : "null")));
    }
    errors = errors_of_reading(read, changes);
  }
  // A known error that names the key has the remedy already.
  std::erase_if(errors, [&](const std::string& line) {
    const std::string pointer = pointer_in_line(line), key = pointer.substr(pointer.rfind('/') + 1);
    return !is_missing(line) || std::ranges::any_of(known, [&](const std::string& known_line) {
      return known_line.find(key) != std::string::npos;
    });
  });
  return errors;
}

}  // namespace

ExperimentConfig read_or_advise(const ReadDocument& read, const std::vector<config::Override>& overrides) {
  bool can_repeat = false;
  try {
    return read(overrides, can_repeat);
  } catch (const UserError& error) {
    std::vector<std::string> lines = error.lines();
    const auto last = std::find_if(lines.rbegin(), lines.rend(), is_conflict_line);
    if (!can_repeat) throw;
    if (last == lines.rend()) {
      std::ranges::move(missing_settings(read, overrides, error.lines()), std::back_inserter(lines));
      if (lines == error.lines()) throw;
      throw UserError(std::move(lines));
    }
    const std::vector<std::string> changes = AdviceSearch{read, overrides}.find(lines);
    if (changes.empty()) throw;
    *last += ". No conflict is left with";
    for (const std::string& change : changes) *last += ' ' + shell_command({"--set", change});
    throw UserError(std::move(lines));
  }
}

}  // namespace stakemine::experiment
