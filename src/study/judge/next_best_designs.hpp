// SPDX-License-Identifier: Apache-2.0
/// Finds the successors of a design that has failed its check among the other designs of a study, from the best to the
/// worst.
#pragma once

#include "study/judge/design_check.hpp"

namespace stakemine::study {

class NextBestDesigns final : public Successors {
 public:
  /// These functions may add designs. The one that they name is tried first.
  struct Proposer {
    /// Names a design that avoids the failure of this check.
    std::function<std::optional<std::size_t>(const DesignCheck&)> safer;
    /// Names the design halfway from a rejected one to a confirmed one.
    std::function<std::size_t(std::size_t rejected, std::size_t confirmed)> between;
  };

  /// \param goal, tools, result must outlive this.
  NextBestDesigns(const Goal& goal, const DesignTools& tools, SearchResult& result, Proposer propose = {});

  void teach(Judge& judge) override;
  std::optional<std::size_t> safer(Judge& judge) override;
  std::optional<std::size_t> bolder() override;

 private:
  [[nodiscard]] double objective_of(std::size_t index) const;
  [[nodiscard]] std::vector<std::size_t> designs_that_meet() const;
  [[nodiscard]] double objective_of_next_step(std::span<const std::size_t> ranked) const;
  [[nodiscard]] const DesignCheck* nearest_rejected(double objective) const;
  [[nodiscard]] std::optional<std::size_t> find_next();
  [[nodiscard]] bool can_follow(std::size_t index, const DesignCheck& failed);
  [[nodiscard]] bool may_be_safer(const Sample& next, const DesignCheck& failed) const;

  const Goal& goal_;
  const DesignTools& tools_;
  SearchResult& result_;
  Proposer propose_;
  int bolder_designs_ = 0;
};

}  // namespace stakemine::study
