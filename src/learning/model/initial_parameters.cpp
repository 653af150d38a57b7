// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/initial_parameters.hpp"

#include "config/distributions.hpp"
#include "learning/model/describe_initial.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace stakemine::learning {
namespace {

// Other quantities are positive, so their normal distribution refuses such a mean.
bool is_signed_normal(const config::Value& value) {
  const config::Value* const type = value.find("type");
  const config::Value* const mean = value.find("mean");
  return type != nullptr && type->is_string() && type->string() == "normal" && mean != nullptr && mean->is_number() &&
         mean->number() <= 0;
}

config::Quantity read_signed_normal(config::Value value, config::Reader& reader) {
  using Options = config::Normal::Options;
  static const auto described =
      config::Description<Options>("normal", "N(mean, sigma²).")
          .field("mean", &Options::mean, "The mean.", {.required = true})
          .field("sigma", &Options::sigma, "The standard deviation.", {.range = config::at_least(0), .required = true});
  std::erase_if(value.object(), [](const config::Entry& entry) { return entry.key == "type"; });
  auto options = std::make_shared<Options>();
  config::read_object(described, options.get(), value, reader);
  const auto& family = config::Distribution::family();
  return config::Quantity{
      config::Choice<config::Distribution>{family.members()[family.index_of("normal")], std::move(options)}};
}

}  // namespace

void read_initial(InitialParameters& out, std::span<const std::string_view> names, const config::Value& value,
                  const config::FieldOptions& options, config::Reader& reader) {
  const auto& distributions = config::Distribution::family();
  if (value.is_string() && distributions.index_of(value.string()) == distributions.size()) {
    if (const auto name = config::read_name(value, names, reader))
      out.start = static_cast<InitialParameters::Start>(*name);
  } else if (is_signed_normal(value)) {
    out.start = InitialParameters::Start::values;
    out.values = read_signed_normal(value, reader);
  } else {
    out.start = InitialParameters::Start::values;
    config::Codec<config::Quantity>::read(out.values, value, options, reader);
  }
}

}  // namespace stakemine::learning
