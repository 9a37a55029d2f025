# shellcheck shell=bash
lockstep sweep "$STUDY/scenario.json" --out sent --quiet "$@"
lockstep bundle sent/* "$STUDY/../flood_reach/figure.json" -o study.tar.zst
# From here on nothing is read but the bundle.
mkdir colleague
cd colleague || exit
lockstep replay ../study.tar.zst --out received
lockstep sweep received/sweeps/*/* --afresh --out again --quiet
cmp ../sent/*/runs.csv again/*/runs.csv
lockstep plot received/files/figure.json again/* --out ..
