// SPDX-License-Identifier: Apache-2.0
/// A dishonest leader drops the updates of some groups, and claims that they were late.
#pragma once

#include "protocol/run_parts.hpp"

#include <string>

namespace stakemine::protocol {

class CensorUpdates final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;

  /// \param parts must outlive this.
  explicit CensorUpdates(RunParts& parts) : parts_(parts), leadership_(parts.leadership.value()) {}
  [[nodiscard]] std::string_view name() const override { return "censor_updates"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;

 private:
  /// Adds to the number of the group's shards that the round's leader has censored in this run.
  void count_censored(const std::string& group, std::uint64_t shards);

  RunParts& parts_;
  Leadership& leadership_;
};

}  // namespace stakemine::protocol
