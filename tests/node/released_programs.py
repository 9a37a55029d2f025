"""The programs of the releases were built for Debian 12 on x86-64, and need its shared libraries."""

import ctypes
import platform

LIBRARIES = ("libfmt.so.9", "libboost_program_options.so.1.74.0")


def can_run():
    """Prints the reason if the released programs cannot run on this machine."""
    if platform.machine() != "x86_64":
        print("skipped: the released programs do not run on this processor")
        return False
    try:
        for library in LIBRARIES:
            ctypes.CDLL(library)
    except OSError as error:
        print(f"skipped: the released programs need a library of Debian 12: {error}")
        return False
    return True
