// SPDX-License-Identifier: Apache-2.0
/// The dates of input/table/dates.hpp, with the enum that this module has published for their order.
#pragma once

#include "stakemine/learning/features.hpp"

#include "input/table/dates.hpp"

namespace stakemine::learning {

[[nodiscard]] constexpr config::DateOrder order_in_table(DateOrder order) {
  return static_cast<config::DateOrder>(order);
}
static_assert(order_in_table(DateOrder::day_first) == config::DateOrder::day_first &&
              order_in_table(DateOrder::month_first) == config::DateOrder::month_first);

[[nodiscard]] inline bool parse_date(std::string_view text, DateOrder order, double& days) {
  return config::parse_date(text, order_in_table(order), days);
}

class DateEvidence : public config::DateEvidence {
 public:
  [[nodiscard]] std::uint64_t dates_in(DateOrder order) const { return Base::dates_in(order_in_table(order)); }
  [[nodiscard]] DateOrder best_order(DateOrder preferred) const {
    return static_cast<DateOrder>(Base::best_order(order_in_table(preferred)));
  }
  [[nodiscard]] std::string doubt_of_order(DateOrder order) const {
    return Base::doubt_of_order(order_in_table(order));
  }

 private:
  using Base = config::DateEvidence;
};

}  // namespace stakemine::learning
