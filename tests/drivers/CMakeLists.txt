drover_test(drivers_test drivers guest_machine)
target_compile_definitions(drivers_test PRIVATE
  DROVER_EXECUTOR="$<TARGET_FILE:drover_executor>")
add_dependencies(drivers_test drover_executor)

# Every task waits for the executor's start, and libcurl would make it load thirty libraries.
add_test(NAME executor_libraries COMMAND ldd $<TARGET_FILE:drover_executor>)
set_tests_properties(executor_libraries PROPERTIES FAIL_REGULAR_EXPRESSION "libcurl|libprotobuf" LABELS quick)
# As the driver of NVIDIA's graphics processors brings one.
add_library(nvidia_library SHARED nvidia/nvidia_library.cpp)
target_compile_definitions(drivers_test PRIVATE DROVER_NVIDIA_LIBRARY="$<TARGET_FILE:nvidia_library>")
add_dependencies(drivers_test nvidia_library)
add_subdirectory(shared/container)
