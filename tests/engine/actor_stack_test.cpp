// SPDX-License-Identifier: Apache-2.0
#include "stakemine/engine/explore.hpp"

#include "engine/scripted_group.hpp"

#include <array>
#include <cstddef>

#include <gtest/gtest.h>

namespace stakemine::engine::actor_stack_test {
namespace {

// Fills 3 MiB of stack, and returns how many pages that has.
std::size_t pages_on_stack() {
  constexpr std::size_t kPageBytes = 4096;
  std::array<volatile char, std::size_t{3} << 20> buffer;  // NOLINT(*-member-init): only its pages matter
  std::size_t pages = 0;
  for (std::size_t end = buffer.size(); end > 0; end -= kPageBytes) {
    buffer[end - 1] = 1;
    pages += static_cast<std::size_t>(buffer[end - 1]);
  }
  return pages;
}

TEST(ActorStack, IsAsLargeUnderExploreAsOnAWorker) {
  std::size_t pages = 0;
  ScriptedGroup actor{[&](const Message&, Context&) { pages = pages_on_stack(); },
                      [](Context& context) { context.send(0, 1, Body{}, 0); }};
  Program program;
  program.add(1, actor, Placement::arena);
  (void)explore(program, {});
  EXPECT_EQ(pages, 768U);
}

}  // namespace
}  // namespace stakemine::engine::actor_stack_test
