// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/assert.hpp"

#include "core/assertion_context.hpp"
#include "core/illegal_input.hpp"

#include <atomic>
#include <cstdio>
#include <cstdlib>

namespace stakemine {
namespace {

std::atomic<int> illegal_inputs = 0;

}  // namespace

IllegalInput::IllegalInput() {
  ++illegal_inputs;
}

IllegalInput::~IllegalInput() {
  --illegal_inputs;
}

AssertionContext& assertion_context() noexcept {
  thread_local AssertionContext context;
  return context;
}

void assertion_failed(const char* expression, const char* file, int line, const char* note) {
  if (illegal_inputs > 0)
    throw FailedAssertion(std::string{"cannot be simulated, because `"} + expression + "` is false" +
                          (*note == '\0' ? "" : ": ") + note);
  const AssertionContext& context = assertion_context();
  std::fprintf(stderr, "stakemine: internal error at %s:%d: %s%s%s\n", file, line, expression,
               *note == '\0' ? "" : ": ", note);
  if (context.in_run)
    std::fprintf(stderr, "stakemine: seed %llu, virtual time %lld ns, actor %llu\n",
                 static_cast<unsigned long long>(context.seed),
                 static_cast<long long>(context.time.time_since_epoch().count()),
                 static_cast<unsigned long long>(context.actor));
  std::fflush(stderr);
  std::abort();
}

}  // namespace stakemine
