# Builds for 64-bit Windows 10 with mingw, against the static libraries in this file's folder.
set(DROVER_LIBRARIES ${CMAKE_CURRENT_LIST_DIR})
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc-posix)
set(CMAKE_CXX_COMPILER x86_64-w64-mingw32-g++-posix)
set(CMAKE_RC_COMPILER x86_64-w64-mingw32-windres)
include(${DROVER_LIBRARIES}/own_libraries.cmake)
string(PREPEND CMAKE_EXE_LINKER_FLAGS_INIT "-static ")
