// SPDX-License-Identifier: Apache-2.0
/// What every command shows of a run: its key figures, its warnings, and the values that nobody chose.
#pragma once

#include "stakemine/core/archive.hpp"

#include <string>

namespace stakemine::experiment {

/// A figure that every command shows for a run, such as its round time or the success of an attack.
struct KeyFigure {
  std::string path;  ///< in summary.json
  double value = 0;

  void serialize(Archive& archive) { archive(path, value); }
};

/// A warning about a run, or a list of its inputs.
struct RunNote {
  std::string topic, text;
  std::string kind{};  ///< such as "rounding"; it stays if the wording changes

  void serialize(Archive& archive) { archive(topic, text, kind); }
};

/// The values behind a run's limits that neither the config nor its files have chosen, in words such as "the default
/// of 10 Gbit/s". Each is empty if there is none.
struct AssumedValues {
  std::string hub{};           ///< the bandwidth of the coordinator's link
  std::string busiest_link{};  ///< the bandwidth of a graph's busiest link
  std::string messages{};      ///< the miners' bandwidth or latency, if it causes most of the time of messages
};

}  // namespace stakemine::experiment
