"""The benchmarks of real nodes, which `./lockstep bench NAME` runs. docs/reference/benchmarks.md has the results."""
