// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/hub/hub.hpp"
#include "stakemine/hub/server.hpp"

#include "engine/signals.hpp"

#include <cstdio>
#include <filesystem>
#include <stop_token>
#include <utility>

#include <fmt/core.h>

namespace stakemine::tools {

int hub_command(const HubArguments& arguments) {
  hub::Access access{arguments.url};
  hub::Server server{arguments.port};
  std::error_code error;
  std::filesystem::create_directories(arguments.folder, error);
  const std::filesystem::path folder = std::filesystem::canonical(arguments.folder, error);
  if (error || !std::filesystem::is_directory(folder))
    throw UserError(fmt::format("{}: cannot be used; expected a folder for runs", arguments.folder));
  hub::Hub hub{folder, arguments.threads,
               [&](const std::string& run, std::string message) { server.tell(run, std::move(message)); },
               std::move(access)};
  fmt::print("{}\n", hub.access().link(server.port()));
  std::fflush(stdout);
  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  server.run([&](const hub::Request& request) { return hub.respond(request); }, interrupt.get_token());
  const std::vector<std::string> interrupted = hub.simulations().finish();
  for (const std::string& line : interrupted) fmt::print(stderr, "{}\n", line);
  return interrupted.empty() ? kDone : kInterrupted;
}

}  // namespace stakemine::tools
