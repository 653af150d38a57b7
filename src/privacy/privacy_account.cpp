// SPDX-License-Identifier: Apache-2.0
#include "privacy/privacy_account.hpp"

#include "stakemine/core/assert.hpp"

#include "privacy/epsilon_curve.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

namespace stakemine::privacy {

PrivacyAccount::PrivacyAccount(std::vector<double> rates, double delta, std::uint64_t steps)
    : rates_(std::move(rates)),
      rounds_(rates_.size()),
      shares_(rates_.size()),
      delta_(delta),
      steps_(static_cast<double>(steps)) {}

void PrivacyAccount::set_amounts(std::span<const double> amounts) {
  STAKEMINE_ASSERT(amounts.size() == shares_.size());
  const double largest = amounts.empty() ? 0 : std::ranges::max(amounts);
  if (largest == 0) return;
  for (std::size_t miner = 0; miner < amounts.size(); ++miner)
    shares_[miner] = std::max(shares_[miner], amounts[miner] / largest);
}

std::vector<Exposure> PrivacyAccount::largest_exposures(std::uint32_t further) const {
  std::map<std::pair<double, double>, double, std::greater<>> largest_share;  // by rate and number of rounds
  for (std::size_t miner = 0; miner < shares_.size(); ++miner) {
    if (shares_[miner] == 0) continue;
    if (!largest_share.empty()) {  // Most miners are below the highest one so far, and need no entry.
      const auto& [highest, its_share] = *largest_share.begin();
      if (rates_[miner] <= highest.first && rounds_[miner] + further <= highest.second && shares_[miner] <= its_share)
        continue;
    }
    double& share = largest_share[{rates_[miner], rounds_[miner] + further}];
    share = std::max(share, shares_[miner]);
  }
  std::vector<Exposure> exposures;
  for (const auto& [rate_and_rounds, share] : largest_share) {  // from the highest rate down
    const Exposure exposure{rate_and_rounds.first, 1 / share, rate_and_rounds.second * steps_};
    const bool is_below_another = std::ranges::any_of(exposures, [&](const Exposure& other) {
      return other.rounds >= exposure.rounds && other.noise_multiplier <= exposure.noise_multiplier;
    });
    if (!is_below_another) exposures.push_back(exposure);
  }
  return exposures;
}

void PrivacyAccount::count(std::span<const MinerIndex> miners) {
  for (const MinerIndex miner : miners) ++rounds_[miner];
}

void PrivacyAccount::count_all() {
  for (std::uint32_t& rounds : rounds_) ++rounds;
}

std::uint32_t PrivacyAccount::most_rounds() const {
  return rounds_.empty() ? 0 : std::ranges::max(rounds_);
}

PrivacyAccount::Largest PrivacyAccount::largest() const {
  Largest most;
  for (Exposure exposure : largest_exposures(0)) {
    exposure.noise_multiplier *= noise_multiplier_;
    const double epsilon = epsilon_of(exposure, delta_);
    if (epsilon > most.epsilon) most = {exposure, epsilon};
  }
  return most;
}

std::vector<double> PrivacyAccount::epsilons() const {
  const auto exposure_of = [&](MinerIndex miner) { return std::tuple{rounds_[miner], rates_[miner], shares_[miner]}; };
  std::vector<MinerIndex> order(shares_.size());
  std::iota(order.begin(), order.end(), MinerIndex{0});
  std::ranges::sort(order, {}, exposure_of);  // so that each search begins where the last one ended
  std::erase_if(order, [&](MinerIndex miner) { return shares_[miner] == 0; });
  const auto is_new = [&](std::size_t i) { return i == 0 || exposure_of(order[i - 1]) != exposure_of(order[i]); };
  std::vector<Exposure> different;  // Many miners are alike.
  for (std::size_t i = 0; i < order.size(); ++i)
    if (is_new(i)) different.push_back(published_about(order[i]));
  const std::vector<double> of_different = epsilons_of_many(different, delta_);
  std::vector<double> epsilons(shares_.size());
  for (std::size_t i = 0, seen = 0; i < order.size(); ++i) {
    if (is_new(i)) ++seen;
    epsilons[order[i]] = of_different[seen - 1];
  }
  return epsilons;
}

}  // namespace stakemine::privacy
