# The executor links only this library, so that it stays small and contains neither Asio nor libcurl.
pkg_check_modules(TaskRights REQUIRED IMPORTED_TARGET libseccomp libcap)
drover_room(drivers_shared engine_base Threads::Threads PkgConfig::TaskRights)
add_subdirectory(process)
add_subdirectory(container)
