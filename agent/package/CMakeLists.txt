# What `cmake --install` puts where, and the Debian and RPM packages made of it.
install(CODE "set(CMAKE_INSTALL_DO_STRIP ON)")  # what is for the debugger names this folder
install(TARGETS drover sim DESTINATION bin)
# Every release has installed its scenarios in one folder, and users' scripts name those paths.
file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/*.yaml)
list(FILTER scenarios EXCLUDE REGEX "/scenarios/examples/[^/]*$")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios/examples DESTINATION share/drover)  # with their job files
install(FILES ${scenarios} DESTINATION share/drover/scenarios)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/ DESTINATION share/doc/drover FILES_MATCHING PATTERN *.md
        PATTERN writer EXCLUDE)
install(SCRIPT pages.cmake)
install(DIRECTORY ${CMAKE_BINARY_DIR}/manual/man1 DESTINATION share/man)
install(DIRECTORY ${CMAKE_BINARY_DIR}/manual/bash-completion/ DESTINATION share/bash-completion/completions)
install(CODE "set(package_source \"${CMAKE_CURRENT_SOURCE_DIR}\")
set(package_build \"${CMAKE_CURRENT_BINARY_DIR}\")")
install(SCRIPT service.cmake)
set(licences share/doc/drover/licences)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${licences} RENAME drover)
if(DROVER_LIBRARIES)  # see portable/README.md
  install(DIRECTORY ${DROVER_LIBRARIES}/licences/ DESTINATION ${licences})
else()
  install(FILES /usr/share/doc/libmsgpuck-dev/copyright DESTINATION ${licences} RENAME msgpuck)
endif()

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
  COMMAND ${CMAKE_COMMAND} -E env DROVER_LIBRARIES=${DROVER_LIBRARIES}
          bash ${PROJECT_SOURCE_DIR}/engine/host/build_release ${DROVER_PREVIOUS_RELEASE} ${CMAKE_BINARY_DIR})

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
set(CPACK_DEBIAN_PACKAGE_DEPENDS tzdata)  # for jobs that start at a time of day somewhere
if(DROVER_LIBRARIES)
  string(APPEND CPACK_DEBIAN_PACKAGE_DEPENDS ", libc6 (>= 2.34)")
  execute_process(COMMAND dpkg-architecture -t${CMAKE_LIBRARY_ARCHITECTURE} -qDEB_HOST_ARCH ERROR_QUIET COMMAND_ERROR_IS_FATAL ANY
                  OUTPUT_VARIABLE CPACK_DEBIAN_PACKAGE_ARCHITECTURE OUTPUT_STRIP_TRAILING_WHITESPACE)
else()
  set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
endif()
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "ca-certificates, tzdata-legacy")  # Debian 13 keeps names such as US/Eastern apart
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "containernetworking-plugins, iptables")  # for networks of allocations
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
    ${CMAKE_CURRENT_SOURCE_DIR}/conffiles ${CMAKE_CURRENT_SOURCE_DIR}/postinst
    ${CMAKE_CURRENT_SOURCE_DIR}/prerm ${CMAKE_CURRENT_SOURCE_DIR}/postrm)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/debian.cmake ${CMAKE_CURRENT_SOURCE_DIR}/rpm.cmake)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)

string(REPLACE "\n.\n" "\n\n" CPACK_RPM_PACKAGE_DESCRIPTION "${CPACK_DEBIAN_PACKAGE_DESCRIPTION}")
set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_PACKAGE_ARCHITECTURE ${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_RPM_PACKAGE_LICENSE Apache-2.0)
set(CPACK_RPM_PACKAGE_VENDOR Drover)
set(CPACK_RPM_PACKAGE_GROUP Unspecified)
set(CPACK_RPM_PACKAGE_AUTOREQPROV no)
set(CPACK_RPM_PACKAGE_REQUIRES "glibc >= 2.34, tzdata")
set(CPACK_RPM_PACKAGE_SUGGESTS "ca-certificates, containernetworking-plugins, iptables")
set(CPACK_PACKAGE_RELOCATABLE OFF)
set(CPACK_RPM_USER_FILELIST "%config(noreplace) /etc/drover/drover.hcl")
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION /usr/lib/systemd /usr/lib/systemd/system /usr/share/man /usr/share/man/man1
    /usr/share/bash-completion /usr/share/bash-completion/completions)  # other packages own these
set(CPACK_RPM_PRE_UNINSTALL_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/rpm_preun)
set(CPACK_RPM_POST_TRANS_SCRIPT_FILE ${CMAKE_CURRENT_SOURCE_DIR}/rpm_posttrans)
set(CPACK_RPM_SPEC_INSTALL_POST /bin/true)  # the files are stripped already
set(CPACK_RPM_SPEC_MORE_DEFINE "%define _build_id_links none\n%define _buildhost drover.invalid")
include(CPack)

# The package for tests: at once, and always under the same name.
set(deb ${CMAKE_BINARY_DIR}/package/drover.deb)
file(GLOB_RECURSE packaged CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/* ${PROJECT_SOURCE_DIR}/docs/*
     ${PROJECT_SOURCE_DIR}/scenarios/*)
add_custom_command(OUTPUT ${deb}
  COMMAND ${CMAKE_CPACK_COMMAND} --config ${CMAKE_BINARY_DIR}/CPackConfig.cmake -B ${CMAKE_BINARY_DIR}/package
          -D CPACK_DEBIAN_COMPRESSION_TYPE=none -D CPACK_DEBIAN_FILE_NAME=drover.deb -D CPACK_DEBIAN_PACKAGE_SHLIBDEPS=OFF
  DEPENDS drover sim ${CMAKE_BINARY_DIR}/manual/written ${packaged} ${built_engine}
  COMMENT "Packaging for tests" VERBATIM)
add_custom_target(deb DEPENDS ${deb})
add_dependencies(deb manual)
# What `cmake --install` needs.
add_custom_target(installed DEPENDS drover sim manual)
