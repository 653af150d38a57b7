// SPDX-License-Identifier: Apache-2.0
/// Formats numbers and describes results in sentences, for the closing summary and the page.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

[[nodiscard]] std::string format_count(std::uint64_t count);  ///< 1,000,000
[[nodiscard]] std::string format_duration(double seconds);    ///< 850 µs, 12.3 s, 3 min 12 s, 5 h 2 min
[[nodiscard]] std::string format_bytes(std::uint64_t bytes);  ///< 1.23 GB; powers of 1000
[[nodiscard]] std::string format_percent(double share);       ///< 97.3 %; 100 % and 0 % only if exact
[[nodiscard]] std::string format_points(
    double share);  ///< 0.5 points (percentage points), for the difference of two shares
[[nodiscard]] std::string format_significant(double number);  ///< three significant digits: 0.0812, 1.2e-05
[[nodiscard]] std::string plural(std::uint64_t count, std::string_view noun);  ///< 1 miner, 2 miners

/// Describes a run in sentences: its answer, its size, and anything that limits the results (an
/// interruption, ignored updates, rounds without a result).
[[nodiscard]] std::vector<std::string> describe(const experiment::RunResult& result);

/// The cost of an attack as a predicate: "cost the network 12.3 points of accuracy" (the subject is "the attack").
/// Empty if the cost is unknown.
[[nodiscard]] std::string attack_cost(const experiment::AttackReport& attack);

/// A warning if validators paid many honest miners nothing; else empty.
[[nodiscard]] std::string pay_lottery(const experiment::Summary& summary);

/// Compares the pay of groups with the work that they did, the best paid first: "lazy got 23.7 % of the pay for 13.4 %
/// of the work; …". Names at most three groups. Empty if there is only one group, or no pay.
[[nodiscard]] std::string pay_for_work(const experiment::MoneyReport& money);

// These are the names of 0.1.0.
[[deprecated("use describe")]] inline std::vector<std::string> tell(const experiment::RunResult& result) {
  return describe(result);
}

}  // namespace stakemine::report
