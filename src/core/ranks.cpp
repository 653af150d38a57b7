// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/ranks.hpp"

#include "stakemine/core/archive.hpp"
#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <utility>

namespace stakemine {
namespace {

class SingleRank final : public Ranks {
 public:
  SingleRank() : Ranks(0, 1) {}

 private:
  std::vector<std::string> do_exchange(std::string, IndexRange, IndexRange from) override {
    return std::vector<std::string>(from.size());
  }
};

}  // namespace

Ranks& Ranks::single() {
  static SingleRank single;
  return single;
}

std::vector<std::string> Ranks::exchange(std::string message, IndexRange to, IndexRange from) {
  if (!is_connected_) throw Interrupted{};
  return do_exchange(std::move(message), to, from);
}

void Ranks::share(const Serialize& part_of_rank, ShareWith receivers) {
  if (count_ == 1) return;
  const IndexRange to{0, receivers == ShareWith::all_ranks ? count_ : 1};
  Archive own;
  if (receivers == ShareWith::all_ranks || !is_first()) part_of_rank(own_, own);
  std::vector<std::string> parts = exchange(std::move(own).bytes(), to, {0, to.contains(own_) ? count_ : 0});
  for (std::size_t rank = 0; rank < parts.size(); ++rank) {
    if (rank == own_) continue;
    const std::string bytes = std::move(parts[rank]);
    Archive part{bytes};
    part_of_rank(rank, part);
    part.finish();
  }
}

std::string Ranks::broadcast(std::string message, std::size_t sender) {
  if (own_ != sender) return std::move(exchange({}, {}, {sender, sender + 1}).front());
  if (count_ > 1) exchange(message, {0, count_}, {});
  return message;
}

Division::Division(Ranks& ranks, std::vector<std::size_t> begins) : ranks_(&ranks), begins_(std::move(begins)) {
  STAKEMINE_ASSERT(begins_.size() == ranks.count() + 1 && begins_.front() == 0 && std::ranges::is_sorted(begins_));
}

Division Division::evenly(Ranks& ranks, std::size_t count) {
  std::vector<std::size_t> begins;
  for (std::size_t rank = 0; rank <= ranks.count(); ++rank) begins.push_back(rank * count / ranks.count());
  return {ranks, std::move(begins)};
}

Division Division::by_weight(Ranks& ranks, std::span<const double> weights) {
  const double weight_per_rank = tree_sum(weights) / static_cast<double>(ranks.count());
  std::vector<std::size_t> begins;
  std::size_t item = 0;
  double before = 0;
  for (std::size_t rank = 0; rank < ranks.count(); ++rank) {
    while (item < weights.size() && before + weights[item] / 2 < static_cast<double>(rank) * weight_per_rank)
      before += weights[item++];
    begins.push_back(item);
  }
  begins.push_back(weights.size());
  return {ranks, std::move(begins)};
}

Division Division::by_owner(std::size_t count, const std::function<std::size_t(std::size_t)>& item_of) const {
  std::vector<std::size_t> begins{0};
  for (std::size_t index = 0; ranks_->count() > 1 && index < count; ++index) {
    const std::size_t item = item_of(index);
    STAKEMINE_ASSERT(item >= begins_[begins.size() - 1] && item < begins_.back(), "the items are in ascending order");
    while (item >= begins_[begins.size()]) begins.push_back(index);
  }
  begins.resize(begins_.size(), count);
  return {*ranks_, std::move(begins)};
}

void Division::share(const Ranks::Serialize& item, ShareWith receivers) const {
  ranks_->share(
      [&](std::size_t rank, Archive& archive) {
        for (std::size_t index = of(rank).begin; index < of(rank).end; ++index) item(index, archive);
      },
      receivers);
}

}  // namespace stakemine
