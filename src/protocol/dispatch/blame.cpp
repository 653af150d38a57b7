// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/blame.hpp"

namespace stakemine::protocol {

void Blame::add_to_histograms(const Record& record, int candidates) {
  const auto add_to = [&](Histogram& histogram) {
    std::int64_t& count = histogram[record.failures];
    count += candidates;
    if (count == 0) histogram.erase(record.failures);
  };
  add_to(all_);
  if (record.among == Among::trusted) add_to(trusted_);
}

void Blame::count_candidate(std::uint32_t place, int change) {
  records_[place].candidates += change;
  add_to_histograms(records_[place], change);
}

void Blame::set_failures(Record& record, std::uint32_t failures) {
  add_to_histograms(record, -record.candidates);
  record.failures = failures;
  add_to_histograms(record, record.candidates);
}

void Blame::count_failure(std::uint32_t place, VirtualTime sent, VirtualTime now) {
  Record& record = records_[place];
  const bool was_hit_by_last_failure = record.failures > 0 && sent < record.last_failure;
  if (was_hit_by_last_failure) return;
  record.last_failure = now;
  set_failures(record, record.failures + 1);
}

void Blame::count_pardon(std::uint32_t place) {
  Record& record = records_[place];
  const bool is_pardoned_already = record.last_pardon == record.last_failure;
  if (is_pardoned_already) return;
  if (record.pardons == 0) record.first_pardon = record.last_failure;
  record.last_pardon = record.last_failure;
  ++record.pardons;
}

void Blame::count_result(std::uint32_t place) {
  set_failures(records_[place], 0);
  records_[place].pardons = 0;
}

bool Blame::is_to_blame(std::uint32_t place, Among among) const {
  const Histogram& candidates = among == Among::trusted ? trusted_ : all_;
  if (candidates.empty()) return false;
  const std::uint32_t failures_of_best = candidates.begin()->first;
  // With integer division, this is failures >= 2 * (failures_of_best + 1).
  return records_[place].failures / 2 > failures_of_best;
}

VirtualTime Blame::rests_until(std::uint32_t place) const {
  constexpr std::uint32_t kPardonsWithoutRest = 32;
  const Record& record = records_[place];
  if (record.pardons < kPardonsWithoutRest) return {};  // It need not rest.
  const Duration rest = (record.last_pardon - record.first_pardon) / kPardonsWithoutRest;
  return later(record.last_pardon, rest);
}

}  // namespace stakemine::protocol
