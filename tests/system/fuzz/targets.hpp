// SPDX-License-Identifier: Apache-2.0
/// The fuzz targets. For any bytes, each must end, and either throw a UserError or satisfy the condition below. A
/// violated condition ends the process (STAKEMINE_ASSERT).
#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <ostream>
#include <span>
#include <string_view>

namespace stakemine::fuzz {

using Bytes = std::span<const std::uint8_t>;

/// Ends the process if the condition does not hold, and names what was tested.
inline void expect(bool condition, std::string_view what) {
  if (condition) return;
  std::cerr << "violated: " << what << std::endl;
  std::abort();
}

/// Aggregation rules agree with their definitions on replicated rows (tests/support/reference).
void aggregate(Bytes bytes);
/// Apportionment rules agree with their definitions in exact rational numbers (tests/support/reference).
void apportion(Bytes bytes);
/// Requests of `calc` are either answered or refused.
void calc(Bytes bytes);
/// Accepted checkpoint files and states are the same after writing and reading them again.
void checkpoint(Bytes bytes);
/// An accepted config, written with its default values, is accepted again and written the same.
void config(Bytes bytes);
/// Every CSV record has a field for each column.
void csv(Bytes bytes);
/// Activities that share resources end at the times of a simple model in long double (tests/support/reference).
void flows(Bytes bytes);
/// Every number from an IDX file, also a compressed one, is finite.
void idx(Bytes bytes);
/// The records of a study's journal are the same after writing and reading them again.
void journal(Bytes bytes);
/// Accepted JSON gives the same text after writing, reading and writing it again.
void json(Bytes bytes);
/// Each object of a JSON list becomes one line with all columns.
void json_table(Bytes bytes);
/// An accepted LIBSVM file has at least one row for training and one feature.
void libsvm(Bytes bytes);
/// Without its token, the hub gives only its own page, whatever the request; with it, every request gets a response.
void request(Bytes bytes);
/// The parts of a table have the rows of the whole, its texts are clean and its numbers finite.
void table(Bytes bytes);
/// The nodes and links of a topology in any format have unique names and legal values.
void topology(Bytes bytes);
/// The outages of a miner in a churn trace do not overlap.
void trace(Bytes bytes);
/// No setting changes a number that a workbook stores, and its texts are clean.
void workbook(Bytes bytes);
/// Yuma consensus agrees with a simple model in both arithmetics (tests/support/reference), and sparse weights give the same
/// result as dense ones.
void yuma(Bytes bytes);

struct Target {
  std::string_view name;
  void (*run)(Bytes);
};
// Without this operator, the names of the tests would contain an address.
inline std::ostream& operator<<(std::ostream& out, const Target& target) {
  return out << target.name;
}
inline constexpr std::array kTargets{
    Target{"aggregate", aggregate}, Target{"apportion", apportion},
    Target{"calc", calc},           Target{"checkpoint", checkpoint},
    Target{"config", config},       Target{"csv", csv},
    Target{"flows", flows},         Target{"idx", idx},
    Target{"journal", journal},     Target{"json", json},
    Target{"libsvm", libsvm},       Target{"request", request},
    Target{"table", table},         Target{"trace", trace},
    Target{"workbook", workbook},   Target{"yuma", yuma},
    Target{"topology", topology},   Target{"json_table", json_table},
};

}  // namespace stakemine::fuzz
