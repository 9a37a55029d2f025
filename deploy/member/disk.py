"""The member's own disk becomes its data folder. One on which blkid finds anything is never formatted."""

import os
import pathlib
import subprocess

from system import DATA, NotYet, Wrong, put, run

FSTAB = pathlib.Path("/etc/fstab")
# Without its disk the node would begin an empty log on the boot disk.
GUARD = pathlib.Path("/etc/systemd/system/lockstepd.service.d/disk.conf")
NOTHING_FOUND = 2


def signatures(device: pathlib.Path) -> dict[str, str]:
    with open(device, "rb") as disk:  # blkid says the same of a disk that is blank and of one that it cannot read
        disk.read(1 << 20)
    probe = subprocess.run(["blkid", "--probe", "--output", "export", device], capture_output=True, text=True)
    if probe.returncode not in (0, NOTHING_FOUND):
        raise Wrong(f"blkid cannot tell what {device} holds; look at it. {probe.stderr.strip()}")
    return dict(line.split("=", 1) for line in probe.stdout.splitlines())


def mount_disk(device: pathlib.Path) -> None:
    """systemd gives the files to the service's user at its start, whatever number that had on the machine before."""
    GUARD.parent.mkdir(exist_ok=True)
    if put(GUARD, f"[Unit]\nConditionPathIsMountPoint={DATA}\n"):
        run("systemctl", "daemon-reload")
    if os.path.ismount(DATA):
        return
    if not device.exists():
        raise NotYet(f"the disk {device} is not attached")
    if any(DATA.iterdir()):
        raise Wrong(f"{DATA} has files, which the disk would hide; move them onto {device}, or away")
    if not signatures(device):
        run("mkfs.ext4", "-q", "-m", "0", "-L", "lockstep", device)
    kind = signatures(device).get("TYPE")
    if kind not in ("ext4", "xfs"):
        raise Wrong(f"{device} holds {kind or 'partitions'}, and is left alone; attach a blank disk, or a member's")
    # nofail: the machine boots without its disk, so that somebody can look.
    others = [line for line in FSTAB.read_text().splitlines() if line.split()[1:2] != [str(DATA)]]
    put(FSTAB, "\n".join([*others, f"{device} {DATA} {kind} noatime,nofail,x-systemd.growfs 0 2"]) + "\n")
    run("systemctl", "daemon-reload")
    run("mount", DATA)
