// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/calc.hpp"
#include "stakemine/calc/examples.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/terminal.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"

#include <iostream>

#include <fmt/core.h>

namespace stakemine::tools {

std::string calc_topics() {
  std::string text = "Topics:";
  for (const Topic& topic : topics()) text += fmt::format("\n  {:<16} {}", topic.name, topic.summary);
  return text;
}

std::vector<std::string> calc_topic_names() {
  std::vector<std::string> names;
  for (const Topic& topic : topics()) names.emplace_back(topic.name);
  return names;
}

int calc_command(const CalcArguments& arguments) {
  const Topic& topic = topic_named(arguments.topic);
  if (arguments.help) {
    const std::string_view example = example_of(topic.name);
    const config::Value answer = topic.answer(config::parse_json(example, "example"));
    fmt::print("{}: {}\n\nstakemine calc {} << end\n{}\nend\n\nprints\n\n{}\n", topic.name, topic.summary, topic.name,
               example, config::to_json(answer));
    return kDone;
  }
  try {
    const config::Value request =
        arguments.in.empty() ? config::parse_json(std::cin, "request") : config::parse_json_file(arguments.in);
    print_json([&](std::ostream& out) { out << config::to_json(topic.answer(request)) << '\n'; });
    return kDone;
  } catch (const UserError& error) {
    throw UserError(error.lines().front());  // `calc` reports exactly one line, also if there are several errors.
  }
}

}  // namespace stakemine::tools
