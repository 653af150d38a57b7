// SPDX-License-Identifier: Apache-2.0
/// Writes the columns and the keys that only a plan of one field has.
#pragma once

#include "report/answer/designs.hpp"

namespace stakemine::report {

void write_field_csv(std::ostream& out, const DesignStudy& designs);
/// Adds the keys between "outcome" and those that all plans have.
void add_field_keys(const DesignStudy& designs, config::Value& summary);

}  // namespace stakemine::report
