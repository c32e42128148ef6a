find_package(benchmark REQUIRED)

# drover_test(NAME DEPENDS...): the folder's *_test.cpp as one GoogleTest executable and one test.
function(drover_test name)
  drover_sources(sources *_test.cpp)
  add_executable(${name} ${sources})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARGN} project_warnings GTest::gtest_main rapidcheck)
  add_test(NAME ${name} COMMAND ${name} --gtest_brief=1)
  set_tests_properties(${name} PROPERTIES ENVIRONMENT RC_PARAMS=seed=1)  # a program run by hand draws its own
  if(name IN_LIST slow_tests)
    set_tests_properties(${name} PROPERTIES COST 100 TIMEOUT 1200)  # begins first, so that nothing waits for it alone
  else()
    set_tests_properties(${name} PROPERTIES LABELS quick)
  endif()
  foreach(preset asan-ubsan tsan)
    if(name MATCHES "^(${${preset}_tests})_test$")
      add_dependencies(${preset}-tests ${name})
      set_property(TEST ${name} APPEND PROPERTY LABELS ${preset})
    endif()
  endforeach()
endfunction()
# All others together take less than a minute: `ctest -L quick`.
set(slow_tests docs_test sim_test drivers_test agent_api_test agent_awkward_test agent_cluster_test agent_multi_host_test
               agent_releases_test agent_security_test agent_services_test agent_tasks_test)
# The in-process tests of `make sanitize` and `make tsan`. Isolated tasks cannot start under ThreadSanitizer.
set(tsan_tests "io|agent")
set(asan-ubsan_tests "${tsan_tests}|drivers|engine_.*|sim|agent_(cli|client|go_template)")
add_custom_target(asan-ubsan-tests)
add_custom_target(tsan-tests)

# drover_benchmark(NAME DEPENDS...): the folder's *_bench.cpp; built always, run by `make bench`.
function(drover_benchmark name)
  drover_sources(sources *_bench.cpp)
  add_executable(${name} ${sources})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARGN} project_warnings benchmark::benchmark_main)
  add_dependencies(benchmarks ${name})
endfunction()
add_custom_target(benchmarks)

add_subdirectory(engine)
add_subdirectory(sim)
add_subdirectory(io)
add_subdirectory(drivers)
add_subdirectory(agent)
add_subdirectory(e2e)
add_subdirectory(compatibility)
add_subdirectory(tidy)
add_subdirectory(unity)
add_subdirectory(docs)
add_subdirectory(closure)
add_subdirectory(golden)
add_subdirectory(package)
