// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/journal.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"

#include "system/fuzz/memory_file.hpp"
#include "system/fuzz/targets.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::fuzz {
namespace {

void read(Bytes bytes) {
  const MemoryFile file{bytes};
  try {
    (void)study::Journal::read(file.path());
  } catch (const UserError&) {
  }
}

// Adds a valid checksum to each line, since other lines are ignored.
std::string sealed(std::string_view text, std::uint64_t format) {
  const std::string first = fmt::format("stakemine-trials {} fuzz", format);
  std::string journal = fmt::format("{} {:016x}\n", first, hash_text(first));
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    journal += fmt::format("{} {:016x}\n", line, hash_text(line));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return journal;
}

}  // namespace

void journal(Bytes bytes) {
  read(bytes);
  const std::string_view lines{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  const std::string old_text = sealed(lines, 2);
  read({reinterpret_cast<const std::uint8_t*>(old_text.data()), old_text.size()});
  const std::string text = sealed(lines, format_version(StoredFormat::journal));
  const MemoryFile file{{reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}};
  std::vector<study::TrialRecord> kept;
  {
    auto taken_up = study::Journal::resume(file.path(), "fuzz");
    kept = taken_up.records();
    for (const study::TrialRecord& record : kept) taken_up.append(record);
  }
  const auto again = study::Journal::read(file.path()).records;
  STAKEMINE_ASSERT(again.size() == kept.size(), "as many trials as before");
  for (std::size_t i = 0; i < kept.size(); ++i)
    STAKEMINE_ASSERT(again[i].trial == kept[i].trial && again[i].digest == kept[i].digest &&
                         again[i].figures.size() == kept[i].figures.size() &&
                         again[i].failure.size() == kept[i].failure.size(),
                     "a record that comes back differently");
}

}  // namespace stakemine::fuzz
