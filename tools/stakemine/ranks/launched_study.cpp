// SPDX-License-Identifier: Apache-2.0
#include "stakemine/ranks/launched_study.hpp"

#include "stakemine/ranks/launched_ranks.hpp"
#include "stakemine/terminal.hpp"

#include "engine/signals.hpp"

#include <cstdio>
#include <stop_token>

namespace stakemine::tools {

int launch_study(StudyArguments& arguments, const std::function<int()>& command) {
  const double watchdog_s = parse_watchdog(arguments.watchdog);
  // The parts of a sweep share only a folder.
  MessagePort* const port = arguments.part.empty() ? open_port_if_launched(Polling::keeps_core) : nullptr;
  if (port == nullptr) return command();

  const std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  LaunchedRanks ranks{*port, watchdog_s, interrupt};
  // A signal to any rank stops the first one, which saves the study and then ends the others.
  arguments.stop = ranks.is_first() ? interrupt.get_token() : std::stop_token{};
  if (!ranks.is_first()) {
    arguments.quiet = true;
    arguments.reports = false;
    drop_notes();
  }
  if (!arguments.quiet) (void)std::fputs(ranks.describe_binding().c_str(), stderr);
  study::StudyRanks::current() = &ranks;
  const int status = ranks.run([&] {
    const int rank_status = command();
    if (!ranks.is_first()) ranks.send(0, "");  // If the first rank has a further batch, it must not wait for this one.
    return rank_status;
  });
  study::StudyRanks::current() = nullptr;
  return status;
}

}  // namespace stakemine::tools
