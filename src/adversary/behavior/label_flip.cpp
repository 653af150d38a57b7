// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& LabelFlip::Options::description() {
  static const auto described =
      config::Description<Options>(
          "label_flip",
          "Computes updates from false labels. Without from and to, the order of all classes is reversed.")
          .field("from", &Options::from, "Index of the class that is changed, in sorted order, from 0.")
          .field("to", &Options::to, "Index of the class that replaces it.")
          .field("knowledge", &Options::knowledge,
                 "Data that the attackers use: their own, or copies of all training rows (of the class `from`).")
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.from.has_value() != options.to.has_value())
              report_error(options.from ? "to" : "from", "is missing; expected both from and to, or neither");
          });
  return described;
}

}  // namespace stakemine::adversary
