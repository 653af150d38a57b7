// SPDX-License-Identifier: Apache-2.0
/// stakemine.Arrays as a member of the family of data sources.
#pragma once

#include "stakemine/learning/data_source.hpp"

#include <pybind11/pybind11.h>

namespace stakemine::python {

/// \param arrays a CheckedArrays of `_arrays.py`, which must outlive the result.
[[nodiscard]] config::Choice<learning::DataSource> make_array_source(pybind11::handle arrays);

}  // namespace stakemine::python
