// SPDX-License-Identifier: Apache-2.0
/// Generates rows with a rare outcome.
#pragma once

#include <string>

namespace stakemine::test {

/// A CSV text with 2,000 rows and the columns `risk` and `died`. About 5 % die, mostly those with a high risk, but no
/// risk makes death more likely than not.
inline std::string rare_outcome_csv() {
  std::string text = "risk,died\n";
  for (int row = 0; row < 2000; ++row) {
    const int risk = row % 100, luck = row * 37 % 101;
    text += std::to_string(risk) + (luck < (risk >= 80 ? 22 : 1) ? ",1\n" : ",0\n");
  }
  return text;
}

}  // namespace stakemine::test
