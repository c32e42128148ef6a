# A library of its own, because the drivers use it without the rest of io. Asio is compiled once, in asio_library.cpp.
drover_room(io_runtime io_os engine_base Threads::Threads)
target_link_libraries(io_runtime PRIVATE Boost::headers)
target_compile_definitions(io_runtime PRIVATE BOOST_ASIO_SEPARATE_COMPILATION)
