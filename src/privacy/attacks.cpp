// SPDX-License-Identifier: Apache-2.0
#include "privacy/attacks.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::privacy {

bool is_record(double guess_square, double product, double record_square) {
  constexpr double kSquareOfPrecision = 1e-4;
  return guess_square - 2 * product + record_square <= kSquareOfPrecision * record_square;
}

double membership_auc(std::vector<double> training_losses, std::vector<double> test_losses) {
  STAKEMINE_ASSERT(!training_losses.empty() && !test_losses.empty());
  std::ranges::sort(training_losses);
  std::ranges::sort(test_losses);
  double pairs = 0;  // of a training record with a smaller loss and a test record
  auto below = training_losses.begin(), not_above = training_losses.begin();
  for (const double loss : test_losses) {
    while (below != training_losses.end() && *below < loss) ++below;
    while (not_above != training_losses.end() && *not_above <= loss) ++not_above;
    pairs += static_cast<double>((below - training_losses.begin()) + (not_above - training_losses.begin())) / 2;
  }
  return pairs / static_cast<double>(training_losses.size()) / static_cast<double>(test_losses.size());
}

}  // namespace stakemine::privacy
