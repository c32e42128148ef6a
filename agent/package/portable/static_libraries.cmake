# Links every library statically. It is given as CMAKE_PROJECT_TOP_LEVEL_INCLUDES, so it works for earlier releases too.

include(${CMAKE_CURRENT_LIST_DIR}/static_packages.cmake)

# An archive does not name the libraries that it needs. The linker takes only what is used from these.
set(CMAKE_CXX_STANDARD_LIBRARIES "\"${DROVER_LIBRARIES}/newer_glibc.o\" \"-L${DROVER_ARCHIVES}\" \
-lnghttp2 -lidn2 -lunistring -lssl -lcrypto -lacl -lnettle -lsnappy -lbz2 -llz4 -llzma -lzstd -lz")
add_link_options(-static-libstdc++ -static-libgcc -Wl,--gc-sections,--as-needed,-z,defs,-z,relro,-z,now)

# All servers must compute the same state. On arm64, char would be unsigned, and g++ would fuse multiplications and additions.
add_compile_options(-fsigned-char -ffp-contract=off -ffunction-sections -ffile-prefix-map=${DROVER_LIBRARIES}=)
