find_package(CURL REQUIRED)
find_package(spdlog REQUIRED)

add_subdirectory(reading)
add_subdirectory(go_template)
add_subdirectory(fetch)
add_subdirectory(jwt)
add_subdirectory(api)
target_link_libraries(drover_api PRIVATE drover_jwt)  # it checks the keys of auth methods
add_subdirectory(cli)
add_subdirectory(offline)
add_subdirectory(network)
add_subdirectory(moving)

drover_room(drover_agent drover_go_template drover_fetch drover_jwt drover_network drover_moving drover_api drover_offline io drivers engine_server engine_client engine_membership
            engine_scheduler engine_storage engine_jobspec spdlog::spdlog OpenSSL::Crypto)

set(out ${CMAKE_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${out}/agent)
add_custom_command(
  OUTPUT ${out}/agent/node_request.pb.cc ${out}/agent/node_request.pb.h
  COMMAND protobuf::protoc --cpp_out=${out} -I ${PROJECT_SOURCE_DIR}
          ${CMAKE_CURRENT_SOURCE_DIR}/node_request.proto
  DEPENDS node_request.proto
  COMMENT "protoc agent/node_request.proto"
  VERBATIM)
add_library(agent_generated STATIC ${out}/agent/node_request.pb.cc)
target_link_libraries(agent_generated PUBLIC protobuf::libprotobuf)
target_include_directories(agent_generated SYSTEM PUBLIC ${out})
target_link_libraries(drover_agent PRIVATE agent_generated CURL::libcurl)
file(GLOB setups CONFIGURE_DEPENDS task_setup/*.cpp secrets/*.cpp login/*.cpp checks/*.cpp dns/*.cpp lookups/*.cpp
     external/*.cpp metrics/*.cpp inspection/*.cpp)
target_sources(drover_agent PRIVATE ${setups})
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
target_link_libraries(drover_agent PRIVATE PkgConfig::LDNS)

# What tasks run under: a program of its own, which the agent carries with it.
add_executable(drover_executor main/executor_program.cpp)
target_include_directories(drover_executor PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(drover_executor PRIVATE drivers project_warnings)
target_link_options(drover_executor PRIVATE -Wl,--as-needed -Wl,--gc-sections)
set(carried ${CMAKE_CURRENT_BINARY_DIR}/carried_program)
add_custom_command(
  OUTPUT ${carried}
  COMMAND ${CMAKE_OBJCOPY} --strip-all $<TARGET_FILE:drover_executor> ${carried}
  DEPENDS drover_executor
  VERBATIM)
set_source_files_properties(main/carried_program.cpp PROPERTIES
  OBJECT_DEPENDS ${carried}
  COMPILE_DEFINITIONS DROVER_CARRIED_PROGRAM="${carried}")

add_executable(drover main/main.cpp main/carried_program.cpp)
target_link_libraries(drover PRIVATE drover_agent drover_cli project_warnings)
drover_malloc(drover)
add_subdirectory(package)
