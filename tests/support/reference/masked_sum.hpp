// SPDX-License-Identifier: Apache-2.0
/// A small protocol of secure aggregation with real masks and real shares of secrets, to compare with the sums that a
/// run computes. The coordinator uses only what the miners send to it. Keys and masks are too weak for anything else.
#pragma once

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace stakemine::reference {

/// Numbers modulo the prime 2^61 − 1.
class Field {
 public:
  static constexpr std::uint64_t kPrime = (std::uint64_t{1} << 61) - 1;
  static std::uint64_t multiply(std::uint64_t a, std::uint64_t b) {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>(static_cast<Wide>(a) * b % kPrime);
  }
  static std::uint64_t power(std::uint64_t base, std::uint64_t exponent) {
    std::uint64_t result = 1;
    for (; exponent > 0; exponent /= 2, base = multiply(base, base))
      if (exponent % 2 == 1) result = multiply(result, base);
    return result;
  }
  static std::uint64_t subtract(std::uint64_t a, std::uint64_t b) { return (a + kPrime - b) % kPrime; }
};

/// A share of a secret (Shamir 1979, "How to share a secret"): the value of a polynomial at `at`.
struct Share {
  std::uint64_t at = 0, value = 0;
};

inline Share share_of(std::uint64_t secret, std::uint64_t holder, std::uint64_t threshold, KeyedRandom random) {
  std::uint64_t value = secret, power = 1;
  const std::uint64_t at = holder + 1;
  for (std::uint64_t degree = 1; degree < threshold; ++degree) {
    power = Field::multiply(power, at);
    value = (value + Field::multiply(random.below(Field::kPrime), power)) % Field::kPrime;
  }
  return {at, value};
}

/// The value at 0 of the polynomial through the first `threshold` shares.
inline std::optional<std::uint64_t> open_secret(const std::vector<Share>& shares, std::uint64_t threshold) {
  if (shares.size() < threshold) return std::nullopt;
  std::uint64_t secret = 0;
  for (std::size_t i = 0; i < threshold; ++i) {
    std::uint64_t above = shares[i].value, below = 1;
    for (std::size_t j = 0; j < threshold; ++j) {
      if (j == i) continue;
      above = Field::multiply(above, shares[j].at);
      below = Field::multiply(below, Field::subtract(shares[j].at, shares[i].at));
    }
    secret = (secret + Field::multiply(above, Field::power(below, Field::kPrime - 2))) % Field::kPrime;
  }
  return secret;
}

struct MaskedRound {
  std::vector<std::vector<std::uint64_t>> updates;  ///< [miners, numbers] modulo 2^64
  std::vector<std::uint8_t> answered;               ///< [miners] how many of the four phases each answers
  std::uint64_t neighbors = 0, threshold = 0, at_least = 0;
  std::uint64_t seed = 0;
};

/// Returns the sum that the coordinator unmasks, or nothing if it cannot.
class MaskedSum {
 public:
  explicit MaskedSum(const MaskedRound& round) : round_(round) {
    for (std::size_t miner = 0; miner < round.answered.size(); ++miner)
      if (round.answered[miner] >= 1) ring_.push_back(miner);
  }

  std::optional<std::vector<std::uint64_t>> unmask() {
    std::vector<std::uint64_t> sum(round_.updates.front().size());
    std::uint64_t updates = 0;
    for (const std::size_t miner : ring_) {
      if (round_.answered[miner] < 3) continue;
      ++updates;
      add(masked_update(miner), 1, sum);
    }
    if (updates < round_.at_least) return std::nullopt;
    for (const std::size_t miner : ring_) {
      if (round_.answered[miner] < 2) continue;
      const bool has_update = round_.answered[miner] >= 3;
      // Of each miner, its neighbours reveal either the seed of its own mask or its key, never both.
      const auto secret =
          open_secret(revealed_shares(miner, has_update ? Secret::seed : Secret::key), round_.threshold);
      if (!secret) return std::nullopt;
      if (has_update) {
        add(mask_of(*secret), minus(1), sum);
        continue;
      }
      for (const std::size_t neighbor : neighbors_of(miner))
        if (round_.answered[neighbor] >= 3)
          add(mask_of(Field::power(public_key(neighbor), *secret)), minus(sign(neighbor, miner)), sum);
    }
    return sum;
  }

 private:
  enum class Secret : std::uint64_t { seed = 1, key = 2 };
  static constexpr std::uint64_t kGenerator = 37;

  static std::uint64_t minus(std::uint64_t number) { return 0 - number; }
  static std::uint64_t sign(std::size_t miner, std::size_t neighbor) { return miner < neighbor ? 1 : minus(1); }
  static void add(const std::vector<std::uint64_t>& numbers, std::uint64_t factor, std::vector<std::uint64_t>& sum) {
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += factor * numbers[i];
  }

  [[nodiscard]] std::uint64_t secret_of(std::size_t miner, Secret which) const {
    return KeyedRandom{round_.seed, Purpose::test, miner, static_cast<std::uint64_t>(which)}.below(Field::kPrime);
  }
  [[nodiscard]] std::uint64_t public_key(std::size_t miner) const {
    return Field::power(kGenerator, secret_of(miner, Secret::key));
  }
  [[nodiscard]] std::vector<std::uint64_t> mask_of(std::uint64_t secret) const {
    KeyedRandom random{secret, Purpose::test};
    std::vector<std::uint64_t> mask(round_.updates.front().size());
    for (std::uint64_t& number : mask) number = random.bits();
    return mask;
  }
  [[nodiscard]] std::vector<std::size_t> neighbors_of(std::size_t miner) const {
    const std::size_t own = static_cast<std::size_t>(std::ranges::find(ring_, miner) - ring_.begin());
    std::vector<std::size_t> neighbors;
    for (std::size_t i = 0; i < ring_.size(); ++i) {
      const std::size_t ahead = (i + ring_.size() - own) % ring_.size(), behind = ring_.size() - ahead;
      const bool is_near = round_.neighbors + 1 >= ring_.size() || std::min(ahead, behind) <= round_.neighbors / 2;
      if (i != own && is_near) neighbors.push_back(ring_[i]);
    }
    return neighbors;
  }
  [[nodiscard]] std::vector<std::uint64_t> masked_update(std::size_t miner) const {
    std::vector<std::uint64_t> masked = round_.updates[miner];
    add(mask_of(secret_of(miner, Secret::seed)), 1, masked);
    for (const std::size_t neighbor : neighbors_of(miner))
      if (round_.answered[neighbor] >= 2)
        add(mask_of(Field::power(public_key(neighbor), secret_of(miner, Secret::key))), sign(miner, neighbor), masked);
    return masked;
  }
  [[nodiscard]] std::vector<Share> revealed_shares(std::size_t miner, Secret which) const {
    std::vector<Share> shares;
    for (const std::size_t neighbor : neighbors_of(miner))
      if (round_.answered[neighbor] >= 4)
        shares.push_back(share_of(secret_of(miner, which), neighbor, round_.threshold,
                                  {round_.seed, Purpose::test, miner, 2 + static_cast<std::uint64_t>(which)}));
    return shares;
  }

  const MaskedRound& round_;
  std::vector<std::size_t> ring_;  // the miners that answered the first phase
};

}  // namespace stakemine::reference
