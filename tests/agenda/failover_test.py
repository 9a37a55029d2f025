#!/usr/bin/env python3
"""200 people book the same hours in 20 rooms over HTTP, at two coordinators, while nodes are killed."""

import collections
import concurrent.futures
import sys
import threading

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


if __name__ == "__main__":
    sys.exit(run(check_same_hour, members=3, coordinators=2))
