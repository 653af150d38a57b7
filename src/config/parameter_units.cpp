// SPDX-License-Identifier: Apache-2.0
#include "config/parameter_units.hpp"

#include "config/unit_hints.hpp"
#include "input/table/table_units.hpp"

namespace stakemine::config {

const WrittenField*& WrittenField::innermost() {
  thread_local const WrittenField* field = nullptr;
  return field;
}

Dimension WrittenField::dimension_of_parameter(double value) {
  const WrittenField* const field = innermost();
  if (field == nullptr || BareParameters::are_expected()) return Dimension::none;
  return likely_unit(value, field->dimension_, field->name_).empty() ? Dimension::none : field->dimension_;
}

bool& BareParameters::state() {
  thread_local bool is_set = false;
  return is_set;
}

}  // namespace stakemine::config
