drover_test(engine_views_test engine_views)
target_sources(engine_views_test PRIVATE ../state/random_entries.cpp)
