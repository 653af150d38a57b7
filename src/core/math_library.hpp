// SPDX-License-Identifier: Apache-2.0
/// Functions such as exp and tanh come from the system's math library. Their last digit depends on its version and on
/// the processor, and so does the digest of a run that uses them.
#pragma once

#include <string>

namespace stakemine {

/// A hash of 16 digits over sample results of these functions in this process. Different hashes prove that the
/// functions differ, or that only one build fuses multiplications and additions. Equal hashes make it likely that they
/// agree. Thread-safe.
[[nodiscard]] const std::string& math_library_hash();

}  // namespace stakemine
