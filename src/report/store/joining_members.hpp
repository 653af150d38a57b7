// SPDX-License-Identifier: Apache-2.0
/// The keys of summary.json for /task/compare and for the curves of two classes, as in result_members.hpp.
#pragma once

#include "stakemine/experiment/joining.hpp"
#include "stakemine/learning/classifier_scores.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::RocCurve>& curve) {
  io("false_positive_rate", curve.false_positive_rate);
  io("sensitivity", curve.sensitivity);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::RiskGroups>& groups) {
  io("rows", groups.rows);
  io("predicted", groups.predicted);
  io("observed", groups.observed);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::ModelGain>& gain) {
  io("value", gain.value);
  io("low", gain.low);
  io("high", gain.high);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::JoiningFigures>& figures) {
  io.unless_empty("name", figures.name);
  io("rows", figures.rows);
  io("test_rows", figures.test_rows);
  io("events", figures.events);
  io("alone", figures.alone);
  io("together", figures.together);
  io("pooled", figures.pooled);
  io("joining", figures.joining);
  io("pooling", figures.pooling);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::JoiningReport>& report) {
  io("measure", report.measure);
  io.unless_empty("column", report.column);
  io("compared", report.compared);
  io("better", report.better);
  io("worse", report.worse);
  io("clearly_better", report.clearly_better);
  io("clearly_worse", report.clearly_worse);
  io("diverged", report.diverged);
  io("all", report.all);
  io("miners", report.miners);
}

}  // namespace stakemine::report
