drover_room(drover_real drover_sim io)
