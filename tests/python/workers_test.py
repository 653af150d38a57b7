# SPDX-License-Identifier: Apache-2.0
"""Workers compute a task object to the same bits, and fail cleanly."""

import concurrent.futures
import multiprocessing.connection
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import unittest
import unittest.mock
import warnings

import stakemine as sm

import cloudpickle  # noqa: F401  Without it, the test is skipped.
import manual_examples
import numpy as np

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow, some_of  # noqa: E402


class Momentum:
    """Each miner keeps a velocity. Workers get this class by value, as they would get one of a notebook."""

    parameters, flops = np.zeros(4), 1e6

    def __init__(self, before=lambda t: None):
        self.before, self.targets = before, np.arange(24.0).reshape(6, 4)

    def train(self, t):
        self.before(t)
        push = self.targets[t.miner] - t.parameters + t.rng.normal(size=4)
        t.state["velocity"] = 0.5 * t.state.get("velocity", 0) + 0.1 * push
        return t.state["velocity"], 1 + t.miner

    def evaluate(self, parameters):
        return {"train_loss": float(np.square(parameters - self.targets).mean())}


def network(task=None, **more):
    miners = [{"count": 5, "speed": {"type": "uniform", "minimum": 1e6, "maximum": 9e6}}, {"count": 1}]
    return {"seed": 1, "rounds": 5, "task": task or Momentum(), "miners": miners, **more}


FEATURES = {
    "nothing": {},
    "sampling": {"/task/training/clients_per_round": 3},
    "attack": {"/miners/1/behavior": "sign_flip", "/aggregation": "coordinate_median"},
    "quorum": {"/protocol/quorum": 0.5},
    "lost messages": {"/faults/loss/rate": 0.3, "/protocol/deadline": "10 s"},
    "gossip": {"/exchange": {"type": "gossip", "size": 2}},
    "compression": {"/exchange/compression": [{"type": "top_k", "share": 0.5}]},
    "privacy": {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 0.1}},
    "asynchronous": {"/protocol/mode": "asynchronous"},
    "audit": {"/protocol/verification": {"type": "audit", "probability": 1}},
}


def meeting_in(folder):
    def meet(t):
        """Returns only after two processes have been here."""
        pathlib.Path(folder, f"{os.getpid()}.pid").touch()
        for _ in range(6000):
            if len(list(pathlib.Path(folder).glob("*.pid"))) >= 2:
                return
            time.sleep(0.01)
        raise TimeoutError("no second worker has got a call")

    return meet


def start_after_the_first(folder):
    """The second process that calls this waits until the first one computes."""
    try:
        pathlib.Path(folder, "first").touch(exist_ok=False)
    except FileExistsError:
        while not list(pathlib.Path(folder).glob("*.pid")):
            time.sleep(0.01)


def check_features(case, executor):
    for name, changes in some_of(FEATURES.items(), 4):
        with case.subTest(name):
            alone = sm.run(network(), set=changes)
            case.assertEqual(sm.run(network(), set=changes, workers=executor).digest, alone.digest)


class State(unittest.TestCase):
    def test_lasts_between_rounds_for_each_miner(self):
        def count(t):
            seen.append((t.round, t.miner, t.state.get("calls", 0)))
            t.state["calls"] = seen[-1][2] + 1

        seen = []
        sm.run(network(Momentum(count)), set={"/miners/1/behavior": "sign_flip"})
        self.assertGreater(len(seen), 30)  # The baselines begin without state, too.
        self.assertEqual({number - calls for number, _, calls in seen}, {1})

    def test_is_that_of_the_round_in_an_audit(self):
        audited = sm.run(network(), set=FEATURES["audit"])
        np.testing.assert_array_equal(audited.parameters, sm.run(network()).parameters)


class Processes(unittest.TestCase):
    def test_give_the_same_digest_with_each_feature(self):
        with concurrent.futures.ProcessPoolExecutor(2, multiprocessing.get_context("spawn")) as executor:
            check_features(self, executor)

    def test_compute_at_the_same_time_and_get_the_object_once(self):
        class Counted(Momentum):
            def __setstate__(self, state):
                vars(self).update(state)
                with open(f"{folder}/received", "a") as log:
                    log.write(f"{os.getpid()}\n")

        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(sm.run(network(Counted(meeting_in(folder))), workers=2).digest, sm.run(network()).digest)
            received = pathlib.Path(folder, "received").read_text().split()
        self.assertEqual((len(received), len({*received} - {str(os.getpid())})), (2, 2))
        self.assertEqual(multiprocessing.active_children(), [])

    def test_get_calls_also_if_they_start_late(self):
        spawn = multiprocessing.get_context("spawn")
        with tempfile.TemporaryDirectory() as folder:
            with concurrent.futures.ProcessPoolExecutor(2, spawn, start_after_the_first, (folder,)) as executor:
                run = sm.run(network(Momentum(meeting_in(folder))), workers=executor)
        self.assertEqual(run.digest, sm.run(network()).digest)

    def test_write_their_files_and_start_processes_as_the_script_does(self):
        class Logging(Momentum):
            def train(self, t):
                if not hasattr(self, "log"):
                    self.log, self.cycle = open(f"{folder}/log", "w"), self  # noqa: SIM115
                print(multiprocessing.get_start_method(), file=self.log)
                return super().train(t)

        with tempfile.TemporaryDirectory() as folder:
            sm.run(network(Logging()), workers=1)
            lines = pathlib.Path(folder, "log").read_text().split()
        self.assertEqual(lines, [multiprocessing.get_start_method()] * 30)

    def test_say_why_they_have_ended(self):
        for end, message in ((sys.exit, r"has called sys.exit\(3\)"), (os._exit, "ended with the status 3")):
            with self.assertRaisesRegex(sm.RunError, message):
                sm.run(network(Momentum(lambda t, end=end: end(3))), workers=1)

    def test_print_what_the_manual_shows(self):
        manual_examples.check_example(self, "code/workers.md")

    def test_pass_on_an_exception_with_its_traceback(self):
        class OwnError(Exception):
            pass

        def fail_in_round_two(t):
            if t.round == 2:
                raise OwnError("no data")

        with self.assertRaises(OwnError) as raised:
            sm.run(network(Momentum(fail_in_round_two)), workers=2)
        error = raised.exception
        self.assertIn("in fail_in_round_two", "".join(traceback.format_exception(type(error), error, None)))

    def test_that_are_killed_end_the_run_which_resumes(self):
        def die(t):
            if t.round == 3:
                os.kill(os.getpid(), signal.SIGKILL)

        with tempfile.TemporaryDirectory() as folder:
            with self.assertRaisesRegex(sm.RunError, "a worker has ended.*resume=True"):
                sm.run(network(Momentum(die)), workers=2, out=f"{folder}/run")
            with self.assertWarnsRegex(RuntimeWarning, "a change of the code"):
                resumed = sm.run(network(), out=f"{folder}/run", resume=True)
        self.assertEqual(resumed.digest, sm.run(network()).digest)

    def test_that_die_within_an_answer_end_the_run(self):
        def die_while_answering(t):
            def send_half(connection, content):
                os.write(connection.fileno(), bytes(content)[: len(content) // 2 + 3])
                os.kill(os.getpid(), signal.SIGKILL)

            multiprocessing.connection.Connection._send = send_half

        with self.assertRaisesRegex(sm.RunError, "a worker has ended"):
            sm.run(network(Momentum(die_while_answering)), workers=2)

    @slow
    def test_end_with_ctrl_c_and_with_a_killed_run(self):
        script = """
import os, signal, time, stakemine as sm
signal.signal(signal.SIGINT, signal.default_int_handler)  # A job in the background ignores it.
class Slow:
    parameters, flops = [0] * 100_000, 1  # A call that waits is larger than a pipe's buffer.
    def train(self, t):
        os.write(1, b"%d\\n" % os.getpid())
        time.sleep(1000)
    def evaluate(self, parameters): return {}
try:
    sm.run({"seed": 1, "rounds": 1, "miners": [{"count": 4}], "task": Slow()}, workers=2)
except sm.Interrupted:
    print("interrupted")
"""
        for send, number, output in ((os.killpg, signal.SIGINT, "interrupted\n"), (os.kill, signal.SIGKILL, "")):
            with self.subTest(number), tempfile.TemporaryDirectory() as folder:
                pathlib.Path(folder, "script.py").write_text(script)  # It has no guard against a second import.
                pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
                with subprocess.Popen([sys.executable, f"{folder}/script.py"], start_new_session=True, **pipes) as run:
                    self.assertEqual(len({run.stdout.readline(), run.stdout.readline()}), 2)
                    send(run.pid, number)
                    printed, errors = run.communicate(timeout=120)  # The pipes stay open while any worker lives.
                self.assertEqual(printed, output)
                self.assertNotIn("Traceback", errors)


class Executors(unittest.TestCase):
    def test_get_the_data_about_once_and_stay_open(self):
        class Counting(concurrent.futures.ThreadPoolExecutor):
            def submit(self, function, job):
                sent.append(len(cloudpickle.dumps(job)))
                return super().submit(function, job)

        sent, task = [], Momentum()
        task.data = np.zeros(100_000)
        with Counting(3) as executor:
            for _ in range(2):
                self.assertEqual(sm.run(network(task), workers=executor).digest, sm.run(network()).digest)
        self.assertEqual(sum(size > task.data.nbytes for size in sent), 2)

    def test_that_are_closed_or_lack_stakemine_say_so(self):
        hide = "import sys; sys.modules['stakemine._workers.worker'] = None"
        with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn"), exec, (hide,)) as pool:
            with self.assertRaisesRegex(sm.RunError, "install stakemine .* on all machines"):
                sm.run(network(), workers=pool)
        with self.assertRaisesRegex(sm.RunError, "the executor was closed"):
            sm.run(network(), workers=pool)

    def test_that_do_not_answer_get_a_warning(self):
        class Silent(concurrent.futures.Executor):
            def submit(self, function, job):
                return concurrent.futures.Future()

        with unittest.mock.patch("stakemine._workers.calls._PROBE_PATIENCE_S", 0), warnings.catch_warnings():
            warnings.simplefilter("error", RuntimeWarning)
            with self.assertRaisesRegex(RuntimeWarning, "none has answered.*has a free worker"):
                sm.run(network(), workers=Silent())

    def test_are_refused_where_they_cannot_work(self):
        lock = threading.Lock()
        for config, workers, message in (
            (network(), 0, "^workers: 0 is not legal"),
            (network(), "all", "Executor"),
            ("quickstart", 2, "built-in models use `threads`"),
            (network(Momentum(lambda t: lock)), 1, "^/task: cannot be sent to workers.*lock"),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(config, workers=workers)

    def test_without_cloudpickle_say_what_to_install(self):
        with unittest.mock.patch.dict(sys.modules, cloudpickle=None):
            with self.assertRaisesRegex(sm.ConfigError, "pip install cloudpickle"):
                sm.run(network(), workers=2)


if __name__ == "__main__":
    unittest.main()
