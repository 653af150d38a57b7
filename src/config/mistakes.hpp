// SPDX-License-Identifier: Apache-2.0
/// The error of a Reader, which also says where in the document its mistakes are.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/core/error.hpp"

#include <string>
#include <utility>
#include <vector>

namespace stakemine::config {

class Mistakes final : public UserError {
 public:
  Mistakes(std::vector<std::string> lines, std::vector<Mistake> mistakes, bool can_read_again)
      : UserError(std::move(lines)), mistakes_(std::move(mistakes)), can_read_again_(can_read_again) {}

  /// One for each of the first lines.
  [[nodiscard]] const std::vector<Mistake>& mistakes() const { return mistakes_; }
  /// Whether all mistakes are listed, and the document has named no pipe.
  [[nodiscard]] bool can_read_again() const { return can_read_again_; }

 private:
  std::vector<Mistake> mistakes_;
  bool can_read_again_;
};

}  // namespace stakemine::config
