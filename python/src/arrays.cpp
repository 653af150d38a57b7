// SPDX-License-Identifier: Apache-2.0
#include "arrays.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::python {

namespace py = pybind11;

py::array_t<double> zeros(std::size_t rows, std::size_t columns) {
  py::array_t<double> array({static_cast<py::ssize_t>(rows), static_cast<py::ssize_t>(columns)});
  std::fill_n(array.mutable_data(), rows * columns, 0.0);
  return array;
}

py::array_t<double> copy(std::span<const double> numbers) {
  py::array_t<double> array = vector_array<double>(numbers.size());
  std::copy(numbers.begin(), numbers.end(), array.mutable_data());
  return array;
}

py::array array_in(const py::handle& answer, std::size_t expected) {
  const py::array array = py::isinstance<py::array>(answer) ? py::reinterpret_borrow<py::object>(answer)
                                                            : py::module_::import("numpy").attr("asarray")(answer);
  const bool has_numbers = std::string_view{"fiub"}.find(array.dtype().kind()) != std::string_view::npos;
  if (!has_numbers || (array.ndim() == 0 && !py::isinstance<py::array>(answer)))
    throw py::type_error(fmt::format("expected an array of {} numbers, got {}", expected,
                                     py::str(py::type::handle_of(answer).attr("__name__")).cast<std::string>()));
  return array;
}

void read_answer(const py::handle& answer, std::span<double> out) {
  const Numbers array = array_in(answer, out.size());
  if (array.ndim() != 1 || static_cast<std::size_t>(array.size()) != out.size())
    throw py::value_error(fmt::format("expected an array of shape ({},), got {}", out.size(),
                                      py::str(array.attr("shape")).cast<std::string>()));
  const std::span numbers{array.data(), out.size()};
  const auto wrong = std::ranges::find_if_not(numbers, [](double number) { return std::isfinite(number); });
  if (wrong != numbers.end())
    throw py::value_error(
        fmt::format("expected finite numbers, got {} at index {}", *wrong, std::distance(numbers.begin(), wrong)));
  std::ranges::copy(numbers, out.begin());
}

}  // namespace stakemine::python
