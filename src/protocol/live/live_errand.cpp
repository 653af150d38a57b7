// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_errand.hpp"

#include "stakemine/core/interruption.hpp"
#include "stakemine/protocol/model_workload.hpp"

namespace stakemine::protocol {

void LiveErrand::enter(State next) {
  state = next;
  state.notify_one();
}

void LiveErrand::run(Workload& workload, const std::function<void(bool)>& around_computing) {
  if (State expected = State::waiting; !state.compare_exchange_strong(expected, State::serving)) return;
  try {
    if (is_served_by_node) busy = serve(began);
    if (busy && compute) {
      enter(State::computing);
      around_computing(true);
      compute_unless_cancelled(workload);
      around_computing(false);
    }
  } catch (...) {
    failure = std::current_exception();
  }
  enter(State::finished);
}

// A computation that stops halfway must leave no trace in its miner's memory.
void LiveErrand::compute_unless_cancelled(Workload& workload) {
  auto* const model = dynamic_cast<ModelWorkload*>(&workload);
  Archive before;
  const bool has_effects = workload.compute_has_effects();
  const bool is_saved = has_effects && model != nullptr && model->serialize_miner(node, before);
  const Interruptible scope{is_saved || !has_effects ? &is_cancelled : Interruptible::flag()};
  try {
    compute(values);
    has_computed = true;
  } catch (const Interrupted&) {
    if (!is_cancelled) throw;
    if (Archive saved{std::string_view{before.bytes()}}; is_saved) model->serialize_miner(node, saved);
  }
}

bool LiveErrand::withdraw() {
  if (State expected = State::waiting; state.compare_exchange_strong(expected, State::dropped)) return false;
  state.wait(State::serving);
  return true;
}

}  // namespace stakemine::protocol
