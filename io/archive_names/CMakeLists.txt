find_package(LibArchive REQUIRED)

drover_room(io_archive_names io_os LibArchive::LibArchive)
