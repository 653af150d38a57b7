// SPDX-License-Identifier: Apache-2.0
/// NumPy's legacy generator `numpy.random.RandomState(seed)`, bit for bit: data sets that are generated or split here
/// equal those of a NumPy or scikit-learn script with the same `random_state`. NumPy froze this stream (NEP 19).
/// Sources: NumPy's numpy/random/mtrand.pyx, src/legacy/legacy-distributions.c and src/distributions/distributions.c.
/// All other randomness in stakemine is keyed (core/random.hpp).
#pragma once

#include <cstdint>
#include <random>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// A stream of random numbers; copyable, not thread-safe. It uses the Mersenne twister MT19937 (Matsumoto and Nishimura
/// 1998), seeded as in the C++ standard, which equals NumPy's seeding by an integer.
class NumpyRandom {
 public:
  explicit NumpyRandom(std::uint32_t seed) : bits_(seed) {}

  /// `random_sample()`: uniform in [0, 1) with 53 bits, from two outputs of the twister.
  [[nodiscard]] double random_sample();
  /// `standard_normal()`: Marsaglia's polar method; the second number of a pair is kept for the next call.
  [[nodiscard]] double standard_normal();
  /// The numbers that as many single calls would give, in less time.
  void standard_normals(std::span<double> out);
  /// Uniform in [0, maximum]: masks each draw to the bits of `maximum` and rejects larger values. Draws nothing for
  /// maximum = 0. Equals one element of `randint(maximum + 1)`.
  [[nodiscard]] std::uint64_t interval(std::uint64_t maximum);

  /// `shuffle(items)` for a one-dimensional array.
  template <class T>
  void shuffle(std::span<T> items) {
    for (std::size_t last = items.size(); last-- > 1;) std::swap(items[last], items[interval(last)]);
  }

  /// `permutation(count)`.
  [[nodiscard]] std::vector<std::uint32_t> permutation(std::uint32_t count);

 private:
  std::mt19937 bits_;
  double kept_normal_ = 0.0;
  bool has_kept_normal_ = false;
};

}  // namespace stakemine::learning
