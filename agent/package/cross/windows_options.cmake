# Compiles and links Drover for Windows. It is given as CMAKE_PROJECT_TOP_LEVEL_INCLUDES.
include(${CMAKE_CURRENT_LIST_DIR}/../static_packages.cmake)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/windows_definitions definitions REGEX "^-")
add_compile_options(${definitions} -Wa,-mbig-obj -ffile-prefix-map=${DROVER_LIBRARIES}=)

# An archive does not name the libraries that it needs. The linker takes only what is used from these.
set(CMAKE_CXX_STANDARD_LIBRARIES "-lnghttp2 -lssl -lcrypto -lbz2 -llzma -lzstd -lz \
-lbcrypt -lcrypt32 -liphlpapi -lmswsock -lntdll -lrpcrt4 -lshlwapi -lws2_32" CACHE STRING "")
# Threads get the stack size that they have on Linux. The same sources give the same bytes.
add_link_options(-Wl,--gc-sections,--stack,8388608,--no-insert-timestamp)
