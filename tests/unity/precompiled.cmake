# Gives each source the precompiled header that fits its includes; choose_header.py picks it. A source that does not use
# request.proto is therefore not rebuilt when that file changes.
include_guard(GLOBAL)
find_program(DROVER_PYTHON python3 HINTS /usr/bin REQUIRED)
if(DROVER_TESTS)
  find_package(GTest REQUIRED)
  find_package(rapidcheck CONFIG REQUIRED)
endif()

set(CMAKE_PCH_PROLOGUE "")  # CMake would mark our headers as system headers, which hides them from warnings and lint
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(DROVER_PCH_SUFFIX gch)
else()
  set(DROVER_PCH_SUFFIX pch)
endif()

# drover_header(NAME [HEADER...] [LINK ...] [OPTIONS ...]): one precompiled header, as the target pch_NAME.
function(drover_header name)
  cmake_parse_arguments(PARSE_ARGV 1 its "" "" "LINK;OPTIONS")
  set(headers <algorithm> <array> <atomic> <charconv> <chrono> <compare> <condition_variable> <cstdint> <deque>
      <fstream> <functional> <map> <memory> <mutex> <optional> <ranges> <set> <span> <sstream> <string>
      <string_view> <thread> <utility> <variant> <vector> <tl/expected.hpp> ${its_UNPARSED_ARGUMENTS})
  # ccache does not read the precompiled header. It reads this sum of all that the header was made from.
  set(sum ${CMAKE_BINARY_DIR}/CMakeFiles/pch_${name}.dir/cmake_pch.hxx.${DROVER_PCH_SUFFIX}.sum)
  set(tools "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} protobuf ${Protobuf_VERSION} gtest ${GTest_VERSION}")
  string(JOIN "\n#include " origin "${tools} ${CMAKE_CXX_FLAGS} ${its_OPTIONS}" ${headers})
  file(CONFIGURE OUTPUT ${sum}.origin CONTENT "${origin}")
  add_custom_command(
    OUTPUT ${sum}
    COMMAND ${DROVER_PYTHON} -S -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/sum_header.py ${PROJECT_SOURCE_DIR} ${sum}
    DEPFILE ${sum}.d
    COMMENT "Summing the precompiled header ${name}"
    VERBATIM)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/pch.cpp CONTENT "")
  add_library(pch_${name} STATIC EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/pch.cpp ${sum})
  if(headers MATCHES "engine/")
    target_include_directories(pch_${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(pch_${name} PRIVATE engine_schema_generated)
  endif()
  target_precompile_headers(pch_${name} PRIVATE ${headers})
  target_compile_options(pch_${name} PRIVATE ${its_OPTIONS})
  target_link_libraries(pch_${name} PRIVATE tl::expected project_warnings ${its_LINK})
  # The result names the files of this clone, so it must not come from the compiler cache.
  set_property(TARGET pch_${name} PROPERTY CXX_COMPILER_LAUNCHER ${DROVER_FAST_LAUNCHER})
endfunction()

set(objects acl allocation csi deployment evaluation host_volume job node)
list(TRANSFORM objects REPLACE .+ "<engine/schema/\\0.pb.h>")
set(request <engine/schema/request.pb.h>)
set(state <engine/state/view.hpp>)
drover_header(standard)
drover_header(protobuf <google/protobuf/descriptor.pb.h> <google/protobuf/wire_format.h> <google/protobuf/reflection_ops.h>)
drover_header(objects ${objects})
drover_header(state ${objects} ${state})
drover_header(request ${request})
drover_header(server ${request} ${state})
drover_header(world ${request} <sim/world/world.hpp>)
if(DROVER_TESTS)
  # With g++, functions in a precompiled header keep the optimisation level that the header was built with.
  set(testing <gtest/gtest.h> <rapidcheck/gtest.h> LINK GTest::gtest rapidcheck OPTIONS ${DROVER_QUICK_OPTIONS})
  drover_header(standard_test ${testing})
  drover_header(objects_test ${objects} ${testing})
  drover_header(request_test ${request} ${testing})
  drover_header(server_test ${request} ${state} ${testing})
endif()

function(drover_use_header target source name)
  set(header ${CMAKE_BINARY_DIR}/CMakeFiles/pch_${name}.dir/cmake_pch.hxx)
  set(compiled ${header}.${DROVER_PCH_SUFFIX})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(options -Winvalid-pch -include ${header})
  else()
    # One header serves all optimisation levels, and Ninja keeps it current.
    set(options -include-pch ${compiled} -Xclang -fno-validate-pch)
  endif()
  if(name MATCHES "_test$")
    list(APPEND options -DGTEST_HAS_PTHREAD=1)  # helpers that do not link GoogleTest must match the header too
  endif()
  set_property(SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY COMPILE_OPTIONS ${options})
  set_property(SOURCE ${source} TARGET_DIRECTORY ${target} APPEND PROPERTY OBJECT_DEPENDS ${compiled} ${compiled}.sum)
endfunction()

function(drover_choose_headers)
  if(CMAKE_DISABLE_PRECOMPILE_HEADERS)
    return()
  endif()
  set(targets)
  drover_list_targets(${CMAKE_SOURCE_DIR})
  set(owners)
  set(paths)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    if(NOT type MATCHES "^(STATIC_LIBRARY|EXECUTABLE)$" OR target MATCHES "^pch_")
      continue()
    endif()
    get_target_property(sources ${target} SOURCES)
    get_target_property(folder ${target} SOURCE_DIR)
    list(FILTER sources INCLUDE REGEX "\\.(cpp|cc)$")
    foreach(source IN LISTS sources)
      cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
      list(APPEND owners ${target})
      list(APPEND paths ${source})
    endforeach()
  endforeach()
  execute_process(COMMAND ${DROVER_PYTHON} -S -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/choose_header.py ${CMAKE_SOURCE_DIR} ${paths}
                  OUTPUT_VARIABLE names OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" names "${names}")
  foreach(target path name IN ZIP_LISTS owners paths names)
    if(NOT name STREQUAL "none")
      drover_use_header(${target} ${path} ${name})
      add_dependencies(${target} pch_${name})
    endif()
  endforeach()
endfunction()

# Deferred calls run in order, so unity.cmake has made its units by then.
cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL drover_choose_headers)
