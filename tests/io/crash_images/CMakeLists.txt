# It is a program of its own, because it replaces functions of the C library.
drover_test(crash_images_test io)
target_sources(crash_images_test PRIVATE file_seam.cpp crash_image.cpp)
set_target_properties(crash_images_test PROPERTIES ENABLE_EXPORTS ON)
