// SPDX-License-Identifier: Apache-2.0
#include "study/batch/study_ranks.hpp"

#include "stakemine/study/journal.hpp"

#include <utility>
#include <vector>

namespace stakemine::study {
namespace {

struct SentRecord {
  TrialRecord record;

  void serialize(Archive& archive) { serialize_record(record, archive); }
};

}  // namespace

StudyRanks*& StudyRanks::current() {
  static StudyRanks* ranks = nullptr;
  return ranks;
}

Ranks& ranks_of_study() {
  StudyRanks* const ranks = StudyRanks::current();
  if (ranks == nullptr) return Ranks::single();
  return *ranks;
}

void copy_journal_from_first_rank(Journal& journal) {
  std::vector<SentRecord> records;
  for (TrialRecord& record : journal.records()) records.push_back({std::move(record)});
  copy_from_first_rank(records);
  if (ranks_of_study().is_first()) return;
  for (SentRecord& sent : records) journal.append(std::move(sent.record));
}

void serialize_record(TrialRecord& record, Archive& archive) {
  archive(record.trial, record.failure, record.digest, record.cost.wall_s, record.cost.cpu_s,
          record.cost.peak_memory_bytes, record.key_figures, record.notes, record.figures);
}

}  // namespace stakemine::study
