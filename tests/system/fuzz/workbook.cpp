// SPDX-License-Identifier: Apache-2.0
// Changed bytes of a zip archive nearly always fail its checksum. So the input is the XML, which is packed here.
#include "stakemine/core/error.hpp"

#include "input/packed_bytes.hpp"
#include "input/table/table_reader.hpp"
#include "input/text/code_points.hpp"
#include "system/fuzz/memory_file.hpp"
#include "system/fuzz/targets.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

namespace stakemine::fuzz {
namespace {

// \param text has a part on each line.
std::string workbook_of_lines(std::string_view text) {
  std::map<std::string, std::string> parts;
  for (const char* const name : {"xl/a.xml", "xl/t.xml", "xl/s.xml", "xl/workbook.xml", "xl/_rels/workbook.xml.rels",
                                 "_rels/.rels", "xl/b.xml"}) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (end > 0) parts.emplace(name, text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return test::zipped(parts);
}

void check_cell(const config::TableReader& table, std::size_t column) {
  const std::string_view text = table.text(column);
  expect(config::is_utf8(text) && config::trimmed(text) == text, "a text is clean");
  const auto number = table.number_with_unit(column);
  expect(!number || std::isfinite(number->number), "a number is finite");
  if (table.type(column) != config::CellType::number) return;
  double stored = 0;
  expect(config::parse_number(text.substr(0, text.find('%')), stored) && number && number->number == stored,
         "no setting changes a stored number");
}

}  // namespace

void workbook(Bytes bytes) {
  const std::string archive = workbook_of_lines({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  const MemoryFile file{{reinterpret_cast<const std::uint8_t*>(archive.data()), archive.size()}};
  const config::TableFormat format{.separator = config::TableSeparator::semicolon, .decimal_comma = true};
  try {
    config::TableReader table{file.path(), {.text = {.format = format, .column = "stake", .memory_bytes = 1e7}}};
    while (table.next())
      for (std::size_t column = 0; column < table.header().size(); ++column) check_cell(table, column);
  } catch (const UserError&) {
    return;
  }
}

}  // namespace stakemine::fuzz
