// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/initial_parameters.hpp"

#include "learning/model/describe_initial.hpp"

#include <algorithm>

namespace stakemine::learning {

void read_initial(InitialParameters& out, std::span<const std::string_view> names, const config::Value& value,
                  const config::FieldOptions& options, config::Reader& reader) {
  const auto& distributions = config::Distribution::family();
  if (value.is_string() && distributions.index_of(value.string()) == distributions.size()) {
    if (const auto name = config::read_name(value, names, reader))
      out.start = static_cast<InitialParameters::Start>(*name);
  } else {
    out.start = InitialParameters::Start::values;
    config::Codec<config::Quantity>::read(out.values, value, options, reader);
  }
}

}  // namespace stakemine::learning
