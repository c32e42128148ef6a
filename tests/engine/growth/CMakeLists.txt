# The program replaces operator new, so its name keeps it out of the tests with another allocator.
drover_test(growth_test server_test_cluster engine_regions)
target_sources(growth_test PRIVATE allocation_meter.cpp dimension.cpp examples.cpp pipeline.cpp)
target_compile_definitions(growth_test PRIVATE EXAMPLE_JOB="${CMAKE_CURRENT_SOURCE_DIR}/example.nomad.hcl")
