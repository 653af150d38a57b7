// SPDX-License-Identifier: Apache-2.0
/// Members of the family Compression. `block` divides the numbers that a member gets into consecutive blocks, of which
/// the last may be shorter; without it, all numbers are one block. A block of zeros stays zero.
#pragma once

#include "stakemine/learning/compression.hpp"

#include <optional>
#include <string_view>
#include <utility>

namespace stakemine::learning {

/// Sends only the numbers of largest absolute value in each block: `count` of them (all, if there are fewer), or
/// ⌈share · n⌉ and at least 1. Of equal ones the first are sent. The others become 0. The place of each takes ⌈log₂
/// block⌉ bits. Stich, Cordonnier and Jaggi 2018, "Sparsified SGD with memory", arXiv:1809.07599.
class TopK final : public Compression {
 public:
  struct Options {
    std::optional<std::uint64_t> count;  ///< ≥ 1; excludes share
    std::optional<double> share;         ///< in (0, 1]
    std::optional<std::uint64_t> block;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit TopK(const Options& options) : options_(options) {}

  [[nodiscard]] Kind kind() const override { return Kind::selection; }
  void select(std::span<const double> numbers, std::vector<std::size_t>& places) const override;
  [[nodiscard]] MessageSize compressed(const MessageSize& before) const override;

 private:
  /// How many numbers of a block of this length are sent.
  [[nodiscard]] std::uint64_t selected_of(std::uint64_t length) const;

  Options options_;
};

enum class Levels { even, powers_of_two };
[[nodiscard]] std::span<const std::pair<std::string_view, Levels>> enum_names(Levels);

/// Rounds each number to one of few levels. s is the largest absolute value of the block, which is sent in 32 bits.
///
///     even             L = 2^(bits−1) − 1;  round(x · L / s) · s / L, halves to even
///     powers_of_two    the nearest of 0 and ± s / 2^k, k = 0 … 2^(bits−1) − 2; halfway, the larger absolute value
///
/// Alistarh, Grubic, Li, Tomioka and Vojnović 2017, "QSGD", arXiv:1610.02132 (there with random rounding); Douillard et
/// al. 2025, arXiv:2501.18512 (4 bits).
class Quantize final : public Compression {
 public:
  struct Options {
    std::uint32_t bits = 8;  ///< in [2, 16]
    Levels levels = Levels::even;
    std::optional<std::uint64_t> block;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit Quantize(const Options& options) : options_(options) {}

  void round(std::span<double> numbers) const override;
  [[nodiscard]] MessageSize compressed(const MessageSize& before) const override;

 private:
  Options options_;
};

/// Sends the sign of each number in one bit, and the mean absolute value of the block in 32 bits, by which the receiver
/// multiplies the signs. 0 counts as positive. Karimireddy et al. 2019, arXiv:1901.09847.
class Sign final : public Compression {
 public:
  struct Options {
    std::optional<std::uint64_t> block;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit Sign(const Options& options) : options_(options) {}

  void round(std::span<double> numbers) const override;
  [[nodiscard]] MessageSize compressed(const MessageSize& before) const override;

 private:
  Options options_;
};

enum class NumberFormat { float32, float16, bfloat16 };
[[nodiscard]] std::span<const std::pair<std::string_view, NumberFormat>> enum_names(NumberFormat);

/// Rounds each number to a shorter floating-point format: to the nearest, halves to even, too large ones to infinity
/// (IEEE 754-2019; bfloat16 has the exponents of float32 and 8 significant bits).
class Cast final : public Compression {
 public:
  struct Options {
    NumberFormat to = NumberFormat::float32;
    static const config::ObjectDescription& description();
  };
  explicit Cast(const Options& options) : options_(options) {}

  void round(std::span<double> numbers) const override;
  [[nodiscard]] MessageSize compressed(const MessageSize& before) const override;

 private:
  Options options_;
};

}  // namespace stakemine::learning
