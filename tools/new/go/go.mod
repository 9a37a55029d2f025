module example/ring_election

go 1.19

require lockstep v0.0.0

replace lockstep => ./lockstep
