#!/usr/bin/env python3
"""Downloads that users, sources and disks disturb: downloads_test.py BUILD_FOLDER.

Member 3 fetches. A library in front of libc makes the disk of its shared folder hang or run full, and leaves its log
alone.
"""

import concurrent.futures
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from files_test import CHUNK, arrives, fetch, fetches, get, index, metric, names, put, settle, shared  # noqa: E402
from files_test import under_way  # noqa: E402
from members_test import run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

# While the file "hang" or "full" lies beside the shared folder, the files in the folder behave that way.
DISK = r"""
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int has(int fd, const char* fault) {
  char link[64], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  char* const folder = readlink(link, path, sizeof path - 8) > 0 ? strstr(path, "/files/shared/") : NULL;
  if (folder) strcpy(folder + strlen("/files/"), fault);
  return folder && access(path, F_OK) == 0;
}
ssize_t pread(int fd, void* bytes, size_t size, off_t at) {
  while (has(fd, "hang")) usleep(10000);
  return syscall(SYS_pread64, fd, bytes, size, at);
}
ssize_t preadv2(int fd, const struct iovec* parts, int count, off_t at, int flags) {
  return has(fd, "hang") ? (errno = EAGAIN, -1) : syscall(SYS_preadv2, fd, parts, count, at, 0L, flags);
}
ssize_t pwrite(int fd, const void* bytes, size_t size, off_t at) {
  while (has(fd, "hang")) usleep(10000);
  return has(fd, "full") ? (errno = ENOSPC, -1) : syscall(SYS_pwrite64, fd, bytes, size, at);
}
"""


def words(node):
    return ["--files.mode", "on", "--files.answers_within", "1 s", "--files.settles_after", "20 ms",
            "--files.window", "2", "--files.max_fetches", "1"]


def delay(cluster, milliseconds):
    """Of what member 1 sends to member 3."""
    fault = json.dumps({"peer": 3, "direction": "out", "delay_ms": milliseconds})
    answer = ask(cluster.api[1], "POST", "/v1/admin/faults", fault, {"Authorization": "Bearer " + TOKEN})
    check(answer.status == 200, "the delay is set", answer)


def offer(cluster, node, name, chunks):
    content = random.randbytes(chunks * CHUNK)
    (shared(cluster, node) / name).parent.mkdir(exist_ok=True)
    put(cluster, node, name, content)
    index(cluster, node)
    return content


def begin(cluster, name):
    """Starts a fetch that would take ten seconds, and returns the content once a chunk is there."""
    content = offer(cluster, 1, name, 200)
    settle(cluster)
    delay(cluster, 100)
    check(until(lambda: get(cluster, 3, f"/v1/search?name={name}").get("sources")), f"{name} is found")
    check(fetch(cluster, 3, name).status == 202, f"{name} is fetched")
    check(until(lambda: under_way(cluster, 3, name).get("here")), f"{name} begins to arrive", fetches(cluster, 3))
    return content


def end_of(cluster, name):
    return until(lambda: next((one for one in fetches(cluster, 3).get("ended", []) if one["name"] == name), {}))


def check_fails(cluster, name, reason):
    delay(cluster, 0)
    end = end_of(cluster, name)
    check(end.get("outcome") == "failed" and reason in end["reason"], f"{name}: the fetch fails and says why", end)
    check(until(lambda: not parts(cluster)), f"{name}: no partial file is left", parts(cluster))


def parts(cluster):
    return list(shared(cluster, 3).glob(".part-*"))


def cancel(cluster, name):
    return ask(cluster.api[3], "DELETE", f"/v1/files/{name}/fetch")


def problem(cluster):
    return get(cluster, 3, "/v1/directory").get("problem") or ""


def check_own_files_survive(cluster):
    begin(cluster, "report")
    put(cluster, 3, "report", b"mine")
    check_fails(cluster, "report", "report appeared")
    check((shared(cluster, 3) / "report").read_bytes() == b"mine", "the user's file survives")

    own = bytes(len(begin(cluster, "thesis")))
    cluster.kill(3)
    (shared(cluster, 3) / ".part-thesis").unlink()
    put(cluster, 3, "thesis", own)
    cluster.start(3)
    check_fails(cluster, "thesis", "thesis appeared")
    check((shared(cluster, 3) / "thesis").read_bytes() == own, "also one of the same size, after a restart")


def check_names_that_differ_in_case(cluster):
    contents = {name: offer(cluster, 1, name, 3) for name in ("song", "Song")}
    settle(cluster)
    for name in contents:
        fetch(cluster, 3, name)
    check([end_of(cluster, name).get("outcome") for name in contents] == ["done"] * 2
          and all(ask(cluster.api[3], "GET", f"/v1/files/{name}").body == one for name, one in contents.items()),
          "each name gets its own content", fetches(cluster, 3))
    fetch(cluster, 3, "SONG")
    check_fails(cluster, "SONG", "say which")


def check_cancelling(cluster):
    ctl = Ctl(pathlib.Path(cluster.program).parent / "lockstepctl", [cluster.api[3]])
    content = begin(cluster, "film")
    fetch(cluster, 3, "queued")
    check(cancel(cluster, "queued").status == 200, "a queued fetch is cancelled")
    answer = ctl("files", "cancel", "film")
    check(answer.code == 0 and not parts(cluster), "a running one too, and its partial file is gone", answer)
    check([end_of(cluster, name).get("outcome") for name in ("queued", "film")] == ["cancelled"] * 2, "both are listed")
    check(cancel(cluster, "film").status == 404, "nothing is left to cancel")
    cluster.kill(3)
    cluster.start(3)
    check(until(lambda: fetches(cluster, 3).get("under_way") == []), "a restart resumes neither", fetches(cluster, 3))
    settle(cluster)
    delay(cluster, 0)
    fetch(cluster, 3, "film")
    arrives(cluster, 3, "film", content, "a cancelled file that is fetched again")


def check_sources(cluster):
    begin(cluster, "draft")
    newest = offer(cluster, 1, "draft", 2)
    arrives(cluster, 3, "draft", newest, "the new version of a file", seconds=30)

    content = begin(cluster, "stalled")
    offer(cluster, 2, "note", 1)
    cluster.kill(1)
    fetch(cluster, 3, "note")
    check(end_of(cluster, "note").get("outcome") == "done" and under_way(cluster, 3, "stalled"),
          "a fetch without a source holds no slot", fetches(cluster, 3))
    cluster.start(1)
    arrives(cluster, 3, "stalled", content, "a fetch whose source returns")


def check_lost_files(cluster):
    begin(cluster, "deleted")
    (shared(cluster, 3) / ".part-deleted").unlink()
    check_fails(cluster, "deleted", "deleted or replaced")

    begin(cluster, "moved")
    old = shared(cluster, 3).rename(cluster.folder / "old")
    check_fails(cluster, "moved", "deleted or replaced")
    check(until(lambda: not list(old.glob(".part-*"))), "nor in the former folder")
    check(until(lambda: not names(cluster, 3) and "cannot be opened" in problem(cluster)), "the loss is noticed")
    check([index(cluster, 3).status, fetch(cluster, 3, "moved").status] == [503, 503], "and nothing is done without it")
    (cluster.folder / "new").mkdir()
    (cluster.folder / "new" / "mounted").write_bytes(b"x")
    (cluster.folder / "new").rename(shared(cluster, 3))
    check(until(lambda: names(cluster, 3) == ["mounted"]), "a new folder is indexed", names(cluster, 3))


def check_bad_disks(cluster):
    full, hang = (shared(cluster, 3).parent / name for name in ("full", "hang"))
    begin(cluster, "unfinished")
    full.touch()
    check(until(lambda: "full" in problem(cluster)), "a full disk is reported")
    check(fetch(cluster, 3, "another").status == 507, "and takes no new fetch")
    check(cancel(cluster, "unfinished").status == 200 and not parts(cluster), "but a fetch can be cancelled")
    full.unlink()
    check(until(lambda: not problem(cluster)), "the problem is over")

    received = metric(cluster, 3, "lockstep_files_received_bytes_total")
    content = begin(cluster, "patient")
    full.touch()
    check(until(lambda: "full" in problem(cluster)), "the disk is full again")
    hang.touch()
    full.unlink()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        download = pool.submit(ask, cluster.api[3], "GET", "/v1/files/mounted", timeout=60)
        check(until(lambda: ask(cluster.api[3], "PUT", "/v1/kv/a?forward=1", "1").status == 200),
              "the store works while the disk hangs")
        check(until(lambda: "does not respond" in problem(cluster)), "a hung disk is reported", problem(cluster))
        check(fetch(cluster, 3, "another").status == 503, "and takes no new fetch")
        hang.unlink()
        check(download.result().body == b"x", "a client's download goes on afterwards")
    delay(cluster, 0)
    arrives(cluster, 3, "patient", content, "a fetch that waited for its disk")
    received = metric(cluster, 3, "lockstep_files_received_bytes_total") - received
    check(received <= len(content) + 4 * CHUNK, "hardly a chunk came twice", received)

    content = begin(cluster, "checked")
    cluster.kill(3)
    hang.touch()
    cluster.start(3)
    check(until(lambda: "being checked" in problem(cluster)), "a slow check of partial files delays no start")
    check(ask(cluster.api[3], "GET", "/v1/fetches").status == 503, "the fetches are not listed as absent meanwhile")
    hang.unlink()
    delay(cluster, 0)
    arrives(cluster, 3, "checked", content, "a fetch after a slow check")


def check_downloads(program, _, folder):
    library = folder / "disk.so"
    subprocess.run([shutil.which("cc") or "clang", "-shared", "-fPIC", "-xc", "-o", library, "-"], input=DISK.encode(),
                   check=True)
    preload = {"LD_PRELOAD": str(library),
               "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}
    with unittest.mock.patch.dict(os.environ, preload), Cluster(program, folder, words=words) as cluster:
        settle(cluster)
        for part in (check_own_files_survive, check_names_that_differ_in_case, check_cancelling, check_sources,
                     check_lost_files, check_bad_disks):
            part(cluster)


if __name__ == "__main__":
    sys.exit(run_all(check_downloads))
