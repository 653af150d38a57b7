// SPDX-License-Identifier: Apache-2.0
/// The released topics that several kinds of study have if one of their runs shows a problem.
#pragma once

#include "stakemine/study/study.hpp"

#include "report/answer/finding.hpp"

#include <span>

namespace stakemine::report {

inline void keep_untimed_messages(std::span<const experiment::RunNote> notes, Findings& findings) {
  for (const experiment::RunNote& note : notes)
    if (note.kind == "untimed_messages") findings.keep("coordinator", FindingRank::warning, note.text, note.kind);
}

inline void keep_forgery(std::span<const experiment::KeyFigure> figures, Findings& findings) {
  for (const experiment::KeyFigure& figure : figures)
    if (figure.path.starts_with("quorum/forge") && figure.value > 0)
      findings.keep("forgery", FindingRank::warning, "the chosen design commits forged rounds", "forged_commit");
}

}  // namespace stakemine::report
