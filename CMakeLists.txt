cmake_minimum_required(VERSION 4.4)
project(drover VERSION 0.6.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the scan would read every source once more
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Debian 12 has only GCC 12 as a cross compiler for arm64 and Windows.
if(NOT CMAKE_CROSSCOMPILING)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")  # clang and clang-tidy would take the standard library of Debian's GCC
    execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
    cmake_path(GET libgcc PARENT_PATH gcc_folder)
    string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${gcc_folder}")
  endif()
  try_compile(DROVER_HAS_GCC_16 SOURCE_FROM_CONTENT version.cpp "#include <version>
    static_assert(_GLIBCXX_RELEASE >= 16);
    int main() {}" NO_CACHE)
  if(NOT DROVER_HAS_GCC_16)
    message(FATAL_ERROR "${CMAKE_CXX_COMPILER} does not use the standard library of GCC 16 or later. Put that GCC's g++ first in the PATH.")
  endif()
endif()

if(NOT EXISTS ${CMAKE_BINARY_DIR}/CMakeCache.txt)  # tests/unity/build compares this copy
  file(COPY_FILE ${PROJECT_SOURCE_DIR}/CMakePresets.json ${CMAKE_BINARY_DIR}/presets.json)
endif()

option(DROVER_TESTS "Build the tests, benchmarks and fuzzers" ON)
option(DROVER_FUZZ "Build the libFuzzer targets (clang only)" OFF)
option(DROVER_UI "Build the web UI into the agent; this needs npm and its registry" ON)
# A system builds the sub-folders with its name, `unix` unless it is Windows, and `generic` unless it is Linux.
if(LINUX)
  set(DROVER_SYSTEM_FOLDERS "linux|unix")
elseif(APPLE)
  set(DROVER_SYSTEM_FOLDERS "macos|unix|generic")
else()
  set(DROVER_SYSTEM_FOLDERS "windows|generic")
endif()
# Other systems build only their own sub-folders of these.
set(DROVER_LINUX_ONLY "drivers/(adopted|docker|exec|external|java|nvidia|podman|qemu|shared/(alloc_exec|container|isolation))|agent/package|sim/tools/real")
# Earlier releases are grouped without these options.
set(DROVER_UNITY_OPTIONS --by-folder --max-lines 5000 --cache ${CMAKE_BINARY_DIR}/groupings)
include(tests/unity/unity.cmake)

# The compiler is several percent faster with mimalloc and large pages.
find_library(MIMALLOC_LIBRARY libmimalloc.so NO_CMAKE_FIND_ROOT_PATH)  # for the compiler, not for the target
set(DROVER_FAST_LAUNCHER env)
if(MIMALLOC_LIBRARY)
  list(APPEND DROVER_FAST_LAUNCHER LD_PRELOAD=${MIMALLOC_LIBRARY} MIMALLOC_LARGE_OS_PAGES=1)
endif()
find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM)
  # Without the first it takes nothing that is compiled with a precompiled header, which is nearly all.
  # The second spares it reading 200 MB for each file: the sums lie beside the headers. The third spares
  # it a run of the preprocessor. With the others a second clone finds what the first has compiled.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${DROVER_FAST_LAUNCHER}
      CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1 CCACHE_DEPEND=1
      CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE_PROGRAM})
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>
                      "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
endif()
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)  # no program names its build folder
find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM AND NOT CMAKE_CROSSCOMPILING)
  set(CMAKE_LINKER_TYPE MOLD)
endif()

find_package(Threads REQUIRED)
find_package(Protobuf REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(tl-expected REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
# Its -pthread would define a macro that the shared precompiled header was built without.
set_property(TARGET PkgConfig::RE2 PROPERTY INTERFACE_COMPILE_OPTIONS)

add_library(project_warnings INTERFACE)
target_compile_options(project_warnings INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Werror)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # These guess, and raise false alarms: in inlined code of libraries, and for any call that takes a temporary and returns a reference.
  # TSan does not model stand-alone fences, which Asio uses.
  target_compile_options(project_warnings INTERFACE -Wno-maybe-uninitialized -Wno-restrict -Wno-array-bounds -Wno-stringop-overflow
                         -Wno-stringop-overread -Wno-dangling-reference -Wno-tsan)
endif()

# The engine is also a shared library (engine/host). One way of compiling serves both; calls inside a
# library stay direct, since nobody may put another function in the place of one of ours.
if(LINUX)
  add_compile_options(-fPIC -fno-semantic-interposition -fno-plt)
endif()

# The dev preset optimises only the engine, the simulated world and most of io, where tests spend their time. All other code
# takes longer to optimise than it runs.
set(DROVER_QUICK_OPTIONS "" CACHE STRING "Compiler options for tests, agent and drivers, after those for all code")

if(DROVER_QUICK_OPTIONS AND LINUX)
  add_link_options(-Wl,--build-id=none)  # the hash takes a quarter of a link's time
endif()

# Inlining only tiny functions saves a third of clang's time.
set(DROVER_INLINE_THRESHOLD "" CACHE STRING "The largest cost of a function that clang inlines; empty for its default")
if(DROVER_INLINE_THRESHOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-mllvm=-inline-threshold=${DROVER_INLINE_THRESHOLD} -mllvm=-inlinehint-threshold=${DROVER_INLINE_THRESHOLD})
endif()

include(tests/unity/precompiled.cmake)
include(tests/unity/link_order.cmake)
include(tests/unity/protos.cmake)

# A program with the property DROVER_STATIC_PROTOBUF links the archive, as the packaged programs do. That makes each call a direct one.
add_library(drover_protobuf INTERFACE)
string(REGEX REPLACE "\\.so$" ".a" protobuf_archive "${Protobuf_LIBRARY}")
if(LINUX AND NOT protobuf_archive STREQUAL Protobuf_LIBRARY AND EXISTS "${protobuf_archive}")
  target_link_libraries(drover_protobuf INTERFACE
    $<IF:$<BOOL:$<TARGET_PROPERTY:DROVER_STATIC_PROTOBUF>>,${protobuf_archive},protobuf::libprotobuf>)
else()
  target_link_libraries(drover_protobuf INTERFACE protobuf::libprotobuf)
endif()

# drover_protos(NAME FILE...): a static library of the code that protoc generates, compiled without our warnings.
# Import paths start at the repository's root, which CMake's protobuf_generate cannot do.
function(drover_protos name)
  set(out ${CMAKE_BINARY_DIR}/generated)
  set(generated)
  foreach(proto IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH proto)
    cmake_path(RELATIVE_PATH proto BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE relative)
    string(REGEX REPLACE "\\.proto$" "" stem ${out}/${relative})
    cmake_path(GET stem PARENT_PATH folder)
    file(MAKE_DIRECTORY ${folder})
    add_custom_command(
      OUTPUT ${stem}.pb.cc ${stem}.pb.h
      COMMAND protobuf::protoc --cpp_out=${out} --dependency_out=${stem}.d -I ${PROJECT_SOURCE_DIR} ${proto}
      DEPENDS ${proto}
      DEPFILE ${stem}.d
      COMMENT "protoc ${relative}"
      VERBATIM)
    list(APPEND generated ${stem}.pb.cc ${stem}.pb.h)
  endforeach()
  add_library(${name} STATIC ${generated})
  drover_unite_protos(${name} ${out})
  target_link_libraries(${name} PUBLIC drover_protobuf)
  target_include_directories(${name} SYSTEM PUBLIC ${out})
endfunction()

# Finds the files that match PATTERN in this folder and below. A sub-folder with a CMakeLists.txt keeps its own.
# A folder named after a system is built only for that system.
function(drover_sources result pattern)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${pattern})
  set(sources ${found})
  list(FILTER sources EXCLUDE REGEX "/(linux|macos|windows|unix|generic)/")
  if(NOT LINUX)
    list(FILTER sources EXCLUDE REGEX "^(${DROVER_LINUX_ONLY})/")
  endif()
  list(FILTER found INCLUDE REGEX "/(${DROVER_SYSTEM_FOLDERS})/")
  list(APPEND sources ${found})
  list(SORT sources)
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)
  file(GLOB_RECURSE lists ${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt)
  foreach(list IN LISTS lists)
    cmake_path(GET list PARENT_PATH folder)
    file(GLOB_RECURSE theirs ${folder}/${pattern})
    list(REMOVE_ITEM sources ${theirs})
  endforeach()
  set(${result} ${sources} PARENT_SCOPE)
endfunction()

# drover_room(NAME DEPENDS...): the folder's sources as one static library. Dependencies are public:
# they are the arrows of the house, and the closure test links each room with nothing else.
function(drover_room name)
  drover_sources(sources *.cpp)
  if(NOT sources)  # a room of headers only
    add_library(${name} INTERFACE)
    target_include_directories(${name} INTERFACE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${name} INTERFACE ${ARGN})
    return()
  endif()
  add_library(${name} STATIC ${sources})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC ${ARGN} PRIVATE project_warnings)
  set_property(GLOBAL APPEND PROPERTY DROVER_ROOMS ${name})
endfunction()

# Both allocators replace malloc by being loaded, and sanitizers bring their own.
if(LINUX AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  set(DROVER_REPLACES_MALLOC ON)
endif()

# mimalloc is the faster one for a simulation, which keeps what it has freed.
function(drover_malloc program)
  if(DROVER_REPLACES_MALLOC)
    find_package(mimalloc REQUIRED)
    target_compile_definitions(${program} PRIVATE DROVER_MIMALLOC)
    target_link_libraries(${program} PRIVATE -Wl,--no-as-needed mimalloc -Wl,--as-needed)
  endif()
endfunction()

# jemalloc wastes less in an agent, where one thread frees what another has allocated.
function(drover_agent_malloc program)
  if(DROVER_REPLACES_MALLOC)
    find_library(JEMALLOC_LIBRARY NAMES libjemalloc.so libjemalloc_pic.a REQUIRED)
    if(NOT TARGET malloc_settings)
      add_library(malloc_settings OBJECT ${PROJECT_SOURCE_DIR}/agent/main/malloc.cpp)
      target_link_libraries(malloc_settings PRIVATE project_warnings)
    endif()
    target_link_libraries(${program} PRIVATE malloc_settings -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
  endif()
endfunction()

# The release before this one is the last earlier one that is recorded.
file(GLOB recorded CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/tests/releases tests/releases/[0-9]*)
list(SORT recorded COMPARE NATURAL)
foreach(release IN LISTS recorded)
  if(release VERSION_LESS PROJECT_VERSION)
    set(DROVER_PREVIOUS_RELEASE ${release})
  endif()
endforeach()

enable_testing()
add_subdirectory(engine)
add_subdirectory(sim)
add_subdirectory(io)
foreach(tool IN ITEMS sim drover_import drover_real drover_releases drover_replay io_recording)
  get_target_property(type ${tool} TYPE)
  if(NOT type STREQUAL "INTERFACE_LIBRARY")  # it has no sources for this system
    target_compile_options(${tool} PRIVATE ${DROVER_QUICK_OPTIONS})
  endif()
endforeach()
add_compile_options(${DROVER_QUICK_OPTIONS})
add_subdirectory(drivers)
add_subdirectory(agent)
if(LINUX)
  add_subdirectory(docs/writer)
endif()
if(DROVER_TESTS)
  add_subdirectory(tests)
  add_subdirectory(fuzz)
elseif(WIN32)
  add_subdirectory(tests/systems/windows)
endif()
