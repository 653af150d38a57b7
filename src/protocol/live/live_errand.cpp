// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_errand.hpp"

#include "stakemine/protocol/model_workload.hpp"

#include "core/interruption.hpp"
#include "core/platform/now_ns.hpp"
#include "protocol/as_model_workload.hpp"

namespace stakemine::protocol {

void LiveErrand::enter(State next) {
  state = next;
  state.notify_one();
}

void LiveErrand::run(Workload& workload, const std::function<void(Step)>& on_step) {
  // Claim the errand. This fails if another copy of the request or withdraw() has come first.
  State expected = State::waiting;
  if (!state.compare_exchange_strong(expected, State::serving)) return;
  started_ns = now_ns();
  try {
    on_step(Step::before_serving);
    if (is_served_by_node) busy = serve(began);
    if (busy && compute) {
      enter(State::computing);
      on_step(Step::before_computing);
      compute_unless_cancelled(workload);
      on_step(Step::after_computing);
    }
  } catch (...) {
    failure = std::current_exception();
  }
  enter(State::finished);
}

void LiveErrand::save_memory(Workload& workload) {
  auto* const model = as_model_workload(workload);
  // Only a model can save a miner's memory, and that is needed only if computing changes it.
  if (!workload.compute_has_effects() || model == nullptr) return;
  Archive saved;
  const bool is_saved = model->serialize_miner(node, saved);
  if (is_saved) memory_before = std::move(saved).bytes();
}

void LiveErrand::undo(Workload& workload) const {
  if (!memory_before) return;
  Archive saved{std::string_view{*memory_before}};  // An archive that is made from bytes loads them.
  as_model_workload(workload)->serialize_miner(node, saved);
}

void LiveErrand::compute_again(Workload& workload) {
  save_memory(workload);
  compute(values);
}

void LiveErrand::compute_unless_cancelled(Workload& workload) {
  save_memory(workload);
  // An interrupted computation must leave no trace in the miner's memory. So let `is_cancelled` interrupt it only if it
  // can be undone. Otherwise leave the thread's flag for interruptions as it is.
  const bool can_be_undone = memory_before || !workload.compute_has_effects();
  const Interruptible scope{can_be_undone ? &is_cancelled : Interruptible::flag()};
  try {
    compute(values);
    has_computed = true;
  } catch (const Interrupted&) {
    if (!is_cancelled) throw;  // Something else has interrupted the thread.
    undo(workload);
  }
}

bool LiveErrand::withdraw() {
  // Drop the errand if no node has claimed it yet.
  if (State expected = State::waiting; state.compare_exchange_strong(expected, State::dropped)) return false;
  state.wait(State::serving);  // This blocks for as long as the node is in that state.
  return true;
}

}  // namespace stakemine::protocol
