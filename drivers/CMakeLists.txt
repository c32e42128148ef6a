add_subdirectory(shared)
if(LINUX)
  add_subdirectory(external)
  add_subdirectory(adopted)
endif()
drover_room(drivers drivers_process drivers_container)
if(NOT LINUX)
  return()
endif()

# A program of a few hundred bytes that Docker's driver carries with it.
set(join_network ${CMAKE_CURRENT_BINARY_DIR}/join_network)
add_custom_command(
  OUTPUT ${join_network}
  COMMAND ${CMAKE_CXX_COMPILER} -x c -std=c2x -Os -static -nostdlib -ffreestanding -fno-pie -no-pie
          -fno-stack-protector -fno-asynchronous-unwind-tables -s -Wl,--build-id=none
          -Wl,-z,noseparate-code -o ${join_network} ${CMAKE_CURRENT_SOURCE_DIR}/docker/join_network.c
  DEPENDS docker/join_network.c
  VERBATIM)
# ccache does not see a change of the embedded program, but it sees this sum.
file(SHA256 ${CMAKE_CURRENT_SOURCE_DIR}/docker/join_network.c join_network_sum)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS docker/join_network.c)
set_source_files_properties(docker/network_joiner.cpp PROPERTIES
  OBJECT_DEPENDS ${join_network}
  COMPILE_OPTIONS -DDROVER_JOIN_NETWORK_SUM=${join_network_sum}
  COMPILE_DEFINITIONS DROVER_JOIN_NETWORK="${join_network}")
