#!/usr/bin/env python3
"""Newcomers, subfolders and many operations at once, from outside: file_network_test.py BUILD_FOLDER."""

import concurrent.futures
import json
import pathlib
import shutil
import sys
import tempfile
from urllib.parse import quote

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, until  # noqa: E402
from files_test import arrives, fetch, fetches, get, index, names, neighbours, owners, put, settle, shared  # noqa: E402
from node_test import ask, check, report  # noqa: E402

OPERATOR = {"Authorization": "Bearer " + TOKEN}
LOGIN = "/v1/directory/login"


def words(node):
    """Member 2 takes little at a time, and listens for long."""
    narrow = "--files.max_searches 1 --files.max_fetches 1 --files.max_queued 1 --files.answers_within 60s"
    return ["--files.mode", "on", *(narrow.split() if node == 2 else ["--files.first_searches", "2"])]


def end_of(cluster, node, name):
    return until(lambda: next((one for one in fetches(cluster, node)["ended"] if one["name"] == name), {}))


def check_newcomers(cluster):
    for node, at in ((3, 1), (4, 2)):  # one of the two does not lead
        cluster.joins[node] = ["--join", cluster.api[at], "--join_as", cluster.place(node)[2:]]
        cluster.start(node)
    settle(cluster)
    everybody = [{"node": node, "address": api, "present": True} for node, api in cluster.api.items()]
    check(until(lambda: all(get(cluster, node, "/v1/directory")["members"] == everybody for node in cluster.api)),
          "all know the addresses of all")
    free = cluster.place(5)[2:]
    for body, headers, status in (({"address": free}, {}, 401), ({"address": cluster.api[3]}, OPERATOR, 200),
                                  ({"address": free, "id": 3}, OPERATOR, 409), ({"address": "x"}, OPERATOR, 400),
                                  ({"address": free, "id": 2**32 + 5}, OPERATOR, 400), ([], OPERATOR, 400),
                                  ({"address": f"{cluster.peer[1]}/{cluster.api[5]}"}, OPERATOR, 409)):
        answer = ask(cluster.api[1], "POST", LOGIN, json.dumps(body), headers)
        check(answer.status == status, f"login {body}: {status}", answer)
    alone = json.dumps({"address": free})
    added = until(lambda: ask(cluster.api[3], "POST", LOGIN, alone, OPERATOR).json().get("join"))
    check(added and added[0]["id"] == 5, "an address alone gets an id, at a newcomer as well", added)
    cluster.kill(3)
    cluster.kill(4)
    shutil.rmtree(cluster.data(4))
    cluster.start(3)
    cluster.start(4)
    settle(cluster)


def check_leaving(cluster):
    check(ask(cluster.api[3], "POST", "/v1/admin/logout", "", OPERATOR).json().get("logged_in") is False, "logs out")
    check(until(lambda: neighbours(cluster, 1) == [2, 4]), "the others know it")
    check(fetch(cluster, 3, "a").status == 409, "who is logged out says so")
    check(ask(cluster.api[3], "POST", LOGIN).status == 401, "not anybody brings it back")
    ask(cluster.api[3], "POST", LOGIN, "", OPERATOR)
    settle(cluster)


def check_subfolders(cluster):
    song = "Música/1978/Canción.mp3"
    (shared(cluster, 1) / song).parent.mkdir(parents=True)
    for name in (song, "Música/readme", "Música/1978/readme"):
        put(cluster, 1, name, name.encode())
    check(song in index(cluster, 1).json()["added"], "subfolders are indexed")
    check(owners(cluster, 3, "name=" + quote("CANCIÓN.MP3")) == [1], "found without folders, in any case")
    check(owners(cluster, 3, "words=" + quote("MÚSICA mp3")) == [1], "and by the words of its folders")
    for node, name in ((3, song), (4, "canción.mp3")):
        fetch(cluster, node, quote(name))
        arrives(cluster, node, name, song.encode(), name)
    check(ask(cluster.api[3], "GET", "/v1/files/" + quote("CANCIÓN.mp3")).body == song.encode(), "and read")
    fetch(cluster, 3, "readme")
    check("say which" in end_of(cluster, 3, "readme").get("reason", ""), "a name of two files is not guessed")
    outside = cluster.folder / "outside"
    outside.mkdir()
    (shared(cluster, 4) / "Música").symlink_to(outside)
    check(fetch(cluster, 4, quote(song)).status == 409, "nothing is fetched through a link")
    for name in ("a/../../b", "a//b", f"{outside}/b", b"\xff"):
        check(fetch(cluster, 4, quote(name, safe="")).status == 400, f"{name!r} is no name")
    shutil.move(shared(cluster, 1) / "Música", outside)
    (shared(cluster, 1) / "Música").symlink_to(outside / "Música")
    check(ask(cluster.api[1], "GET", "/v1/files/" + quote(song)).status == 503, "a folder that became a link is shut")


def check_at_once(cluster):
    wanted = [f"file-{number}" for number in range(12)]
    for number, name in enumerate(wanted):
        put(cluster, 1, name, bytes([max(number, 2)]) * 100_000)  # three are one content
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        check({one.status for one in pool.map(lambda _: index(cluster, 1), wanted)} == {200}, "indexings at once")
    check({fetch(cluster, 3, name).status for name in ["nothing", "nothing", *wanted]} == {202}, "fetches queue")
    check(until(lambda: set(wanted) <= set(names(cluster, 3))), "and all arrive", fetches(cluster, 3))
    check(end_of(cluster, 3, "nothing").get("reason") == "nobody has it", "but for what nobody has")


def check_late_hits_and_too_many(cluster):
    ask(cluster.api[3], "POST", "/v1/admin/faults", '{"pause_ms": 1000}', OPERATOR)
    first = get(cluster, 2, "/v1/search?name=file-5")
    check(first["sources"] and first["listening"], "a search answers while it listens", first)
    check(until(lambda: sorted(owners(cluster, 2, "query=" + first["query"])) == [1, 3]), "and hears who is late")
    check(ask(cluster.api[2], "GET", "/v1/search?query=x").status == 404, "no such query")
    check([fetch(cluster, 2, name).status for name in "abc"] == [202, 202, 503], "a fetch too many is 503")
    check([one["state"] for one in fetches(cluster, 2)["under_way"]] == ["searching", "queued"], "the queue is shown")
    with concurrent.futures.ThreadPoolExecutor(33) as pool:
        asked = [pool.submit(ask, cluster.api[2], "GET", "/v1/search?name=a") for _ in range(33)]
        answer = next(concurrent.futures.as_completed(asked)).result()
        check(answer.status == 503 and answer.headers["Retry-After"], "and so is a search too many", answer)
        cluster.kill(2)


def main():
    with tempfile.TemporaryDirectory(prefix="lockstep-network-") as folder:
        with Cluster(pathlib.Path(sys.argv[1]) / "lockstepd", pathlib.Path(folder), size=2, words=words) as cluster:
            for part in (check_newcomers, check_leaving, check_subfolders, check_at_once, check_late_hits_and_too_many):
                part(cluster)
    return report()


if __name__ == "__main__":
    sys.exit(main())
