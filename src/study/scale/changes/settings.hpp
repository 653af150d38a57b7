// SPDX-License-Identifier: Apache-2.0
/// Lists the changes among which `scale` decides. A *move* is a rule and not a number, so chunks, deadlines and
/// aggregators follow the size. A *design* is a size with some moves.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/runs/scale_record.hpp"
#include "study/scale/changes/change.hpp"

#include <initializer_list>
#include <map>
#include <string>
#include <vector>

namespace stakemine::study {

/// Says in which line of the answer a move may appear.
enum class MoveRole : std::uint8_t {
  setting,    ///< it keeps the machines, the job and the checks
  hardware,   ///< it adds servers, aggregators or shared links
  trade_off,  ///< it changes the job, or drops a part of it
  levelling,  ///< it brings the weakest machines or links to the level of the typical one
};

/// Two moves that fill the same slot exclude each other.
enum class MoveSlot : std::uint8_t { split, shards, queue, deadline, exchange, servers };
enum class MoveFeature : std::uint8_t { none, queue, tree, hub };

struct Move {
  std::string name;  ///< is the same at every size
  /// The mildest comes first. A variant keeps its place at every size, and is empty where it does not apply.
  std::vector<Change> variants;
  std::vector<MoveSlot> slots{};
  MoveRole role = MoveRole::setting;
  MoveFeature needs = MoveFeature::none, gives = MoveFeature::none;
  std::vector<std::string_view> relieves{};  ///< the limits that may explain its gain, besides that of its fields
  bool is_fitted = false;                    ///< its time limits are multiples of a round without faults
  /// It must gain so many times kMovePrice, and each later variant half a step more. A default has -1.
  double steps = 1;
  bool needs_loss = false;   ///< it can only help a network that loses work
  bool is_too_slow = false;  ///< to simulate at this size
};
using Moves = std::vector<Move>;

struct ScaleDesign {
  std::uint64_t nodes = 0;
  std::map<std::string, std::size_t> moves{};  ///< the variants, by the names of their moves
  int margins = 0;                             ///< how often its time limits were lengthened for slower hardware

  auto operator<=>(const ScaleDesign&) const = default;
};

/// Holds what the moves of one size depend on.
struct MoveContext {
  const experiment::ExperimentConfig& config;
  const Probe& base;      ///< a run as written
  const Change& reliefs;  ///< reliefs_of() the config
  const Change& tuned;    ///< the tuned time limits of the largest size, and the shared links that limit it
  bool has_target = false;

  [[nodiscard]] bool is_legal(const Change& change) const;
};

/// Holds the moves of one size, and combines them.
class MoveMenu {
 public:
  MoveMenu() = default;
  explicit MoveMenu(const MoveContext& context);

  [[nodiscard]] const Moves& all() const { return moves_; }
  [[nodiscard]] std::vector<const Move*> of(const ScaleDesign& design) const;
  /// Adds a move, and removes those that it excludes.
  [[nodiscard]] ScaleDesign with(ScaleDesign design, const Move& move, std::size_t variant) const;
  /// Removes the moves that do not apply at this size, or that lack what they need.
  [[nodiscard]] ScaleDesign applicable(ScaleDesign design) const;
  /// Returns the factor that turns the cost of a design into its score.
  [[nodiscard]] double price(const ScaleDesign& design) const;
  [[nodiscard]] bool has_role(const ScaleDesign& design, MoveRole role) const;

 private:
  Moves moves_;
  std::vector<MoveFeature> features_{MoveFeature::none};  // of the config as written
};

/// Returns a change that sets these JSON pointers together. \param field gives its limit and caution, and is static.
[[nodiscard]] Change settings(const config::FieldOptions& field,
                              std::initializer_list<std::pair<std::string_view, config::Value>> values);
/// Appends the fields of a change that the first one does not set.
[[nodiscard]] Change operator+(Change change, const Change& addition);

/// Returns the change that retries lost work; empty if the config does so already, or cannot.
[[nodiscard]] Change more_retries(const MoveContext& context);
/// Returns the change that turns on /protocol/accumulate; empty if it is on.
[[nodiscard]] Change accumulation(const experiment::ExperimentConfig& config);

// Each of these has a source file of its own.
void add_split_moves(const MoveContext& context, Moves& moves);
void add_queue_moves(const MoveContext& context, Moves& moves);
void add_recovery_moves(const MoveContext& context, Moves& moves);
void add_exchange_moves(const MoveContext& context, Moves& moves);

}  // namespace stakemine::study
