// SPDX-License-Identifier: Apache-2.0
#include "config/key_places.hpp"

#include "stakemine/config/quantity.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

const OpenSection*& innermost_section() {
  thread_local const OpenSection* innermost = nullptr;
  return innermost;
}

bool has_current_key(const ObjectDescription& section, std::string_view key) {
  const Field* const field = section.find(key);
  return field != nullptr;
}

// The keys of distributions would fit in too many places.
bool has_key_within(const Field& field, std::string_view key) {
  const ObjectDescription* const nested = field.nested();
  if (nested != nullptr && has_current_key(*nested, key)) return true;
  const FamilyBase* const family = nested != nullptr ? nested->inline_choice().family : field.family();
  if (family == nullptr || family == &Distribution::family()) return false;
  for (std::size_t member = 0; member < family->size(); ++member)
    if (has_current_key(*family->info(member).options, key)) return true;
  return false;
}

// Adds the places at which `key` is legal, `depth` levels below a section.
// NOLINTNEXTLINE(misc-no-recursion): descriptions are nested.
void find_key_below(const ObjectDescription& section, const std::string& pointer, std::string_view key, int depth,
                    std::vector<std::string>& places) {
  constexpr std::array kLargeFamilies{"task", "data", "model", "training", "network"};
  for (const auto& field : section.fields()) {
    const std::string place = pointer + "/" + field->name();
    if (depth == 0 && field->name() == key && std::ranges::count(places, place) == 0) places.push_back(place);
    // The keys of small families, such as distributions, would fit in too many places.
    if (const FamilyBase* family = field->family();
        depth > 0 && family != nullptr && std::ranges::count(kLargeFamilies, field->name()) > 0)
      for (std::size_t member = 0; member < family->size(); ++member)
        find_key_below(*family->info(member).options, place, key, depth - 1, places);
    if (depth > 0 && field->nested() != nullptr)
      find_key_below(*field->nested(), field->streamable() ? place + "/0" : place, key, depth - 1, places);
  }
}

}  // namespace

OpenSection::OpenSection(const ObjectDescription& section, const Reader& reader)
    : section_(section),
      reader_(reader),
      pointer_length_(reader.pointer().size()),
      outer_(std::exchange(innermost_section(), this)) {}

OpenSection::~OpenSection() {
  innermost_section() = outer_;
}

std::string OpenSection::place_above(std::string_view key, const Reader& reader) {
  const OpenSection* const open = innermost_section();
  if (open == nullptr || &open->reader_ != &reader || !has_current_key(open->section_, key)) return {};
  const std::string place = fmt::format("{}/{}", reader.pointer().substr(0, open->pointer_length_), key);
  return (reader.pointer() + "/").starts_with(place + "/") ? "" : place;
}

std::vector<std::string> adjacent_places(std::string_view key, const ObjectDescription& section,
                                         const MemberInfo* member, const Reader& reader) {
  std::vector<std::string> places;
  if (std::string above = OpenSection::place_above(key, reader); !above.empty()) places.push_back(std::move(above));
  const auto add_below = [&](const ObjectDescription& description) {
    for (const auto& field : description.fields())
      if (has_key_within(*field, key))
        places.push_back(fmt::format("{}/{}{}/{}", reader.pointer(), field->name(),
                                     field->type_text().starts_with("list of") ? "/0" : "", key));
  };
  add_below(section);
  if (member != nullptr) add_below(*member->options);
  return places;
}

const ObjectDescription* OpenSection::root(const Reader& reader) {
  const ObjectDescription* found = nullptr;
  for (const OpenSection* open = innermost_section(); open != nullptr && &open->reader_ == &reader; open = open->outer_)
    found = &open->section_;
  return found;
}

std::vector<const Field*> OpenSection::open_fields(const Reader& reader) {
  std::vector<const Field*> fields;
  for (const OpenSection* open = innermost_section(); open != nullptr && &open->reader_ == &reader;
       open = open->outer_) {
    const std::string rest = (reader.pointer() + "/").substr(open->pointer_length_ + 1);
    if (const Field* const field = open->section_.find(rest.substr(0, rest.find('/')))) fields.push_back(field);
  }
  return fields;
}

std::vector<std::string> places_below(const ObjectDescription& section, const std::string& pointer,
                                      std::string_view key) {
  constexpr int kMaxDepth = 3;
  std::vector<std::string> places;
  for (int depth = 1; depth <= kMaxDepth && places.empty(); ++depth)
    find_key_below(section, pointer, key, depth, places);
  return places;
}

}  // namespace stakemine::config
