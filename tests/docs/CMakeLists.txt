add_subdirectory(writer)

# The manual, worked through as a reader would: one test a page, on machines with this build's package.
drover_test(docs_test agent_hosts)
target_sources(docs_test PRIVATE answer.cpp machine.cpp page.cpp)
add_dependencies(docs_test deb)
target_compile_definitions(docs_test PRIVATE DROVER_SOURCE="${PROJECT_SOURCE_DIR}"
  DROVER_PACKAGE="${PROJECT_BINARY_DIR}/package/drover.deb" DROVER_ENGINES="${PROJECT_BINARY_DIR}/engines")
