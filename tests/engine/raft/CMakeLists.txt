drover_test(engine_raft_test engine_raft engine_raft_wire engine_raft_generated)
drover_benchmark(engine_raft_bench engine_raft engine_raft_wire)

# Runs scripts of etcd-io/raft's formats: our own, and a sample of theirs where there is one (it is
# not part of this repository).
file(GLOB dialogue_sources CONFIGURE_DEPENDS dialogue/*.cpp)
add_executable(raft_dialogue ${dialogue_sources})
target_include_directories(raft_dialogue PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(raft_dialogue PRIVATE engine_storage project_warnings)
# Its users name it by the preset's folder alone.
add_custom_command(TARGET raft_dialogue POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink bin/raft_dialogue ${CMAKE_BINARY_DIR}/raft_dialogue
  VERBATIM)

file(GLOB dialogues CONFIGURE_DEPENDS dialogues/*.txt)
add_test(NAME raft_dialogues COMMAND raft_dialogue --level L3 ${dialogues})
# Each of these differs from what happens, and a tool that does not notice is of no use.
file(GLOB wrong_dialogues CONFIGURE_DEPENDS dialogues/wrong/*.txt)
foreach(file IN LISTS wrong_dialogues)
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME raft_dialogue_notices_a_wrong_${name} COMMAND raft_dialogue --level L2 ${file})
  set_tests_properties(raft_dialogue_notices_a_wrong_${name} PROPERTIES
    PASS_REGULAR_EXPRESSION "^FAIL .*expected")
endforeach()
add_test(NAME raft_dialogues_sample
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/dialogues/run_sample.sh $<TARGET_FILE:raft_dialogue>
          ${PROJECT_SOURCE_DIR}/../shared/raft-dialogues)
set_tests_properties(raft_dialogues_sample PROPERTIES SKIP_RETURN_CODE 77)
