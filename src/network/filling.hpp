// SPDX-License-Identifier: Apache-2.0
/// Progressive filling that recomputes only what has changed (fluid_system.hpp).
#pragma once

#include "stakemine/core/archive.hpp"

#include "network/double_double.hpp"
#include "network/fluid_system.hpp"

#include <vector>

namespace stakemine::network {

class Filling {
 public:
  using Id = std::uint32_t;
  /// An activity whose rate may have changed, and its previous rate.
  struct Change {
    Id activity;
    double rate_before;
  };

  explicit Filling(std::span<const double> capacities);

  /// Adds an activity. Its rate is 0 until the next solve(). Ids of removed activities are reused.
  Id add(const Activity& activity);
  void remove(Id activity);
  /// Computes the rates. The result is valid until the next call.
  [[nodiscard]] std::span<const Change> solve();

  [[nodiscard]] double rate(Id activity) const { return activities_[activity].rate; }
  [[nodiscard]] std::size_t slots() const { return activities_.size(); }

  void serialize(Archive& archive) { archive(activities_, rests_, unused_, added_, resources_, relieved_, solution_); }

 private:
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};
  static constexpr double kNever = std::numeric_limits<double>::infinity();

  struct Use {
    std::uint32_t resource;
    std::uint32_t position;  ///< in the resource's list of members
    double load;
    void serialize(Archive& archive) { archive(resource, position, load); }
  };
  /// The data needed to sum over a resource's members.
  struct State {
    double rate = 0, level = 0;
    double weight = 1;                 ///< 1 / penalty
    std::uint32_t bottleneck = kNone;  ///< the resource that limits it; kNone: its own bound
    bool is_free = false;              ///< whether its rate is still rising
    void serialize(Archive& archive) { archive(rate, level, weight, bottleneck, is_free); }
  };
  static_assert(sizeof(State) == 32);
  struct Rest {
    double bound = 0;
    std::uint32_t unfrozen_in = 0;  ///< the last solution that included it
    std::vector<Use> uses;
    void serialize(Archive& archive) { archive(bound, unfrozen_in, uses); }
  };
  struct Member {
    Id activity;
    std::uint32_t use;
    double load;
    void serialize(Archive& archive) { archive(activity, use, load); }
  };
  struct Resource {
    double capacity = 0;
    std::vector<Member> members;
    DoubleDouble rest;             ///< capacity minus the use of all members that are not rising
    DoubleDouble free_weight;      ///< Σ load / penalty of the rising members
    double queued_level = kNever;  ///< level of its first event
    std::uint32_t touched_in = 0;  ///< the last solution that used it
    bool is_to_check = false;      ///< whether it is in to_check_
    std::uint32_t free_count = 0;  ///< number of rising members
    // Number and lowest level of the members that it limits: from earlier solutions (held), and from this one
    // (settled).
    std::uint32_t held_count = 0, settled_count = 0;
    double held_level = kNever, settled_level = kNever;

    void merge_settled();
    void serialize(Archive& archive) {
      archive(capacity, members, rest, free_weight, queued_level, touched_in, is_to_check, free_count, held_count,
              settled_count, held_level, settled_level);
    }
  };
  /// An event that may happen when the filling reaches its level.
  struct Event {
    double level;
    std::uint32_t index;
    enum class Kind : std::uint8_t { resource, bound } kind;

    bool operator>(const Event& other) const {
      if (level != other.level) return level > other.level;
      return kind != other.kind ? kind > other.kind : index > other.index;
    }
  };

  void touch(std::uint32_t resource);
  void unfreeze(Id activity);
  void freeze(Id activity, double rate, double level, std::uint32_t bottleneck);
  void visit(std::uint32_t resource, double reached);
  bool fill(std::uint32_t resource, double level);
  void unfreeze_held(std::uint32_t resource);
  [[nodiscard]] static double full_level(const Resource& resource);
  [[nodiscard]] static double next_level(const Resource& resource);
  void push(Event event);
  void push_resource(std::uint32_t resource);
  void push_checks();

  std::vector<State> activities_;
  std::vector<Rest> rests_;  ///< of the activities
  std::vector<Id> unused_, added_;
  std::vector<Resource> resources_;
  std::vector<std::uint32_t> relieved_;  ///< resources that removed activities used
  std::vector<Event> events_;            ///< a heap
  std::vector<std::uint32_t> to_check_;  ///< resources whose members have been released, to be checked again
  std::vector<Change> changes_;
  std::vector<Id> above_, rising_;
  std::uint32_t solution_ = 0;
};

}  // namespace stakemine::network
