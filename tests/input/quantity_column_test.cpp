// SPDX-License-Identifier: Apache-2.0
// Columns of stakes, speeds and latencies, with their units and totals.
#include "input/table/quantity_column.hpp"

#include "input/table/table_units.hpp"
#include "support/input_lines.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::config::quantity_column_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class QuantityColumns : public ::testing::Test {
 protected:
  // Reads the last column.
  std::vector<double> read(const std::string& text, std::string_view field = "stake",
                           Dimension dimension = Dimension::none) {
    const std::string header = text.substr(0, text.find('\n'));
    options.column = header.substr(header.find_last_of(",;") + 1);
    options.path.path = input.write(text);
    return *read_quantity_column(options, {.dimension = dimension, .range = at_least(0)}, field);
  }

  test::InputLines input;
  ColumnOptions options;
};

TEST_F(QuantityColumns, BareNumbersHaveTheUnitOfTheKeyOrOfTheName) {
  options.round_trip = false;
  EXPECT_THAT(read("ping_ms\n104\n2 s\n", "latency", Dimension::duration), ElementsAre(0.104, 2));
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "ping_ms": its numbers are read in ms)"));
  EXPECT_THAT(read("ping\n104\n", "latency", Dimension::duration), ElementsAre(104));
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "ping" has no unit, so its median is read as 104 s)"));
  EXPECT_THAT(read("ping\n0.104\n", "latency", Dimension::duration), ElementsAre(0.104));
  EXPECT_EQ(input.notes(), "");
  options.unit = "us";
  EXPECT_THAT(read("ping_ms\n104\n", "latency", Dimension::duration), ElementsAre(104e-6));
  EXPECT_THAT(test::InputLines::error_of([&] { return read("stake\n1\n"); }),
              HasSubstr(R"(the unit "us" is not legal)"));
}

TEST_F(QuantityColumns, UnitsHaveSeveralSpellings) {
  EXPECT_THAT(read("n;link\na;100 Mbps\nb;2,5 Gb/s\nc;1 MB/s\nd;3 MBps\ne;4kbps\n", "bandwidth", Dimension::bandwidth),
              ElementsAre(1e8, 2.5e9, 8e6, 24e6, 4e3));
  EXPECT_THAT(read("gpu\n19.5 TFLOPS\n2 GFLOP/s\n", "speed", Dimension::speed), ElementsAre(19.5e12, 2e9));
  EXPECT_EQ(unit_in_name("Upload (Mbit/s)", Dimension::bandwidth), "Mbit/s");
  EXPECT_EQ(unit_in_name("avg_d_kbps", Dimension::bandwidth), "kbit/s");
  EXPECT_EQ(unit_in_name("gflops", Dimension::speed), "Gflop/s");
  EXPECT_EQ(unit_in_name("rttMs", Dimension::duration), "ms");
  for (const char* const name : {"rtt_min", "latency_us_east", "ping_30_days", "link_d", "items"})
    EXPECT_EQ(unit_in_name(name, Dimension::duration), "") << name;
}

TEST_F(QuantityColumns, StakesWithManyDecimalsNameTheKeyThatScalesThem) {
  const std::string text = "stake\n12500000000000000000\n";
  EXPECT_THAT(test::InputLines::error_of([&] { return read(text); }), HasSubstr(R"(add "divide_by": 1e18)"));
  options.divide_by = 1e18;
  EXPECT_THAT(read(text), ElementsAre(12.5));
}

TEST_F(QuantityColumns, ALastRowIsLeftOutIfItIsNamedLikeATotalAndIsTheSum) {
  const std::string rows = "name,stake\na,1\nb,2\nc,4\n";
  for (const char* const last : {"Total,7\n", "Total stake,7\n", ",7\n", "Sum,\n"}) {
    EXPECT_THAT(read(rows + last), ElementsAre(1, 2, 4)) << last;
    EXPECT_THAT(input.notes(), HasSubstr("line 5 holds the total")) << last;
  }
  EXPECT_THAT(read(rows + "Total Pool,5\n"), ElementsAre(1, 2, 4, 5));
  EXPECT_EQ(input.notes(), "");
  EXPECT_THAT(read(rows + "d,7\n"), ElementsAre(1, 2, 4, 7));
  EXPECT_THAT(input.notes(), HasSubstr("line 5 looks like a total"));
}

TEST_F(QuantityColumns, OneColumnMayHaveDecimalCommasAndEmptyLinesAtItsEnd) {
  EXPECT_THAT(read("stake\n1,5\n2\n3,25\n\n \n"), ElementsAre(1.5, 2, 3.25));
}

}  // namespace
}  // namespace stakemine::config::quantity_column_test
