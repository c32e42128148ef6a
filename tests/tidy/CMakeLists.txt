drover_test(repository_lint)
target_sources(repository_lint PRIVATE layers.cpp)
target_compile_definitions(repository_lint PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

# Every header compiles alone: `cmake --build --preset dev --target headers_alone`. No precompiled header
# here, on purpose; apart from the default build, because it costs as much as the engine itself.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
     ${PROJECT_SOURCE_DIR}/engine/*.hpp ${PROJECT_SOURCE_DIR}/sim/*.hpp
     ${PROJECT_SOURCE_DIR}/io/*.hpp ${PROJECT_SOURCE_DIR}/drivers/*.hpp
     ${PROJECT_SOURCE_DIR}/agent/*.hpp)
foreach(header IN LISTS headers)
  string(MAKE_C_IDENTIFIER ${header} name)
  set(unit ${CMAKE_CURRENT_BINARY_DIR}/alone/${name}.cpp)
  if(NOT EXISTS ${unit})
    file(WRITE ${unit} "#include \"${header}\"\n")
  endif()
  list(APPEND units ${unit})
endforeach()
get_property(rooms GLOBAL PROPERTY DROVER_ROOMS)
add_library(headers_alone OBJECT EXCLUDE_FROM_ALL ${units})
target_include_directories(headers_alone PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(headers_alone PRIVATE -O0 -g0)
target_link_libraries(headers_alone PRIVATE ${rooms} project_warnings)
