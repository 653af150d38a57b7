// SPDX-License-Identifier: Apache-2.0
/// Trains the model of a proposal on a sample, and chooses how to train it.
#pragma once

#include "stakemine/learning/csv_proposal.hpp"
#include "stakemine/learning/dataset.hpp"

namespace stakemine::learning {

/// Sets the proposal's `learning_rate`, `rounds` and `trial`, and clears `compares` if no rate suits every holder
/// alone. Only training rows decide; the test rows say afterwards whether the model beats a guess.
///
/// With one step in a round, federated averaging is gradient descent on all rows, so no network is simulated. The work
/// is limited by a count and not by a clock, so that a table always gets the same proposal. \param sample standardized.
void try_proposal(const Dataset& sample, CsvProposal& proposal);

}  // namespace stakemine::learning
