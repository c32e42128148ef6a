# A library of its own, because the executor links it without the rest of io.
drover_room(io_os engine_base Threads::Threads)
if(WIN32)
  enable_language(RC)
  # Every program needs the manifest, and the linker would not take it from an archive.
  add_library(io_os_manifest OBJECT windows/program.rc)
  target_sources(io_os INTERFACE $<TARGET_OBJECTS:io_os_manifest>)
endif()
