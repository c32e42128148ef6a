# Installs the systemd unit and the configuration. Their paths depend on the prefix, which is final only at
# install time. With the prefix /usr, the configuration goes to /etc.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
set(program ${prefix}/bin/drover)
set(root ${prefix})
if(prefix STREQUAL "/usr")
  set(root "")
endif()
set(configuration "${root}/etc/drover")
file(REMOVE ${package_build}/drover.service)  # of root's, perhaps, after an installation
configure_file(${package_source}/drover.service.in ${package_build}/drover.service @ONLY)
file(INSTALL ${package_build}/drover.service DESTINATION "${root}/lib/systemd/system")
if(NOT EXISTS "$ENV{DESTDIR}${configuration}/drover.hcl")  # which its owner may have changed
  file(INSTALL ${package_source}/drover.hcl DESTINATION "${configuration}")
endif()
