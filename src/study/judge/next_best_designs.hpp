// SPDX-License-Identifier: Apache-2.0
/// Finds the successors of a design that has failed its check among the other designs of a study, from the best to the
/// worst.
#pragma once

#include "study/judge/design_check.hpp"

namespace stakemine::study {

class NextBestDesigns final : public Successors {
 public:
  /// May add designs, and name one that avoids the failure of this check. That one is tried first.
  using Proposer = std::function<std::optional<std::size_t>(const DesignCheck&)>;

  /// \param goal, tools, result must outlive this.
  NextBestDesigns(const Goal& goal, const DesignTools& tools, SearchResult& result, Proposer propose = {});

  void teach(Judge& judge) override;
  std::optional<std::size_t> safer(Judge& judge) override;

 private:
  [[nodiscard]] std::optional<std::size_t> find_next();
  [[nodiscard]] bool can_follow(std::size_t index);
  [[nodiscard]] bool may_be_safer(const Sample& next) const;

  const Goal& goal_;
  const DesignTools& tools_;
  SearchResult& result_;
  Proposer propose_;
};

}  // namespace stakemine::study
