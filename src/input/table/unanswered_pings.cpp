// SPDX-License-Identifier: Apache-2.0
#include "input/table/unanswered_pings.hpp"

#include "core/input_notes.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/written_number.hpp"

#include <algorithm>
#include <optional>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::optional<double> number_before_unit(std::string_view cell) {
  const WrittenNumber number = read_written_number(cell);
  return number.with_point ? number.with_point : number.with_comma;
}

// A total loss is 100 in percent, 1 as a share, or a number of packets.
bool shows_loss(std::string_view cell) {
  const std::optional<double> loss = number_before_unit(cell);
  return cell.ends_with('%') ? loss >= 100.0 : loss >= 1.0;
}

bool shows_no_reply(std::string_view cell) {
  return number_before_unit(cell) == 0.0 || truth_of(cell) == false || name_key(cell) == "no";
}

bool shows_failed_state(std::string_view cell) {
  return has_listed_word(cell, "timeout timedout unreachable down dead offline failed fail failure lost");
}

}  // namespace

UnansweredPings::UnansweredPings(const TableReader& table, std::size_t latencies)
    : table_(table), latencies_(latencies) {
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const std::string& name = table.header()[column];
    if (column == latencies) continue;
    if (has_listed_word(name, "loss lost packetloss")) {
      witnesses_.push_back({column, shows_loss});
    } else if (has_listed_word(name, "received rcvd recv replies responses alive reachable success")) {
      witnesses_.push_back({column, shows_no_reply});
    } else if (has_listed_word(name, "status state result")) {
      witnesses_.push_back({column, shows_failed_state});
    }
  }
}

bool UnansweredPings::is_in_row() const {
  if (witnesses_.empty() || number_before_unit(table_.text(latencies_)) != 0.0) return false;
  return std::ranges::any_of(
      witnesses_, [&](const Witness& witness) { return witness.shows_failure(table_.text(witness.column)); });
}

void UnansweredPings::warn(std::string_view remedy) const {
  if (kept_.size() == 0) return;
  warn_of_input(table_.path(),
                fmt::format(R"(column "{}" has 0 for hosts that never answered, so these count as the nearest: {}; {})",
                            shown_text(table_.header()[latencies_]), kept_.text(), remedy));
}

}  // namespace stakemine::config
