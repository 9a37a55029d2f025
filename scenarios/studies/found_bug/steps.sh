# shellcheck shell=bash
lockstep show "$STUDY/scenario.json" "$@" >story.json
lockstep run story.json --fabric loop --no-write --quiet
# The fuzzer ends with 1 when it has found something.
lockstep fuzz raft --from story.json --seeds 1001..2000 --stop-at 1 --out found || [[ $? == 1 ]]
lockstep shrink found/raft/seed-*.json --out small.json
lockstep run small.json --fabric loop --out runs
# The same story with the remedy.
lockstep run small.json --fabric loop --no-write --quiet --set config.reads=read_index --set 'expect={}'
lockstep plot "$STUDY/figure.json" runs/*/latest --out .
