// SPDX-License-Identifier: Apache-2.0
// Finds the changes that the reliefs of a config's fields name.
#include "study/scale/changes/relief_finder.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "config/distributions.hpp"
#include "config/unlisted_choices.hpp"
#include "experiment/config/network_defaults.hpp"
#include "network/readers/region_matrix.hpp"
#include "study/scale/changes/change.hpp"
#include "study/scale/changes/graph_changes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <set>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// The furthest targets of a relief.
constexpr double kHighestRate_bps = 1e15;
constexpr double kHighestSpeed_flops = 1e18;
constexpr double kShortestTime_s = 1e-9;

constexpr std::uint64_t kDraws = 255;

// Returns the median of a sample, with three digits. \param by_stake turns each drawn stake into a value; may be null.
// \param owners how many get a value. It matters if the values fall with the rank, as those of "zipf" do.
double median_of_draws(const config::Quantity& quantity, const config::ByStake::Options* by_stake,
                       std::uint64_t owners) {
  constexpr std::uint64_t kSeed = 0;
  const auto distribution = quantity.make();
  const std::optional<std::uint64_t> listed = distribution->length();  // Only a list of values has a length.
  const std::uint64_t length = listed.value_or(owners);
  const std::uint64_t draws = std::min(listed.value_or(kDraws), kDraws);
  std::vector<double> sample;
  for (std::uint64_t draw = 0; draw < draws; ++draw) {
    KeyedRandom random{kSeed, Purpose::typical_value, draw};
    const std::uint64_t index = draw * length / draws;  // The draws are spread evenly over the owners.
    double drawn = distribution->sample(index, random);
    if (by_stake != nullptr) drawn = config::ByStake{*by_stake}.sample_at(drawn, random);
    sample.push_back(drawn);
  }
  if (sample.empty()) return 0;
  const std::string digits = fmt::format("{:.3g}", statistics::median(sample));
  return std::strtod(digits.c_str(), nullptr);
}

// Returns the number of a field, or the median of its distribution.
// \param stake of the field's group; absent: one token. Only the distribution "by_stake" needs it.
double typical_value(const config::Value& value, const config::FieldOptions& options,
                     const std::optional<config::Quantity>& stake, std::uint64_t owners,
                     const config::UnlistedChoices& unlisted) {
  // Read the value as a Quantity. The `unlisted` choices let it name a user's own distribution.
  config::Reader reader{"", ""};
  reader.unlisted = unlisted;
  config::Quantity quantity;
  config::Codec<config::Quantity>::read(quantity, value, options, reader);
  reader.throw_if_errors();

  if (quantity.is_constant()) return quantity.constant();
  const auto* const by_stake = config::ByStake::options_of(quantity);
  if (by_stake == nullptr) return median_of_draws(quantity, nullptr, owners);
  if (stake) return median_of_draws(*stake, by_stake, owners);
  // Evaluate value * (stake / at_stake)^exponent for a stake of one token.
  return by_stake->value / std::pow(by_stake->at_stake, by_stake->exponent);
}

// Returns the median of a matrix between regions that is read from a file.
double median_of_matrix(const config::Value& value, const config::FieldOptions& options) {
  config::Reader reader{"", ""};
  network::RegionMatrix matrix;
  config::Codec<network::RegionMatrix>::read(matrix, value, options, reader);
  reader.throw_if_errors();
  return matrix.file ? matrix.file->median() : 0;
}

// Whether a field already has the value that its relief would give it.
bool is_switched_already(const config::Value& value, const config::Relief& relief) {
  const config::Value wanted = switched_value(relief);
  if (wanted.is_bool()) return value.is_bool() && value.boolean() == wanted.boolean();
  if (wanted.is_number()) return value.is_number() && value.number() == wanted.number();
  // The field chooses a member of a family: by its name alone, or by an object with a "type".
  const config::Value* const type = value.find("type");
  const config::Value& name = type != nullptr ? *type : value;
  return name.is_string() && name.string() == relief.value;
}

// Returns the largest value that at least half of the miners reach.
double upper_median(const std::map<double, double>& miners_by_value) {
  // Pass the miners from the lowest value on, until more than half of them have been passed.
  double left_to_pass = 0;
  for (const auto& [value, miners] : miners_by_value) left_to_pass += miners / 2;
  for (const auto& [value, miners] : miners_by_value) {
    left_to_pass -= miners;
    if (left_to_pass < 0) return value;
  }
  return 0;
}

// Visits a resolved config beside its descriptions, and collects the changes that the reliefs of its fields name.
class ReliefFinder {
 public:
  /// \param all gets the result of peers_of(), unless it is null.
  explicit ReliefFinder(experiment::ExperimentConfig config, std::vector<Peer>* all = nullptr)
      : miners_(static_cast<double>(config.miner_count())), all_(all) {
    // Write out what the config only implies, so that these fields are visited too.
    if (!config.task.make()->miners_hold_data()) config.allocation = config.allocation_or_default();
    state_bounds_of_topology(config);
    experiment::state_network_defaults(config);
    // Visit the groups of miners apart from the rest. There may be a million, so only one at a time becomes a document.
    std::vector<experiment::MinerGroup> groups;
    groups.swap(config.miners);
    visit_struct(config);
    find_fields_by_stake(groups);
    for (std::size_t index = 0; index < groups.size(); ++index) {
      const experiment::MinerGroup& group = groups[index];
      path_ = {"miners", std::to_string(index)};
      weight_ = static_cast<double>(group.nodes());
      list_weight_ = miners_;
      stake_ = group.stake.value_or(1);
      owners_ = group.count.value_or(0);
      // A speed "by_stake" has a random scatter if its `sigma` is positive. Note it, so that take_reliefs() can offer
      // to remove it.
      const auto* const speed_by_stake = config::ByStake::options_of(group.speed);
      const bool has_scattered_speed = speed_by_stake != nullptr && speed_by_stake->sigma > 0;
      if (has_scattered_speed && config.allocation) scattered_.insert({path_[0], path_[1], "speed"});
      if (group.nodes() > 0) visit_struct(group);
    }
  }

  // Returns all changes. Those of the kind `catches_up` get their targets here, because these depend on all groups.
  Change take_reliefs() {
    std::map<const config::FieldOptions*, double> median_by_field;
    for (const auto& [field, miners] : miners_by_value_) median_by_field[field] = upper_median(miners);
    for (FieldChange& peer : catching_up_) {
      // Raise the field to the median of all miners.
      peer.target = std::max(peer.current, median_by_field[peer.field]);
      const bool reaches_median = peer.current == peer.target;
      const bool replaces_distribution = peer.is_drawn && !peer.keeps_shape;
      if (reaches_median && scattered_.contains(peer.path)) {
        // The group is fast enough, but its random scatter makes some of its miners slow. Set that `sigma` to 0.
        static const config::FieldOptions kScatter{.relief = config::becomes("0", "slow miners")};
        peer.path.emplace_back("sigma");
        found_.push_back({.path = peer.path, .field = &kScatter});
      } else if (replaces_distribution || peer.current < peer.target) {
        found_.push_back(std::move(peer));
      }
    }
    return std::move(found_);
  }

  // Returns the speeds of all groups, each with a round target of at most `factor` times its value.
  Change take_speeds(double factor) {
    Change speeds;
    for (FieldChange& peer : catching_up_) {
      if (peer.field->dimension != config::Dimension::speed || peer.current <= 0) continue;
      peer.target = round_number(step_at_most(factor * peer.current));
      speeds.push_back(std::move(peer));
    }
    return speeds;
  }

  Change take_multipliers() { return std::move(multipliers_); }

 private:
  // Notes the fields that follow stake in all groups. The groups are then compared by their values for one token.
  void find_fields_by_stake(std::span<const experiment::MinerGroup> groups) {
    const auto add_if_all = [&](const char* key, auto field) {
      const auto follows_stake = [&](const experiment::MinerGroup& group) {
        const std::optional<config::Quantity> quantity = group.*field;
        return quantity && config::ByStake::options_of(*quantity) != nullptr;
      };
      if (std::ranges::all_of(groups, follows_stake)) by_stake_.insert(key);
    };
    add_if_all("speed", &experiment::MinerGroup::speed);
    add_if_all("bandwidth", &experiment::MinerGroup::bandwidth);
    add_if_all("upload", &experiment::MinerGroup::upload);
    add_if_all("download", &experiment::MinerGroup::download);
  }

  // Writes a struct as a document, and visits that.
  template <class Struct>
  void visit_struct(const Struct& object) {
    unlisted_ = config::unlisted_choices(Struct::description(), &object);
    config::ValueBuilder builder;
    Struct::description().write(&object, builder);
    visit_object(Struct::description(), builder.take());
  }

  // Visits the fields of an object. If it has a key "type", the options of that type are among its keys too.
  void visit_object(const config::ObjectDescription& description, const config::Value& object) {
    const config::FamilyBase* const family = description.inline_choice().family;
    if (family != nullptr) visit_typed_object(*family, object);
    for (const auto& field : description.fields()) {
      const config::Value* const value = object.find(field->name());
      const ReliefKind kind = field->options().relief.kind;
      path_.push_back(field->name());
      if (kind == ReliefKind::multiplies) {
        add_multiplier(field->options(), value);
      } else if (value != nullptr && kind != ReliefKind::balances) {  // A field that balances has no better direction.
        visit_field(*field, *value);
      }
      path_.pop_back();
    }
  }

  // Visits an object such as {"type": "tree", ...} with the description of the options of that type.
  // \param family the table of the types that may stand here, such as all kinds of exchange.
  void visit_typed_object(const config::FamilyBase& family, const config::Value& object) {
    const config::Value* const type = object.find("type");
    if (type == nullptr) return;
    const std::size_t index = family.index_of(type->string());
    const bool is_in_table = index < family.size();
    if (is_in_table) {
      visit_object(*family.info(index).options, object);
      return;
    }
    // The type is a user's own. Find it by its name, wherever it stands in the config.
    const auto* const users_type = config::find_unlisted(unlisted_, /*pointer=*/"", family, type->string());
    if (users_type != nullptr) visit_object(*users_type->member->options, object);
  }

  // Adds the change that the relief of a field names. The relief `none` excludes the field and all inside it. If the
  // relief is `unstated`, only the fields inside it are visited.
  void visit_field(const config::Field& field, const config::Value& value) {
    const config::FieldOptions& options = field.options();
    const ReliefKind kind = options.relief.kind;
    if (kind == ReliefKind::none || value.is_null()) return;
    if (kind == ReliefKind::loses_element) {
      add_removals(options, value);
    } else if (value.is_array()) {
      visit_list(field, value.array());
    } else if (kind == ReliefKind::becomes) {
      add_switch(options, value);
    } else if (kind != ReliefKind::unstated) {  // All other reliefs move a number.
      add_number(options, value, number_of_field(field, value));
    } else if (field.nested() != nullptr) {
      visit_object(*field.nested(), value);
    } else if (field.family() != nullptr) {
      visit_typed_object(*field.family(), value);
    }
  }

  // Visits the elements of a list, each with a weight of 1.
  void visit_list(const config::Field& field, const config::Value::Array& elements) {
    const double outer_weight = weight_;
    const double outer_list_weight = list_weight_;
    weight_ = 1;
    list_weight_ = static_cast<double>(elements.size());
    for (std::size_t index = 0; index < elements.size(); ++index) {
      path_.push_back(std::to_string(index));
      visit_field(field, elements[index]);
      path_.pop_back();
    }
    weight_ = outer_weight;
    list_weight_ = outer_list_weight;
  }

  // Returns FieldChange::current for the field at the present path.
  [[nodiscard]] double number_of_field(const config::Field& field, const config::Value& value) const {
    const bool is_matrix_file = value.is_object() && field.nested() == &network::MatrixFile::description();
    if (is_matrix_file) return median_of_matrix(value, field.options());
    // If the field follows stake in all groups, compare them at a stake of one token (std::nullopt).
    const bool is_for_one_token = by_stake_.contains(path_.back());
    const auto stake = is_for_one_token ? std::nullopt : std::optional{stake_};
    return typical_value(value, field.options(), stake, owners_, unlisted_);
  }

  // Adds a field that counts equal parts, such as servers. \param value is null if the config leaves the field out.
  void add_multiplier(const config::FieldOptions& options, const config::Value* value) {
    double parts = 1;
    if (value != nullptr) parts = value->is_number() ? value->number() : miners_;  // A text is always "per_miner".
    multipliers_.push_back({.path = path_, .field = &options, .current = parts, .target = parts});
  }

  // Adds a change for each element of a list, which removes that element.
  void add_removals(const config::FieldOptions& options, const config::Value& value) {
    const auto list = std::make_shared<const config::Value>(value);
    for (std::size_t index = 0; index < value.array().size(); ++index)
      found_.push_back({.path = path_, .field = &options, .list = list, .element = index});
  }

  // Adds the change that switches an option off, if it is on. The field is a peer in either case.
  void add_switch(const config::FieldOptions& options, const config::Value& value) {
    const bool is_on = !is_switched_already(value, options.relief);
    if (is_on) found_.push_back({.path = path_, .field = &options});
    double current = is_on ? 1 : 0;
    if (value.is_number()) current = value.number();
    add_peer({.path = path_, .field = &options, .current = current});
  }

  // Returns the furthest target of a number. A time limit keeps its value.
  [[nodiscard]] double furthest_target(const FieldChange& changed) const {
    const config::FieldOptions& options = *changed.field;
    if (changed.kind() == ReliefKind::one_per_miner) return std::max(changed.current, miners_);
    if (changed.kind() == ReliefKind::falls) {
      // A single number that is already below the shortest time stays. A distribution is always replaced.
      const double shortest = changed.is_drawn ? kShortestTime_s : std::min(changed.current, kShortestTime_s);
      return std::max(options.range.minimum, shortest);
    }
    if (changed.kind() == ReliefKind::rises) {
      const double highest = options.dimension == config::Dimension::speed ? kHighestSpeed_flops : kHighestRate_bps;
      return std::max(changed.current, highest);
    }
    return changed.current;
  }

  // Adds the change of a number or of a distribution.
  void add_number(const config::FieldOptions& options, const config::Value& value, double current) {
    FieldChange changed{
        .path = path_, .field = &options, .current = current, .target = current, .is_drawn = value.is_object()};
    const config::Value* const type = changed.is_drawn ? value.find("type") : nullptr;
    // Keep a distribution with a positive median, so that it can be multiplied later.
    if (type != nullptr && current > 0) {
      changed.distribution = std::make_shared<const config::Value>(value);
      // Keep the shape of values that follow stake. One value for all would slow the largest stakes down.
      changed.keeps_shape = type->string() == "by_stake";
    }

    // Only note a field that catches up with the median miner. take_reliefs() sets its target.
    if (changed.kind() == ReliefKind::catches_up) {
      add_peer(changed);
      miners_by_value_[&options][current] += weight_;
      catching_up_.push_back(std::move(changed));
      return;
    }
    changed.target = furthest_target(changed);
    add_peer(changed);
    // Keep the change if it moves the number, replaces a distribution, or is about a time limit.
    const bool may_gain = changed.target != current || changed.is_drawn || changed.kind() == ReliefKind::shortens;
    if (may_gain) found_.push_back(std::move(changed));
  }

  void add_peer(const FieldChange& changed) {
    if (all_ != nullptr) all_->push_back({changed, weight_, list_weight_});
  }

  double miners_;
  std::vector<Peer>* all_;
  double weight_ = 1;       // as in Peer, for the present path
  double list_weight_ = 0;  // likewise
  std::vector<std::string> path_;
  config::UnlistedChoices unlisted_;              // of the present struct
  config::Quantity stake_;                        // of the present group
  std::uint64_t owners_ = kDraws;                 // likewise; outside of groups, each draw has an owner
  std::set<std::vector<std::string>> scattered_;  // the paths of speeds that follow stake only roughly
  std::set<std::string> by_stake_;                // the keys that follow stake in all groups
  Change found_;
  Change multipliers_;
  Change catching_up_;  // the fields whose targets depend on the other groups
  std::map<const config::FieldOptions*, std::map<double, double>> miners_by_value_;  // of those fields
};

}  // namespace

config::Value switched_value(const config::Relief& relief) {
  return config::Override::parse(fmt::format("/field={}", relief.value)).value;
}

std::vector<Peer> peers_of(const experiment::ExperimentConfig& config) {
  std::vector<Peer> peers;
  const ReliefFinder finder{config, &peers};  // The constructor fills the list.
  return peers;
}

Change reliefs_of(const experiment::ExperimentConfig& config) {
  return without_unused_links(ReliefFinder{config}.take_reliefs(), config);
}

Change faster_miners(const experiment::ExperimentConfig& config) {
  return ReliefFinder{config}.take_speeds(1000);
}

Change multipliers_of(const experiment::ExperimentConfig& config) {
  return ReliefFinder{config}.take_multipliers();
}

}  // namespace stakemine::study
