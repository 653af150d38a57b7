// SPDX-License-Identifier: Apache-2.0
/// Converts between spans and NumPy arrays.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include <pybind11/numpy.h>

namespace stakemine::python {

/// An array of numbers that are stored row by row; other arrays are converted.
using Numbers = pybind11::array_t<double, pybind11::array::c_style | pybind11::array::forcecast>;

/// A vector of `size` numbers: a view of `data`, which `owner` keeps alive, or else new memory without values.
/// Make every vector with this function. The constructor `array_t(size)` of pybind11 before 2.12 reads the stride from
/// NumPy 1's layout of a dtype, and finds 0 there under NumPy 2. So do `itemsize()` and `nbytes()` of `array` and `dtype`.
template <class T>
[[nodiscard]] pybind11::array_t<T> vector_array(std::size_t size, const T* data = nullptr,
                                                pybind11::handle owner = {}) {
  return pybind11::array_t<T>({static_cast<pybind11::ssize_t>(size)}, {pybind11::ssize_t{sizeof(T)}}, data, owner);
}
/// An array of zeros.
[[nodiscard]] pybind11::array_t<double> zeros(std::size_t rows, std::size_t columns);
/// Copies.
[[nodiscard]] pybind11::array_t<double> copy(std::span<const double> numbers);
template <class T>
[[nodiscard]] pybind11::array_t<std::int64_t> copy_integers(std::span<const T> numbers) {
  pybind11::array_t<std::int64_t> array = vector_array<std::int64_t>(numbers.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) array.mutable_data()[i] = static_cast<std::int64_t>(numbers[i]);
  return array;
}

/// The numbers in what a function has returned. \throws pybind11::type_error if it is no array of numbers
[[nodiscard]] pybind11::array array_in(const pybind11::handle& answer, std::size_t expected);
/// Copies what a function has returned. \throws pybind11::type_error, or pybind11::value_error if the shape is wrong or
/// a number is not finite
void read_answer(const pybind11::handle& answer, std::span<double> out);

}  // namespace stakemine::python
