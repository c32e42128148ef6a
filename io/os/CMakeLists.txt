# A library of its own, because the executor links it without the rest of io.
drover_room(io_os engine_base Threads::Threads)
if(WIN32)
  enable_language(RC)
  # Every program needs the manifest, and the linker would not take it from an archive.
  add_library(io_os_manifest OBJECT windows/program.rc)
  target_sources(io_os INTERFACE $<TARGET_OBJECTS:io_os_manifest>)
  target_link_options(io_os INTERFACE -Wl,--wrap=mbrtowc,--undefined=__wrap_mbrtowc)  # see windows/utf8_paths.cpp
endif()
