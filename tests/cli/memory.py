"""Large and long simulations fit in a limited address space."""

import json
import pathlib
import resource


def run_within(context, megabytes, scenario):
    def limit():
        resource.setrlimit(resource.RLIMIT_DATA, (megabytes << 20, megabytes << 20))

    # The address sanitizer reserves terabytes.
    sanitized = b"__asan_init" in pathlib.Path(context.program.path).read_bytes()
    with context.scratch() as folder:
        (folder / "large.json").write_text(json.dumps({"format": 1, "network": {"latency": "5 ms"}, **scenario}))
        answer = context.program.run("run", "large.json", "--fabric", "loop", "--no-write", "--quiet", cwd=folder,
                                     limit=600, preexec_fn=None if sanitized else limit)
        context.checks.equal(answer.code, 0, f"{scenario['title']} fits in {megabytes} MB", answer)


def check_view_change(context):
    run_within(context, 80, {
        "title": "A view change of 31 replicas", "protocol": "pbft", "nodes": 31, "duration": "2 s",
        "workload": {"clients": 1, "operations": 22}, "faults": [{"at": "500 ms", "crash": "n1"}],
        "expect": {"sometimes": ["request_reproposed"]}})


def check_long_chain(context):
    run_within(context, 30, {
        "title": "A chain of 8000 blocks", "protocol": "hotstuff", "nodes": 4, "duration": "81 s",
        "expect": {"figures": {"commits": "> 8000"}}})


CHECKS = (check_view_change, check_long_chain)
