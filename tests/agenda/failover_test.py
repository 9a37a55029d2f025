#!/usr/bin/env python3
"""Three members and two coordinators over HTTP, while nodes are killed: 200 people book the same hours in 20 rooms;
and the leader of each group falls in turn, returns, and is compared with the others."""

import collections
import concurrent.futures
import sys
import threading
import urllib.parse

from common import Caller, check, run, shown, until

PEOPLE = [f"{chr(97 + n * 7 % 26)}{n}" for n in range(200)]
ROOMS = [f"{chr(100 + n)}-room" for n in range(20)]
HOURS = range(8, 13)


def insist(site, token, turn, *call):
    """As the page does: again, and elsewhere, until there is an answer."""
    places = list(site.agenda.values())

    def once():
        places.append(places.pop(0))
        answer = Caller(places[turn % 2], token).ask(*call)
        return answer if answer.status not in (0, 503) else None

    return until(once, 60)


def meet(site, tokens, hour, number, under_way):
    """The guest, where the room was given."""
    name, guest = PEOPLE[number], PEOPLE[(number + hour) % 200]
    if number == 12:
        under_way.set()
    wish = {"name": str(hour), "start": f"2030-01-07T{hour:02}:00", "room": ROOMS[number % 20], "people": [guest]}
    booked = insist(site, tokens[name], number, "POST", "/events", wish)
    check(booked and booked.status in (201, 409), "a booking is made or refused", booked)
    if booked.status != 201:
        return None
    answered = insist(site, tokens[guest], number, "POST", f"/events/{name}~{hour}/answer", {"answer": "accepted"})
    check(answered.status == 200, "its guest answers", answered)
    return guest


def check_same_hour(site):
    tokens = {name: site.enrol(name).authorization for name in PEOPLE}
    for room in ROOMS:
        site.admin.must("POST", "/rooms", {"name": room})
    sold = {}
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        for hour, victims in zip(HOURS, ([1], [2], [3], [4], [1, 2, 3])):
            under_way = threading.Event()
            asked = [pool.submit(meet, site, tokens, hour, number, under_way) for number in range(200)]
            under_way.wait(60)
            for node in victims:
                site.kill(node)
            if len(victims) == 1:
                concurrent.futures.wait(asked)
            for node in victims:
                site.start(node)
            won = {number: one.result() for number, one in enumerate(asked) if one.result()}
            check(sorted(number % 20 for number in won) == list(range(20)), "each room is sold once", won)
            sold |= {f"{PEOPLE[number]}~{hour}": guest for number, guest in won.items()}
            for node in victims:
                site.wait_for(node)
    for place in site.agenda.values():
        seen, told = collections.Counter(), collections.Counter()
        for name, token in tokens.items():
            caller = Caller(place, token)
            seen.update((name, one["id"], one.get("answer")) for one in shown(caller))
            told.update((name, one["event"], one["news"]) for one in caller.must("GET", "/notices?after=0")["notices"])
        for have, own, others, what in ((seen, None, "accepted", "event and answer"),
                                        (told, "answered", "invited", "notice")):
            owed = collections.Counter([*((event.split("~")[0], event, own) for event in sold),
                                        *((guest, event, others) for event, guest in sold.items())])
            check(have == owed, f"each {what} is there once, and no other", (have - owed, owed - have))


def values_at(site, node, keys, query="?consistency=stale"):
    caller = Caller(site.api[node])
    answers = [caller.ask("GET", f"/v1/kv/{urllib.parse.quote(key)}{query}") for key in keys]
    return [(one.status, one.body) for one in answers]


def check_each_leader_falls(site):
    def leaders():
        return site.admin.ask("GET", "/leaders").json().get("leaders", {})

    def is_healthy():
        return site.admin.ask("GET", "/cluster/status").json().get("healthy")

    ana = site.enrol("ana")
    for turn, group in enumerate(("events_a_m", "events_n_z", "groups", "users")):
        check(until(is_healthy), "it is healthy")
        fallen = until(lambda group=group: leaders().get(group))
        site.kill(fallen)
        check(until(lambda fallen=fallen: not {None, fallen} & set(leaders().values() or [None])), "others lead")
        check(is_healthy() is False, "a member is missed")
        zoe = site.enrol(f"zoe{turn}")
        zoe.must("POST", "/groups", {"name": f"team{turn}"})
        zoe.must("POST", "/events", {"name": "e", "start": f"2030-01-0{turn + 1}T09:00", "people": ["ana"]})
        ana.must("POST", f"/events/zoe{turn}~e/answer", {"answer": "accepted"})
        other = Caller(site.agenda[5], ana.authorization)
        check([one["answer"] for one in shown(other)] == ["accepted"] * (turn + 1), "the other coordinator has it")
        site.start(fallen)
        # Until it is ready, other members may answer its stale reads.
        check(until(lambda fallen=fallen: site.status(fallen).get("ready"), 120), "the member catches up")
        keys = [one["key"] for one in Caller(site.api[4]).must("GET", "/v1/kv")["keys"]]
        check(len(keys) == 2 + 6 * (turn + 1), "there are no other keys", keys)
        true = [(200, value) for _, value in values_at(site, 4, keys, "")]
        check(until(lambda keys=keys, true=true: all(values_at(site, node, keys) == true for node in (1, 2, 3))),
              "all replicas become equal")
    site.kill(2)
    site.kill(3)
    check(values_at(site, 1, keys) == true, "those answers are a member's own")
    check(ana.ask("POST", "/events", {"start": "2030-02-01T09:00"}).status == 503, "a minority takes no event")


if __name__ == "__main__":
    sys.exit(run(check_same_hour, check_each_leader_falls, members=3, coordinators=2))
