drover_test(manual_test drover_manual)
target_sources(manual_test PRIVATE ${PROJECT_SOURCE_DIR}/tests/tidy/layers.cpp)
target_compile_definitions(manual_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
