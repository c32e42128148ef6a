find_package(CLI11 REQUIRED)
add_subdirectory(cli)

drover_test(sim_test drover_sim)
target_compile_definitions(sim_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  DROVER_ENGINE_LIBRARY="$<TARGET_FILE:drover_engine>" DROVER_BUILT_RELEASES="${CMAKE_BINARY_DIR}/engines")
add_dependencies(sim_test drover_engine)
drover_benchmark(sim_bench drover_sim)
target_compile_definitions(sim_bench PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
