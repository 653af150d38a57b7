// SPDX-License-Identifier: Apache-2.0
#include "tasks/known_losses.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/digest.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace stakemine::tasks {
namespace {

constexpr double kMaxKnownLosses = 1 << 21;

}  // namespace

KnownLosses::KnownLosses(double most_bytes)
    : slots_(std::bit_floor(
          static_cast<std::size_t>(std::clamp(most_bytes / static_cast<double>(sizeof(Slot)), 1.0, kMaxKnownLosses)))) {
}

std::optional<std::uint64_t> KnownLosses::key_of(const config::Choice<learning::Model>& model) {
  if (!model.info().is_built_in) return std::nullopt;
  config::ValueBuilder options;
  model.info().options->write(model.options(), options);
  return hash_text(std::string{model.name()} + config::to_json(options.take()));
}

std::uint64_t KnownLosses::key_of(std::uint64_t model, std::size_t classes, const learning::LabelledRows& rows) {
  const auto hash_of = [](auto values) { return hash_bytes(std::as_bytes(values)); };
  const std::uint64_t features = rows.visit([&](const auto& x) {
    return hash_of(std::span{x.data, x.rows * x.columns});
  });
  const std::array<std::uint64_t, 6> parts{
      model,
      classes,
      features,
      hash_of(rows.labels),
      hash_of(rows.targets),
      hash_of(std::span{rows.class_weights, rows.class_weights == nullptr ? 0 : classes})};
  return hash_of(std::span{parts});
}

KnownLosses::TaggedSlot KnownLosses::tagged_slot_of(std::uint64_t key, std::span<const double> parameters) {
  const std::span<const std::byte> bytes = std::as_bytes(parameters);
  return {.slot = &slots_[hash_bytes(bytes, ~key) & (slots_.size() - 1)], .tag = hash_bytes(bytes, key)};
}

}  // namespace stakemine::tasks
