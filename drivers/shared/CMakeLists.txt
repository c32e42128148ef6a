# The executor links only this library, so that it stays small and contains neither Asio nor libcurl.
drover_room(drivers_shared engine_base io_os Threads::Threads)
if(LINUX)
  pkg_check_modules(TaskRights REQUIRED IMPORTED_TARGET libseccomp libcap)
  target_link_libraries(drivers_shared PUBLIC PkgConfig::TaskRights)
endif()
add_subdirectory(process)
add_subdirectory(container)
