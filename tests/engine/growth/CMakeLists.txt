# This replaces operator new, so the names of its programs keep them out of the tests with another allocator.
add_library(allocation_meter STATIC allocation_meter.cpp)
target_include_directories(allocation_meter PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(allocation_meter PRIVATE project_warnings)

add_library(growth_pipeline STATIC cost.cpp dimension.cpp examples.cpp node_pipeline.cpp pipeline.cpp)
target_link_libraries(growth_pipeline PUBLIC allocation_meter server_test_cluster engine_regions engine_consul_vault
                      engine_templates GTest::gtest PRIVATE project_warnings)
target_compile_definitions(growth_pipeline PRIVATE EXAMPLE_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")

add_executable(growth_probe probe.cpp)
target_link_libraries(growth_probe PRIVATE growth_pipeline project_warnings)

drover_test(growth_test growth_pipeline)
target_sources(growth_test PRIVATE instruction_counter.cpp)
target_compile_definitions(growth_test PRIVATE GROWTH_PROBE="$<TARGET_FILE:growth_probe>")
add_dependencies(growth_test growth_probe)
