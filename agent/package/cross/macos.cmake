# Builds for macOS on Apple silicon with zig, against the static libraries in this file's folder.
set(DROVER_LIBRARIES ${CMAKE_CURRENT_LIST_DIR})
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_PROCESSOR arm64)
set(CMAKE_C_COMPILER ${DROVER_LIBRARIES}/bin/cc)
set(CMAKE_CXX_COMPILER ${DROVER_LIBRARIES}/bin/c++)
set(CMAKE_AR ${DROVER_LIBRARIES}/bin/ar)
set(CMAKE_RANLIB ${DROVER_LIBRARIES}/bin/ranlib)
set(CMAKE_INSTALL_NAME_TOOL false)  # CMake insists on one, and static libraries never need it
include(${DROVER_LIBRARIES}/own_libraries.cmake)
