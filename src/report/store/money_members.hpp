// SPDX-License-Identifier: Apache-2.0
/// Lists the members of summary.json about slashes, splitting and delegation (members_io.hpp).
#pragma once

#include "stakemine/experiment/result.hpp"

#include "report/store/members_io.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::SlashedOffence>& kind) {
  io("offence", kind.offence);
  io("offences", kind.offences);
  io("slashed", kind.slashed);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::SplitGain::Gain>& gain) {
  io("gain", gain.mean);
  io("standard_error", gain.standard_error);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::SplitGain>& split) {
  io("group", split.group);
  io("identities", split.identities);
  io("pairs", split.pairs);
  io("work", split.work);
  io("say", split.say);
  io("pay", split.pay);
  io("pay_from_machines", split.pay_from_machines);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::DelegatorGroupReport>& group) {
  io("name", group.name);
  io("to", group.to);
  io("commission", group.commission);
  io("delegators", group.delegators);
  io("stake", group.stake);
  io("stake_at_end", group.stake_at_end);
  io("earned", group.earned);
  io("owed", group.owed);
  io("earned_per_stake", group.earned_per_stake);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::DelegationReport>& delegation) {
  io("pools", delegation.pools);
  io("delegators", delegation.delegators);
  io("stake", delegation.stake);
  io("commission", delegation.commission);
  io("earned", delegation.earned);
  io("in_parts", delegation.in_parts);
  io("slashed", delegation.slashed);
  io("groups", delegation.groups);
}

}  // namespace stakemine::report
