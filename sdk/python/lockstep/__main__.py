"""`python -m lockstep` is the command `lockstep`, for an environment that is not activated."""

from _lockstep_command import main

if __name__ == "__main__":
    main()
