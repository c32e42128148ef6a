# Converts the installed files to the conventions of RPM distributions, where /lib is a link.
if(NOT CPACK_GENERATOR STREQUAL "RPM")
  return()
endif()
set(root ${CPACK_TEMPORARY_DIRECTORY})
file(COPY ${root}/lib DESTINATION ${root}/usr)
file(REMOVE_RECURSE ${root}/lib)
file(GLOB pages ${root}/usr/share/man/man*/*.[1-9])
execute_process(COMMAND gzip -9 --no-name ${pages} COMMAND_ERROR_IS_FATAL ANY)
