// SPDX-License-Identifier: Apache-2.0
// A panel is an aligned copy of some columns of the terms. It stays in the first cache while all rows of factors use
// it.
//
// A factor of 0 changes a sum in only two cases: its term is not finite, or the sum is −0 and becomes +0. A panel with
// such a term, and a row with a sum that ends as −0, are therefore computed with all factors.
#include "learning/model/panel_product.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <type_traits>
#include <vector>

namespace stakemine::learning {
namespace {

using registers::kLanes;
using registers::load;
using registers::Register;
using registers::store;

constexpr std::size_t kMaxPanelRegisters = 2 * kMinPanelRegisters;  // 20 KiB with all terms
constexpr std::size_t kMaxListedRows = 256, kRowsAhead = 4;

using Words = Register<std::int32_t>;

bool is_any_set(Words words) {
  const auto pairs = load<Register<std::uint64_t>>(&words);
  return (pairs[0] | pairs[1] | pairs[2] | pairs[3]) != 0;
}

// Unlike a comparison with 0, this needs no further instructions for NaN.
template <class T>
bool is_not_zero(T number) {
  return load<std::conditional_t<sizeof(T) == 4, std::uint32_t, std::uint64_t>>(&number) << 1U != 0;
}

// The factors of one row that are not 0, each with the offset of its term in a panel.
template <class T>
struct FactorList {
  std::size_t count = 0;
  std::array<std::uint16_t, kMostPanelTerms> offsets;
  std::array<T, kMostPanelTerms> values;

  void select(const Factors<T>& factors, std::size_t row, std::size_t terms) {
    std::size_t kept = 0;
#pragma GCC unroll 4
    for (std::size_t k = 0; k < terms; ++k) {
      const T factor = factors.data[row * factors.row_step + k * factors.term_step];
      values[kept] = factor;
      offsets[kept] = static_cast<std::uint16_t>(k * kMaxPanelRegisters * kLanes<T>);
      kept += is_not_zero(factor) ? 1U : 0U;
    }
    count = kept;
  }
};

template <class T, std::size_t kRegisters>
class Panel {
 public:
  static constexpr std::size_t kWidth = kRegisters * kLanes<T>;

  // Copies the columns from `first` on. Zeros fill up the last register of the last panel.
  Panel(MatrixView<const T> terms, std::size_t first)
      : terms_(terms.rows), stride_(terms.columns), columns_(std::min(kWidth, terms.columns - first)) {
    Words not_finite{};
    for (std::size_t k = 0; k < terms_; ++k) {
      T* const copy = &numbers_[k * kMaxPanelRegisters * kLanes<T>];
      const T* const term = padded(terms.data + k * stride_ + first);
#pragma GCC unroll 10
      for (std::size_t j = 0; j < kWidth; j += kLanes<T>) {
        const auto vector = load<Register<T>>(term + j);
        store(vector, copy + j);
        const auto differs = vector * T{0} != T{0};
        not_finite |= load<Words>(&differs);
      }
    }
    is_finite_ = !is_any_set(not_finite);
  }

  // \param lists the factors that are not 0. \param target begins at the panel's first column.
  void multiply(const Factors<T>& factors, const FactorList<T>* lists, const SumTarget<T> target) {
    for (std::size_t row = 0; row < factors.rows; ++row) {
      if (row + kRowsAhead < factors.rows) prefetch(target.from((row + kRowsAhead) * stride_));
      const SumTarget<T> row_target = target.from(row * stride_);
      if (!try_row(lists[row], row_target)) [[unlikely]]
        whole_row(factors, row, target.from(row * stride_));
    }
  }

 private:
  // \return kWidth numbers that begin with the panel's columns of this row, and are valid until the next call.
  const T* padded(const T* row) {
    if (columns_ == kWidth) return row;
    std::copy_n(row, columns_, padded_.begin());
    return padded_.data();
  }

  // The rows of a target lie too far apart for the processor's own prefetching.
  [[gnu::always_inline]] void prefetch(const SumTarget<T>& target) const {
    if (target.end != SumEnd::numbers) prefetch_row(target.wide);
    if (target.end == SumEnd::numbers || target.start == SumStart::numbers) prefetch_row(target.numbers);
  }

  template <class Number>
  [[gnu::always_inline]] void prefetch_row(const Number* row) const {
#pragma GCC unroll 10
    for (std::size_t j = 0; j <= kWidth - kLanes<T>; j += registers::kLineBytes / sizeof(Number))
      __builtin_prefetch(row + j, 1);
    __builtin_prefetch(row + columns_ - 1, 1);
  }

  // \return false, and leaves the target unchanged, if a factor that the list omits could have changed a sum.
  [[gnu::always_inline]] bool try_row(const FactorList<T>& list, const SumTarget<T>& target) {
    static constexpr std::array<T, kWidth> kZeros{};
    const T* const start = target.start == SumStart::zero ? kZeros.data() : padded(target.numbers);
    Register<T> sums[kRegisters];
#pragma GCC unroll 10
    for (std::size_t v = 0; v < kRegisters; ++v) sums[v] = load<Register<T>>(start + v * kLanes<T>);
    for (std::size_t k = 0; k < list.count; ++k) {
      const T* term = numbers_.data() + list.offsets[k];
      asm("" : "+r"(term));  // The address is computed once, so that the loads below need no index register.
#pragma GCC unroll 10
      for (std::size_t v = 0; v < kRegisters; ++v) sums[v] += list.values[k] * load<Register<T>>(term + v * kLanes<T>);
    }
    // The leading word of −0 is the smallest integer. A few other doubles have this word too, which only costs time.
    Words least{};
#pragma GCC unroll 10
    for (std::size_t v = 0; v < kRegisters; ++v) {
      const auto words = reinterpret_cast<Words>(sums[v]);
      least = words < least ? words : least;
    }
    if ((!is_finite_ || is_any_set(least == std::numeric_limits<std::int32_t>::min())) && list.count < terms_)
      return false;
    alignas(registers::kRegisterBytes) std::array<T, kWidth> complete;
    const bool is_direct = columns_ == kWidth && target.end == SumEnd::numbers;
    T* const out = is_direct ? target.numbers : complete.data();
#pragma GCC unroll 10
    for (std::size_t v = 0; v < kRegisters; ++v) store(sums[v], out + v * kLanes<T>);
    if (columns_ < kWidth) {
      target.finish(complete.data(), columns_);
    } else if (!is_direct) {
      target.finish(complete.data(), kWidth);  // The constant length unrolls its loops.
    }
    return true;
  }

  [[gnu::noinline]] void whole_row(const Factors<T>& factors, std::size_t row, const SumTarget<T>& target) const {
    target.add_with(columns_, [&](T* sums) {
      for (std::size_t k = 0; k < terms_; ++k) {
        const T factor = factors.data[row * factors.row_step + k * factors.term_step];
        for (std::size_t j = 0; j < columns_; ++j) sums[j] += factor * numbers_[k * kMaxPanelRegisters * kLanes<T> + j];
      }
    });
  }

  alignas(registers::kLineBytes) std::array<T, kMostPanelTerms * kMaxPanelRegisters * kLanes<T>> numbers_;
  std::array<T, kWidth> padded_{};
  std::size_t terms_, stride_, columns_;
  bool is_finite_ = true;
};

// Computes the `width` registers of sums from column `first` on.
template <class T, std::size_t kRegisters = kMaxPanelRegisters>
void multiply_panel(std::size_t width, std::size_t first, const Factors<T>& factors, const FactorList<T>* lists,
                    MatrixView<const T> terms, const SumTarget<T>& target) {
  if constexpr (kRegisters > kMinPanelRegisters)
    if (width < kRegisters) return multiply_panel<T, kRegisters - 1>(width, first, factors, lists, terms, target);
  Panel<T, kRegisters>{terms, first}.multiply(factors, lists, target.from(first));
}

}  // namespace

template <class T>
void panel_product(const Factors<T>& factors, MatrixView<const T> terms, const SumTarget<T>& target) {
  const std::size_t width = (terms.columns + kLanes<T> - 1) / kLanes<T>;
  STAKEMINE_ASSERT(terms.rows <= kMostPanelTerms && width >= kMinPanelRegisters);
  // The panels are equally wide, because a narrow one would have too few sums to hide the latency of additions.
  const std::size_t panels = (width + kMaxPanelRegisters - 1) / kMaxPanelRegisters;
  thread_local std::vector<FactorList<T>> lists(kMaxListedRows);
  for (std::size_t first = 0; first < factors.rows; first += kMaxListedRows) {
    const Factors<T> part{factors.data + first * factors.row_step, std::min(kMaxListedRows, factors.rows - first),
                          factors.row_step, factors.term_step};
    for (std::size_t row = 0; row < part.rows; ++row) lists[row].select(part, row, terms.rows);
    for (std::size_t panel = 0; panel < panels; ++panel) {
      const std::size_t begin = panel * width / panels, end = (panel + 1) * width / panels;
      multiply_panel(end - begin, begin * kLanes<T>, part, lists.data(), terms, target.from(first * terms.columns));
    }
  }
}

template void panel_product(const Factors<double>&, MatrixView<const double>, const SumTarget<double>&);
template void panel_product(const Factors<float>&, MatrixView<const float>, const SumTarget<float>&);

}  // namespace stakemine::learning
