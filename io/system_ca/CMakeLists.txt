drover_room(io_system_ca io_os OpenSSL::SSL)
