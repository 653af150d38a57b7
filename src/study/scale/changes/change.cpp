// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/change.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/distributions.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/network/region_matrix.hpp"
#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/limits.hpp"

#include "config/known_units.hpp"
#include "config/unlisted_choices.hpp"
#include "core/input_transcript.hpp"
#include "study/judge/time_limits.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/scaled_values.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <map>
#include <set>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using ReliefKind = config::Relief::Kind;

constexpr double kHighestRate_bps = 1e15, kHighestSpeed_flops = 1e18, kShortestTime_s = 1e-9;

// The number of a field; for a distribution, the median of a sample with three digits.
// \param stake of the group to which the field belongs, for values that follow it; absent: one token.
double typical_value(const config::Value& value, const config::FieldOptions& options,
                     const std::optional<config::Quantity>& stake, const config::UnlistedChoices& unlisted) {
  constexpr std::uint64_t kDraws = 255;
  config::Reader reader{"", ""};
  reader.unlisted = unlisted;
  config::Quantity quantity;
  config::Codec<config::Quantity>::read(quantity, value, options, reader);
  reader.throw_if_errors();
  if (quantity.is_constant()) return quantity.constant();
  const auto* const by_stake = config::ByStake::options_of(quantity);
  if (by_stake != nullptr && !stake) return by_stake->value / std::pow(by_stake->at_stake, by_stake->exponent);
  const auto distribution = (by_stake != nullptr ? *stake : quantity).make();
  const std::uint64_t length = distribution->length().value_or(kDraws), draws = std::min(length, kDraws);
  std::vector<double> sample;
  for (std::uint64_t draw = 0; draw < draws; ++draw) {
    KeyedRandom random{0, Purpose::bootstrap, draw};
    sample.push_back(distribution->sample(draw * length / draws, random));
    if (by_stake != nullptr) sample.back() = config::ByStake{*by_stake}.sample_at(sample.back(), random);
  }
  return sample.empty() ? 0 : std::strtod(fmt::format("{:.3g}", statistics::median(sample)).c_str(), nullptr);
}

double median_of_matrix(const config::Value& value, const config::FieldOptions& options) {
  config::Reader reader{"", ""};
  network::RegionMatrix matrix;
  config::Codec<network::RegionMatrix>::read(matrix, value, options, reader);
  reader.throw_if_errors();
  return matrix.file ? matrix.file->median() : 0;
}

config::Value switched_value(const config::Relief& relief) {
  return config::Override::parse(fmt::format("/field={}", relief.value)).value;
}

bool is_switched_already(const config::Value& value, const config::Relief& relief) {
  const config::Value wanted = switched_value(relief);
  if (wanted.is_bool()) return value.is_bool() && value.boolean() == wanted.boolean();
  if (wanted.is_number()) return value.is_number() && value.number() == wanted.number();
  const config::Value& name = value.find("type") != nullptr ? *value.find("type") : value;
  return name.is_string() && name.string() == relief.value;
}

// Returns the largest value that at least half of the miners reach.
double upper_median(const std::map<double, double>& miners_by_value) {
  double rest = 0;
  for (const auto& [value, miners] : miners_by_value) rest += miners / 2;
  for (const auto& [value, miners] : miners_by_value) {
    rest -= miners;
    if (rest < 0) return value;
  }
  return 0;
}

// Visits a resolved config beside its descriptions.
class ReliefFinder {
 public:
  /// \param all gets the result of peers_of(), unless it is null.
  explicit ReliefFinder(experiment::ExperimentConfig config, std::vector<Peer>* all = nullptr)
      : miners_(static_cast<double>(config.miner_count())), all_(all) {
    if (!config.task.make()->miners_hold_data()) config.allocation = config.allocation_or_default();
    state_bounds_of_topology(config);
    // There may be a million groups, so only one at a time becomes a document.
    const std::vector<experiment::MinerGroup> groups = std::exchange(config.miners, {});
    visit_struct(config);
    find_fields_by_stake(groups);
    for (std::size_t index = 0; index < groups.size(); ++index) {
      path_ = {"miners", std::to_string(index)};
      weight_ = static_cast<double>(groups[index].nodes());
      list_weight_ = miners_;
      stake_ = groups[index].stake.value_or(1);
      const auto* const speed = config::ByStake::options_of(groups[index].speed);
      if (speed != nullptr && speed->sigma > 0 && config.allocation) scattered_.insert({path_[0], path_[1], "speed"});
      if (groups[index].nodes() > 0) visit_struct(groups[index]);
    }
  }

  Change take_reliefs() {
    std::map<const config::FieldOptions*, double> typical;
    for (const auto& [field, miners] : miners_by_value_) typical[field] = upper_median(miners);
    for (FieldChange& peer : peers_) {
      peer.target = std::max(peer.current, typical[peer.field]);
      if (peer.current == peer.target && scattered_.contains(peer.path)) {
        // Such a miner is slow for its stake, so equal machines would not help it.
        static const config::FieldOptions kScatter{.relief = config::becomes("0", "slow miners")};
        peer.path.emplace_back("sigma");
        found_.push_back({.path = peer.path, .field = &kScatter});
      } else if ((peer.is_drawn && !peer.keeps_shape) || peer.current < peer.target) {
        found_.push_back(std::move(peer));
      }
    }
    return std::move(found_);
  }

  Change take_speeds(double factor) {
    Change speeds;
    for (FieldChange& peer : peers_) {
      if (peer.field->dimension != config::Dimension::speed || peer.current <= 0) continue;
      peer.target = round_number(step_at_most(factor * peer.current));
      speeds.push_back(std::move(peer));
    }
    return speeds;
  }

  Change take_multipliers() { return std::move(multipliers_); }

 private:
  // If a field follows stake in all groups, these are compared by their values for one token.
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

  template <class Struct>
  void visit_struct(const Struct& object) {
    unlisted_ = config::unlisted_choices(Struct::description(), &object);
    config::ValueBuilder builder;
    Struct::description().write(&object, builder);
    visit_object(Struct::description(), builder.take());
  }

  void visit_object(const config::ObjectDescription& description, const config::Value& object) {
    if (const config::FamilyBase* family = description.inline_choice().family) visit_member(*family, object);
    for (const auto& field : description.fields()) {
      const config::Value* value = object.find(field->name());
      path_.push_back(field->name());
      if (field->options().relief.kind == ReliefKind::multiplies) {
        double parts = 1;
        if (value != nullptr) parts = value->is_number() ? value->number() : miners_;  // or "per_miner"
        multipliers_.push_back({.path = path_, .field = &field->options(), .current = parts, .target = parts});
      } else if (value != nullptr && field->options().relief.kind != ReliefKind::balances) {
        visit_field(*field, *value);
      }
      path_.pop_back();
    }
  }

  void visit_member(const config::FamilyBase& family, const config::Value& object) {
    const config::Value* type = object.find("type");
    const std::size_t index = type != nullptr ? family.index_of(type->string()) : family.size();
    if (index < family.size()) {
      visit_object(*family.info(index).options, object);
      return;
    }
    if (const auto* const own =
            type != nullptr ? config::find_unlisted(unlisted_, "", family, type->string()) : nullptr)
      visit_object(*own->member->options, object);
  }

  void visit_field(const config::Field& field, const config::Value& value) {
    const config::FieldOptions& options = field.options();
    const ReliefKind kind = options.relief.kind;
    if (kind == ReliefKind::none || value.is_null()) return;
    if (kind == ReliefKind::loses_element) {
      const auto list = std::make_shared<const config::Value>(value);
      for (std::size_t index = 0; index < value.array().size(); ++index)
        found_.push_back({.path = path_, .field = &options, .list = list, .element = index});
    } else if (value.is_array()) {
      const double weight = std::exchange(weight_, 1);
      const double list_weight = std::exchange(list_weight_, static_cast<double>(value.array().size()));
      for (std::size_t index = 0; index < value.array().size(); ++index) {
        path_.push_back(std::to_string(index));
        visit_field(field, value.array()[index]);
        path_.pop_back();
      }
      weight_ = weight;
      list_weight_ = list_weight;
    } else if (kind == ReliefKind::becomes) {
      const bool is_on = !is_switched_already(value, options.relief);
      if (is_on) found_.push_back({.path = path_, .field = &options});
      const double state = is_on ? 1 : 0;
      add_peer({.path = path_, .field = &options, .current = value.is_number() ? value.number() : state});
    } else if (kind != ReliefKind::unstated) {
      const bool is_table = value.is_object() && field.nested() == &network::MatrixFile::description();
      const auto stake = by_stake_.contains(path_.back()) ? std::nullopt : std::optional{stake_};
      add_number(options, value,
                 is_table ? median_of_matrix(value, options) : typical_value(value, options, stake, unlisted_));
    } else if (field.nested() != nullptr) {
      visit_object(*field.nested(), value);
    } else if (field.family() != nullptr) {
      visit_member(*field.family(), value);
    }
  }

  void add_number(const config::FieldOptions& options, const config::Value& value, double current) {
    FieldChange changed{
        .path = path_, .field = &options, .current = current, .target = current, .is_drawn = value.is_object()};
    if (const config::Value* const type = value.is_object() ? value.find("type") : nullptr;
        type != nullptr && current > 0) {
      changed.distribution = std::make_shared<const config::Value>(value);
      changed.keeps_shape = type->string() == "by_stake";  // One value for all would slow the largest stakes down.
    }
    const ReliefKind kind = options.relief.kind;
    if (kind == ReliefKind::catches_up) {
      add_peer(changed);
      miners_by_value_[&options][current] += weight_;
      peers_.push_back(std::move(changed));
      return;
    }
    if (kind == ReliefKind::one_per_miner) changed.target = std::max(current, miners_);
    if (kind == ReliefKind::falls)
      changed.target =
          std::max(options.range.minimum, changed.is_drawn ? kShortestTime_s : std::min(current, kShortestTime_s));
    if (kind == ReliefKind::rises)
      changed.target =
          std::max(current, options.dimension == config::Dimension::speed ? kHighestSpeed_flops : kHighestRate_bps);
    add_peer(changed);
    if (changed.target != current || changed.is_drawn || kind == ReliefKind::shortens)
      found_.push_back(std::move(changed));
  }

  void add_peer(const FieldChange& changed) {
    if (all_ != nullptr) all_->push_back({changed, weight_, list_weight_});
  }

  double miners_;
  std::vector<Peer>* all_;
  double weight_ = 1, list_weight_ = 0;  // as in Peer, for the present path
  std::vector<std::string> path_;
  config::UnlistedChoices unlisted_;              // of the present struct
  config::Quantity stake_;                        // of the present group
  std::set<std::vector<std::string>> scattered_;  // the paths of speeds that follow stake only roughly
  std::set<std::string> by_stake_;                // the keys that follow stake in all groups
  Change found_, multipliers_;
  std::map<const config::FieldOptions*, std::map<double, double>> miners_by_value_;  // of the peers
  Change peers_;  // their targets depend on the other groups
};

config::Value target_value(const FieldChange& changed) {
  if (changed.kind() == ReliefKind::becomes)
    return changed.target > 0 ? config::Value{changed.target} : switched_value(changed.field->relief);
  if (changed.field->dimension == config::Dimension::none) return static_cast<std::uint64_t>(changed.target);
  return quantity_word(changed.target, changed.field->dimension);
}

config::Override without_elements(const FieldChange& first, std::span<const FieldChange> fields) {
  config::Value::Array rest;
  for (std::size_t index = 0; index < first.list->array().size(); ++index) {
    const auto removes_it = [&](const FieldChange& one) { return one.list == first.list && one.element == index; };
    if (std::ranges::none_of(fields, removes_it)) rest.push_back(first.list->array()[index]);
  }
  return {first.path, std::move(rest)};
}

AdviceKind kind_of_field(const FieldChange& changed) {
  using enum AdviceKind;
  const std::string& section = changed.path.front();
  switch (changed.kind()) {
    case ReliefKind::becomes:
      return section == "miners" || section == "faults" ? purchase : design;
    case ReliefKind::falls:
      return section == "protocol" && changed.limit() != name_of(Limit::messages) ? design : purchase;
    case ReliefKind::rises:  // A size, such as that of a window, is only a setting.
      return changed.field->dimension == config::Dimension::size ? design : purchase;
    case ReliefKind::loses_element:
    case ReliefKind::catches_up:
      return purchase;
    default:
      return design;
  }
}

}  // namespace

std::vector<Peer> peers_of(const experiment::ExperimentConfig& config) {
  std::vector<Peer> peers;
  const ReliefFinder finder{config, &peers};
  return peers;
}

AdviceKind advice_kind_of(std::span<const FieldChange> fields) {
  AdviceKind kind = AdviceKind::level;
  for (const FieldChange& changed : fields) kind = std::max(kind, kind_of_field(changed));
  return kind;
}

Change within_factor(Change fields, double factor) {
  // A product has a rounding error, which would show in the advice.
  const auto tidy = [](const FieldChange& one, double value) {
    const config::Dimension dimension = one.field->dimension;
    return config::parse_quantity(config::format_rounded_quantity(value, dimension), dimension).value_or(value);
  };
  for (FieldChange& one : fields) {
    one.keeps_shape = one.distribution != nullptr;
    if (one.current <= 0 || one.kind() == ReliefKind::becomes || kind_of_field(one) != AdviceKind::purchase) continue;
    if (one.target > one.current * factor) one.target = tidy(one, one.current * factor);
    if (one.target < one.current / factor) one.target = tidy(one, one.current / factor);
  }
  return fields;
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

Change of_limit(std::span<const FieldChange> fields, std::string_view limit) {
  Change chosen;
  for (const FieldChange& changed : fields)
    if (changed.limit() == limit) chosen.push_back(changed);
  return chosen;
}

double round_number(int step) {
  constexpr std::array kDigits{"1", "1.25", "1.6", "2", "2.5", "3.2", "4", "5", "6.4", "8"};
  const int place = (step % 10 + 10) % 10;
  // A number that is read from its digits is also written with them.
  return std::strtod(fmt::format("{}e{}", kDigits.at(static_cast<std::size_t>(place)), (step - place) / 10).c_str(),
                     nullptr);
}

int step_at_most(double value) {
  int step = static_cast<int>(std::floor(10 * std::log10(value))) + 2;
  while (round_number(step) > value) --step;
  return step;
}

Change moderated(Change fields, double factor) {
  for (FieldChange& changed : fields) {
    if (changed.current <= 0 || changed.field->dimension == config::Dimension::none) continue;
    if (changed.target < changed.current) {
      changed.target = std::max(changed.target, round_number(step_at_most(changed.current / factor)));
    } else if (const double wanted = changed.current * factor;
               wanted < changed.target && changed.kind() != ReliefKind::shortens) {
      const int step = step_at_most(wanted);
      changed.target = std::min(changed.target, round_number(round_number(step) < wanted ? step + 1 : step));
    }
  }
  return fields;
}

bool is_time_limit(const FieldChange& field) {
  return field.kind() == ReliefKind::shortens ||
         (field.field->dimension == config::Dimension::duration && is_time_limit_field("/" + field.path.back()));
}

bool changes_design(const Change& change) {
  return std::ranges::any_of(change, [](const FieldChange& one) { return kind_of_field(one) == AdviceKind::design; });
}

bool is_legal(const experiment::ExperimentConfig& config, const Change& change) try {
  const MutedInputNotes of_changed_config;
  (void)with_overrides(config, overrides_of(change));
  return true;
} catch (const UserError&) {
  return false;
}

std::vector<config::Override> overrides_of(std::span<const FieldChange> fields) {
  std::vector<config::Override> overrides;
  std::vector<const config::Value*> lists;
  for (const FieldChange& changed : fields) {
    if (!changed.set.empty() || changed.keeps_shape) {
      const auto set = changed.keeps_shape ? scaled_distribution(changed) : changed.set;
      overrides.insert(overrides.end(), set.begin(), set.end());
    } else if (changed.list == nullptr) {
      overrides.push_back({changed.path, target_value(changed)});
    } else if (std::ranges::find(lists, changed.list.get()) == lists.end()) {
      lists.push_back(changed.list.get());
      overrides.push_back(without_elements(changed, fields));
    }
  }
  return overrides;
}

Change change_of_overrides(const std::vector<config::Override>& set) {
  static const config::FieldOptions kAnyField;
  Change change;
  change.reserve(set.size());
  for (const config::Override& one : set) change.push_back({.path = one.path, .field = &kAnyField, .set = {one}});
  return change;
}

}  // namespace stakemine::study
