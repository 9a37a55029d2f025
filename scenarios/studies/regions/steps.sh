# shellcheck shell=bash
lockstep run "$STUDY/scenario.json" --fabric loop --out runs "$@"
lockstep plot "$STUDY/figure.json" runs/*/latest --out .
