# Compiles the sources of each target in units, so that headers are parsed and templates are
# instantiated once a unit. group_sources chooses the units. This file knows no target by name, because
# engine/host/build_release applies it to earlier releases too.
#
# CMake's UNITY_BUILD is not used: it writes absolute paths into its units, so two clones would not share
# the compiler cache.
include_guard(GLOBAL)
option(DROVER_UNITY "Compile several sources as one unit" ON)

# The sources of a target that are ours and have no settings of their own.
function(drover_plain_sources target result)
  get_target_property(sources ${target} SOURCES)
  get_target_property(folder ${target} SOURCE_DIR)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  set(plain)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder} OUTPUT_VARIABLE path)
    set(settings "")
    foreach(name COMPILE_DEFINITIONS COMPILE_OPTIONS OBJECT_DEPENDS SKIP_UNITY_BUILD_INCLUSION)
      get_property(value SOURCE ${path} DIRECTORY ${folder} PROPERTY ${name})
      string(APPEND settings "${value}")
    endforeach()
    if(settings STREQUAL "")
      list(APPEND plain ${source})
    endif()
  endforeach()
  set(${result} ${plain} PARENT_SCOPE)
endfunction()

# Replaces sources of a target by one file that includes them.
function(drover_add_unit target paths)
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(built ${target} BINARY_DIR)
  set(text "")
  set(members)
  foreach(path IN LISTS paths)
    string(REPLACE "${folder}/" "" relative ${path})  # the target names it in one of both ways
    list(APPEND members ${path} ${relative})
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    string(APPEND text "#include \"${path}\"\n")
  endforeach()
  list(GET members 0 first)
  cmake_path(RELATIVE_PATH first BASE_DIRECTORY ${folder})
  set(unit ${built}/units/${first})
  get_property(taken GLOBAL PROPERTY DROVER_UNITS)
  if(unit IN_LIST taken)  # by another target with the same source
    set(unit ${built}/units/${target}/${first})
  endif()
  set_property(GLOBAL APPEND PROPERTY DROVER_UNITS ${unit})
  file(CONFIGURE OUTPUT ${unit} CONTENT "${text}" @ONLY)
  get_target_property(sources ${target} SOURCES)
  list(REMOVE_ITEM sources ${members})
  set_property(TARGET ${target} PROPERTY SOURCES ${unit} ${sources})
endfunction()

# Appends the targets of a folder and its sub-folders to the list `targets`.
function(drover_list_targets folder)
  get_directory_property(own DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  list(APPEND targets ${own})
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(one IN LISTS below)
    drover_list_targets(${one})
  endforeach()
  set(targets ${targets} PARENT_SCOPE)
endfunction()

function(drover_unite_targets)
  set(targets)
  drover_list_targets(${CMAKE_SOURCE_DIR})
  set(lines "")
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    get_target_property(excluded ${target} EXCLUDE_FROM_ALL)
    if(excluded AND NOT type STREQUAL "EXECUTABLE")  # headers_alone
      continue()
    endif()
    drover_plain_sources(${target} sources)
    if(sources MATCHES ";")
      get_target_property(folder ${target} SOURCE_DIR)
      string(REPLACE ";" "\t" sources "${sources}")
      string(APPEND lines "${target}\t${folder}\t${sources}\n")
      target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
      # g++ takes an included source for a header, where a member of a private type would be a mistake.
      target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    endif()
  endforeach()
  file(WRITE ${CMAKE_BINARY_DIR}/targets.txt "${lines}")
  execute_process(COMMAND ${DROVER_PYTHON} -S ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/group_sources ${DROVER_UNITY_OPTIONS} ${CMAKE_SOURCE_DIR}
                  INPUT_FILE ${CMAKE_BINARY_DIR}/targets.txt OUTPUT_VARIABLE units COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" units "${units}")
  list(FILTER units INCLUDE REGEX "\t.*\t")
  foreach(unit IN LISTS units)
    string(REPLACE "\t" ";" fields "${unit}")
    list(POP_FRONT fields target)
    drover_add_unit(${target} "${fields}")
  endforeach()
endfunction()

if(DROVER_UNITY)
  find_program(DROVER_PYTHON python3 HINTS /usr/bin REQUIRED)
  # g++ collects no garbage below 1.5 GiB. It would spend a large part of its time on that in a large unit.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1572864>)
  cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL drover_unite_targets)
endif()
