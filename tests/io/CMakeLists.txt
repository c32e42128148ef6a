drover_test(io_test io io_curl io_grpc protobuf::libprotobuf)
# What our reader of time zones is compared with.
find_package(absl REQUIRED)
target_link_libraries(io_test PRIVATE absl::time)
target_compile_options(io_test PRIVATE -Wno-cpp)  # Debian's Abseil includes <ciso646>, which warns
drover_benchmark(io_bench io)
add_subdirectory(crash_images)
