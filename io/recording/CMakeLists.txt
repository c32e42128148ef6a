drover_room(io_recording io engine_server engine_client OpenSSL::Crypto)
target_link_libraries(io_recording PRIVATE Boost::headers)
