# Gives each source the precompiled header that fits its includes; choose_header.py picks it. A source that does not use
# request.proto is therefore not rebuilt when that file changes.
include_guard(GLOBAL)
find_program(DROVER_PYTHON python3 HINTS /usr/bin REQUIRED)
if(DROVER_TESTS)
  find_package(GTest REQUIRED)
  find_package(rapidcheck CONFIG REQUIRED)
endif()

# drover_header(NAME [PROTO STEM] HEADERS ... [LINK ...] [OPTIONS ...]): one precompiled header, as the target pch_NAME.
function(drover_header name)
  cmake_parse_arguments(PARSE_ARGV 1 its "" PROTO "HEADERS;LINK;OPTIONS")
  set(headers <algorithm> <array> <atomic> <charconv> <chrono> <compare> <condition_variable> <cstdint> <deque>
      <fstream> <functional> <map> <memory> <mutex> <optional> <set> <span> <sstream> <string>
      <string_view> <thread> <utility> <variant> <vector> <tl/expected.hpp> ${its_HEADERS})
  # ccache does not read the precompiled header. It reads this sum of all that the header was made from.
  set(sum ${CMAKE_BINARY_DIR}/CMakeFiles/pch_${name}.dir/cmake_pch.hxx.gch.sum)
  set(origin "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} ${CMAKE_CXX_FLAGS}${its_OPTIONS} ${headers}")
  string(APPEND origin " protobuf ${Protobuf_VERSION} gtest ${GTest_VERSION}")
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/pch.cpp CONTENT "")
  add_library(pch_${name} STATIC ${CMAKE_BINARY_DIR}/pch.cpp)
  if(its_PROTO)
    set(generated engine/schema/${its_PROTO}.pb.h)
    list(APPEND headers <${generated}>)
    file(CONFIGURE OUTPUT ${sum}.origin CONTENT "${origin}")
    add_custom_command(
      OUTPUT ${sum}
      COMMAND protobuf::protoc --include_imports -o ${sum}.schema -I ${PROJECT_SOURCE_DIR}
              ${PROJECT_SOURCE_DIR}/engine/schema/${its_PROTO}.proto
      COMMAND cat ${sum}.schema ${sum}.origin | sha256sum > ${sum}
      DEPENDS ${CMAKE_BINARY_DIR}/generated/${generated} ${sum}.origin
      COMMENT "Summing the precompiled header ${name}"
      VERBATIM)
    target_sources(pch_${name} PRIVATE ${sum})
    target_link_libraries(pch_${name} PRIVATE engine_schema_generated)
  else()
    file(CONFIGURE OUTPUT ${sum} CONTENT "${origin}")
  endif()
  target_precompile_headers(pch_${name} PRIVATE ${headers})
  target_compile_options(pch_${name} PRIVATE ${its_OPTIONS})
  target_link_libraries(pch_${name} PRIVATE tl::expected project_warnings ${its_LINK})
  set_target_properties(pch_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
endfunction()

# Functions in a precompiled header keep the optimisation level that the header was built with.
set(testing HEADERS <gtest/gtest.h> <rapidcheck/gtest.h> LINK GTest::gtest rapidcheck OPTIONS ${DROVER_QUICK_OPTIONS})
drover_header(standard)
drover_header(protobuf HEADERS <google/protobuf/descriptor.pb.h> <google/protobuf/wire_format.h>
              <google/protobuf/reflection_ops.h>)
drover_header(entry PROTO entry)
drover_header(request PROTO request)
if(DROVER_TESTS)
  drover_header(standard_test ${testing})
  drover_header(entry_test PROTO entry ${testing})
  drover_header(request_test PROTO request ${testing})
endif()

function(drover_use_header target source name)
  set(header ${CMAKE_BINARY_DIR}/CMakeFiles/pch_${name}.dir/cmake_pch.hxx)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(compiled ${header}.gch)
    set(options -Winvalid-pch -include ${header})
  else()
    set(compiled ${header}.pch)
    set(options -include-pch ${compiled})
  endif()
  if(name MATCHES "_test$")
    list(APPEND options -DGTEST_HAS_PTHREAD=1)  # helpers that do not link GoogleTest must match the header too
  endif()
  set_property(SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY COMPILE_OPTIONS ${options})
  set_property(SOURCE ${source} TARGET_DIRECTORY ${target} APPEND PROPERTY OBJECT_DEPENDS ${compiled} ${header}.gch.sum)
endfunction()

# Appends the programs and static libraries of a folder and its sub-folders to the list `targets`.
function(drover_list_targets folder)
  get_directory_property(own DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS own)
    get_target_property(type ${target} TYPE)
    if(type MATCHES "^(STATIC_LIBRARY|EXECUTABLE)$" AND NOT target MATCHES "^pch_")
      list(APPEND targets ${target})
    endif()
  endforeach()
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(one IN LISTS below)
    drover_list_targets(${one})
  endforeach()
  set(targets ${targets} PARENT_SCOPE)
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
