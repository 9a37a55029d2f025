"""deploy.sh with a secret store whose listing and latest version lag behind a write. No member answers here."""

import pathlib
import re

from cloud import mocked_state
from support import PATH, ROOT, attempt, check, script


def check_lagging_secret(cloud, folder):
    """In the folder of the example, whose outputs have the commands that deploy.sh runs."""
    state = mocked_state(["-var=package=main.tf", *["-var=project=my-project"] * (cloud == "gcp")])
    for name, output in state["outputs"].items():
        script(folder / "outputs" / name, str(output["value"]))
    script(folder / "store/lagging", "")
    script(folder / "bin/terraform", '#!/bin/sh\n[ "$1" != output ] || cat "$CLOUD/outputs/$3"\n')
    script(folder / "bin/curl", "#!/bin/sh\nexit 7\n")
    client = folder / "bin" / ("gcloud" if cloud == "gcp" else "aws")
    script(client, f'#!/bin/sh\nexec python3 -B {ROOT}/tests/deploy/cloud.py {client.name} "$@"\n')
    authority = pathlib.Path("authority.pem")

    def deploy():
        return attempt("../../deploy.sh", "--yes",
                       env={"PATH": f"{folder}/bin:{PATH}", "CLOUD": str(folder), "DEPLOY_SECONDS": "0"})

    for run in ("first", "second"):
        authority.unlink(missing_ok=True)
        done = deploy()
        check("does not answer" in done.stderr and authority.read_text() in (folder / "store/secret").read_text(),
              f"{cloud}: the {run} run trusts the stored authority, and waits for the members", done)
        writes = re.findall("versions add|put-secret-value", (folder / "store/asked").read_text())
        check(len(writes) == 1, f"{cloud}: after the {run} run, one authority has been written", writes)
    script(client, '#!/bin/sh\ncase $* in *list*) ;; *) echo "access denied to $2" >&2; exit 1 ;; esac\n')
    done = deploy()
    check(done.returncode == 1 and "cannot read the secret: access denied" in done.stderr,
          f"{cloud}: an unreadable secret is not taken for an empty one", done)
