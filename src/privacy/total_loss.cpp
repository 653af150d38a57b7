// SPDX-License-Identifier: Apache-2.0
#include "privacy/total_loss.hpp"

#include "privacy/epsilon_search.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace stakemine::privacy {

/// Adds up the divergences of miners. It computes that of a round only once, since many miners are alike.
class TotalLoss::Divergences {
 public:
  Divergences(const TotalLoss& loss, const PrivacyAccount& account)
      : loss_(loss), account_(account), search_(loss.delta_) {}

  [[nodiscard]] double of(MinerIndex miner, std::size_t order) {
    double sum = loss_.earlier_.empty() ? 0 : loss_.earlier_[order];
    Exposure full = account_.published_about(miner);
    if (full.rate == 0) return sum;
    for (const auto& [share, counts] : loss_.weak_sums_) {
      const double rounds = counts[miner];
      sum += of_rounds({full.rate, full.noise_multiplier * std::sqrt(share), rounds}, order);
      full.rounds -= rounds;
    }
    return sum + of_rounds(full, order);
  }

  [[nodiscard]] double epsilon(MinerIndex miner) {
    return search_.epsilon_of_sum([&](std::size_t order) { return of(miner, order); });
  }

 private:
  [[nodiscard]] double of_rounds(const Exposure& exposure, std::size_t order) {
    constexpr std::size_t kMaxKnown = 100'000;
    if (exposure.rounds == 0) return 0;
    if (known_.size() == kMaxKnown) known_.clear();
    const auto [entry, is_new] = known_.try_emplace({exposure.rate, exposure.noise_multiplier, order});
    if (is_new) entry->second = renyi_divergence(exposure.rate, exposure.noise_multiplier, default_orders()[order]);
    return exposure.rounds * entry->second;
  }

  const TotalLoss& loss_;
  const PrivacyAccount& account_;
  EpsilonSearch search_;
  std::map<std::tuple<double, double, std::size_t>, double> known_;
};

void TotalLoss::count_weak_sum(const PrivacyAccount& account, std::span<const MinerIndex> miners, double noise_share) {
  std::vector<std::uint32_t>& counts = weak_sums_[noise_share];
  counts.resize(account.miners());
  for (const MinerIndex miner : miners) ++counts[miner];
}

std::vector<MinerIndex> TotalLoss::most_exposed(const PrivacyAccount& account) const {
  const auto is_covered_by = [&](MinerIndex miner, MinerIndex other) {
    const Exposure exposure = account.published_about(miner), others = account.published_about(other);
    if (exposure.rounds == 0) return true;
    if (exposure.rate > others.rate || exposure.rounds > others.rounds ||
        exposure.noise_multiplier < others.noise_multiplier)
      return false;
    std::int64_t lead = 0;  // of the other miner, in sums with at most this much noise
    for (const auto& [share, counts] : weak_sums_) {
      lead += std::int64_t{counts[other]} - std::int64_t{counts[miner]};
      if (lead < 0) return false;
    }
    return true;
  };
  std::vector<MinerIndex> found;
  for (MinerIndex miner = 0; miner < account.miners(); ++miner) {
    if (std::ranges::any_of(found, [&](MinerIndex other) { return is_covered_by(miner, other); })) continue;
    std::erase_if(found, [&, latest = miner](MinerIndex earlier) { return is_covered_by(earlier, latest); });
    found.push_back(miner);
  }
  return found;
}

double TotalLoss::largest_epsilon(const PrivacyAccount& account) const {
  if (is_as_planned()) return account.largest().epsilon;
  Divergences divergences{*this, account};
  double largest = 0;
  for (const MinerIndex miner : most_exposed(account)) largest = std::max(largest, divergences.epsilon(miner));
  return largest;
}

std::vector<double> TotalLoss::epsilons(const PrivacyAccount& account) const {
  if (is_as_planned()) return account.epsilons();
  Divergences divergences{*this, account};
  std::vector<double> each(account.miners());
  for (MinerIndex miner = 0; miner < each.size(); ++miner) each[miner] = divergences.epsilon(miner);
  return each;
}

std::vector<double> TotalLoss::largest_divergences(const PrivacyAccount& account) const {
  Divergences divergences{*this, account};
  std::vector<double> largest(default_orders().size());
  for (const MinerIndex miner : most_exposed(account))
    for (std::size_t order = 0; order < largest.size(); ++order)
      largest[order] = std::max(largest[order], divergences.of(miner, order));
  return largest;
}

double epsilon_of_divergences(std::span<const double> divergences, double delta) {
  return EpsilonSearch{delta}.epsilon_of_sum([&](std::size_t order) { return divergences[order]; });
}

}  // namespace stakemine::privacy
