# Links every library statically. It is given as CMAKE_PROJECT_TOP_LEVEL_INCLUDES, so it works for earlier releases too.

# Debian's CMake files for these packages name shared libraries, so find_package() gets the targets from here.
function(drover_static_target target archive)
  add_library(${target} INTERFACE IMPORTED GLOBAL)
  target_compile_definitions(${target} INTERFACE ${ARGN})
  if(archive)
    target_link_libraries(${target} INTERFACE ${DROVER_ARCHIVES}/lib${archive}.a)
  endif()
endfunction()
drover_static_target(CLI11::CLI11 "")
drover_static_target(mimalloc mimalloc)
drover_static_target(RocksDB::rocksdb-shared rocksdb)
drover_static_target(spdlog::spdlog "" SPDLOG_FMT_EXTERNAL FMT_HEADER_ONLY)
drover_static_target(tl::expected "")
drover_static_target(yaml-cpp yaml-cpp)

macro(drover_provide_package method package)
  if("${package}" MATCHES "^(CLI11|mimalloc|RocksDB|spdlog|tl-expected|yaml-cpp)$")
    set(${package}_FOUND TRUE)
  endif()
endmacro()
cmake_language(SET_DEPENDENCY_PROVIDER drover_provide_package SUPPORTED_METHODS FIND_PACKAGE)
set(CURL_NO_CURL_CMAKE ON)

# An archive does not name the libraries that it needs. The linker takes only what is used from these.
set(CMAKE_CXX_STANDARD_LIBRARIES "\"${DROVER_LIBRARIES}/newer_glibc.o\" \"-L${DROVER_ARCHIVES}\" \
-lnghttp2 -lidn2 -lunistring -lssl -lcrypto -lacl -lnettle -lsnappy -lbz2 -llz4 -llzma -lzstd -lz")
add_link_options(-static-libstdc++ -static-libgcc -Wl,--gc-sections,--as-needed,-z,defs,-z,relro,-z,now)

# All servers must compute the same state. On arm64, char would be unsigned, and g++ would fuse multiplications and additions.
add_compile_options(-fsigned-char -ffp-contract=off -ffunction-sections -ffile-prefix-map=${DROVER_LIBRARIES}=)
