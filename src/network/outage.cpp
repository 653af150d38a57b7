// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/outage.hpp"

#include "config/member_calls.hpp"

namespace stakemine::network {

std::span<const std::pair<std::string_view, OutageStart>> enum_names(OutageStart) {
  static constexpr std::pair<std::string_view, OutageStart> kNames[] = {{"steady_state", OutageStart::steady_state},
                                                                        {"up", OutageStart::up}};
  return kNames;
}

const config::Family<OutageProcess>& OutageProcess::family() {
  using config::member;
  static const config::Family<OutageProcess> all{
      "outage",
      "Process that determines when something is out of service.",
      {
          member<WindowOutage, OutageProcess>("window", "One outage with a fixed start; temporary or permanent.", "—"),
          member<ExponentialOutages, OutageProcess>(
              "exponential", "Alternates between up and down, for exponentially distributed times.",
              "Barlow, Proschan 1965, Mathematical Theory of Reliability"),
          member<WeibullOutages, OutageProcess>("weibull",
                                                "Alternates between up and down, for Weibull distributed times.",
                                                "Stutzbach, Rejaie 2006, doi:10.1145/1177080.1177105"),
          member<LifetimeOutage, OutageProcess>("lifetime",
                                                "Permanent failure after an exponentially distributed lifetime.",
                                                "Barlow, Proschan 1965, Mathematical Theory of Reliability"),
          member<TraceOutages, OutageProcess>(
              "trace", "Outages from a CSV file with the columns miner, down_from and up_at.", "RFC 4180"),
      }};
  return all;
}

Outage OutageProcess::next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const {
  const Outage outage = config::call_member(*this, [&] { return do_next(key, index, up_since); });
  if (outage.from < up_since || (outage.from != kNever && outage.until <= outage.from))
    config::refuse_result(*this, "gave an outage from {} s to {} s; expected a start from {} s on, and a later end",
                          seconds(outage.from), seconds(outage.until), seconds(up_since));
  return outage;
}

}  // namespace stakemine::network
