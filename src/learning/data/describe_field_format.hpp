// SPDX-License-Identifier: Apache-2.0
/// Describes the fields of FieldFormat, also as those of a struct that inherits them.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/learning/features.hpp"

#include <string>
#include <utility>
#include <vector>

namespace stakemine::learning {

template <class T>
config::Description<T>&& describe_field_format(config::Description<T>&& description) {
  return std::move(description)
      .template field<Separator>("separator", &T::separator, "The character between two fields.")
      .template field<bool>("decimal_comma", &T::decimal_comma, "Whether numbers are written as 1,5 instead of 1.5.")
      .template field<DateOrder>("date_order", &T::date_order,
                                 "The order of the parts of a date such as 03/04/2024. With the default, the dates of "
                                 "the file decide.")
      .template field<std::vector<std::string>>(
          "missing_texts", &T::missing_texts,
          "Texts that stand for a missing value, such as \"NA\". An empty field is always missing.");
}

}  // namespace stakemine::learning
