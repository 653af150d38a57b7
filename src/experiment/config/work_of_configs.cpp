// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/config.hpp"
#include "stakemine/shard_work.hpp"

#include "tasks/own/chosen_work.hpp"

namespace stakemine::detail {

experiment::ExperimentConfig WorkOfConfigs::read_config(const std::string& file) const {
  return read_config(file, {});
}

experiment::ExperimentConfig WorkOfConfigs::read_config(const std::string& file,
                                                        const std::vector<config::Override>& overrides) const {
  const tasks::ChosenWork chosen{scope_};
  return experiment::read_config(file, overrides);
}

experiment::ExperimentConfig WorkOfConfigs::read_config_text(std::string_view text, const std::string& name) const {
  const tasks::ChosenWork chosen{scope_};
  return experiment::read_config_text(text, name);
}

}  // namespace stakemine::detail
