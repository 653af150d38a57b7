// SPDX-License-Identifier: Apache-2.0
/// Lists the inputs of a run that its user may overlook.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include "core/input_warnings.hpp"

#include <string>
#include <string_view>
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
/// As RunResult::inputs.
[[nodiscard]] std::vector<RunNote> input_notes_of(const ExperimentConfig& config);
/// Whether a note with this topic is about the inputs. All others are warnings.
[[nodiscard]] bool is_input_topic(std::string_view topic);
/// Lists the fields that the user wrote, and that change nothing under this clock. It may be empty.
[[nodiscard]] std::string inputs_without_effect(const ExperimentConfig& config, Clock clock);

}  // namespace stakemine::experiment
