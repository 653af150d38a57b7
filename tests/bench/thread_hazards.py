# SPDX-License-Identifier: Apache-2.0
"""The hazards that planted_hazards.py plants. Each is one edit of a source, and a network with its feature."""

from typing import Any, NamedTuple

Config = dict[str, Any]


class Hazard(NamedTuple):
    name: str
    file: str
    sound: str
    planted: str
    features: Config


TASK: Config = {"type": "learning", "data": {"type": "make_classification", "n_samples": 2000}}
NETWORK: Config = {
    "rounds": 20,
    "task": TASK | {"training": {"type": "distributed_gradient", "worker_momentum": 0.9}},
    "miners": [{"count": 8, "speed": 3e6, "slowdown": "lognormal"}],
}
DEADLINE: Config = {"protocol": {"deadline": 0.1}}
QUORUM: Config = {"protocol": {"quorum": 5}}
ASYNCHRONOUS: Config = {"protocol": {"mode": "asynchronous", "deadline": 0.2}}
CHURN: Config = {"type": "exponential", "up": 0.5, "down": 0.1, "effect": "crash"}
FAULTS = DEADLINE | {
    "faults": {
        "loss": {"rate": 0.1},
        "duplicates": {"rate": 0.1},
        "reordering": {"rate": 0.1, "delay": 0.02},
        "churn": [CHURN],
    }
}

MAILBOX = "engine/wall_lp.cpp"
ERRAND, MESSAGES, RUN = (f"protocol/live/live_{name}.cpp" for name in ("errand", "network", "run"))
REQUEST = "protocol/transport/request_conversation.cpp"
OWN_ROW = """
  return round_.request.asks_for_updates ? compute_planned(workload_, round_.plan, updates_of(errand.slot)) : nullptr;
"""
SHARED_ROW = """
  if (!round_.request.asks_for_updates) return nullptr;
  const IndexRange updates = updates_of(errand.slot);
  const Computation own = compute_planned(workload_, round_.plan, updates);
  if (!own) return nullptr;
  return [own, row = round_.updates.row(updates.begin)](auto& values) {
    std::ranges::fill(row, 0.0);
    own(values);
    std::copy_n(values.begin(), row.size(), row.begin());
  };"""

HAZARDS = [
    Hazard(
        "a late request runs the current stage",
        ERRAND,
        "if (State expected = State::waiting; state.compare_exchange_strong(expected, State::dropped)) return false;",
        "if (state == State::waiting) return false;",
        DEADLINE,
    ),
    Hazard(
        "slices outlive a request with a quorum",
        MAILBOX,
        "if (may_end_early || run_.mailbox",
        "if (open.request.deadline || run_.mailbox",
        QUORUM,
    ),
    Hazard("a late miner writes its row while rows move", REQUEST, OWN_ROW, SHARED_ROW, DEADLINE),
    Hazard("a late miner reads the model while it changes", RUN, "network_.settle();", "", DEADLINE),
    Hazard(
        "the coordinator's thread runs miners",
        "engine/wall_runtime.cpp",
        "if (run_.is_punctual.load()) return false;",
        "",
        DEADLINE,
    ),
    Hazard(
        "a response waits for its neighbours",
        "engine/wall_relief.cpp",
        "if (flushes_) flush(Urgency::now);",
        "",
        DEADLINE,
    ),
    Hazard(
        "reassignment reallocates rows beneath writers",
        REQUEST,
        OWN_ROW,
        SHARED_ROW,
        {"protocol": {"deadline": 0.1, "reassign": 2}, "task": TASK},
    ),
    Hazard(
        "verification reallocates rows beneath writers",
        REQUEST,
        OWN_ROW,
        SHARED_ROW,
        {"protocol": {"deadline": 0.1, "verification": "majority"}, "task": TASK},
    ),
    Hazard(
        "a copy arrives when its work begins",
        MAILBOX,
        "if (run_.is_punctual.load()) work_began_ = now();",
        "",
        {"protocol": {"replication": {"copies": 2}}, "task": TASK},
    ),
    Hazard("a duplicate is never delivered", MESSAGES, "fate.duplicated ? 2 : 1", "1", FAULTS),
    Hazard(
        "a duplicate is computed twice",
        ERRAND,
        "!state.compare_exchange_strong(expected, State::serving))",
        "!state.compare_exchange_strong(expected, State::serving) && (expected != State::finished || is_cancelled))",
        FAULTS,
    ),
    Hazard("no message is lost", MESSAGES, "if (!time.spends_time()) fate.jitter = {};", "fate.lost = false;", FAULTS),
    Hazard(
        "a miner that has crashed still delivers",
        MESSAGES,
        "if (travels && parts_.faults.fails_at(errand->node, errand->sent) < arrival) return;",
        "",
        FAULTS,
    ),
    Hazard(
        "delayed messages keep their order",
        MESSAGES,
        "if (!time.spends_time()) fate.jitter = {};",
        "fate.reordering_delay = {};",
        FAULTS,
    ),
    Hazard("a miner's busy time is ignored", MESSAGES, "std::max(*busy, Duration{1})", "Duration{1}", DEADLINE),
    Hazard(
        "the asynchronous coordinator computes everything",
        RUN,
        "[this](LiveErrand& errand) {",
        "[this](LiveErrand& errand) { return nodes_.receive({.body = "
        "engine::Body::of(LiveNodes::Order{&errand})}, *engine_);",
        ASYNCHRONOUS,
    ),
    Hazard(
        "an asynchronous miner reads the current model",
        "protocol/asynchronous/pending_updates.cpp",
        "snapshot.get()",
        "nullptr",
        ASYNCHRONOUS,
    ),
    Hazard(
        "an asynchronous timer is not recognised by its time",
        RUN,
        ".time = due,",
        ".time = now(),",
        ASYNCHRONOUS | {"rounds": 100, "faults": {"churn": [CHURN | {"effect": "leave", "down": 3}]}},
    ),
    Hazard(
        "ballots are swapped beneath a late voter",
        ERRAND,
        "state.wait(State::serving);",
        "",
        {"validators": [{"count": 7}], "consensus": "quorum"},
    ),
]
