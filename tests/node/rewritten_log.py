"""Damage that no checksum reveals."""

import pathlib

from cluster import Cluster, until
from members_test import stop
from node_test import check

CRC_32C_POLYNOMIAL = bytes.fromhex("f176ec0501")


def rewrite(cluster: Cluster, node: int, text: bytes) -> None:
    """Changes `text` in the member's log. Adding the polynomial leaves every checksum as it is."""
    changed = bytes(a ^ b for a, b in zip(text, CRC_32C_POLYNOMIAL.ljust(len(text), b"\0")))

    def segments() -> list[pathlib.Path]:
        return [path for path in cluster.data(node).glob("segment-????????") if text in path.read_bytes()]
    check(until(segments), f"member {node} has stored {text!r}")
    stop(cluster, node)
    for path in segments():
        path.write_bytes(path.read_bytes().replace(text, changed))
    cluster.start(node)
