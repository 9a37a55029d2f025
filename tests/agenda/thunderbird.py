"""Thunderbird without a window, steered through Marionette: its own CalDAV client, as its calendar views call it."""

import json
import os
import socket
import subprocess

from common import free_ports, until

# It reaches nothing that has a name, and asks nobody anything.
PREFERENCES = {"network.dns.disabled": True, "offline.autoDetect": False, "network.manage-offline-status": False,
               "mail.provider.suppress_dialog_on_startup": True, "mail.shell.checkDefaultClient": False,
               "mailnews.start_page.enabled": False, "datareporting.policy.dataSubmissionEnabled": False,
               "signon.rememberSignons": True, "calendar.alarms.show": False, "calendar.alarms.playsound": False,
               "calendar.timezone.useSystemTimezone": False, "calendar.timezone.local": "Europe/Madrid"}
PRELUDE = """
const load = name => ChromeUtils.importESModule(`resource:///modules/${name}.sys.mjs`);
const {cal} = load('calendar/calUtils'), {CalEvent} = load('CalEvent');
const calendar = cal.manager.getCalendars().find(one => one.type == 'caldav');
const time = text => cal.createDateTime(text), given = arguments[0];
const loaded = begin => new Promise(done => {
  const others = 'StartBatch EndBatch AddItem ModifyItem DeleteItem Error PropertyChanged PropertyDeleting'.split(' ');
  const observer = {QueryInterface: ChromeUtils.generateQI(['calIObserver']), onLoad(which) {
    if (which.type == 'caldav') { cal.manager.removeCalendarObserver(observer); done(); }
  }, ...Object.fromEntries(others.map(name => [`on${name}`, () => {}]))};
  cal.manager.addCalendarObserver(observer);
  begin();
});
"""


class Thunderbird:
    def __init__(self, profile):
        port = free_ports(1)[0]
        profile.mkdir()
        (profile / "user.js").write_text("".join(f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for
                                                 name, value in {**PREFERENCES, "marionette.port": port}.items()))
        self.port, self.profile, self.process, self.stream = port, profile, None, None

    def __enter__(self):
        with open(self.profile / "output", "ab") as output:
            self.process = subprocess.Popen(
                ["thunderbird", "--headless", "--marionette", "--no-remote", "--profile", self.profile],
                env={**os.environ, "HOME": str(self.profile), "MOZ_REMOTE_ALLOW_SYSTEM_ACCESS": "1"},
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            until(self.connect, 120)
            self.hear()
            self.ask("WebDriver:NewSession", timeouts={"script": 120_000})
            self.ask("Marionette:SetContext", value="chrome")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def connect(self):
        try:
            self.stream = socket.create_connection(("127.0.0.1", self.port), 150).makefile("rwb")
        except ConnectionRefusedError:
            return False
        return True

    def hear(self):
        length = b""
        while (digit := self.stream.read(1)).isdigit():
            length += digit
        return json.loads(self.stream.read(int(length)))

    def ask(self, command, **parameters):
        text = json.dumps([0, 1, command, parameters]).encode()
        self.stream.write(b"%d:%b" % (len(text), text))
        self.stream.flush()
        _, _, error, result = self.hear()
        if error:
            raise RuntimeError(f"Thunderbird: {error['message']}\n{(self.profile / 'output').read_text()[-2000:]}")
        return result

    def do(self, script, given=None):
        """The body of an async function, which has the names of PRELUDE."""
        return self.ask("WebDriver:ExecuteScript", script=f"{PRELUDE} return (async () => {{ {script} }})();",
                        args=[given], sandbox="system")["value"]

    def subscribe(self, name, password, location):
        """As its dialog for a new calendar does; the addresses of those that it has found."""
        return self.do("""
            const found = await cal.provider.detection.providers.get('caldav').detectCalendars(...given, true);
            found[0].setProperty('cache.enabled', true);
            await loaded(() => cal.manager.registerCalendar(found[0]));
            return found.map(one => one.uri.spec);""", [name, password, location])

    def shown(self):
        """After a synchronization: of each instance the start in UTC, the title and the attendees' answers."""
        return self.do("""
            await loaded(() => calendar.refresh());
            const filter = Ci.calICalendar.ITEM_FILTER_TYPE_EVENT | Ci.calICalendar.ITEM_FILTER_CLASS_OCCURRENCES;
            const all = await calendar.getItemsAsArray(filter, 0, time('20300101T000000Z'), time('20310101T000000Z'));
            return all.map(one => [one.startDate.getInTimezone(cal.dtz.UTC).icalString, one.title,
              ...one.getAttendees().map(guest => `${guest.id.slice(7).split('@')[0]} ${guest.participationStatus}`)
            ].join(', ')).sort();""")

    def add(self, lines):
        return self.do("return (await calendar.addItem(new CalEvent(given))).id;",
                       f"BEGIN:VEVENT\n{lines}\nEND:VEVENT\n".replace("\n", "\r\n"))

    def change(self, uid, script):
        """The script changes `event`."""
        self.do(f"""const before = await calendar.getItem(given), event = before.clone();
                    {script}
                    await calendar.modifyItem(event, before);""", uid)

    def delete(self, uid):
        self.do("await calendar.deleteItem(await calendar.getItem(given));", uid)
