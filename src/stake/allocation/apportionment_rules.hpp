// SPDX-License-Identifier: Apache-2.0
/// The members of the family Apportionment. apportionment.hpp defines the symbols and what all rules guarantee.
#pragma once

#include "stakemine/stake/apportionment.hpp"

namespace stakemine::stake {

/// Systematic sampling (Grimmett 2004). With the miners in the order of the draw and its offset U,
/// a_i = ⌊c_i + U⌋ − ⌊c_{i−1} + U⌋, where c_i is the running sum of quotas.
/// Always within quota. If U is uniform, the expected number of seats equals the quota, so that splitting a stake over
/// several identities gains nothing. Time O(n), no memory.
class Systematic final : public Apportionment {
 public:
  [[nodiscard]] bool is_random() const noexcept override { return true; }

 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Largest remainder (Hamilton, Hare–Niemeyer): each miner gets ⌊quota⌋ seats, and the remaining seats go to the
/// largest fractions. Within quota; not monotone in K (the Alabama paradox). Time O(n), memory 32 n bytes.
class LargestRemainder final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Largest remainders with the Droop quota Q = ⌊S/(K+1)⌋ + 1: each miner gets ⌊w_i/Q⌋ seats, and the remaining seats go
/// to the largest w_i mod Q, one each. If seats still remain (K near S or above it), this repeats in the same order.
/// Time O(n), memory 32 n bytes.
class Droop final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Webster (Sainte-Laguë): each next seat goes to the largest w/(2a+1). Like all divisor rules it takes time O(n) for
/// each step of a bisection (about 10 steps, at most about 70) and 16 n bytes of memory, more if there are ties.
class Webster final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// D'Hondt (Jefferson): each next seat goes to the largest w/(a+1). Never below the lower quota. It favours large
/// weights, so splitting a stake does not pay.
class Dhondt final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Huntington–Hill (equal proportions): each next seat goes to the largest w²/(a(a+1)), and first seats go to the
/// largest weights.
class HuntingtonHill final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Adams: each next seat goes to the largest w/a, and first seats go to the largest weights. Never above the upper
/// quota if K ≥ n. It favours small weights, so splitting a stake pays.
class Adams final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Dean (harmonic mean): each next seat goes to the largest w(2a+1)/(a(a+1)), and first seats go to the largest
/// weights.
class Dean final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

/// Quota method (Balinski and Young 1975, "The quota method of apportionment"): seat t goes to the largest w/(a+1)
/// among the miners with a < t·w/S. Within quota and monotone in K. It assigns seat by seat: time O(T log n), memory 64
/// n bytes, with T = K mod S/g, where g is the greatest common divisor of the weights. After S/g seats every miner has
/// exactly its quota w/g, and the sequence repeats. T above 2^32 is refused.
class QuotaMethod final : public Apportionment {
 private:
  void do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                    std::span<std::uint64_t> out) const override;
};

}  // namespace stakemine::stake
