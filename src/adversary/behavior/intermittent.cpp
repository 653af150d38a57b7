// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& Intermittent::Options::description() {
  static const auto described =
      config::Description<Options>("intermittent", "Alternates between honest rounds and another behaviour.")
          .field("behavior", &Options::behavior, "Behaviour in the other rounds, such as \"free_rider\".",
                 {.required = true})
          .field("after_rounds", &Options::after_rounds,
                 "Number of rounds at the start in which the miners are honest.")
          .field("after_checks", &Options::after_checks,
                 "The miners are honest until they have passed this many checks since their last failed one. Needs a "
                 "section \"verification\".")
          .field("share", &Options::share,
                 "Share of the remaining rounds in which the miners are dishonest, drawn for each round.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .check([](const Options& options, const config::ReportError& report_error) {
            const auto behavior = options.behavior.make();
            if (behavior->is_honest() || behavior->intermittence() != nullptr)
              report_error("behavior", "cannot be intermittent; expected a dishonest one, such as \"free_rider\"");
            else if (options.after_rounds == 0 && options.after_checks == 0 && options.share == 1)
              report_error("", "is never honest; expected \"after_rounds\", \"after_checks\" or a \"share\" below 1");
          });
  return described;
}

Intermittent::Intermittent(const Options& options)
    : behavior_(options.behavior ? options.behavior.make() : Behavior::family().choose("sign_flip").make()),
      intermittence_{options.after_rounds, options.after_checks, options.share} {}

}  // namespace stakemine::adversary
