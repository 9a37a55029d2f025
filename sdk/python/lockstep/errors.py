"""The errors of refused calls, each with the exit code that the command would have."""

USAGE, BAD_SPEC, NO_INPUT, INTERNAL, CANNOT_WRITE, INTERRUPTED = 64, 65, 66, 70, 73, 130


class UserError(Exception):
    """A call was refused. The message says what is wrong and what to do, and `code` is the command's exit code."""

    code = USAGE


class BadSpec(UserError):
    code = BAD_SPEC


class NoInput(UserError):
    code = NO_INPUT


class CannotWrite(UserError):
    code = CANNOT_WRITE


def why(error: OSError) -> str:
    """The system's own words for an OSError, without its number."""
    return (error.strerror or str(error)).lower()
