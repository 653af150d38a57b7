// SPDX-License-Identifier: Apache-2.0
/// Several processes that make one study. Every rank follows the whole search, so all ask for the same batches. Only
/// the runs are divided, and no config has to travel.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ranks.hpp"
#include "stakemine/study/study.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace stakemine::study {

/// Extends Ranks by non-blocking messages. They keep their order with those of exchange(). The added functions are
/// thread-safe.
class StudyRanks : public Ranks {
 public:
  struct Machine {
    std::string name;
    double memory_bytes = 0;  ///< for all its ranks together
  };
  using Ranks::Ranks;

  /// The ranks that all studies of this process use; null for a single process. Set it before a study starts.
  [[nodiscard]] static StudyRanks*& current();

  virtual void send(std::size_t rank, std::string message) = 0;
  /// Returns the next message if it has arrived. \throws the error of a rank that has failed, or Interrupted if the
  /// first rank has ended.
  [[nodiscard]] virtual std::optional<std::string> receive(std::size_t rank) = 0;
  /// This rank's share of the machine's cores.
  [[nodiscard]] virtual std::uint32_t cores() const = 0;
  [[nodiscard]] virtual Machine machine() const = 0;
};

/// StudyRanks::current(), or else this process alone.
[[nodiscard]] Ranks& ranks_of_study();

/// Serializes the parts into one message.
template <class... Parts>
[[nodiscard]] std::string packed(Parts&... parts) {
  Archive archive;
  archive(parts...);
  return std::move(archive).bytes();
}

/// Collective: gives the parts the values that they have on the first rank.
template <class... Parts>
void copy_from_first_rank(Parts&... parts) {
  Ranks& ranks = ranks_of_study();
  if (ranks.count() == 1 || !ranks.is_connected()) return;
  const std::string bytes = ranks.broadcast(packed(parts...));
  Archive{bytes}(parts...);
}

/// Collective: appends the records of the first rank's journal to the journals of the others.
void copy_journal_from_first_rank(Journal& journal);

void serialize_record(TrialRecord& record, Archive& archive);

}  // namespace stakemine::study
