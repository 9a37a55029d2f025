# shellcheck shell=bash
lockstep sweep "$STUDY/scenario.json" --fabric simgrid --out sweeps --quiet "$@"
python3 "$STUDY/costs.py" sweeps/*/latest/runs.csv >costs.csv
for plot in figure figure_of_messages figure_of_pause; do
  lockstep plot "$STUDY/$plot.json" costs.csv --out .
done
