// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/learning/csv_proposal.hpp"

#include "input/table/csv_parts.hpp"
#include "input/table/table_reader.hpp"
#include "input/table/table_units.hpp"
#include "input/text/code_points.hpp"
#include "system/fuzz/memory_file.hpp"
#include "system/fuzz/targets.hpp"

#include <cmath>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::fuzz {
namespace {

void append_texts_of(config::TableReader& table, std::vector<std::string>& texts) {
  while (table.next())
    for (std::size_t column = 0; column < table.header().size(); ++column) {
      const std::string& text = texts.emplace_back(table.text(column));
      expect(config::is_utf8(text) && config::trimmed(text) == text, "a text is clean");
      const auto number = table.number_with_unit(column);
      if (!number) continue;
      expect(std::isfinite(number->number), "a number is finite");
      (void)config::in_base_unit(number->number, number->unit, config::Dimension::bandwidth);
    }
}

// \param part_bytes 0: the whole table at once. \return nothing if the table is refused.
std::optional<std::vector<std::string>> texts_of_table(const std::string& path, std::size_t part_bytes) {
  std::vector<std::string> texts;
  try {
    config::TableReader whole{path, {.text = {.memory_bytes = 1e7}}};
    for (const std::string& name : whole.header()) (void)config::unit_in_name(name, config::Dimension::duration);
    if (part_bytes == 0) {
      append_texts_of(whole, texts);
      return texts;
    }
    const config::CsvParts parts{whole.records(), part_bytes, {}};
    for (std::size_t part = 0; part < parts.count(); ++part) {
      const std::size_t before = texts.size();
      config::TableReader of_part{whole, parts.bounds(part)};
      append_texts_of(of_part, texts);
      expect((texts.size() - before) / whole.header().size() <= parts.first_row(part + 1) - parts.first_row(part),
             "a part has no more rows than records");
    }
  } catch (const UserError&) {
    return std::nullopt;
  }
  return texts;
}

}  // namespace

void table(Bytes bytes) {
  const MemoryFile file{bytes};
  const auto whole = texts_of_table(file.path(), 0);
  for (const std::size_t part_bytes : {std::size_t{3}, std::size_t{64}}) {
    const auto in_parts = texts_of_table(file.path(), part_bytes);
    expect(!in_parts || in_parts == whole, "the parts have the rows of the whole table");
  }
  if (!whole) return;
  try {
    (void)learning::propose_learning({.file = file.path()});
  } catch (const UserError&) {
    return;
  }
}

}  // namespace stakemine::fuzz
