// SPDX-License-Identifier: Apache-2.0
/// Several processes (ranks) that work on one run. Every rank simulates all messages and makes all decisions, but
/// computes only its part of the updates and evaluations. This header says who computes what, and exchanges results.
///
/// Functions that are marked as *collective* must be called by all ranks, in the same order, and by one thread at a
/// time. With a single rank they cost nothing.
#pragma once

#include <cstddef>
#include <functional>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace stakemine {

class Archive;

/// The indices [begin, end).
struct IndexRange {
  std::size_t begin = 0, end = 0;

  [[nodiscard]] std::size_t size() const { return end - begin; }
  [[nodiscard]] bool contains(std::size_t index) const { return begin <= index && index < end; }
};

enum class ShareWith { all_ranks, first_rank };

class Ranks {
 public:
  /// Is called to write on the rank that has the values, and to read on the receivers (archive.hpp).
  using Serialize = std::function<void(std::size_t index, Archive& archive)>;

  Ranks(std::size_t own, std::size_t count) : own_(own), count_(count) {}
  virtual ~Ranks() = default;
  /// The ranks of an ordinary run: this process alone. Thread-safe.
  [[nodiscard]] static Ranks& single();

  [[nodiscard]] std::size_t own() const { return own_; }
  [[nodiscard]] std::size_t count() const { return count_; }
  /// The ranks that share this one's machine, itself included.
  [[nodiscard]] virtual std::size_t count_on_machine() const { return 1; }
  /// Only the first rank prints, writes files, and decides when to save a checkpoint.
  [[nodiscard]] bool is_first() const { return own_ == 0; }

  /// Sends the message to the ranks `to`, and waits for one from each of the ranks `from`. This rank is skipped in
  /// both. \return [from]. \throws Interrupted, or the error of a rank that has failed.
  std::vector<std::string> exchange(std::string message, IndexRange to, IndexRange from);
  /// Collective: each rank writes its part, and the receivers read those of the others.
  void share(const Serialize& part_of_rank, ShareWith receivers = ShareWith::all_ranks);
  /// Collective: returns the sender's message on all ranks.
  [[nodiscard]] std::string broadcast(std::string message, std::size_t sender = 0);

  /// Notes that this rank has left a round that the others continue. Every further exchange throws Interrupted.
  void disconnect() {
    if (count_ > 1) is_connected_ = false;
  }
  [[nodiscard]] bool is_connected() const { return is_connected_; }

 private:
  virtual std::vector<std::string> do_exchange(std::string message, IndexRange to, IndexRange from) = 0;

  std::size_t own_, count_;
  bool is_connected_ = true;
};

/// Divides items, such as miners or rows, among ranks. Each rank gets consecutive items, possibly none.
class Division {
 public:
  /// A single rank has all items, however many there are.
  Division() = default;
  /// \param ranks must outlive this. \param begins [ranks + 1] ascending: the first item of each, then the item count.
  Division(Ranks& ranks, std::vector<std::size_t> begins);
  [[nodiscard]] static Division evenly(Ranks& ranks, std::size_t count);
  /// Gives the ranks about equal sums of weights. \param weights [items], ≥ 0.
  [[nodiscard]] static Division by_weight(Ranks& ranks, std::span<const double> weights);
  /// Divides `count` other items: each goes to the rank that has item_of(its index), which must not decrease.
  [[nodiscard]] Division by_owner(std::size_t count, const std::function<std::size_t(std::size_t)>& item_of) const;

  [[nodiscard]] Ranks& ranks() const { return *ranks_; }
  [[nodiscard]] IndexRange of(std::size_t rank) const { return {begins_[rank], begins_[rank + 1]}; }
  [[nodiscard]] IndexRange own() const { return of(ranks_->own()); }
  /// Collective: each rank writes its items, and the receivers read those of the others.
  void share(const Ranks::Serialize& item, ShareWith receivers = ShareWith::all_ranks) const;

 private:
  Ranks* ranks_ = &Ranks::single();
  std::vector<std::size_t> begins_{0, std::numeric_limits<std::size_t>::max()};
};

}  // namespace stakemine
