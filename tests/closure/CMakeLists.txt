# For every room of the engine, and for scenarios, an empty program linked with the room's whole archive and only its
# declared dependencies. A room that uses what it did not declare fails to link.
get_property(rooms GLOBAL PROPERTY DROVER_ROOMS)
foreach(room IN LISTS rooms)
  if(NOT room MATCHES "^(engine_|drover_scenario$)")
    continue()
  endif()
  add_executable(closure_${room} main.cpp)
  target_link_libraries(closure_${room} PRIVATE $<LINK_LIBRARY:WHOLE_ARCHIVE,${room}>)
  add_test(NAME closure_${room} COMMAND closure_${room})
  set_tests_properties(closure_${room} PROPERTIES LABELS quick)
  if(room MATCHES "^engine_")
    list(APPEND archives $<TARGET_FILE:${room}>)
  endif()
endforeach()

# What the archives leave undefined must not name a clock, a thread, a socket or a file.
add_test(NAME engine_symbols
         COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} "-DARCHIVES=${archives}"
                 -P ${CMAKE_CURRENT_SOURCE_DIR}/symbols.cmake)

add_library(boundary_as_cpp20 OBJECT boundary.cpp)
target_link_libraries(boundary_as_cpp20 PRIVATE engine_server engine_client project_warnings)
set_property(TARGET boundary_as_cpp20 PROPERTY CXX_STANDARD 20)
