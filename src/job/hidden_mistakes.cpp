// SPDX-License-Identifier: Apache-2.0
#include "job/hidden_mistakes.hpp"

#include "stakemine/config/changes.hpp"

#include "core/trial_reading.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using Path = std::vector<std::string>;

bool is_index(const std::string& token) {
  return token.find_first_not_of("0123456789") == std::string::npos;
}

// An element cannot be left out of its list, and the other keys of a section mean nothing without its type.
Path key_to_leave_out(const config::Mistake& mistake) {
  Path path = config::pointer_tokens(mistake.pointer);
  if (!path.empty() && path.back() == "type") path.pop_back();
  while (!path.empty() && is_index(path.back())) path.pop_back();
  return path;
}

// So many checks depend on the number of nodes that a default in its place would cause false errors.
bool sets_size(const Path& path) {
  const std::set<std::string> keys{"count", "share", "table", "stake"};
  return path.size() >= 3 && (path[0] == "miners" || path[0] == "validators") && keys.contains(path[2]);
}

class Corrections {
 public:
  explicit Corrections(std::vector<config::Override>& overrides) : overrides_(overrides) {}

  // Returns false if a mistake cannot be set aside.
  [[nodiscard]] bool add(const std::vector<config::Mistake>& mistakes) {
    for (const config::Mistake& mistake : mistakes) {
      const Path path = key_to_leave_out(mistake);
      if (path.empty() || sets_size(path)) return false;
      overrides_.push_back({path, {}});
      if (!mistake.respelled) left_out_.push_back(path);
    }
    for (const config::Mistake& mistake : mistakes) {
      if (!mistake.respelled) continue;
      Path path = config::pointer_tokens(mistake.pointer);
      path.back() = mistake.respelled->key;
      overrides_.push_back({std::move(path), mistake.respelled->value});
    }
    return true;
  }

  // Returns whether an error names a key that was left out, so that it may only follow from that.
  [[nodiscard]] bool may_have_caused(const std::string& line) const {
    return line.starts_with("--set") || std::ranges::any_of(left_out_, [&](const Path& path) {
             const bool has_pointer = line.find(config::pointer_of(path)) != std::string::npos;
             return has_pointer || line.find('"' + path.back() + '"') != std::string::npos;
           });
  }

 private:
  std::vector<config::Override>& overrides_;
  std::vector<Path> left_out_;
};

bool can_read_twice(const ConfigInput& input) {
  if (input.network != nullptr) return false;
  return !input.text.empty() || config::is_standard_input(input.file) || config::FileStamp::of(input.file).is_regular;
}

// Appends the errors that the corrections have not caused to `lines`. Returns those that may hide further ones.
std::vector<config::Mistake> read_again(const std::function<void()>& read, const Corrections& corrections,
                                        std::vector<std::string>& lines) {
  std::vector<config::Mistake> open;
  try {
    read();
  } catch (const config::Mistakes& further) {
    for (const config::Mistake& mistake : further.mistakes()) {
      if (corrections.may_have_caused(mistake.text)) continue;
      lines.push_back(mistake.text);
      if (further.can_read_again()) open.push_back(mistake);
    }
  } catch (const UserError& error) {
    for (const std::string& line : error.lines())
      if (!corrections.may_have_caused(line)) lines.push_back(line);
  }
  return open;
}

}  // namespace

std::vector<std::string> hidden_mistakes(ConfigInput input, const config::Mistakes& first,
                                         const std::function<void(const ConfigInput&)>& check) {
  constexpr int kMaxReadings = 4;
  if (!can_read_twice(input) || !first.can_read_again()) return {};
  const TrialReading silently;
  Corrections corrections{input.overrides};
  std::vector<std::string> lines;
  std::vector<config::Mistake> open = first.mistakes();
  for (int reading = 0; reading < kMaxReadings && !open.empty() && corrections.add(open); ++reading) {
    open = read_again([&] { check(input); }, corrections, lines);
  }
  if (lines.empty()) return {};
  lines.insert(lines.begin(),
               fmt::format("{}: with the keys above respelled or left out, these mistakes remain:", input.file));
  return lines;
}

}  // namespace stakemine::report
