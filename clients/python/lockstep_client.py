"""A client of Lockstep's store: one file, the standard library, Python 3.10 or later.
docs/how-to/client_libraries.md has a tour.

A write takes effect once, however often it has to be sent; where the client cannot know whether it did, it raises
Unknown and nothing else. It talks to the servers that it was given and to no other. Threads may share a Client.
Keys and values are given as bytes or str. Values come back as bytes, keys as str, with surrogate escapes for what is
no UTF-8.
"""

import base64
import contextlib
import dataclasses
import http.client
import json
import math
import os
import random
import selectors
import socket
import ssl
import threading
import time
import urllib.parse
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

Data = bytes | str
Path = str | os.PathLike[str]
Json = dict[str, Any]

_WATCH_SILENCE = 12.0  # seconds; a member speaks every five
_LOCK_WAIT = 10.0  # seconds of one request for a lock, so that a member that hangs is left


class Error(Exception):
    """Whatever this module raises of the cluster. Unless it is Unknown, nothing was changed."""


class Unknown(Error):
    """The write may have taken effect, or may yet; at most once."""


class Unavailable(Error):
    """No server did it within the timeout."""


class Refused(Error):
    """A server said no, and would say it again. `status` is that of HTTP."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


class ConditionFailed(Refused):
    """The key is not as `if_match` or `if_absent` asked."""


class Fenced(Refused):
    """The lock of that fencing token is not held any more."""


class LeaseEnded(Refused):
    """The lease ran out or was revoked, and its keys are gone."""


class Held(Refused):
    """Somebody else still had the lock when the wait was over."""


class TooOld(Refused):
    """The changes behind that position are forgotten: list anew, and watch after the list's position."""


@dataclasses.dataclass(frozen=True)
class Entry:
    key: str
    value: bytes  # empty in a list without values
    etag: str
    lease: str | None = None

    @property
    def text(self) -> str:
        return self.value.decode()


@dataclasses.dataclass(frozen=True)
class Written:
    etag: str  # also a position, after which one can watch; empty below level 4
    lease: str | None


@dataclasses.dataclass(frozen=True)
class Outcome:
    succeeded: bool  # the conditions held
    position: str  # the ETag of all that was written
    results: list[Entry | None]  # one for each operation of the branch: what a get found, otherwise None
    lease: str | None  # that `ttl` made


@dataclasses.dataclass(frozen=True)
class Change:
    kind: str  # put, append or delete
    key: str
    value: bytes  # of an append, what was appended
    lease: str | None
    expired: bool  # a delete, because the lease ran out


@dataclasses.dataclass(frozen=True)
class Event:
    """All that one entry of the log did to the watched keys."""
    position: str
    changes: list[Change]


class If:
    """Conditions of a transaction."""

    @staticmethod
    def etag(key: Data, etag: str) -> Json:
        return {**_field("key", key), "etag": etag}

    @staticmethod
    def absent(key: Data) -> Json:
        return {**_field("key", key), "absent": True}

    @staticmethod
    def present(key: Data) -> Json:
        return {**_field("key", key), "absent": False}

    @staticmethod
    def value(key: Data, value: Data) -> Json:
        return {**_field("key", key), **_field("value", value)}

    @staticmethod
    def lease(key: Data, lease: "Lease | str") -> Json:
        return {**_field("key", key), "lease": str(lease)}


class Do:
    """Operations of a transaction."""

    @staticmethod
    def get(key: Data) -> Json:
        return _field("get", key)

    @staticmethod
    def put(key: Data, value: Data, lease: "Lease | str | None" = None) -> Json:
        return {**_field("put", key), **_field("value", value), **({} if lease is None else {"lease": str(lease)})}

    @staticmethod
    def append(key: Data, value: Data) -> Json:
        return {**_field("append", key), **_field("value", value)}

    @staticmethod
    def delete(key: Data) -> Json:
        return _field("delete", key)


def _now() -> float:
    """A lease runs out while this machine is suspended, too."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.monotonic()


def _bytes(data: Data) -> bytes:
    return data.encode("utf-8", "surrogateescape") if isinstance(data, str) else data


def _key(data: Data) -> str:
    return _bytes(data).decode("utf-8", "surrogateescape")


def _field(name: str, data: Data) -> Json:
    try:
        return {name: _bytes(data).decode()}
    except UnicodeDecodeError:
        return {f"{name}_base64": base64.b64encode(_bytes(data)).decode()}


def _bytes_in(said: Json, name: str) -> bytes:
    """Empty where there is no such field, or null."""
    encoded = said.get(f"{name}_base64")
    return _bytes(said.get(name) or "") if encoded is None else base64.b64decode(encoded)


def _entry_in(said: Json, key: bytes) -> Entry:
    return Entry(_key(key), _bytes_in(said, "value"), said["etag"], said.get("lease"))


def _change_in(said: Json) -> Change:
    for kind in ("put", "append", "delete"):
        if key := _bytes_in(said, kind):
            return Change(kind, _key(key), _bytes_in(said, "value"), said.get("lease"), said.get("expired", False))
    raise Error(f"a watch told a change that this module does not know, {said}: take that of the servers' version")


def _duration(seconds: float | None) -> str | None:
    return None if seconds is None else f"{math.ceil(seconds * 1000)}ms"


def _target(path: str, name: Data = "", /, **parameters: "Data | int | Lease | None") -> str:
    """A parameter that is None or False is left out, one that is True stands alone."""
    def quoted(data: object) -> str:
        return urllib.parse.quote(data if isinstance(data, bytes) else _bytes(str(data)), safe="/")
    query = [key if value is True else f"{key}={quoted(value)}" for key, value in parameters.items()
             if value is not None and value is not False]
    return path + quoted(name) + ("?" + "&".join(query) if query else "")


def _headers(if_match: str | None = None, if_absent: bool = False, fence: "Lock | str | None" = None) -> dict[str, str]:
    given = {"If-Match": if_match, "If-None-Match": "*" if if_absent else None,
             "Fencing-Token": fence.token if isinstance(fence, Lock) else fence}
    return {name: value for name, value in given.items() if value is not None}


@dataclasses.dataclass
class _Call:
    method: str
    target: str
    body: bytes = b""
    headers: Mapping[str, str] = dataclasses.field(default_factory=dict)
    patience: float | None = None  # with one server, where it is not the client's
    streams: bool = False  # the body of a 200 has no end
    in_doubt: bool = False  # an attempt may have taken effect without saying so


@dataclasses.dataclass
class _Answer:
    server: int
    what: str  # who answered which call, for messages
    sent: float  # when the attempt began that was answered
    response: http.client.HTTPResponse
    body: bytes
    stream: socket.socket | None = None

    @property
    def status(self) -> int:
        return self.response.status

    def json(self) -> Any:
        try:
            return json.loads(self.body)
        except ValueError:
            raise Error(f"{self.what} with {self.body[:80]!r}, which is no JSON: is that Lockstep's API?") from None

    def word(self, name: str) -> str:
        """Of a refusal, which may be a proxy's and no JSON."""
        try:
            return str(json.loads(self.body).get(name, ""))
        except (ValueError, AttributeError):
            return self.body[:200].decode(errors="replace")

    def written(self) -> Written:
        return Written(self.response.getheader("ETag", "").strip('"'), self.response.getheader("Lockstep-Lease"))

    def __str__(self) -> str:
        return f"{self.what} with {self.status}: {self.word('reason') or self.word('outcome')}"

    def refusal(self) -> Refused:
        kinds = {"not_swapped": ConditionFailed, "fenced": Fenced, "held": Held, "too_old": TooOld}
        return kinds.get(self.word("outcome"), Refused)(self.status, str(self))

    def good(self, of_lease: bool = False) -> "_Answer":
        if self.status == 200:
            return self
        raise LeaseEnded(404, str(self)) if of_lease and self.status == 404 else self.refusal()


class _Servers:
    """Brings a call to one server after another until one answers it."""

    def __init__(self, urls: list[str], tls: ssl.SSLContext | None, token: str | None, patience: float) -> None:
        self.urls = [urllib.parse.urlsplit(url if "://" in url else f"{'https' if tls else 'http'}://{url}")
                     for url in urls]
        for url in self.urls:
            if url.scheme not in ("https", "https" if tls else "http") or not url.hostname or url.path.strip("/"):
                raise ValueError(f"{url.geturl()} is no server: say HOST:PORT or https://HOST:PORT, and http:// only "
                                 "without an authority or a certificate")
        if not self.urls:
            raise ValueError("no server is given: say HOST:PORT,… or set LOCKSTEP_SERVERS")
        self.tls = tls or (ssl.create_default_context() if any(url.scheme == "https" for url in self.urls) else None)
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}
        self.patience = patience
        self.preferred = 0  # who answered last
        self.guard = threading.Lock()
        self.idle: list[list[http.client.HTTPConnection]] = [[] for _ in self.urls]

    def close(self) -> None:
        with self.guard:
            for connections in self.idle:
                while connections:
                    connections.pop().close()

    def ask(self, call: _Call, deadline: float, first: int | None = None) -> _Answer:
        """The first answer that another attempt would not change. Raises Unavailable."""
        server = (self.preferred if first is None else first) % len(self.urls)
        troubles: dict[int, str] = {}
        untrusted: set[int] = set()
        forward, attempts = False, 0
        while (left := deadline - _now()) > 0 and len(untrusted) < len(self.urls):
            following, pause = (server + 1) % len(self.urls), 0.0
            try:
                answer = self.attempt(server, call, forward, min(left, call.patience or self.patience))
            except (OSError, http.client.HTTPException) as error:
                troubles[server] = f"{self.urls[server].netloc}: {error or type(error).__name__}"
                if isinstance(error, ssl.SSLCertVerificationError) or "_ALERT_" in str(getattr(error, "reason", "")):
                    untrusted.add(server)
            else:
                if answer.status not in (307, 408, 429, 500, 502, 503, 504):
                    self.preferred = self.preferred if call.streams else server
                    return answer
                troubles[server] = str(answer)
                call.in_doubt |= answer.status in (500, 502, 504)
                if answer.status == 307:
                    # A leader that is not listed, or that failed us, may still be reached by its follower.
                    leader = self.listed(answer.response.getheader("Location", ""))
                    forward = leader is None or leader in troubles
                    following = server if forward or leader is None else leader
                elif answer.status == 429:
                    after = answer.response.getheader("Retry-After", "")
                    following, pause = server, float(after) if after.isdigit() else 1.0
            attempts += 1
            if attempts > len(self.urls):  # everybody was asked: an election takes its time
                pause = max(pause, random.uniform(0.5, 1) * min(0.25, 0.02 * (attempts - len(self.urls))))
            time.sleep(max(0.0, min(pause, deadline - _now())))
            server = following
        remedy = "check the authority and the certificates" if untrusted else "see whether a majority runs"
        raise Unavailable(f"{call.method} {call.target} got no answer; {remedy}. " + "; ".join(troubles.values()))

    def listed(self, location: str) -> int | None:
        place = urllib.parse.urlsplit(location).netloc
        return next((server for server, url in enumerate(self.urls) if url.netloc == place), None)

    def attempt(self, server: int, call: _Call, forward: bool, patience: float) -> _Answer:
        sent, connection = _now(), self.connection(server, patience)
        target = call.target + (("&" if "?" in call.target else "?") + "forward=1" if forward else "")
        what = f"{self.urls[server].netloc} answered {call.method} {call.target}"
        stream, doubted = connection.sock, call.in_doubt
        call.in_doubt = True
        try:
            try:
                connection.request(call.method, target, call.body or None, {**self.headers, **call.headers})
            except (ConnectionError, ssl.SSLEOFError):
                # A body that is too large is refused before it is all sent; without an answer, reading fails too.
                response = connection.getresponse()
                response.will_close = True
            else:
                response = connection.getresponse()
            if call.streams and response.status == 200:
                connection.sock = None  # the stream's from here on
                return _Answer(server, what, sent, response, b"", stream)
            answer = _Answer(server, what, sent, response, response.read())
        except BaseException:
            connection.close()
            raise
        call.in_doubt = doubted
        if response.will_close:
            connection.close()
        else:
            with self.guard:
                self.idle[server].append(connection)
        return answer

    def connection(self, server: int, patience: float) -> http.client.HTTPConnection:
        while True:
            with self.guard:
                if not self.idle[server]:
                    break
                kept = self.idle[server].pop()
            # One that the server has closed would put a write in doubt for nothing.
            with selectors.DefaultSelector() as selector:
                selector.register(kept.sock, selectors.EVENT_READ)
                if not selector.select(0):
                    kept.sock.settimeout(patience)
                    return kept
            kept.close()
        url = self.urls[server]
        made = (http.client.HTTPSConnection(url.netloc, timeout=patience, context=self.tls) if url.scheme == "https"
                else http.client.HTTPConnection(url.netloc, timeout=patience))
        try:
            made.connect()
        except BaseException:
            made.close()
            raise
        return made


@dataclasses.dataclass
class _Session:
    """Has one write under way at a time, so the servers never forget an answer that is still waited for."""
    id: int
    used: float  # not later than the servers' own count of its last use
    serial: int = 0


class Client:
    """`servers` are HOST:PORT or URLs, as a list or with commas. With `authority` or `certificate` (PEM files) it
    speaks HTTPS. These, `key` and `token` default to lockstepctl's variables: LOCKSTEP_SERVERS and so on.

    In seconds: `timeout` of a call with all its attempts, `patience` with one server that is silent, and
    `session_idle` as the members' raft.session_idle.
    """

    def __init__(self, servers: str | Iterable[str] | None = None, *, token: str | None = None,
                 authority: Path | None = None, certificate: Path | None = None, key: Path | None = None,
                 timeout: float = 30, patience: float = 6, session_idle: float = 3600) -> None:
        servers = os.environ.get("LOCKSTEP_SERVERS", "") if servers is None else servers
        urls = [url.strip() for url in (servers.split(",") if isinstance(servers, str) else servers) if url.strip()]
        authority = authority or os.environ.get("LOCKSTEP_AUTHORITY")
        certificate = certificate or os.environ.get("LOCKSTEP_CERTIFICATE")
        tls = ssl.create_default_context(cafile=authority) if authority or certificate else None
        if tls and certificate:
            tls.load_cert_chain(certificate, key or os.environ.get("LOCKSTEP_KEY") or None)
        self._servers = _Servers(urls, tls, os.environ.get("LOCKSTEP_TOKEN") if token is None else token, patience)
        self._timeout, self._session_idle = timeout, session_idle
        self._sessions: list[_Session] = []  # that nobody uses at the moment
        self._guard = threading.Lock()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections that are kept. Watches, leases and locks are closed on their own."""
        self._servers.close()

    def get(self, key: Data) -> Entry | None:
        """Linearizable; None where the key is absent."""
        answer = self._ask(_Call("GET", _target("/v1/kv/", key)))
        if answer.status == 404 and answer.word("outcome") == "missing":
            return None
        written = answer.good().written()
        return Entry(_key(key), answer.body, written.etag, written.lease)

    def put(self, key: Data, value: Data, *, if_match: str | None = None, if_absent: bool = False,
            ttl: float | None = None, lease: "Lease | str | None" = None, fence: "Lock | str | None" = None) -> Written:
        """`if_match` is an ETag, or "*" for any. With `ttl` the key goes after so many seconds, with `lease` when that
        ends. With `fence` it is written only while that lock is held."""
        call = _Call("PUT", _target("/v1/kv/", key, ttl=_duration(ttl), lease=lease), _bytes(value),
                     _headers(if_match, if_absent, fence))
        return self._write(call).good(of_lease=lease is not None).written()

    def append(self, key: Data, value: Data, *, if_match: str | None = None, if_absent: bool = False,
               fence: "Lock | str | None" = None) -> Written:
        call = _Call("PUT", _target("/v1/kv/", key, append=True), _bytes(value), _headers(if_match, if_absent, fence))
        return self._write(call).good().written()

    def delete(self, key: Data, *, if_match: str | None = None, fence: "Lock | str | None" = None) -> None:
        self._write(_Call("DELETE", _target("/v1/kv/", key), headers=_headers(if_match, fence=fence))).good()

    def transaction(self, conditions: Iterable[Json] = (), then: Iterable[Json] = (), otherwise: Iterable[Json] = (), *,
                    ttl: float | None = None, fence: "Lock | str | None" = None) -> Outcome:
        """Conditions come from If, operations from Do. `ttl` gives the puts without a lease one."""
        asked: Json = {"if": [*conditions], "then": [*then], "else": [*otherwise]}
        body = json.dumps(asked if ttl is None else {**asked, "ttl": ttl}, ensure_ascii=False).encode()
        headers = {"Content-Type": "application/json", **_headers(fence=fence)}
        said = self._write(_Call("POST", "/v1/kv:transaction", body, headers)).good(of_lease=True).json()
        results = [_entry_in(result, _bytes_in(operation, "get")) if result["outcome"] == "found" else None
                   for operation, result in zip(asked["then" if said["succeeded"] else "else"], said["results"])]
        return Outcome(said["succeeded"], said["position"], results, said.get("lease"))

    def count(self, prefix: Data = "") -> int:
        return sum(page["count"] for page in self._pages(prefix, count=True))

    def list(self, prefix: Data = "", *, values: bool = True, page: int = 1000) -> "Listing":
        """The keys that begin so, in the order of their bytes. Each page is of one moment."""
        return Listing(self._pages(prefix, values=values, limit=page))

    def watch(self, key: Data | None = None, *, prefix: Data | None = None, after: str | None = None) -> "Watch":
        """Of one key or of a prefix. It has begun when this returns: behind the position `after`, or at the present."""
        if (key is None) == (prefix is None):
            raise ValueError("a watch is of a key or of a prefix: give one of them")
        if after == "":
            raise ValueError("an empty position would hide a gap: a cluster tells ETags from level 4 on, so upgrade it")
        return Watch(self, key, prefix, after)

    def lease(self, ttl: float) -> "Lease":
        """A lease that a thread keeps alive until it is closed."""
        asked = _now()  # the answer may be that to the first attempt
        said = self._write(_Call("POST", _target("/v1/leases", ttl=_duration(ttl)))).good().json()
        return Lease(self, said["lease"], said["ttl_seconds"], asked)

    def lock(self, name: str, *, ttl: float = 10, wait: float = math.inf, note: Data = b"") -> "Lock":
        """Waits for the lock, and raises Held after `wait` seconds. A holder that dies keeps it for `ttl`."""
        end = _now() + wait
        with contextlib.ExitStack() as unless_locked:
            lease = unless_locked.enter_context(self.lease(ttl))
            while True:
                waits = max(0.0, min(end - _now(), _LOCK_WAIT))
                target = _target("/v1/locks/", name, lease=lease, wait=_duration(waits or None))
                call = _Call("POST", target, _bytes(note), patience=waits + self._servers.patience)
                answer = self._servers.ask(call, _now() + waits + self._timeout)
                if answer.word("outcome") != "held" or _now() >= end:
                    break
            lock = Lock(name, answer.good(of_lease=True).json()["token"], lease)
            unless_locked.pop_all()
        return lock

    def _ask(self, call: _Call, first: int | None = None) -> _Answer:
        return self._servers.ask(call, _now() + self._timeout, first)

    def _pages(self, prefix: Data, **parameters: int) -> Iterator[Json]:
        after = None
        while True:
            page = self._ask(_Call("GET", _target("/v1/kv", prefix=prefix, after=after, **parameters))).good().json()
            yield page
            if not (after := _bytes_in(page, "next")):
                return

    def _session(self, deadline: float) -> _Session:
        with self._guard:
            while self._sessions:
                session = self._sessions.pop()
                if _now() - session.used < self._session_idle / 2:
                    return session
        answer = self._servers.ask(_Call("POST", "/v1/sessions"), deadline).good()
        return _Session(answer.json()["session"], answer.sent)

    def _write(self, call: _Call) -> _Answer:
        deadline = _now() + self._timeout
        remedy = "the write may have taken effect; read to find out"
        while True:
            session = self._session(deadline)
            session.serial += 1
            call.headers = {**call.headers, "Idempotency-Key": f"{session.id}.{session.serial}"}
            begun = _now()
            try:
                answer = self._servers.ask(call, deadline)
            except Unavailable as error:
                if call.in_doubt:
                    raise Unknown(f"{remedy}. {error}") from None
                raise
            # What the store decided is the same for every attempt. Other refusals speak of the last one alone.
            decided = answer.status in (200, 404, 412) or answer.word("outcome") == "fenced"
            if answer.status != 410:
                session.used = begun if answer.status == 200 else session.used
                with self._guard:
                    self._sessions.append(session)
            if call.in_doubt and not decided:
                raise Unknown(f"{remedy}. One attempt got no answer, and then {answer}")
            if answer.status != 410:
                return answer


class Listing(Iterator[Entry]):
    """Asks for a page when it gets there. `position` is that of the first one: where a watch goes on."""

    def __init__(self, pages: Iterator[Json]) -> None:
        first = next(pages)
        self.position: str = first["position"]
        self._pages, self._keys = pages, iter(first["keys"])
        self._whole = not _bytes_in(first, "next")

    def __next__(self) -> Entry:
        while (said := next(self._keys, None)) is None:
            if self._whole:
                raise StopIteration
            page = next(self._pages, None)
            if page is None:
                raise Error("this list broke off at an error and is not whole: list anew")
            self._keys, self._whole = iter(page["keys"]), not _bytes_in(page, "next")
        return _entry_in(said, _bytes_in(said, "key"))


class Watch(Iterator[Event]):
    """Every change once and in order, from whichever member can tell it. `position`: all up to there was handed out.

    Raises TooOld when no member that answers has what comes next, and Unavailable when none watches within the
    client's timeout; after that it can be iterated further. Another thread may close it, which ends the iteration.
    """

    def __init__(self, client: Client, key: Data | None, prefix: Data | None, after: str | None) -> None:
        self._client, self._key, self._prefix = client, key, prefix
        self.position = after or ""
        self._server = client._servers.preferred
        self._forgot: set[int] = set()  # servers that lack what comes behind `position`
        self._answer: _Answer | None = None
        self._closed = False
        self._reading = threading.Lock()
        self._guard = threading.Lock()  # of _answer, between close() and the reader
        self._begin()

    def __enter__(self) -> "Watch":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        with self._guard:
            self._closed = True
            if self._answer and self._answer.stream:
                with contextlib.suppress(OSError):  # a connection that has ended has woken its reader already
                    socket.socket.shutdown(self._answer.stream, socket.SHUT_RDWR)
        if self._reading.acquire(blocking=False):  # otherwise the reader does it
            self._hang_up()
            self._reading.release()

    def __next__(self) -> Event:
        with self._reading:
            while not self._closed:
                if self._answer is None:
                    self._begin()
                elif (said := self._hear())["event"] in ("changes", "progress"):
                    if said["position"] != self.position:
                        self._forgot.clear()
                    self.position = said["position"]
                    if said["event"] == "changes":
                        return Event(self.position, [_change_in(change) for change in said["changes"]])
                else:
                    self._leave(said)
            self._hang_up()
            raise StopIteration

    def _begin(self) -> None:
        deadline = _now() + self._client._timeout
        while not self._closed:
            target = _target("/v1/kv" if self._key is None else "/v1/kv/", self._key or "", prefix=self._prefix,
                             watch=True, after=self.position or None)
            answer = self._client._servers.ask(_Call("GET", target, streams=True), deadline, self._server)
            self._server = answer.server
            if answer.stream:
                answer.stream.settimeout(_WATCH_SILENCE)
                with self._guard:
                    self._answer = answer
                said = self._hear()
            elif answer.status == 410:
                said = {"event": "too_old"}
            else:
                raise answer.refusal()
            if said["event"] == "watching":
                self.position = self.position or said["position"]
                return
            self._leave(said)

    def _hear(self) -> Json:
        """The next event; a connection that breaks or is silent is one that `ended`."""
        assert self._answer
        data = b""
        try:
            while (line := self._answer.response.readline()).endswith(b"\n"):
                if line.startswith(b"data:"):
                    data += line[5:]
                elif data and not line.strip():
                    return dict(json.loads(data))
        except (OSError, http.client.HTTPException) as error:
            return {"event": "ended", "reason": str(error)}
        return {"event": "ended", "reason": "the connection was closed"}

    def _leave(self, said: Json) -> None:
        self._hang_up()
        if said["event"] == "too_old":
            # One that was restarted has less than the others.
            again = self._server in self._forgot
            self._forgot.add(self._server)
            if again or len(self._forgot) == len(self._client._servers.urls):
                raise TooOld(410, f"the changes after {self.position} are forgotten: list anew, and watch after that")
        else:
            time.sleep(0.05)  # members without a leader all end it at once
        self._server += 1

    def _hang_up(self) -> None:
        with self._guard:
            if self._answer and self._answer.stream:
                self._answer.response.close()
                self._answer.stream.close()
            self._answer = None


class Lease:
    """Kept alive by a thread until close(), which revokes it. `error` is why the latest keep-alive failed, or None."""

    def __init__(self, client: Client, id: str, ttl: float, asked: float) -> None:
        self.id, self.ttl = id, ttl
        self.error: Error | None = None
        self._client = client
        self._sure_until = asked + ttl
        self._closed = False
        self._changed = threading.Condition()
        threading.Thread(target=self._keep_alive, name=f"lockstep lease {id}", daemon=True).start()

    def __str__(self) -> str:
        return self.id

    def __enter__(self) -> "Lease":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def seconds_left(self) -> float:
        """For which it cannot run out: its time to live from when the last keep-alive was sent that got an answer."""
        return max(0.0, self._sure_until - _now())

    @property
    def may_be_lost(self) -> bool:
        """False again after a keep-alive that gets through: a lease that has ended never comes back."""
        return self.seconds_left == 0

    def wait_for_loss(self, timeout: float = math.inf, *, margin: float = 0) -> bool:
        """True as soon as no more than `margin` seconds are left, False after `timeout`."""
        end = _now() + timeout
        with self._changed:
            while (left := self.seconds_left - margin) > 0:
                if _now() >= end:
                    return False
                self._changed.wait(min(left, end - _now(), 1.0))  # whose clock stands still in a suspension
        return True

    def close(self) -> bool:
        """Its keys go. False where it had ended before. If this raises, it runs out by itself."""
        with self._changed:
            if self._closed:
                return False
            self._closed, self._sure_until = True, -math.inf
            self._changed.notify_all()
        answer = self._client._write(_Call("DELETE", _target("/v1/leases/", self.id)))
        return answer.status != 404 and answer.good().status == 200

    def _keep_alive(self) -> None:
        # A silent server must leave time to ask another one.
        patience = min(self._client._servers.patience, self.ttl / 4)
        due = self._sure_until - self.ttl * 2 / 3
        while not isinstance(self.error, LeaseEnded):
            with self._changed:
                if self._changed.wait_for(lambda: self._closed, due - _now()):
                    return
            call = _Call("POST", _target("/v1/leases/", self.id) + "/keep-alive", patience=patience)
            try:
                sent = self._client._ask(call).good(of_lease=True).sent
                self.error, sure_until, due = None, sent + self.ttl, sent + self.ttl / 3
            except Error as error:
                self.error, due = error, _now() + patience
                sure_until = -math.inf if isinstance(error, LeaseEnded) else self._sure_until
            with self._changed:
                if not self._closed:
                    self._sure_until = sure_until
                self._changed.notify_all()


class Lock:
    """Held until release() or the end of its `with`. `number` grows from holder to holder: for resources elsewhere."""

    def __init__(self, name: str, token: str, lease: Lease) -> None:
        self.name, self.token, self.lease = name, token, lease
        self.number = int(token.rpartition(":")[2].partition(".")[0])

    def __enter__(self) -> "Lock":
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is None:
            self.release()
        else:
            self.lease.close()

    @property
    def may_be_lost(self) -> bool:
        return self.lease.may_be_lost

    def wait_for_loss(self, timeout: float = math.inf, *, margin: float = 0) -> bool:
        return self.lease.wait_for_loss(timeout, margin=margin)

    def release(self) -> None:
        """Raises LeaseEnded where the lock was lost before, since another one may have held it meanwhile."""
        if not self.lease._closed and not self.lease.close():
            raise LeaseEnded(404, f"the lock {self.name} was lost before its release: check what was done under it "
                                  "without its fencing token, and give it a longer ttl")
