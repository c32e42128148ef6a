# Installs the systemd units and the configuration. Their paths depend on the prefix, which is final only at
# install time. With the prefix /usr, the configuration goes to /etc.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
set(program ${prefix}/bin/drover)
set(root ${prefix})
if(prefix STREQUAL "/usr")
  set(root "")
endif()
set(configuration "${root}/etc/drover")
foreach(unit IN ITEMS drover.service drover-tasks.service)
  file(REMOVE ${package_build}/${unit})  # of root's, perhaps, after an installation
  configure_file(${package_source}/${unit}.in ${package_build}/${unit} @ONLY)
  file(INSTALL ${package_build}/${unit} DESTINATION "${root}/lib/systemd/system")
endforeach()
file(INSTALL ${package_source}/podman-scope.conf DESTINATION "${root}/lib/systemd/system/libpod-.scope.d" RENAME drover.conf)
if(NOT EXISTS "$ENV{DESTDIR}${configuration}/drover.hcl")  # which its owner may have changed
  file(INSTALL ${package_source}/drover.hcl DESTINATION "${configuration}")
endif()
