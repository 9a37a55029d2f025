./lockstep reproduce md1_queue
