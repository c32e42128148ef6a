drover_room(io_system_ca)
