// SPDX-License-Identifier: Apache-2.0
#include "network/star.hpp"

#include "stakemine/config/description.hpp"

#include "network/star_network.hpp"
#include "network/tcp_field.hpp"

namespace stakemine::network {

const config::ObjectDescription& Star::Options::description() {
  static const auto described = config::Description<Options>("star", "A hub with a link to each node.")
                                    .field("hub", &Options::hub, "The coordinator's own link.")
                                    .field("link", &Options::link, "The link of each node.")
                                    .field(TcpField<Options>{});
  return described;
}

Star::Star(const Options& options) : options_(options), link_(options.link.with_defaults({})) {}

bool Star::states_latency() const {
  return options_.link.latency_s.has_value();
}

std::unique_ptr<Network> Star::do_build(const LinkColumns& links) const {
  return make_star(options_.hub, links);
}

}  // namespace stakemine::network
