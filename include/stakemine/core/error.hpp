// SPDX-License-Identifier: Apache-2.0
/// The two kinds of exception that stakemine throws. Our own bugs are assertions (assert.hpp); expected outcomes (a
/// lost message, a missed quorum) are values.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

namespace stakemine {

/// A mistake of the user in a config, a data file, a request or the command line. The program prints the lines and
/// exits with status 2, without having written anything. A line names the place (`file:line: /pointer: …` if there is
/// one) and the legal values.
class UserError : public std::runtime_error {
 public:
  explicit UserError(const std::string& line);
  /// \param lines at least one; what() is all of them joined by newlines.
  explicit UserError(std::vector<std::string> lines);

  [[nodiscard]] const std::vector<std::string>& lines() const noexcept { return lines_; }

 private:
  std::vector<std::string> lines_;
};

/// The run failed although its input is correct, for example because the disk or the memory is full. Exit status 1.
class RunError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// A member that the user has written has thrown an exception, or has broken the contract of its family. The message
/// names the member. A run that has finished a round does not throw it, but ends with Summary::failure.
class MemberError final : public RunError {
 public:
  using RunError::RunError;
};

}  // namespace stakemine
