// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/journal.hpp.
#pragma once

#include "stakemine/core/versions.hpp"
#include "stakemine/study/journal.hpp"

#include "study.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::experiment {

/// Deprecated: a study::Journal whose read() returns only the records, and that accepts the identity() of a study.
class Journal : public study::Journal {
 public:
  /// The conversion is implicit, since StudyDirectory::open() returns a study::Journal.
  Journal(study::Journal journal) : study::Journal(std::move(journal)) {}

  [[nodiscard]] static Journal begin(const std::filesystem::path& file, std::string_view identity) {
    return study::Journal::begin(file, identity);
  }
  [[nodiscard]] static Journal begin(const std::filesystem::path& file, const std::vector<NamedHash>& identity) {
    return begin(file, with_results_version(identity));
  }
  [[nodiscard]] static Journal resume(const std::filesystem::path& file, std::string_view identity) {
    return study::Journal::resume(file, identity);
  }
  [[nodiscard]] static Journal resume(const std::filesystem::path& file, const std::vector<NamedHash>& identity) {
    return resume(file, with_results_version(identity));
  }
  [[nodiscard]] static std::vector<study::TrialRecord> read(const std::filesystem::path& file) {
    return study::Journal::read(file).records;
  }

 private:
  [[nodiscard]] static std::string with_results_version(std::vector<NamedHash> identity) {
    for (NamedHash& part : results_identity()) identity.push_back(std::move(part));
    return join_hashes(identity);
  }
};

}  // namespace stakemine::experiment
