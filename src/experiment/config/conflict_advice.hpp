// SPDX-License-Identifier: Apache-2.0
/// Finds changes after which a config with conflicts is accepted. The remedy of one conflict can cause another, or
/// leave a setting without effect. So the changes are tried on the user's own document before they are advised.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <functional>
#include <vector>

namespace stakemine::experiment {

/// Reads a document with these overrides. \param[out] can_repeat whether it and its files can be read again.
/// \throws UserError
using ReadDocument = std::function<ExperimentConfig(const std::vector<config::Override>& overrides, bool& can_repeat)>;

/// Returns what `read` returns. \throws its UserError, in which the last conflict ends with the changes, if any were
/// found. Other errors are followed by the missing settings that they would hide.
[[nodiscard]] ExperimentConfig read_or_advise(const ReadDocument& read, const std::vector<config::Override>& overrides);

}  // namespace stakemine::experiment
