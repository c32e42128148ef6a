# What `cmake --install` puts where, and the Debian package made of it.
install(CODE "set(CMAKE_INSTALL_DO_STRIP ON)")  # what is for the debugger names this folder
install(TARGETS drover sim DESTINATION bin)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios DESTINATION share/drover FILES_MATCHING PATTERN *.yaml)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/ DESTINATION share/doc/drover FILES_MATCHING PATTERN *.md
        PATTERN writer EXCLUDE)
install(SCRIPT pages.cmake)
install(DIRECTORY ${CMAKE_BINARY_DIR}/manual/man1 DESTINATION share/man)
install(DIRECTORY ${CMAKE_BINARY_DIR}/manual/bash-completion/ DESTINATION share/bash-completion/completions)
install(CODE "set(package_source \"${CMAKE_CURRENT_SOURCE_DIR}\")
set(package_build \"${CMAKE_CURRENT_BINARY_DIR}\")")
install(SCRIPT service.cmake)

# The previous release's engine, for `sim upgrade-proof`. `make package` and `make install` build it first; the
# package for tests has it where `make engine` was run.
set(engine ${CMAKE_BINARY_DIR}/engines/${DROVER_PREVIOUS_RELEASE})
set(installed_engine lib/drover/engines/${DROVER_PREVIOUS_RELEASE})
file(GLOB built_engine CONFIGURE_DEPENDS ${engine}/libdrover_engine.so)
if(built_engine)
  install(FILES ${built_engine} ${engine}/schema.protoset DESTINATION ${installed_engine})
  install(CODE "execute_process(COMMAND ${CMAKE_STRIP} --strip-unneeded
    \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${installed_engine}/libdrover_engine.so\" COMMAND_ERROR_IS_FATAL ANY)")
endif()
add_custom_target(previous_engine USES_TERMINAL VERBATIM
  COMMAND bash ${PROJECT_SOURCE_DIR}/engine/host/build_release ${DROVER_PREVIOUS_RELEASE} ${CMAKE_BINARY_DIR})

set(CPACK_GENERATOR DEB)
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_CONTACT "Drover maintainers <maintainers@drover.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Cluster orchestrator that speaks the API of Nomad")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"Drover deploys and keeps running services and batch work on a fleet of
machines. It understands the HTTP API, job files and command line of
HashiCorp Nomad.
.
The package holds the agent, its command line, and a simulator that runs the
same engine through crashes, partitions and upgrades.")
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS tzdata)  # for jobs that start at a time of day somewhere
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "containernetworking-plugins, iptables")  # for networks of allocations
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
    ${CMAKE_CURRENT_SOURCE_DIR}/conffiles ${CMAKE_CURRENT_SOURCE_DIR}/postinst
    ${CMAKE_CURRENT_SOURCE_DIR}/prerm ${CMAKE_CURRENT_SOURCE_DIR}/postrm)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/debian.cmake)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
include(CPack)

# The package for tests: at once, and always under the same name.
set(deb ${CMAKE_BINARY_DIR}/package/drover.deb)
file(GLOB_RECURSE packaged CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/* ${PROJECT_SOURCE_DIR}/docs/*
     ${PROJECT_SOURCE_DIR}/scenarios/*)
add_custom_command(OUTPUT ${deb}
  COMMAND ${CMAKE_CPACK_COMMAND} --config ${CMAKE_BINARY_DIR}/CPackConfig.cmake -B ${CMAKE_BINARY_DIR}/package
          -D CPACK_DEBIAN_COMPRESSION_TYPE=none -D CPACK_DEBIAN_FILE_NAME=drover.deb
  DEPENDS drover sim ${CMAKE_BINARY_DIR}/manual/written ${packaged} ${built_engine}
  COMMENT "Packaging for tests" VERBATIM)
add_custom_target(deb DEPENDS ${deb})
add_dependencies(deb manual)
# What `cmake --install` needs.
add_custom_target(installed DEPENDS drover sim manual)
