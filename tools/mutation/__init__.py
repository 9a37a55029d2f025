"""`lockstep mutants FILE.py`: plants small bugs in a user's protocol, and counts how many its checks catch."""
