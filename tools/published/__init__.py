"""The published measurements: their records, the text that these generate, and `./lockstep bench published`."""
