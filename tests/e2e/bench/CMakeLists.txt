drover_benchmark(agent_bench agent_cluster io_recording)
target_compile_definitions(agent_bench PRIVATE DROVER_UI_RUNNER="${PROJECT_SOURCE_DIR}/tests/ui/run")
