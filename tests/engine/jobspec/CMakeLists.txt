drover_test(engine_jobspec_test engine_jobspec)
target_sources(engine_jobspec_test PRIVATE manual.cpp)
target_compile_definitions(engine_jobspec_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
