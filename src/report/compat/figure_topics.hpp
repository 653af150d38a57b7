// SPDX-License-Identifier: Apache-2.0
/// The names of figures within the topics of findings.json. They are stored names, so they never follow a label.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::report {

/// The name in a study's topics, such as "accuracy" in "best accuracy". A figure in a list, or one that is newer than
/// 0.7.0, is named by its path.
[[nodiscard]] std::string topic_of_figure(std::string_view path);
/// The topic of a run's key figure.
[[nodiscard]] std::string topic_of_key_figure(std::string_view path);

}  // namespace stakemine::report
