// SPDX-License-Identifier: Apache-2.0
/// The family of placements: how the training rows are cut into shards, and which miners hold them.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/learning/dataset.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// Rows [begin, end) of the training part.
struct RowRange {
  std::uint32_t begin = 0, end = 0;

  [[nodiscard]] std::uint32_t size() const { return end - begin; }
};

/// The shards, each a contiguous range of the training rows: shard k is rows [offsets[k], offsets[k + 1]). A range of
/// shards is therefore a range of rows too.
struct Partition {
  std::vector<std::uint32_t> offsets{0};
  /// [miners] The rows of each miner if miners hold the rows: consecutive ranges from row 0 on, some possibly empty.
  /// Every row is then a shard. Empty if the coordinator assigns shards anew in every round.
  std::vector<RowRange> held{};
  /// [miners] If a column of the data determines the holders: its value for each miner; empty for miners without rows.
  std::vector<std::string> names{};
  /// [test rows] In the same case: the miner whose value a test row has, or kNobody.
  std::vector<std::uint32_t> test_holders{};
  static constexpr std::uint32_t kNobody = 0xFFFFFFFF;

  [[nodiscard]] std::uint64_t shard_count() const { return offsets.size() - 1; }
  /// The rows of `count` shards, starting with shard `first`. first + count ≤ shard_count().
  [[nodiscard]] RowRange rows(std::uint64_t first, std::uint64_t count) const;
};

/// Cuts `rows` rows into `shards` shards: shard k begins at row ⌊k · rows / shards⌋. Sizes differ by at most one, and
/// the larger shards are spread evenly, so that miners late in the order are at no disadvantage. 1 ≤ shards ≤ rows.
[[nodiscard]] Partition equal_partition(std::uint32_t rows, std::uint64_t shards);

/// Shuffles the training rows by the seed, uniformly; the test rows stay.
void shuffle_training_rows(Dataset& data, std::uint64_t seed);

/// Gives rows to miners: reorders the training rows by `order` and gives miner i the next counts[i] of them. The sum of
/// the counts is the number of training rows.
[[nodiscard]] Partition give_rows_to_miners(Dataset& data, std::span<const std::uint32_t> order,
                                            std::span<const std::uint32_t> counts);

/// Which miners are given rows.
enum class Holders {
  all,            ///< every miner
  who_need_data,  ///< miners whose behaviour needs data
};
[[nodiscard]] std::span<const std::pair<std::string_view, Holders>> enum_names(Holders);

struct PlacementRequest {
  std::uint64_t seed = 0;  ///< the run's
  std::uint64_t miners = 1;
  std::vector<bool> needs_data{};  ///< [miners] whether a miner needs rows to take part; empty: all do

  /// The miners that `holders` selects, ascending.
  [[nodiscard]] std::vector<std::size_t> miners_of(Holders holders) const;
};

/// A placement. Immutable, thread-safe.
class Placement {
 public:
  virtual ~Placement() = default;
  [[nodiscard]] static const config::Family<Placement>& family();

  /// Whether miners keep rows of their own for the whole run.
  [[nodiscard]] virtual bool is_miner_held() const = 0;
  /// Whether rows are distributed by their classes.
  [[nodiscard]] virtual bool needs_classes() const { return false; }
  /// The column of the data that determines the holder of each row; empty: none.
  [[nodiscard]] virtual std::string column() const { return {}; }

  /// Reorders the training rows and returns the place of each shard. \throws UserError if there are not enough rows.
  [[nodiscard]] Partition place(Dataset& data, const PlacementRequest& request) const;

 private:
  [[nodiscard]] virtual Partition do_place(Dataset& data, const PlacementRequest& request) const = 0;
};

}  // namespace stakemine::learning
