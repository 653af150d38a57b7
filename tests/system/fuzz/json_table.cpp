// SPDX-License-Identifier: Apache-2.0
#include "input/table/json_table.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "system/fuzz/targets.hpp"

#include <set>
#include <string>
#include <utility>

namespace stakemine::fuzz {

void json_table(Bytes bytes) {
  stakemine::config::TextFile file;
  try {
    file = stakemine::config::csv_of_json(ByteSource{"fuzz", std::string{bytes.begin(), bytes.end()}}, std::nullopt);
  } catch (const UserError&) {
    return;
  }
  std::string text(file.whole_bytes, ' ');
  file.bytes->read(0, text);
  std::set<std::size_t> widths;
  std::size_t commas = 0;
  bool is_quoted = false;
  for (const char byte : text) {
    if (byte == '"') is_quoted = !is_quoted;
    if (byte == ',' && !is_quoted) ++commas;
    if (byte == '\n') widths.insert(std::exchange(commas, 0));
  }
  STAKEMINE_ASSERT(!is_quoted);
  STAKEMINE_ASSERT(widths.size() <= 1, "each line has all columns");
}

}  // namespace stakemine::fuzz
