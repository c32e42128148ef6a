drover_room(drover_releases engine_host ${CMAKE_DL_LIBS})
