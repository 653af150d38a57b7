# SPDX-License-Identifier: Apache-2.0
"""Tiny networks with planted harms and mistakes. Each has six miners, and each cause is far from its threshold.

A key of the tables is the text that must show the harm, or a tuple of texts if the network has several harms.
"""

PLAIN = {"seed": 1, "rounds": 4, "task": {"type": "synthetic", "shards": 24}, "miners": [{"count": 6}]}
DATA = {"type": "make_blobs", "n_samples": 200, "n_features": 4, "centers": 3, "standardize": True}
LEARNING = PLAIN | {"task": {"type": "learning", "data": DATA, "placement": "iid"}}
TIMING = PLAIN | {"task": {"type": "timing", "parameters": 25e6, "step_time": "0.1 s"}}
FORGERS = {
    "validators": [{"count": 1}, {"count": 3, "as_leader": {"forges": "sign_flip"}}],
    "consensus": {"type": "quorum", "timeout": "1 s", "leader": {"term": 1, "timeout": "5 s", "check": 0}},
}


def texts_of(key):
    return (key,) if isinstance(key, str) else key


def miners(count=2, **fields):
    """Returns six miners, of which `count` are in the group "odd" and have the fields."""
    usual = [{"count": 6 - count}] if count < 6 else []
    return {"miners": [*usual, {"name": "odd", "count": count, **fields}]}


def section(name, **usual):
    """Returns a function that builds one section of a config from keyword arguments."""
    return lambda **fields: {name: usual | fields}


aggregation, faults, incentives = section("aggregation"), section("faults"), section("incentives")
network, protocol = section("network"), section("protocol")
privacy, tree = section("privacy", clip=1, noise_multiplier=1), section("exchange", type="tree", aggregators=2)


def learning(**fields):
    return LEARNING | {"task": LEARNING["task"] | fields}


def from_table(label, **fields):
    return {"type": "csv", "path": f"{label}.csv", "label": label, "standardize": False, **fields}


def asynchronous(buffer, **fields):
    return protocol(mode="asynchronous", asynchronous={"buffer": buffer}, **fields)


def validators(**fields):
    return {"validators": [{"count": 3, **fields}]}


def yuma(**fields):
    return {"consensus": {"type": "yuma", **fields}} | validators() | incentives(reward="consensus")


def quorum(**fields):
    return {"consensus": {"type": "quorum", **fields}} | validators()


def outage(**fields):
    return faults(churn=[{"groups": ["odd"], **fields}])


def table(header, row, count=600):
    return header + "\n" + "".join(",".join(map(str, row(i))) + "\n" for i in range(count))


# The networks read these files, and the models of these runs.
FILES = {
    "rare.csv": table("x,rare", lambda i: (i / 6000 + 2 * (i % 20 == 0) - 0.3, int(i % 20 == 0)), 2000),
    "grade.csv": table("x,grade", lambda i: (6 * (i % 2) - 3.5 + i / 2000, 2 if i % 19 == 0 else i % 2), 2000),
    "copied.csv": table("x,y,z,copied", lambda i: (i % 200 / 200, i % 200 / 90, i % 200 / 70, i % 2)),
    "same.csv": table("x,split,same", lambda i: (i / 600, "train" if i % 4 else "test", i % 2)),
    "days.csv": table("x,person,days", lambda i: (i / 150 - 2, i // 4, 100 + i / 100)),
    "far.csv": table("x,site,far", lambda i: (30 + i / 9, 0, i / 7) if i < 12 else (i / 600, 1 + i % 5, i / 600)),
    "stakes.csv": table("stake", lambda i: [i + 1], 7),
    "trace.csv": "node,down_from,down_until\n0,9000,9001\n",
    "hosts.gml": 'graph [ node [ id 0 host_bandwidth_up "1 Gbit" ] node [ id 1 ] edge [ source 0 target 1 ] ]',
}
FIXED_DATA = DATA | {"random_state": 1}
EARLIER_RUNS = {"public": learning(data=FIXED_DATA)}

SHARED_DATA = learning(placement="coordinator")
BUDGET = {"privacy": {"clip": 1, "budget": 1}}
ONE_CLIENT = {"type": "federated_averaging", "clients_per_round": 1}
STAKES = {"type": "csv", "path": "stakes.csv", "column": "stake"}
LINK = {"latency": "1 ms", "bandwidth": 1e9, "upload": 1e9, "download": 1e9}

# Every run of the test tries these networks.
FEW_PLANTED = {
    "lost work": PLAIN | miners(3, name="far", latency="5 s") | protocol(deadline="4 s"),
    "success of the attack": LEARNING | miners(behavior={"type": "backdoor", "features": [0], "value": 4}),
    "committed forgeries": LEARNING | FORGERS,
    "attackers' pay": PLAIN | miners(behavior="free_rider"),
    "no rule is safe": LEARNING | miners(4, behavior="sign_flip"),
    "miners delivered no work": PLAIN | protocol(deadline="0.1 s"),
    ("cores (under", "at the median `speed`"): TIMING | miners(6, cores=8, speed=4e9),
    ("capacity has no effect", "confirmed has no effect"): PLAIN | miners(capacity=1, confirmed=1),
    ("only honest miners clip", "cover the miners' pay"): LEARNING
    | miners(behavior="sign_flip")
    | privacy(noise_by="coordinator")
    | yuma(),
    ("cost", "EUR"): PLAIN | {"prices": {"miner_hour": 1, "currency": "EUR"}},
    "destroyed work": PLAIN | miners() | outage(effect="leave", **{"from": 0.5}) | protocol(deadline=100),
}

PLANTED = FEW_PLANTED | {
    # These warnings are about the config.
    ("of one buffer", "compared with itself"): LEARNING
    | {"rounds": 12}
    | miners(stake=5)
    | asynchronous(1)
    | aggregation(type="mean", weighting="stake")
    | incentives(reward="work_times_quality"),
    "cannot move this model": learning(data=DATA | {"centers": 2}) | miners(behavior="small_deviation"),
    ("nobody is paid for", "no validator votes"): PLAIN
    | incentives(rounds_per_epoch=9, slashing={"missed_votes": 0.1}),
    ("has rated only about", "a validator rates only 1"): PLAIN | {"rounds": 1} | yuma() | validators(sample=1),
    ("lower the quorum", "so there are fewer"): learning(training=ONE_CLIENT, placement="coordinator")
    | protocol(quorum=3, replication={"copies": 3}),
    "lost undecided": learning(training=ONE_CLIENT, placement="coordinator") | protocol(verification="majority"),
    "has one validator": PLAIN
    | {"miners": [{"stake": STAKES}], "validators": [{"stake": STAKES}], "consensus": "quorum"},
    ("breaks its ring", "stops no message"): TIMING
    | {"exchange": "all_reduce"}
    | protocol(deadline=100)
    | faults(loss={"rate": 1e-9}, hub_outage=[{"until": 1}]),
    "needs single updates": LEARNING | tree() | yuma(),
    tuple(f"link/{key} has no effect" for key in LINK): PLAIN | miners(6, **LINK) | network(link=LINK),
    "the nodes of /network/topology": PLAIN | network(type="graph", topology={"path": "hosts.gml"}, hub={"node": "0"}),
    "own models also begin": learning(data=FIXED_DATA, start_from="public", compare=True),
    "shuts out 4 honest": PLAIN | miners(stake=100) | {"identity": {"minimum_stake": 10}},
    "the trace's first outage": PLAIN | faults(churn=[{"type": "trace", "path": "trace.csv"}]) | protocol(deadline=9),
    # These warnings are about the outcome and the model.
    "because it never changed": LEARNING | miners(6, speed=1) | protocol(deadline=1),
    "the model did not change": LEARNING | faults(hub_outage=[{"until": 1.5}]) | protocol(deadline=1),
    "training diverged": learning(
        data="make_regression",
        model="linear_regression",
        training={"type": "distributed_gradient", "learning_rate": 1e100},
    ),
    "no better than a guess": LEARNING | miners(behavior={"type": "sign_flip", "scale": 20}),
    "loss did not fall": learning(data=DATA | {"test_share": 0}) | miners(6, behavior="free_rider"),
    ("not clearly better than a guess", "test rows have one class"): learning(
        data=from_table("same", split_column="split")
    ),
    ("risks are too high", "for another balance"): learning(data=from_table("rare")),
    "test rows of the rare class": learning(data=from_table("grade")),
    "training alone diverged": learning(
        data=from_table("far"), model="linear_regression", placement={"type": "column", "column": "site"}, compare=True
    ),
    "may settle at a worse model": learning(training="scaffold") | aggregation(type="coordinate_median"),
    "reached 292 years": PLAIN | {"rounds": 1} | miners(speed=1e-3),
    # These warnings are about attacks, aggregation and verification.
    "are not finite": LEARNING | miners(behavior="infinite"),
    "no harmful update": LEARNING | miners(behavior="sign_flip", speed=1) | protocol(deadline=1),
    "its attack is not tested": PLAIN | miners(behavior="free_rider", stake=0),
    ("less than any update", "takes only one"): LEARNING | aggregation(type="multi_krum", select=2, byzantine_weight=1),
    "spoil its bucket": LEARNING
    | {"miners": [{"count": 4, "stake": 9}, {"count": 2, "behavior": "sign_flip"}]}
    | aggregation(pre=["bucketing"], weighting="stake"),
    ("all updates unchecked", "fewer copies than it wanted"): PLAIN
    | miners(5)
    | outage(effect="leave")
    | protocol(deadline=99, verification="majority"),
    "although they were correct": PLAIN
    | miners(4, behavior="free_rider")
    | protocol(verification={"type": "majority", "copies": 6}),
    "formed a quorum alone": PLAIN
    | {"rounds": 9}
    | miners(1, stake=9)
    | protocol(verification={"type": "adaptive", "checkers": "stake", "copies": 12}),
    ("were in jail", "failed an audit are lost"): PLAIN
    | miners(6, behavior="free_rider")
    | protocol(deadline=9, reassign=1, verification={"type": "audit", "probability": 1})
    | incentives(slashing={"wrong_result": 0.1, "jail_rounds": 2}),
    # These warnings are about privacy.
    ("epsilon", "there is no noise"): LEARNING | privacy(noise_multiplier=0),
    "epsilon of a group": learning(data=from_table("days", group_column="person"), model="linear_regression")
    | {"rounds": 80}
    | privacy(clip=100),
    ("undoes most of", "cover the threshold"): learning(
        data=from_table("rare"), class_weights={"1": 20}, threshold={"sensitivity": 0.9}
    )
    | privacy(clip=0.01),
    "steps too short": learning(data=from_table("days", group_column="person"), model="linear_regression")
    | {"rounds": 80}
    | privacy(clip=0.1),
    "secure aggregation needs so many": LEARNING | privacy(secure_aggregation={}) | protocol(quorum=2),
    "miners add no noise": LEARNING | privacy(secure_aggregation={}) | miners(3, behavior="sign_flip"),
    "it ignores rounding": LEARNING
    | privacy(secure_aggregation={}, noise_multiplier=0.01)
    | {"exchange": {"compression": [{"type": "quantize", "bits": 4}]}},
    "budget is unused": LEARNING | BUDGET | {"rounds": 60} | asynchronous(1),
    "trained without an epsilon": learning(data=FIXED_DATA, start_from="public") | privacy(),
    # These warnings are about rounds and links.
    "no miner can finish shard": PLAIN
    | {"task": PLAIN["task"] | {"shard_time": {"type": "uniform", "minimum": 5, "maximum": 9}}}
    | protocol(deadline=1),
    ("only the fastest miners", "filled the whole buffer"): LEARNING
    | miners(5, speed=100)
    | asynchronous(3)
    | aggregation(type="coordinate_median"),
    "at least three miners": SHARED_DATA | miners(4, stake=0) | asynchronous(3) | aggregation(type="coordinate_median"),
    "whose message is lost": PLAIN
    | faults(loss={"rate": 0.5})
    | protocol(deadline=2, dispatch={"probe": False}, reassign=1),
    "all miners that were left": PLAIN
    | miners(6, slowdown={"type": "share_of_rounds", "share": 0.7, "factor": 50})
    | {"rounds": 40}
    | protocol(deadline=2, dispatch={}),
    "missed their aggregator's wait": PLAIN | miners(speed=1e7) | tree(wait=2),
    "missed their aggregator's cutoff": PLAIN
    | miners(1, speed=1.25e8)
    | tree(bandwidth=1e10)
    | network(hub={"download": "400 kbit/s"})
    | protocol(deadline=9),
    "still on their way": PLAIN
    | tree(bandwidth=1e10)
    | network(hub={"download": "100 kbit/s"})
    | protocol(deadline=9),
    "were not passed on": PLAIN | miners(1, speed=1e7) | tree(wait=9) | protocol(deadline=9),
    "too few miners could work": PLAIN | miners(5, stake=0) | protocol(replication={"copies": 3}),
    "exceeded their miner's share": PLAIN | miners(1, stake=19) | protocol(deadline=2, reassign=1, whole_retries=True),
    "rounds its part up": TIMING | tree(aggregators=3) | protocol(quorum=4),
    "stay in step": PLAIN
    | {"task": PLAIN["task"] | {"shard_size": "250 kB"}}
    | protocol(dispatch={})
    | network(hub={"upload": 4e7}),
    "lost packets": PLAIN
    | {"task": PLAIN["task"] | {"result_size": "1 MB"}}
    | miners(3, latency="0.2 s")
    | network(hub={"download": 1e7}),
    # These warnings are about validators.
    "validators of equal stake": PLAIN | yuma(permits=2),
    "ratings counted although": TIMING
    | asynchronous(6)
    | yuma(rating_deadline=200)
    | network(hub={"upload": 2e7})
    | {"rounds": 12},
    "votes wait here": TIMING
    | {"validators": [{"count": 6}, {"bandwidth": 1e6}], "consensus": {"type": "quorum", "leader": {"timeout": 1e5, "link": "hub"}}},
    "/network/hub has no effect": TIMING
    | network(hub={"upload": 1e9})
    | quorum(leader={"link": "own", "timeout": 1e5}),
    "votes were unsafe": PLAIN
    | {"rounds": 20}
    | quorum()
    | {"validators": [{"count": 2}, {"count": 4, "behavior": "equivocating"}]},
    "the cause is unknown": LEARNING
    | miners(behavior={"type": "sign_flip", "scale": 20})
    | yuma()
    | validators(evaluation="similarity"),
    "pay does not wait for a commit": PLAIN | quorum() | validators(behavior="silent"),
    "validators committed nothing": PLAIN | quorum(leader={}) | validators(behavior="silent"),
    "paid without voting": PLAIN
    | yuma(quorum={}, rating_deadline=9)
    | miners(6, behavior="free_rider")
    | {"validators": [{"count": 5}, {"behavior": "silent"}]},
    "no work and no pay": PLAIN | miners(3, stake=0) | yuma(),
    "never delivered an update": PLAIN | miners(3, latency="9 s") | protocol(deadline=4) | yuma(),
    "no validator has any": PLAIN | yuma() | validators(stake=0),
    "did not arrive in time": PLAIN | yuma(rating_deadline=1) | validators(evaluation_time=9),
    "favour other miners": PLAIN | miners() | yuma() | validators(behavior={"type": "favour", "group": "odd"}),
    "miners that rank well": LEARNING
    | {"rounds": 1}
    | yuma()
    | validators(behavior={"type": "ranking", "by_rank": [1]}),
    "ratings depend on luck": learning(
        data="make_regression",
        model="linear_regression",
        training={"type": "distributed_gradient", "learning_rate": 10},
    )
    | yuma(),
}
