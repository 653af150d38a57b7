// SPDX-License-Identifier: Apache-2.0
/// What the schema does not say about a random config: sizes that keep a run short, and how often a field is given.
/// Names are those of config_schema.hpp; for a family, a rule without the member holds for all members.
#pragma once

#include <optional>
#include <string>

namespace stakemine::test {

struct Span {
  double low = 0, high = 0;  ///< both included
};

/// The range that a number, or the length of a list, is drawn from; nothing where the schema's range is enough.
[[nodiscard]] std::optional<Span> drawn_range(const std::string& name);

/// Probability that an optional field is given.
[[nodiscard]] double presence(const std::string& name);

/// Usual values of a quantity, by the first of its units; "" for a plain number.
[[nodiscard]] Span usual_range(const std::string& unit);

/// What a text names.
enum class TextKind { word, own_name, miner_group, group, place, column_of_nodes, fixed };
struct TextRule {
  TextKind kind = TextKind::word;
  std::string text;  ///< of `fixed`; of `own_name`: what the names begin with
};
[[nodiscard]] TextRule text_rule(const std::string& name);

}  // namespace stakemine::test
