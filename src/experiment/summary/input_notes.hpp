// SPDX-License-Identifier: Apache-2.0
/// Carries the warnings about a config and its files into a result.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include "core/input_warnings.hpp"
#include "experiment/summary/warning_kinds.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

/// The field "warnings" of a config. Its texts are kept among ExperimentConfig::input_warnings, with a mark that tells
/// the reader of a result where to remove them.
class WarningsField final : public config::Field {
 public:
  WarningsField();
  void read(void* object, const config::Value& value, config::Reader& reader) const override;
  void write(const void* object, config::JsonWriter& writer) const override;
  [[nodiscard]] bool present(const void* object) const override;
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override;
  [[nodiscard]] std::string type_text() const override;
  [[nodiscard]] const config::ObjectDescription* nested() const override { return nullptr; }
  [[nodiscard]] const config::FamilyBase* family() const override { return nullptr; }
  void read_element(void*, std::size_t, const config::Value&, config::Reader&) const override {}
  [[nodiscard]] bool streamable() const override { return false; }
};

/// Returns `known`, and then the other warnings of the readers, as Summary::warnings has them.
[[nodiscard]] std::vector<std::string> with_input_warnings(std::vector<std::string> known, const InputWarnings& found,
                                                           const ExperimentConfig& config);
/// The warnings of a config, and those that reading it again with edits has added.
[[nodiscard]] std::vector<std::string> input_warnings_after(const std::vector<config::Override>& edits,
                                                            const ExperimentConfig& config,
                                                            const ExperimentConfig& edited);
/// The warnings of reading a config and its data, with their kinds.
[[nodiscard]] Warnings warnings_of_inputs(const InputWarnings& found, const ExperimentConfig& config);

}  // namespace stakemine::experiment
