"""Compares the native module with its twins in plain Python. LOCKSTEP_NATIVE names the module, or is "off".

    twins.py values SEEDS      fails if the module encodes, decodes or copies a value differently
    twins.py steps SEEDS FILE  prints the answers of the protocol in FILE to seeded commands
"""

import collections
import gc
import json
import os
import random
import sys

from lockstep._internal import copying, encoding, layouts, native
from lockstep._internal.program import Program
from odd_values import Generator, structure


def compare_value(module, generator, value, handled):
    codec = encoding.codec_of(type(value))
    if (payload := module.payload(value)) is None:
        return
    assert payload == codec.payload(value), value
    handled["payload"] += 1
    if (copied := module.copy(value)) is not None:
        assert structure([value, copied], {}) == structure([value, copying.copy_of(value)], {}), value
        handled["copy"] += 1
    body = payload.partition('"body":')[2]
    backwards = encoding.dumps(dict(reversed(json.loads(body).items())))
    for text in (body, backwards, *(generator.damaged(body) for _ in range(4))):
        if (decoded := module.decode(codec.kind, text, False)) is not None:
            assert structure(decoded, {}) == structure(codec.decode(json.loads(text)), {}), text
            handled["decode"] += text == body
        if module.decode(codec.kind, text, True) is not None:
            assert codec.accepts(json.loads(text)), text
            handled["accept"] += text == body


def compare_values(module, seeds):
    handled = collections.Counter()
    for seed in range(seeds):
        generator = Generator(random.Random(seed))
        kind = generator.dataclass()
        for oddness in (0, 0, 0.05, 0.2, 0.5):
            if type(value := generator.value(kind, oddness)) is kind:
                compare_value(module, generator, value, handled)
    assert len(handled) == 4 and min(handled.values()) > seeds, f"the module declines too much: {handled}"
    encoding.codec_of.cache_clear()
    layouts.layouts.clear()


def commands(generator, program):
    """Each machine's handlers draw their effects from a generator of their own."""
    draw, kinds = generator.random, sys.modules.get("__protocol__")
    for node in (1, 2):
        yield {"op": "create", "machine": node, "node": node, "seed": draw.getrandbits(32), "config": {}}
        yield {"op": "observe", "machine": node}
        yield {"op": "step", "machine": node, "now": 0, "event": "started", "records": []}
    yield {"op": "check", "groups": [[1, 2]]}
    for now in range(40):
        if now == 20:
            yield {"op": "corrupted", "node": 2}
        head = [node := draw.choice([1, 2]), now, draw.random() < 0.5]
        runtime = program.session.machines[node]._lockstep
        try:
            payload = json.loads("{" + encoding.payload_of(generator.value(draw.choice(kinds.KINDS), 0.03)) + "}")
            origin = draw.choice([1, 2, str(now)])
            yield [*head, payload["type"] if draw.random() < 0.95 else "unknown", origin, payload["body"]]
        except (AttributeError, RecursionError, TypeError, ValueError):  # the value is too odd to be sent
            yield [*head, draw.choice([*runtime.timers, "unset"])]
        yield [*head, draw.choice([*runtime.timers, draw.randint(runtime.durable, runtime.written)])]


def answers(seeds, path):
    program = Program(path, lambda name, payload: 0)
    for seed in range(seeds):
        os.environ["SEED"] = str(seed)
        program.respond(b'{"op":"open","nodes":3,"checks":%s,"traced":false}' % (b"true" if seed % 3 else b"false"))
        for command in commands(Generator(random.Random(seed)), program):
            yield program.respond(encoding.dumps(command).encode())


def require_no_leak(work):
    """A leak grows with each repetition. Python's own caches fill up, or vary by a few blocks."""
    blocks = []
    for _ in range(4):
        work()
        sys._clear_type_cache()
        for clear in sys.modules["typing"]._cleanups:
            clear()
        gc.collect()
        gc.collect()
        blocks.append(sys.getallocatedblocks())
    assert min(after - before for before, after in zip(blocks, blocks[1:])) < 20, blocks


if __name__ == "__main__":
    count = int(sys.argv[2])
    if sys.argv[1] == "values":
        loaded = native.load(os.environ["LOCKSTEP_NATIVE"])
        compare_values(loaded, count)
        require_no_leak(lambda: compare_values(loaded, 25))
    else:
        native.install(Program)
        assert native.module or os.environ["LOCKSTEP_NATIVE"] == "off", native.problem
        print(*answers(count, sys.argv[3]), sep="\n")
        if native.module:
            require_no_leak(lambda: list(answers(3, sys.argv[3])))
