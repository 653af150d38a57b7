// SPDX-License-Identifier: Apache-2.0
/// The parameters of a distribution are written as bare numbers in the base unit of their field. If the reader would
/// doubt such a number (unit_hints.hpp), it is written with its unit.
#pragma once

#include "stakemine/input/units.hpp"

#include <string_view>
#include <utility>

namespace stakemine::config {

/// While it lives, the parameters that this thread writes belong to this field.
class WrittenField {
 public:
  /// \param name must outlive this.
  WrittenField(std::string_view name, Dimension dimension) : name_(name), dimension_(dimension), outer_(innermost()) {
    if (dimension != Dimension::inherited) innermost() = this;
  }
  ~WrittenField() { innermost() = outer_; }
  WrittenField(const WrittenField&) = delete;
  WrittenField& operator=(const WrittenField&) = delete;

  /// Returns Dimension::none if the parameter needs no unit.
  [[nodiscard]] static Dimension dimension_of_parameter(double value);

 private:
  static const WrittenField*& innermost();

  std::string_view name_;
  Dimension dimension_;
  const WrittenField* outer_;
};

/// While it lives, this thread doubts no bare number, and so adds no unit to a parameter. The stored configs of
/// releases up to 0.12.0 have this form, and so do the texts whose hashes identify a run or study.
class BareParameters {
 public:
  BareParameters() : outer_(std::exchange(state(), true)) {}
  ~BareParameters() { state() = outer_; }
  BareParameters(const BareParameters&) = delete;
  BareParameters& operator=(const BareParameters&) = delete;

  [[nodiscard]] static bool are_expected() { return state(); }

 private:
  static bool& state();

  bool outer_;
};

}  // namespace stakemine::config
