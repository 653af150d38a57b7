// SPDX-License-Identifier: Apache-2.0
/// Puts Python functions into a config, in place of built-in strategies.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "calls.hpp"

namespace stakemine::python {

/// Reads a config from the parts of a stakemine._config.Request: `text`, or `file` if that is empty. \param check as
/// section_check_for() says.
[[nodiscard]] experiment::ExperimentConfig read_request(const std::string& text, const std::string& file,
                                                        const std::vector<std::string>& changes,
                                                        experiment::SectionCheck check);
/// A task object runs with other features than the task that stands in for it, so put_functions() checks its config.
[[nodiscard]] experiment::SectionCheck section_check_for(const pybind11::dict& functions);

/// \param config has a built-in strategy at the place of each function, with the options that the function may have.
/// \param functions by JSON pointer; must outlive the config, as must `calls`. \throws UserError if a strategy does not
/// fit to the rest of the config
void put_functions(experiment::ExperimentConfig& config, const pybind11::dict& functions, Calls& calls);

/// The rows for rules in Python, as yet without their texts and options.
[[nodiscard]] config::Member<aggregation::Aggregator> aggregation_row();
[[nodiscard]] config::Member<incentive::RewardRule> reward_row();
[[nodiscard]] config::Member<adversary::Behavior> behavior_row();

/// From now on, each run looks for Python functions in its config, and sets back what they remember.
void give_each_run_fresh_memory();

/// An object that a function receives. \param random for its random numbers; absent: it has none
[[nodiscard]] pybind11::object make_call(Round round, std::optional<KeyedRandom> random, const pybind11::dict& fields);

/// A Choice of a member that is in no family's table. The choice owns the table row.
template <class M, class Base>
[[nodiscard]] config::Choice<Base> choose_outsider(std::string name, typename M::Options options) {
  struct Row {
    config::Member<Base> member;
    typename M::Options options;
  };
  const auto row = std::make_shared<const Row>(
      Row{config::member<M, Base>(std::move(name), "A Python function.", "—"), std::move(options)});
  return {row->member, std::shared_ptr<const void>{row, &row->options}};
}

}  // namespace stakemine::python
