find_program(NPM_PROGRAM npm)
if(NOT NPM_PROGRAM)
  message(FATAL_ERROR "The web UI needs Node.js and npm. Run `make deps`, or configure with -DDROVER_UI=OFF.")
endif()

add_executable(write_types tools/write_types.cpp)
target_link_libraries(write_types PRIVATE engine_schema project_warnings)

# The packages and the generated types lie beside the sources, where editors find them.
set(packages ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.package-lock.json)
add_custom_command(
  OUTPUT ${packages}
  COMMAND ${NPM_PROGRAM} ci --ignore-scripts --no-audit --no-fund --prefer-offline --loglevel=error
  DEPENDS package-lock.json
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Installing the web UI's packages; -DDROVER_UI=OFF builds without them"
  VERBATIM)

# The module "@lists" exports each page in src/pages/lists.
file(GLOB lists CONFIGURE_DEPENDS src/pages/lists/*.tsx)
list(TRANSFORM lists REPLACE "^.*/([^/]+)\\.tsx$" "export { default as \\1 } from '@/pages/lists/\\1'\n")
string(JOIN "" exports ${lists})
file(GENERATE OUTPUT lists.ts CONTENT "${exports}")

file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*)
add_custom_command(
  OUTPUT ${DROVER_UI_BUNDLE}
  COMMAND ${CMAKE_COMMAND} -E make_directory generated
  COMMAND ${CMAKE_COMMAND} -E copy ${CMAKE_CURRENT_BINARY_DIR}/lists.ts generated
  COMMAND write_types generated/schema.ts
  COMMAND ${NPM_PROGRAM} run --silent build -- ${DROVER_UI_BUNDLE}
  DEPENDS ${packages} ${sources} ${CMAKE_CURRENT_BINARY_DIR}/lists.ts write_types tools/bundle.ts package.json
          tsconfig.json
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Bundling the web UI"
  VERBATIM)
add_custom_target(ui_bundle DEPENDS ${DROVER_UI_BUNDLE})
