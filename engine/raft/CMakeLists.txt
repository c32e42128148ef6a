drover_room(engine_raft engine_base)

# The codec is a room of its own in the same folder: the core links without Protobuf.
get_target_property(raft_sources engine_raft SOURCES)
list(FILTER raft_sources EXCLUDE REGEX "/(entry_)?wire\\.cpp$")
set_target_properties(engine_raft PROPERTIES SOURCES "${raft_sources}")

drover_protos(engine_raft_generated raft.proto)

add_library(engine_raft_wire STATIC wire.cpp entry_wire.cpp)
target_include_directories(engine_raft_wire PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(engine_raft_wire PUBLIC engine_raft PRIVATE engine_raft_generated project_warnings)
set_property(GLOBAL APPEND PROPERTY DROVER_ROOMS engine_raft_wire)
