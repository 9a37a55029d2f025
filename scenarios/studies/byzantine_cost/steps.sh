# shellcheck shell=bash
lockstep saturate "$STUDY/scenario.json" --out saturation "$@"
lockstep plot "$STUDY/figure.json" saturation/sweeps --out .
