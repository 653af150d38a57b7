// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "stakemine/core/assert.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine {
namespace {

// A line begins with the name of a file, which a config from code does not have.
std::vector<std::string>& drop_empty_places(std::vector<std::string>& lines) {
  for (std::string& line : lines)
    if (line.starts_with(": ")) line.erase(0, 2);
  return lines;
}

}  // namespace

UserError::UserError(const std::string& line) : UserError(std::vector<std::string>{line}) {}

UserError::UserError(std::vector<std::string> lines)
    : std::runtime_error(fmt::format("{}", fmt::join(drop_empty_places(lines), "\n"))), lines_(std::move(lines)) {
  STAKEMINE_ASSERT(!lines_.empty());
}

}  // namespace stakemine
