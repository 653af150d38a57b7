// SPDX-License-Identifier: Apache-2.0
/// Finds the next flow to finish when the fair-share level may change arbitrarily. Used in WaterFilling's worst case.
#pragma once

#include "stakemine/core/archive.hpp"

#include "network/double_double.hpp"

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

namespace stakemine::network {

/// A kinetic segment tree over slots, ordered by their mark q. An active slot has a remaining need D, in units of water
/// level times seconds, and loses min(q, λ) per second: q before the boundary, and λ from the boundary on. In a period
/// of τ seconds with v = ∫λ dt, a slot before the boundary loses q·τ, and any other slot loses v.
///
/// Each node stores two winners among its slots: the one that would finish first if all lost q per second (smallest
/// D/q), and the one that would finish first if all lost λ (smallest D). The first winner can change only with v, the
/// second only with τ, and each only in one direction. A certificate stores how much v or τ may pass before a winner
/// may change. So applying (τ, v) to a whole node takes O(1), slots never change sides in the tree, and repairs are
/// paid for by winners that never return: O(log³ n) amortised per operation, for any λ (kinetic tournaments: Basch,
/// Guibas, Hershberger 1999, doi:10.1006/jagm.1998.0988).
///
/// A leaf has 16 slots, which are searched linearly. Sums have 32 digits and are recomputed from the children, so
/// errors do not accumulate. Memory: 24 B per slot and about 16 B for its share of the nodes.
class KineticTree {
 public:
  static constexpr double kNone = std::numeric_limits<double>::infinity();

  /// Slot i has the mark q[i] > 0, ascending, and the rate b[i] > 0 when it loses q. No slot is active.
  KineticTree(std::vector<double> q, std::vector<double> b);

  /// Activates a slot with the remaining `need`, in water level times seconds; kNone deactivates it.
  void set(std::uint32_t slot, double need);
  [[nodiscard]] double need(std::uint32_t slot);
  /// Advances by τ seconds with v = ∫λ dt. Slots from `boundary` on lose v.
  void advance(std::uint32_t boundary, double tau, double v);

  /// How the capacity is shared, and which slot finishes next if nothing changes. `level` is infinity if all slots run
  /// at their bound.
  struct Shares {
    double level = kNone;
    std::uint32_t boundary = 0;
    double next_s = kNone;  ///< seconds from now; kNone: no slot is active
    std::uint32_t next_slot = 0;
    void serialize(Archive& archive) { archive(level, boundary, next_s, next_slot); }
  };
  [[nodiscard]] Shares share(double capacity);

  void serialize(Archive& archive) { archive(blocks_, q_, b_, need_, nodes_); }

 private:
  static constexpr std::uint32_t kBlock = 16;

  struct Winner {
    double value = kNone;  ///< smallest D/q if all lose q, or smallest D if all lose λ
    double slope = 0;      ///< its decrease per unit of v (1/q), or per second (q)
    std::uint32_t slot = 0;
    void serialize(Archive& archive) { archive(value, slope, slot); }
  };
  struct Node {
    Winner own, level;
    double own_valid_for_v = kNone,
           level_valid_for_tau = kNone;  ///< how much v and τ may pass before a winner in this subtree may change
    double tau = 0, v = 0;               ///< applied to this node but not yet to its children
    DoubleDouble rate, weight;           ///< Σ b and Σ b/q of the active slots
    void serialize(Archive& archive) {
      archive(own, level, own_valid_for_v, level_valid_for_tau, tau, v, rate, weight);
    }
  };

  [[nodiscard]] bool is_leaf(std::uint32_t node) const { return node >= blocks_; }
  [[nodiscard]] std::uint32_t first_slot(std::uint32_t leaf) const { return (leaf - blocks_) * kBlock; }
  static void apply(Node& node, double tau, double v);
  void push_down(std::uint32_t node);
  void pull_up(std::uint32_t node);
  void rebuild_leaf(std::uint32_t node);
  void repair(std::uint32_t node);
  void push_down_to(std::uint32_t leaf);
  void pull_up_from(std::uint32_t leaf);

  std::uint32_t blocks_ = 1;  ///< a power of two; node 1 is the root, and nodes from blocks_ on are the leaves
  std::vector<double> q_, b_, need_;
  std::vector<Node> nodes_;
};

}  // namespace stakemine::network
