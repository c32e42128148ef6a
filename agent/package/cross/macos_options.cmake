# Compiles and links Drover for macOS. It is given as CMAKE_PROJECT_TOP_LEVEL_INCLUDES.
include(${CMAKE_CURRENT_LIST_DIR}/../static_packages.cmake)
add_compile_options(-Wno-unknown-warning-option -g0 -ffp-contract=off -ffile-prefix-map=${DROVER_LIBRARIES}= -DYAML_CPP_STATIC_DEFINE)
# zig decides by itself what a command produces, and does not know precompiled headers.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

# zig would record zlib once for each mention, and newer versions of macOS refuse such a program.
drover_static_target(ZLIB::ZLIB "")
# An archive does not name the libraries that it needs. The linker takes only what is used from these.
set(CMAKE_CXX_STANDARD_LIBRARIES "-lnghttp2 -lssl -lcrypto -lbz2 -llzma -lzstd -lz" CACHE STRING "")
add_link_options(-s -Wl,-dead_strip)
