// SPDX-License-Identifier: Apache-2.0
/// The protocol sees only the hash and the size of a result or a state.
#pragma once

#include "stakemine/core/digest.hpp"
#include "stakemine/tasks/shard_code.hpp"

namespace stakemine::tasks {

/// A hash as a number in [1, 2), so that it is a valid update and differs from the 0 of an empty result.
[[nodiscard]] inline double hash_as_number(std::string_view bytes) {
  return 1 + 0x1p-52 * static_cast<double>(hash_text(bytes) >> 12);
}

struct Fingerprint {
  double hash = 0;
  std::uint64_t bytes = 0;

  [[nodiscard]] static Fingerprint of(std::string_view content) { return {hash_as_number(content), content.size()}; }
};

/// Takes the fingerprints of one run from the serialised values. Runs that do not compute, and stress tests, take
/// others.
class Fingerprints {
 public:
  virtual ~Fingerprints() = default;

  /// Thread-safe.
  [[nodiscard]] virtual Fingerprint of_result(const ShardCode& code, const ShardResult& result,
                                              protocol::ShardRange /*shards*/) const {
    return Fingerprint::of(code.result_bytes(result));
  }
  /// Called before the first round and after each `apply`.
  [[nodiscard]] virtual Fingerprint of_state(std::string_view state) { return Fingerprint::of(state); }
};

}  // namespace stakemine::tasks
