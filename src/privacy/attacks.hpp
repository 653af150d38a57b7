// SPDX-License-Identifier: Apache-2.0
/// Two attacks on training data, measured because epsilon alone says little to a hospital.
#pragma once

#include <vector>

namespace stakemine::privacy {

/// Whether a guess q is the record x: ‖q − x‖ ≤ 0.01 ‖x‖. \param guess_square ‖q‖². \param product q · x. \param
/// record_square ‖x‖².
[[nodiscard]] bool is_record(double guess_square, double product, double record_square);

/// The probability that the model's loss on a random training record is below that on a random test record; ties count
/// half. Somebody who guesses membership by the loss is right with this probability; 0.5 is a coin toss. (Yeom et al.
/// 2018, arXiv:1709.01604.) Both lists must have an entry. O(n log n).
[[nodiscard]] double membership_auc(std::vector<double> training_losses, std::vector<double> test_losses);

}  // namespace stakemine::privacy
