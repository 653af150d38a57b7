// SPDX-License-Identifier: Apache-2.0
/// Turns the texts of a column into sorted classes.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::learning {

/// Numbers texts in the order of their first occurrence.
class LabelIndex {
 public:
  std::uint32_t operator()(std::string_view text) {
    const auto found = places_.find(text);
    if (found != places_.end()) return found->second;
    names_.emplace_back(text);
    return places_.emplace(text, static_cast<std::uint32_t>(names_.size() - 1)).first->second;
  }
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

 private:
  std::map<std::string, std::uint32_t, std::less<>> places_;
  std::vector<std::string> names_;
};

/// The one of the `known` texts that is the same truth value as this text, which is TRUE in a workbook and True in
/// pandas. Any other text stays as it is, and so does one that is known.
[[nodiscard]] std::string in_known_spelling(const std::string& text, const std::vector<std::string>& known);

/// Labels of one part of a file, as indices into a LabelIndex of that part.
struct LabelPart {
  LabelIndex index;
  std::vector<std::uint32_t> labels;
};

/// Appends a part's labels as indices into the common index. If parts are appended in the order of their rows, the
/// result equals that of a single index over all rows. Clears the part.
void append_labels(LabelPart& part, LabelIndex& index, std::vector<std::uint32_t>& labels);

struct TextClasses {
  std::vector<std::string> names;
  std::vector<std::uint32_t> class_of;  ///< of each text
};

/// Sorts as numbers if all texts are finite numbers, else as text. Equal texts or numbers are one class, named by its
/// first occurrence.
[[nodiscard]] TextClasses sorted_classes(const std::vector<std::string>& texts);

/// Replaces the labels, which are indices into `texts`, by sorted classes, and names the classes.
void name_classes(const std::vector<std::string>& texts, Dataset& data);

}  // namespace stakemine::learning
