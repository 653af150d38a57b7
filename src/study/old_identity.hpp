// SPDX-License-Identifier: Apache-2.0
/// Up to 0.12.0, the identity of a study also covered its threads and its memory limit. Readers accept these hashes.
#pragma once

#include "stakemine/study/scale.hpp"
#include "stakemine/study/sweep.hpp"

#include <vector>

namespace stakemine::study {

[[nodiscard]] std::vector<NamedHash> identity_with_resources(const ScaleStudy& study);
[[nodiscard]] NamedHash base_hash_with_resources(const Sweep& sweep);

}  // namespace stakemine::study
