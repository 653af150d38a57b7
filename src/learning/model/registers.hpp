// SPDX-License-Identifier: Apache-2.0
/// Vector types of the dense kernels, and memory that is aligned for them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>

namespace stakemine::learning::registers {

inline constexpr std::size_t kRegisterBytes = 32, kLineBytes = 64;

template <class T>
inline constexpr std::size_t kLanes = kRegisterBytes / sizeof(T);  // numbers in a vector register

// Several numbers as one explicit vector: without it, the compiler vectorises the kernels' loops badly.
template <class T, std::size_t kCount>
struct VectorOf {
  using Type __attribute__((vector_size(kCount * sizeof(T)))) = T;
};
template <class T>
using Four = typename VectorOf<T, 4>::Type;
template <class T>
using Register = typename VectorOf<T, kLanes<T>>::Type;

template <class Vector, class T>
Vector load(const T* numbers) {
  Vector vector;
  std::memcpy(&vector, numbers, sizeof vector);
  return vector;
}

template <class Vector, class T>
void store(Vector vector, T* numbers) {
  std::memcpy(numbers, &vector, sizeof vector);
}

/// The count of numbers, less than kLanes<T>, before the first one from which a register loads within one cache line.
template <class T>
[[nodiscard]] std::size_t numbers_before_aligned(const T* numbers) {
  return -reinterpret_cast<std::uintptr_t>(numbers) % kRegisterBytes / sizeof(T);
}

}  // namespace stakemine::learning::registers
